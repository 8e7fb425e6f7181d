/** The health checks of a rebuild. They connect to the new site, so the old server can never answer them. */
import { HEALTH_CHECK, type HealthCheck } from '../../../../contract/application.ts';
import { listDirectChecks } from '../../../../contract/health-checks.ts';
import { HEALTH_CERTIFICATE } from '../../../../contract/rebuild.ts';
import type { StepAction } from '../../../../contract/step.ts';
import { TargetError, type ResolvedTarget } from '../targets/target-behaviour.ts';
import {
  asActionsOfCheck,
  DEFAULT_HEALTH_CHECK_TIMEOUT,
  healthCheckPoll,
  runsOnce,
  withoutSql,
  withTimeouts,
} from '../health-check.ts';
import { tokenEnv } from '../health-check-token.ts';
import { toArgv } from '../../../base/shell/placed-command.ts';
import { engineAction } from '../engine-action.ts';
import { wrapForTarget } from '../resolved-targets.ts';
import type { RebuildSite } from './verb-action.ts';

export function healthActions(site: RebuildSite): StepAction[] {
  const checks = withTimeouts(listDirectChecks(site.system));
  if (checks.length === 0)
    throw new TargetError('The system file does not define a health check.', `Add ${HEALTH_CHECK}: { http: URL }.`, [
      'do',
    ]);
  return checks.flatMap((check, index) => asActionsOfCheck(actionsOfCheck(site, check), checks, index));
}

function actionsOfCheck(site: RebuildSite, check: HealthCheck): StepAction[] {
  if ('http' in check) return [requestAction(site, check)];
  if ('run' in check) requireNewSite(site, check);
  return [runCommand(site, check)];
}

/** The request goes to the new site, whatever DNS says. */
function requestAction(
  { placer, host, model }: RebuildSite,
  check: Extract<HealthCheck, { http: string }>,
): StepAction {
  const { http: url, auth, status = 200, contains = '', within = DEFAULT_HEALTH_CHECK_TIMEOUT } = check;
  const curl = toArgv(wrapForTarget(host, { argv: ['curl', '--version'], env: tokenEnv(auth) }));
  return engineAction(placer, host, {
    title: 'Request the page from the new site',
    by_hand: `Request ${url} from the new site until the status is ${status}${contains === '' ? '' : ` and the page contains ${contains}`}.`,
    call: { do: 'request-page', page: { url, status, contains, within, auth } },
    reads: ['snapshot_id'],
    captures: { health_endpoint: 'string', health_url: 'string', [HEALTH_CERTIFICATE]: 'string' },
    // On this laptop, a script runs curl. The sample then only names the token.
    samples: [model.site === 'cluster' ? ['sh', ...curl.filter((word) => word.includes('{{secret_file:'))] : curl],
  });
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
