/**
 * Lists the steps that a rehearsal did not verify because they did not succeed as they would run in a live recovery.
 */
import type { Report } from '../../../contract/report.ts';
import type { RunView, StepView } from '../../../contract/run.ts';
import type { StepBlock, StepKind } from '../../../contract/step.ts';

/** A run's step blocks keyed by path, including those of called runbooks. */
export type StepBlocks = ReadonlyMap<string, StepBlock>;

interface Gap {
  why: string;
  proven_by: string;
}

const ON_A_COPY = 'Run the step as written against a full copy of production, or in a live recovery.';
const DEFAULT_EVIDENCE: Readonly<Record<StepKind, string>> = {
  run: ON_A_COPY,
  check: ON_A_COPY,
  wait: ON_A_COPY,
  call: 'Run the called runbook as written against a full copy of production, or in a live recovery.',
  manual: 'Perform the step for real in an exercise.',
  decide: 'Have the responsible people make this decision in an exercise.',
  approve: 'Have the actual approvers approve the step in an exercise.',
  secret: 'Retrieve the real secret from its source and use it in an exercise.',
  notify: 'Send a test message over the real channel and confirm receipt.',
};

const WHY_WALKED = { done: 'Only confirmed by a person', talked: 'Only talked through', failed: 'Could not be done' };

export function buildNotVerified(view: RunView, blocks: StepBlocks): Pick<Report, 'not_proven' | 'not_taken'> {
  if (view.mode !== 'rehearsal') return {};
  const callersOf = ({ id }: StepView) => view.steps.filter((call) => id.startsWith(`${call.id}/`));
  const isUnmadeCall = ({ id }: StepView): boolean => {
    const called = view.steps.filter((step) => step.id.startsWith(`${id}/`));
    return called.length > 0 && called.every(({ started_at }) => started_at === null);
  };
  const steps = view.steps.filter((step) => [...callersOf(step), step].every(({ id }) => runsLive(blocks.get(id))));
  const isOffPath = ({ off_path }: StepView): boolean => off_path === true;
  return {
    // List each step of a skipped call, because a single row would understate how much was not verified.
    not_proven: steps
      .filter((step) => !isOffPath(step) && !isUnmadeCall(step))
      .flatMap((step) => {
        const [gap] = [...callersOf(step).filter(isUnmadeCall), step].flatMap(
          (one) => gapOf(one, blocks.get(one.id)) ?? [],
        );
        return gap === undefined ? [] : [{ ...nameOf(step), ...gap }];
      }),
    not_taken: steps
      .filter((step) => isOffPath(step) && !callersOf(step).some(isOffPath))
      .map((step) => ({
        ...nameOf(step),
        why: (step.not_needed === true ? null : step.reason) ?? 'A different branch was taken',
      })),
  };
}

function nameOf({ id, number, title }: StepView) {
  return { id, number, title };
}

/** Steps that only support the rehearsal do not need to be verified. */
function runsLive(block: StepBlock | undefined): boolean {
  return (block?.modes?.live ?? (block?.teardown === true ? 'skip' : 'run')) === 'run';
}

function gapOf(step: StepView, block: StepBlock | undefined): Gap | null {
  const rule = block?.modes?.rehearsal ?? 'run';
  const why = whyNotVerified(step, rule);
  if (why === null) return null;
  const otherwise =
    rule === 'run' && step.walked === undefined
      ? 'Repeat the rehearsal until the step succeeds as written.'
      : DEFAULT_EVIDENCE[block?.kind ?? 'run'];
  return { why, proven_by: block?.proven_by ?? otherwise };
}

function whyNotVerified(step: StepView, rule: NonNullable<StepBlock['modes']>['rehearsal']): string | null {
  const withReason = (what: string): string => (step.reason === undefined ? what : `${what}: ${step.reason}`);
  if (step.walked !== undefined) return WHY_WALKED[step.walked.answer];
  if (step.simulated) return 'Simulated only';
  switch (step.state) {
    case 'succeeded':
      if (step.by_hand === true) return 'Done manually instead of running the command';
      return typeof rule === 'object' ? 'A substitute command was run' : null;
    case 'skipped':
      return rule === 'skip' ? 'Skipped in rehearsals' : withReason('Skipped');
    case 'overridden':
      return withReason('Overridden');
    case 'deferred':
      return withReason('Deferred');
    case 'failed':
      return 'Failed';
    case 'unknown':
      return 'Interrupted, outcome unknown';
    case 'not_executed':
    case 'pending':
      return 'Not reached';
    case 'waiting':
    case 'running':
      return 'Not finished';
  }
}
