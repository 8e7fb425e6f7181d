/** The health checks of a rebuild. They connect to the new site, so the old server can never answer them. */
import { HEALTH_CHECK, type HealthCheck } from '../../../../contract/application.ts';
import { listDirectChecks } from '../../../../contract/health-checks.ts';
import { HEALTH_CERTIFICATE } from '../../../../contract/rebuild.ts';
import type { EnvValue, StepAction } from '../../../../contract/step.ts';
import { TargetError, type ResolvedTarget } from '../targets/target-behaviour.ts';
import { script } from '../../../databases/core/load-target.ts';
import {
  asActionsOfCheck,
  DEFAULT_HEALTH_CHECK_TIMEOUT,
  healthCheckPoll,
  runsOnce,
  withoutSql,
  withTimeouts,
} from '../health-check.ts';
import type { RebuildSite, SiteActions } from './rebuild-target.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import { tokenEnv, withToken } from '../health-check-token.ts';
import { task, type TaskArgs, type WithTask } from './declared-tasks.ts';
import { taskCaptures } from './task-values.ts';

/** The last line of stderr if the page could only be read without verifying the certificate. */
export const UNVERIFIED_MARK = 'certificate-not-verified';

export const REQUEST_PAGE = [
  `unverified_mark=${UNVERIFIED_MARK}`,
  scriptFile(new URL('./request-page.sh', import.meta.url)),
];

export const ENDPOINT_CAPTURES = { health_endpoint: 'string', health_scheme: 'string', health_url: 'string' } as const;

export function healthActions(site: RebuildSite, actions: SiteActions): StepAction[] {
  const checks = withTimeouts(listDirectChecks(site.system));
  if (checks.length === 0)
    throw new TargetError('The system file does not define a health check.', `Add ${HEALTH_CHECK}: { http: URL }.`, [
      'do',
    ]);
  return checks.flatMap((check, index) => asActionsOfCheck(actionsOfCheck(site, actions, check), checks, index));
}

function actionsOfCheck(site: RebuildSite, actions: SiteActions, check: HealthCheck): StepAction[] {
  if ('http' in check) return actions.requestUrl(check);
  if ('run' in check) requireNewSite(site, check);
  return [runCommand(site, check)];
}

export const CLIENT_CHECKS: StepAction = {
  title: 'Run each check from outside the new site',
  by_hand: "On a client that uses the new site's DNS, do what each check describes, and run each script.",
  ...task('client-checks'),
};

/**
 * Requests the page from the endpoint that the action before it has captured.
 * @param from Wraps the command for the machine that sends the request.
 */
export function requestAction(
  { auth, status = 200, contains = '', within = DEFAULT_HEALTH_CHECK_TIMEOUT }: Extract<HealthCheck, { http: string }>,
  from: (argv: string[], env: Record<string, EnvValue>) => string[],
  taskFor: (page: TaskArgs['health-request']) => WithTask,
): StepAction {
  const curl = [
    'curl',
    '--disable',
    '--silent',
    '--show-error',
    '--globoff',
    '--noproxy',
    '*',
    '--max-time',
    '20',
    '--connect-to',
    '::{{health_endpoint}}',
    '--header',
    'X-Forwarded-Proto: {{health_scheme}}',
    '--write-out',
    '%{stderr}HTTP %{http_code}',
    '--url',
    '{{health_url}}',
  ];
  return {
    title: 'Request the page from the new site',
    run: from(script(REQUEST_PAGE, ...withToken(curl, auth)), tokenEnv(auth)),
    by_hand: `The input is the public root certificates and the chains in snapshot.json. Repeat until the status is ${status}${contains === '' ? '' : ` and the page contains ${contains}`}.`,
    ...taskFor({ status: String(status), contains, within }),
    ...taskCaptures({ [HEALTH_CERTIFICATE]: 'string' }),
  };
}

const isOn = (place: ResolvedTarget | null, host: ResolvedTarget): boolean =>
  place !== null && (place.name === host.name || isOn(place.parent, host));

const LOOPBACK = String.raw`(?:127(?:\.\d+){3}|\[::1\]|localhost)`;
/** With these options, curl connects to this host for the given name and port. In the second, either can be empty. */
const PINS = [
  new RegExp(String.raw`--resolve\s+['"]?([^\s:'"]+):(\d+):${LOOPBACK}(?![\w.,])`, 'gu'),
  new RegExp(String.raw`--connect-to\s+['"]?([^\s:'"]*):(\d*):${LOOPBACK}:`, 'gu'),
];

function leavesHost(command: string): boolean {
  const pins = PINS.flatMap((pattern) => [...command.matchAll(pattern)]);
  return [...command.matchAll(/(\w+):\/\/(?:[^\s/@]*@)?([^\s/:'"]+)(?::(\d+))?/gu)].some(
    ([, scheme, name = '', stated]) => {
      const port = stated ?? (scheme === 'https' ? '443' : '80');
      const isPinned = pins.some(
        ([, pinned = '', pinnedPort = '']) => ['', '*', name].includes(pinned) && ['', port].includes(pinnedPort),
      );
      // A name without a dot is a service on the host's own network.
      return !isPinned && /^(?!127\.).*[.{]/u.test(name);
    },
  );
}

function requireNewSite({ placer, host }: RebuildSite, works: Extract<HealthCheck, { run: string[] }>): void {
  const place = works.on === undefined ? null : placer.place(works.on);
  // An option only applies to its own command of a shell line.
  const commands = works.run.join(' ').split(/;|&&|\|/u);
  if (!isOn(place, host) || commands.some(leavesHost))
    throw new TargetError(
      'This health check could be answered by the old server.',
      `In the system file, use ${HEALTH_CHECK}: { http: URL }, or a command that runs on ${host.name} and only connects to localhost, such as curl --resolve NAME:443:127.0.0.1.`,
      ['do'],
    );
}

function runCommand({ placer, host }: RebuildSite, works: HealthCheck): StepAction {
  const poll = healthCheckPoll(withoutSql(works, placer.resolver));
  const title = 'Run the health check on the new site';
  const run = placer.at(placer.place(works.on), poll.run);
  if (runsOnce(works)) return { title, run, verify: poll.expect };
  return { title, wait_until: { ...poll, run }, run: placer.at(host, ['true']) };
}
