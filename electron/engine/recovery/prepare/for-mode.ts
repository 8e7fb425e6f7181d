/** Specialises a runbook for the mode of a run. */
import type { Runbook } from '../../../contract/runbook.ts';
import { isRebuild } from '../../../contract/step.ts';
import type { Mode } from '../../../contract/vocabulary.ts';
import { isLeftOut, withoutOpenCondition } from '../../runbooks/system-file/rehearsed-steps.ts';
import { namesUsedIn } from '../../runbooks/system-file/shared-values.ts';
import { withParamsOfMode } from './open-values.ts';
import type { RebuildVerb } from '../../../contract/rebuild.ts';
import { withoutVerb } from '../../runbooks/system-file/rebuild/script-steps.ts';
import { withoutDocumentCommand } from '../../runbooks/format/drafts/imported-steps.ts';
import { withOnlyItsForm } from '../../runbooks/format/drafts/rehearsal-forms.ts';

/**
 * For a rehearsal, removes all commands for live targets. Unused parameters are dropped, so they do not appear in the
 * audit log.
 * @param given Names of the parameters that the user provided.
 */
export function runbookForMode(read: Runbook, mode: Mode, given: readonly string[]): Runbook {
  const withParams = withParamsOfMode(read, mode);
  const isRehearsal = mode === 'rehearsal';
  const ofRecovery = isRehearsal ? withParams : withoutVerb(withParams, 'keep-standby');
  // A live recovery provisions its machines before its runs start.
  const runbook = mode === 'live' ? withoutVerb(ofRecovery, 'provision') : ofRecovery;
  // Only a runbook that rebuilds the system can be rehearsed on an empty host.
  const isHosted = isRebuild(runbook);
  const lastOf = (verb: RebuildVerb) => runbook.steps.findLast(({ block }) => block.at?.verb === verb)?.id;
  const rehearsedSwitch = runbook.steps.find(
    ({ block, rehearsed, hosted }) => block.at?.verb === 'switch-dns' && !isLeftOut(hosted ?? rehearsed ?? block),
  );
  const lastCheck = rehearsedSwitch?.id ?? lastOf('client-checks') ?? lastOf('health-check') ?? lastOf('compare');
  const chosen = runbook.steps.map(({ rehearsed, hosted, written: _, ...given }) => {
    const step = withoutDocumentCommand(runbook, given);
    const instead = (isHosted ? hosted : undefined) ?? rehearsed;
    if (!isRehearsal) return step;
    const block = instead === undefined ? step.block : { ...instead, ...ofPart(step, lastCheck) };
    return withOnlyItsForm(runbook, { ...step, block });
  });
  const { system, front } = runbook;
  if (system === undefined) return { ...runbook, steps: chosen };
  const decided = mode === 'tabletop' && isHosted ? chosen.map(asOnEmptyHost) : chosen;
  const steps = isRehearsal ? chosen.map((step) => withoutOpenCondition(step, chosen)) : decided;
  const used = namesUsedIn({ ...runbook, steps });
  const params = Object.entries(front.params ?? {}).flatMap(([name, param]) => {
    const declared = system.unasked[name];
    if (declared === undefined || given.includes(name)) return [[name, param] as const];
    return used.has(name) ? [[name, declared] as const] : [];
  });
  const text = JSON.stringify(steps);
  const scratch = Object.entries({ ...front.scratch, ...(isRehearsal ? system.rehearsal.scratch : {}) }).filter(
    ([name]) => `${text}${JSON.stringify(params)}`.includes(`scratch.${name}.`),
  );
  return {
    ...runbook,
    steps,
    front: { ...front, params: Object.fromEntries(params), scratch: Object.fromEntries(scratch) },
    system: { ...system, pins: isRehearsal ? system.rehearsal.pins : system.pins },
  };
}

const TABLETOP_CONDITIONS: Readonly<Record<string, string>> = {
  is_live: 'true',
  snapshot_changed: 'false',
  target_occupied: 'false',
  lacks_baseline: 'true',
};

/** A simulated check captures nothing, so a tabletop exercise walks through a live rebuild on an empty host. */
function asOnEmptyHost<T extends Pick<Runbook['steps'][number], 'block'>>(step: T): T {
  const when = TABLETOP_CONDITIONS[step.block.when ?? ''];
  return when === undefined ? step : { ...step, block: { ...step.block, when } };
}

/**
 * For a laptop that cannot create the throwaway host. The data is still restored to temporary targets.
 * @param lacking What the steps that need the host require.
 */
export function withoutThrowawayHost(runbook: Runbook, lacking: string): Runbook {
  const steps = runbook.steps.map(({ hosted, ...step }) =>
    hosted !== undefined && !isLeftOut(hosted) && step.rehearsed !== undefined && isLeftOut(step.rehearsed)
      ? { ...step, rehearsed: { ...step.rehearsed, proven_by: lacking } }
      : step,
  );
  return { ...runbook, steps };
}

/** A partial runbook's changes to the live block also apply in a rehearsal. */
function ofPart({ id, block: { needs, when, restores_service } }: Runbook['steps'][number], lastCheck?: string) {
  // A rehearsal has no cutover, so its recovery time ends with its DNS script, its last health check or the comparison.
  return { needs, when, restores_service: id === lastCheck ? true : restores_service };
}
