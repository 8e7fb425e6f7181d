/**
 * In a rehearsal, the `start` step starts the application on this laptop, and the `works` step runs the main health
 * check against it.
 */
import {
  ASKS_APPLICATION,
  ISOLATED,
  STARTS_APPLICATION,
  VARIABLE_PREFIX,
  type HealthCheck,
} from '../../../contract/application.ts';
import { mainCheckOf, titleOfCheck } from '../../../contract/health-checks.ts';
import type { Step } from '../../../contract/runbook.ts';
import { COMMON_STEP_FIELDS, StepBlock } from '../../../contract/step.ts';
import { WrittenStep, type WrittenStepOf } from '../../../contract/written-step.ts';
import { buildIsolationArgs } from './isolation-args.ts';
import { kindOf } from './targets/behaviour-of.ts';
import type { System } from './system.ts';
import { ResolvedTargets, THIS_LAPTOP } from './resolved-targets.ts';
import { compileStep } from './compile.ts';
import { NoHealthCheckTarget, DEFAULT_HEALTH_CHECK_TIMEOUT, healthCheckPoll, WHAT_TO_ADD } from './health-check.ts';
import { listSkipped, selectChecks } from './select-checks.ts';
import { authOf } from './health-check-token.ts';

const SCRATCH = 'started_application';
const TITLE = 'the application, running on this laptop without network access';
const ONLY_MAIN = 'A rehearsal that starts the application only runs the first health check.';
const WITHOUT_MAIN =
  'The rehearsal.works field in the system file, because the step does not run the first health check.';
/** These fields only apply to the production service. A `timeout` would kill the application. */
const LIVE_ONLY = /^(?:at|undo|alternate|needs_alive|timeout|quiet_alarm|attach|target)$/u;

interface RehearsalContext {
  resolver: ResolvedTargets;
  system: System;
  before: readonly Step[];
}

/**
 * Also starts the application if no `start` step can do so.
 * @throws NoSandbox
 */
export function compileApplicationCheck(written: WrittenStepOf<'check'>, context: RehearsalContext): StepBlock {
  const { resolver, system, before } = context;
  const { application } = system.definition;
  const works = mainCheckOf(system.definition);
  if (application === undefined || works === undefined) throw new NoHealthCheckTarget(WHAT_TO_ADD);
  if (!selectChecks(system.definition, written.checks).includes(works)) throw new NoHealthCheckTarget(WITHOUT_MAIN);
  if ('sql' in works || authOf(works) !== undefined)
    throw new NoHealthCheckTarget(
      'The rehearsal.works field in the system file, because the health check has a query or a token.',
    );
  const live = new ResolvedTargets(system.definition, 'check');
  const asking = healthCheckArgs(works, 'compose' in application, live);
  const order = buildIsolationArgs(application, works, system, resolver);
  const starter = findTemplate(before, written.when);
  const folder = `{{scratch.${SCRATCH}.path}}/${starter?.id ?? written.id}`;
  const command = (verb: string): string[] => ['{{blackstart}}', ISOLATED, verb, '--in', folder];
  const env = Object.entries(application.env ?? {}).map(
    ([name, value]) => [VARIABLE_PREFIX + name, typeof value === 'string' ? live.fill(value) : value] as const,
  );
  const starts = {
    kind: 'run',
    run: [...command('start'), ...order],
    env: Object.fromEntries(env),
    background: { stop: command('stop') },
  };
  const question = healthCheckPoll(works);
  const run = [...command('ask'), ...asking, '--', ...question.run.map((word) => live.fill(word))];
  const asks = {
    budget: question.within,
    ...commonFields(written),
    verify: placedVerify(written, context),
    wait_until: { ...question, run, on: THIS_LAPTOP },
  };
  resolver.scratch[SCRATCH] = { kind: 'directory', temporary: true };
  const skipped = listSkipped(system.definition, written.checks, [works], ONLY_MAIN);
  const withRows = (block: StepBlock): StepBlock =>
    skipped.length === 0 && written.checks === undefined
      ? block
      : StepBlock.parse({ ...block, implied_checks: [{ title: titleOfCheck(works) }, ...skipped] });
  if (starter === undefined)
    return withRows(compileApplicationStep({ ...asks, ...starts }, STARTS_APPLICATION, context));
  const block = withRows(compileApplicationStep({ ...asks, kind: 'wait' }, ASKS_APPLICATION, context));
  const isUp = {
    run: ['test', '-e', `${folder}/up`],
    every: '1s',
    within: starter.block.timeout ?? DEFAULT_HEALTH_CHECK_TIMEOUT,
  };
  starter.rehearsed = compileApplicationStep(
    { ...commonFields(starter.block), ...starts, wait_until: isUp },
    STARTS_APPLICATION,
    context,
  );
  return block;
}

/** @throws NoHealthCheckTarget if the health check command cannot run in the application's environment. */
function healthCheckArgs(works: HealthCheck, isCompose: boolean, live: ResolvedTargets): string[] {
  if ('http' in works) return ['--http'];
  const { definition, behaviour } = live.place(works.on ?? THIS_LAPTOP);
  const service = behaviour.fields['container'];
  if (isCompose && service !== undefined) return ['--service', service];
  if (!isCompose && ['laptop', 'ssh', 'pod', 'container'].includes(kindOf(definition))) return [];
  throw new NoHealthCheckTarget(
    "A URL in the works field, or a command that runs on the application's host or in one of its containers.",
  );
}

/** Returns the last `start` step that has no sandbox, unless the data changes after it or it may be skipped. */
function findTemplate(before: readonly Step[], when: string | undefined): Step | undefined {
  const last = before.findLast(
    ({ block, rehearsed }) =>
      block.at?.does === 'start' || block.kind === 'call' || JSON.stringify(rehearsed ?? {}).includes('{{scratch.'),
  );
  if (last?.block.at?.does !== 'start' || last.rehearsed?.modes?.rehearsal !== 'simulate') return undefined;
  return [undefined, when].includes(last.block.when) && last.block.alternate === undefined ? last : undefined;
}

/**
 * The step's other assertions run on their own targets.
 * @throws NoSandbox
 */
function placedVerify({ id, on, verify }: WrittenStepOf<'check'>, { resolver }: RehearsalContext): StepBlock['verify'] {
  return verify && compileStep({ id, kind: 'wait', on, verify }, resolver).verify;
}

function commonFields(step: object): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(step).filter(([field]) => field in COMMON_STEP_FIELDS && !LIVE_ONLY.test(field)),
  );
}

function compileApplicationStep(fields: object, does: string, { resolver }: RehearsalContext): StepBlock {
  const block = compileStep(WrittenStep.parse(fields), resolver);
  return { ...block, at: { name: 'application', title: TITLE, does, confined: true } };
}
