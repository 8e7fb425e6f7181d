/** The health check of a rebuild. It connects to the new site, so the old server can never answer it. */
import { HEALTH_CHECK, type HealthCheck } from '../../../../contract/application.ts';
import { HEALTH_CERTIFICATE, type SnapshotTask } from '../../../../contract/rebuild.ts';
import type { StepAction } from '../../../../contract/step.ts';
import { TargetError, type ResolvedTarget } from '../targets/target-behaviour.ts';
import { script } from '../../../databases/core/load-target.ts';
import { DEFAULT_HEALTH_CHECK_TIMEOUT, healthCheckPoll } from '../health-check.ts';
import { type RebuildSite, type SiteActions, task, taskCaptures } from './rebuild-target.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';

/** The last line of stderr if the page could only be read without verifying the certificate. */
export const UNVERIFIED_MARK = 'certificate-not-verified';

const REQUEST = [`unverified_mark=${UNVERIFIED_MARK}`, scriptFile(new URL('./request-page.sh', import.meta.url))];

export const ENDPOINT_CAPTURES = { health_endpoint: 'string', health_scheme: 'string', health_url: 'string' } as const;

export function healthActions(site: RebuildSite, actions: SiteActions): StepAction[] {
  const { works } = site.system;
  if (works === undefined)
    throw new TargetError('The system file does not define a health check.', `Add ${HEALTH_CHECK}: { http: URL }.`, [
      'do',
    ]);
  return 'http' in works ? actions.requestUrl(works) : [runCommand(site, works)];
}

/**
 * Requests the page from the endpoint that the action before it has captured.
 * @param from Wraps the command for the machine that sends the request.
 */
export function requestAction(
  { status = 200, contains = '', within = DEFAULT_HEALTH_CHECK_TIMEOUT }: Extract<HealthCheck, { http: string }>,
  from: (argv: string[]) => string[],
  { name, args }: SnapshotTask,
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
    run: from(script(REQUEST, ...curl)),
    by_hand: `The input is the public root certificates and the chains in snapshot.json. Repeat until the status is ${status}${contains === '' ? '' : ` and the page contains ${contains}`}.`,
    ...task(name, { ...args, status: String(status), contains, within }),
    ...taskCaptures({ [HEALTH_CERTIFICATE]: 'string' }),
  };
}

const isOn = (place: ResolvedTarget | null, host: ResolvedTarget): boolean =>
  place !== null && (place.name === host.name || isOn(place.parent, host));

/** A name without a dot is a service on the host's own network. */
const leavesHost = (word: string): boolean =>
  [...word.matchAll(/\w+:\/\/(?:[^\s/@]*@)?([^\s/:'"]+)/gu)].some(([, name = '']) => /^(?!127\.).*[.{]/u.test(name));

function runCommand({ placer, host }: RebuildSite, works: Extract<HealthCheck, { run: string[] }>): StepAction {
  const place = works.on === undefined ? null : placer.place(works.on);
  if (!isOn(place, host) || works.run.some(leavesHost))
    throw new TargetError(
      'This health check could be answered by the old server.',
      `In the system file, use ${HEALTH_CHECK}: { http: URL }, or a command that runs on ${host.name} and only connects to localhost.`,
      ['do'],
    );
  return {
    title: 'Run the health check on the new site',
    wait_until: { ...healthCheckPoll(works), run: placer.at(place, works.run) },
    run: placer.at(host, ['true']),
  };
}
