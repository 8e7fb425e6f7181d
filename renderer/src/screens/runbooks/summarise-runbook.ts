/**
 * Computes the summary at the top of a runbook. The requirements and effects of a called runbook are attributed to the
 * calling step.
 */
import { stagesOfRunbook } from '../../../../electron/contract/run/stages.ts';
import type { Runbook, Step } from '../../../../electron/contract/runbook.ts';
import type { StepBlock } from '../../../../electron/contract/step.ts';
import { approvalText } from './texts.ts';
import { shownParams } from '../../../../electron/contract/shown-params.ts';

const distinct = <T>(items: readonly T[]): T[] => [...new Set(items)];

const approvalOf = (block: StepBlock) => (block.kind === 'approve' ? block : block.approve);

/** Returns the blocks that a step executes in a live run, including those of called runbooks. */
function liveBlocksOf({ block }: Step, called: readonly Runbook[]): StepBlock[] {
  if ((block.modes?.live ?? (block.teardown === true ? 'skip' : 'run')) !== 'run') return [];
  const inner = called.find(({ front }) => block.kind === 'call' && front.id === block.runbook);
  const rest = called.filter((one) => one !== inner); // Prevents infinite recursion on cyclic calls.
  return [block, ...(inner?.steps.flatMap((step) => liveBlocksOf(step, rest)) ?? [])];
}

export function summariseRunbook(runbook: Runbook, called: readonly Runbook[]) {
  const numberOf = (step: Step): number => runbook.steps.indexOf(step) + 1;
  /** The range includes the stage's notification steps, so that the numbering has no gaps. */
  const rangeOf = (id: string): string => {
    const numbers = runbook.steps.filter(({ phase }) => phase === id).map(numberOf);
    return distinct([Math.min(...numbers), Math.max(...numbers)]).join('–');
  };
  const all = [runbook, ...called];
  const blockers = all
    .flatMap(({ checks }) => checks.map(({ block }) => block))
    .filter(({ severity }) => severity === 'blocker');
  const blocks = runbook.steps.flatMap((step) => liveBlocksOf(step, called));
  const approvals = new Map<string, number[]>();
  for (const step of runbook.steps)
    for (const block of liveBlocksOf(step, called)) {
      const approval = approvalOf(block);
      if (approval === undefined) continue;
      const who = approvalText(approval);
      approvals.set(who, distinct([...(approvals.get(who) ?? []), numberOf(step)]));
    }
  return {
    people: distinct([
      ...blocks.flatMap(({ role }) => role ?? []),
      ...blocks.flatMap((block) => approvalOf(block)?.by.join(' or ') ?? []),
    ]),
    programs: distinct(
      all.flatMap(({ checks }) =>
        checks.flatMap(({ block }) => (block.kind === 'tool' ? block.tool.replace(/^.*[/\\]/u, '') : [])),
      ),
    ),
    material: distinct(blockers.filter(({ kind }) => kind !== 'tool').map(({ title }) => title)),
    secrets: distinct(
      all.flatMap(({ front }) => Object.keys(front.secrets ?? {}).map((name) => name.replaceAll('_', ' '))),
    ),
    values: shownParams(runbook, called).flatMap(([name, param]) =>
      param.required === true && param.at_step !== true && param.default === undefined && !('glob' in param)
        ? (param.prompt ?? name)
        : [],
    ),
    lines: stagesOfRunbook(runbook).map(({ steps, ...line }) => ({
      ...line,
      range: rangeOf(line.id),
      noReturn: steps.some((step) => liveBlocksOf(step, called).some((block) => block.point_of_no_return === true)),
    })),
    approvals: [...approvals],
    missingCalls: distinct(blocks.flatMap((block) => (block.kind === 'call' ? block.runbook : []))).filter(
      (id) => !all.some(({ front }) => front.id === id),
    ),
  };
}
