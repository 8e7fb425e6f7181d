/** Adds the parameter that recovers all backups of a run to one point in time. */
import type { Param } from '../../../contract/front-matter.ts';
import { RECOVERY_TIME } from '../../../contract/point-in-time.ts';
import type { Runbook, Step } from '../../../contract/runbook.ts';
import { actionsOf, type StepAction, type StepBlock } from '../../../contract/step.ts';
import { describeTime } from '../../runbooks/system-file/compile-restore.ts';

const PARAM: Extract<Param, { type: 'datetime' }> = {
  type: 'datetime',
  format: 'rfc3339',
  default: '',
  prompt: 'Point in time',
};
const TEMPLATE = `{{${RECOVERY_TIME}}}`;

/** Idempotent. A runbook may declare the parameter itself, for example to require it. */
export function withRecoveryTime(runbook: Runbook): Runbook {
  const { system, front, steps } = runbook;
  const own = front.params?.[RECOVERY_TIME];
  const blocks = steps.flatMap(({ block, rehearsed = block }) => [block, rehearsed]);
  const mayRestore = blocks.some((block) => block.kind === 'call' || actionsOf(block).some(restoresData));
  if (system === undefined || !mayRestore || (own !== undefined && own.type !== 'datetime')) return runbook;
  const param = own?.required === true ? own : { ...PARAM, ...own };
  const { [RECOVERY_TIME]: _, ...unasked } = system.unasked;
  const opened = own === undefined ? { ...system.opened, [RECOVERY_TIME]: { is_time: true as const } } : system.opened;
  return {
    ...runbook,
    steps: steps.map(withTimeInStep),
    front: { ...front, params: { ...front.params, [RECOVERY_TIME]: param } },
    system: { ...system, unasked, opened },
  };
}

const restoresData = ({ stage, rds }: StepAction): boolean => (stage ?? rds) !== undefined;

function withTimeInStep({ block, rehearsed, hosted, ...step }: Step): Step {
  return {
    ...step,
    block: withTimeInBlock(block),
    ...(rehearsed === undefined ? {} : { rehearsed: withTimeInBlock(rehearsed) }),
    ...(hosted === undefined ? {} : { hosted: withTimeInBlock(hosted) }),
  };
}

function withTimeInBlock(given: StepBlock): StepBlock {
  if (!actionsOf(given).some(restoresData) && given.at?.verb !== 'check-target') return given;
  const block = structuredClone(given);
  for (const action of actionsOf(block)) {
    // The time selects the snapshot, so changing it must affect that step too.
    if (action.work?.call.do === 'check-target' && !action.work.reads.includes(TEMPLATE))
      action.work.reads.push(TEMPLATE);
    if (action.rds !== undefined) action.rds.time ??= TEMPLATE;
    if (action.stage === undefined || action.stage.time !== undefined) continue;
    action.stage.time = TEMPLATE;
    action.by_hand = `${action.by_hand ?? ''} ${describeTime(TEMPLATE)}`;
  }
  return block;
}
