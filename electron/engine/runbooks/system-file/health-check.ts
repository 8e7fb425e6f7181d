/** Compiles the step that runs the direct health checks. */
import { SANDBOX_ADDRESS, HEALTH_CHECK, type HealthCheck } from '../../../contract/application.ts';
import { listDirectChecks, titleOfCheck } from '../../../contract/health-checks.ts';
import type { OutputAssertion } from '../../../contract/assertion.ts';
import type { Target, SystemFile } from '../../../contract/system.ts';
import type { WrittenStep, WrittenStepOf } from '../../../contract/written-step.ts';
import { databaseOf } from '../../databases/registry.ts';
import { NoSandbox, type ResolvedTargets, THIS_LAPTOP } from './resolved-targets.ts';
import { selectChecks, type Selection, selectSandboxChecks } from './select-checks.ts';
import { expectations, type StepPlacer } from './step-placer.ts';
import type { EnvValue, StepAction } from '../../../contract/step.ts';
import { authOf, tokenEnv, withToken } from './health-check-token.ts';
import { TargetError } from './targets/target-behaviour.ts';

export const DEFAULT_HEALTH_CHECK_TIMEOUT = '5m';
/** The first check has waited for the application to start. */
const FURTHER_CHECK_TIMEOUT = '30s';
const TO_SANDBOX = ['--connect-to', `::${SANDBOX_ADDRESS}:`];
export const WHAT_TO_ADD = 'The application or rehearsal.works field in the system file.';

/**
 * Thrown when a rehearsal has nothing to run the health check against. The message states what is required to verify
 * the step.
 */
export class NoHealthCheckTarget extends NoSandbox {}

export function isHealthCheckStep(
  step: WrittenStep,
  system: SystemFile | null,
): step is WrittenStepOf<'check'> & IsHealthCheck {
  return step.kind === 'check' && step.check === HEALTH_CHECK && listDirectChecks(system).length > 0;
}
type IsHealthCheck = { check: typeof HEALTH_CHECK };

/** A status code alone also passes on an installer's page or an empty database. */
function findsContent(check: HealthCheck): boolean {
  if (!('http' in check)) return check.expect !== undefined;
  return check.contains !== undefined && check.unverified !== true && !isEchoed(check.contains, check.http);
}

/** @param step The step that runs the checks. */
export function expectsContent(system: SystemFile, step?: WrittenStep): boolean {
  const names = step?.kind === 'check' ? step.checks : undefined;
  const live = selectChecks(system, names);
  if (!live.some(findsContent)) return false;
  if (system.rehearsal?.works !== undefined) return selectSandboxChecks(system, names).asked.some(findsContent);
  const asksApplication = step?.kind === 'check' && system.application !== undefined;
  return !asksApplication || listDirectChecks(system).slice(0, 1).some(findsContent);
}

export const runsOnce = (check: HealthCheck): boolean => 'once' in check && check.once === true;

/** Gives every check but the first a shorter default timeout. */
export const withTimeouts = (checks: readonly HealthCheck[]): HealthCheck[] =>
  checks.map((check, index) => (index === 0 ? check : { within: FURTHER_CHECK_TIMEOUT, ...check }));

/** The titles of actions identify them in the journal, so those of a list begin with the number of their check. */
export function asActionsOfCheck(actions: StepAction[], checks: readonly HealthCheck[], index: number): StepAction[] {
  const check = checks[index];
  if (check === undefined) throw new Error(`there is no health check ${index}`);
  const title = titleOfCheck(check);
  return actions.map((action) => ({
    ...action,
    title: checks.length === 1 ? action.title : `Check ${index + 1}: ${action.title}`,
    health_check: { index, title },
  }));
}

/** Links repeat the host name, and a search page its query. A path without data normally gives status 404 instead. */
export function isEchoed(text: string, address: string): boolean {
  const url = URL.parse(address);
  return url !== null && [url.origin, ...url.searchParams.values()].some((part) => part.includes(text));
}

/**
 * Returns the direct checks that the step asks in a run of this mode. There is at least one.
 * @throws NoHealthCheckTarget, or TargetError
 */
export function selectAskedChecks(
  { checks: names }: WrittenStepOf<'check'>,
  resolver: ResolvedTargets,
): Selection & { asked: [HealthCheck, ...HealthCheck[]] } {
  const { system, isRehearsal, hosted } = resolver;
  const { asked, skipped } =
    isRehearsal && hosted === undefined
      ? selectSandboxChecks(system, names)
      : { asked: onThrowawayHost(selectChecks(system, names), resolver), skipped: [] };
  const [first, ...others] = withTimeouts(asked);
  if (first === undefined) throw new NoHealthCheckTarget(WHAT_TO_ADD);
  return { asked: [first, ...others], skipped };
}

function pollOf(check: HealthCheck, resolver: ResolvedTargets) {
  const poll = healthCheckPoll(withoutSql(check, resolver));
  if (resolver.hosted !== undefined && 'http' in check) poll.run = [...poll.run, ...TO_SANDBOX];
  return { ...poll, on: check.on ?? THIS_LAPTOP };
}

/** Converts a health check to the equivalent `wait` step, and the variables of its command. */
export function asWaitStep(
  step: WrittenStepOf<'check'>,
  check: HealthCheck,
  resolver: ResolvedTargets,
): { wait: WrittenStepOf<'wait'>; env: Record<string, EnvValue> } {
  const { check: _check, checks: _checks, ...own } = step;
  const poll = pollOf(check, resolver);
  const on = check.on ?? step.on;
  const wait: WrittenStepOf<'wait'> = { budget: poll.within, ...own, kind: 'wait', on, wait_until: poll };
  return { wait, env: tokenEnv(authOf(check)) };
}

/** Returns an action for each check of a list. */
export function checkActions(checks: readonly HealthCheck[], placer: StepPlacer): StepAction[] {
  return checks.flatMap((check, index) => {
    const poll = pollOf(check, placer.resolver);
    const wait = placer.wait(poll, { env: tokenEnv(authOf(check)) });
    const work = runsOnce(check) ? { run: wait.run, verify: poll.expect } : { wait_until: wait };
    return asActionsOfCheck([{ title: titleOfCheck(check), ...work }], checks, index);
  });
}

/**
 * On a throwaway host, production's own checks run inside the host.
 * @throws NoHealthCheckTarget
 */
function onThrowawayHost(checks: HealthCheck[], resolver: ResolvedTargets): HealthCheck[] {
  const { hosted, system } = resolver;
  if (hosted === undefined) return checks;
  const [outside] =
    Object.entries(system?.places ?? {}).find(
      ([name, place]) => isDatabase(place) && !resolver.isOnThrowawayHost(name),
    ) ?? [];
  if (outside !== undefined)
    throw new NoHealthCheckTarget(
      `A live rebuild. The database ${outside} is on another host, which the sandbox cannot reach.`,
    );
  return checks.map((check) => ({
    ...check,
    on: check.on !== undefined && resolver.isOnThrowawayHost(check.on) ? check.on : hosted,
  }));
}

const isDatabase = (place: Target): boolean => (databaseOf(place)?.by ?? 'path') !== 'path';

export type PageOrCommand = Exclude<HealthCheck, { sql: string }>;

/**
 * Turns a query into the command of its database's client.
 * @throws TargetError
 */
export function withoutSql(works: HealthCheck, resolver: ResolvedTargets): PageOrCommand {
  if (!('sql' in works)) return works;
  const { sql, ...rest } = works;
  const run = resolver.place(works.on).behaviour.ask?.([sql]);
  if (run !== undefined) return { ...rest, run };
  throw new TargetError(`Target ${works.on} is not an SQL database.`, 'Correct works.on in the system file.');
}

/** Returns the health check's command, expected output and polling settings. */
export function healthCheckPoll(works: PageOrCommand) {
  const patience = { every: '2s', within: works.within ?? DEFAULT_HEALTH_CHECK_TIMEOUT };
  if ('run' in works) return { run: works.run, expect: works.expect && expectations(works.expect), ...patience };
  const { http, status = 200, contains } = works;
  // Write the status code to stderr, so it cannot be confused with the response body.
  const run = [
    'curl',
    '--disable',
    '--silent',
    '--show-error',
    '--globoff',
    '--max-time',
    '20',
    '--write-out',
    '%{stderr}HTTP %{http_code}',
    '--url',
    http,
  ];
  const expect: OutputAssertion[] = [
    { title: `The HTTP status is ${status}`, stderr: { matches: `HTTP ${status}$` } },
    ...(contains === undefined ? [] : [{ title: 'The response contains the expected text', stdout: { contains } }]),
  ];
  return { run: withToken(run, works.auth), expect, ...patience };
}

/** A health check step of a rebuild can request its own URL instead of running the system's checks. */
export function withOwnPage<S extends Pick<SystemFile, 'works'>>(system: S, step: WrittenStep | undefined): S {
  return step?.kind === 'rebuild' && step.url !== undefined ? { ...system, works: { http: step.url } } : system;
}
