/** Compiles the health check step. */
import { WORKS, type Works } from '../../../contract/application.ts';
import type { OutputAssertion } from '../../../contract/assertion.ts';
import type { SystemFile } from '../../../contract/system.ts';
import type { WrittenStep, WrittenStepOf } from '../../../contract/written-step.ts';
import { NoSandbox, type ResolvedTargets, THIS_LAPTOP } from './resolved-targets.ts';
import { expectations } from './step-placer.ts';

export const DEFAULT_HEALTH_CHECK_TIMEOUT = '5m';
export const WHAT_TO_ADD = 'The application or rehearsal.works field in the system file.';

/**
 * Thrown when a rehearsal has nothing to run the health check against. The message states what is required to verify
 * the step.
 */
export class NoHealthCheckTarget extends NoSandbox {}

export function isHealthCheckStep(
  step: WrittenStep,
  system: SystemFile | null,
): step is WrittenStepOf<'check'> & IsWorks {
  return step.kind === 'check' && step.check === WORKS && system?.works !== undefined;
}
type IsWorks = { check: typeof WORKS };

/**
 * Converts the health check to the equivalent `wait` step.
 * @throws NoHealthCheckTarget
 */
export function asWaitStep(step: WrittenStepOf<'check'>, scene: ResolvedTargets): WrittenStepOf<'wait'> {
  const works = scene.isRehearsal ? scene.system?.rehearsal?.works : scene.system?.works;
  if (works === undefined) throw new NoHealthCheckTarget(WHAT_TO_ADD);
  const { check: _, ...own } = step;
  const question = healthCheckPoll(works);
  return {
    budget: question.within,
    ...own,
    kind: 'wait',
    on: works.on ?? step.on,
    wait_until: { ...question, on: works.on ?? THIS_LAPTOP },
  };
}

/** Returns the health check's command, expected output and polling settings. */
export function healthCheckPoll(works: Works) {
  const patience = { every: '2s', within: works.within ?? DEFAULT_HEALTH_CHECK_TIMEOUT };
  if ('run' in works) return { run: works.run, expect: works.expect && expectations(works.expect), ...patience };
  const { http, status = 200, contains } = works;
  // Write the status code to stderr, so it cannot be confused with the response body.
  const run = [
    ...['curl', '--disable', '--silent', '--show-error', '--globoff', '--max-time', '20'],
    ...['--write-out', '%{stderr}HTTP %{http_code}', '--url', http],
  ];
  const expect: OutputAssertion[] = [
    { title: `The HTTP status is ${status}`, stderr: { matches: `HTTP ${status}$` } },
    ...(contains === undefined ? [] : [{ title: 'The response contains the expected text', stdout: { contains } }]),
  ];
  return { run, expect, ...patience };
}
