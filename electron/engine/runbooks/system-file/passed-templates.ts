/** Pure functions that compute the parameters a call passes to the called runbook. */
import type { RunbookSnapshot } from '../../../contract/run/snapshot.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { takesValue } from '../../../contract/shown-params.ts';
import type { StepBlock } from '../../../contract/step.ts';
import type { Mode } from '../../../contract/vocabulary.ts';
import { withRenamedValues } from './shared-values.ts';
import { RECOVERY_TIME } from '../../../contract/point-in-time.ts';

export interface Call {
  caller: RunbookSnapshot;
  block: StepBlock;
  called: Runbook;
  mode: Mode;
}

/** System parameters are passed to every called runbook, unless it defines its own value for this mode. */
export function sharedNames({ caller: { runbook: caller, open }, called, mode }: Call): string[] {
  // Another system may have a target with the same name.
  const opened = caller.front.system === called.front.system ? Object.keys(caller.system?.opened ?? {}) : [];
  // A recovery has one point in time, even across systems.
  const time = [caller, called].every(({ front }) => front.params?.[RECOVERY_TIME]?.type === 'datetime');
  return [...new Set([...(caller.system?.values ?? []), ...opened, ...(time ? [RECOVERY_TIME] : [])])].filter(
    (name) =>
      !open.includes(name) &&
      takesValue(called, name) &&
      (mode === 'live' || called.front.params?.[name]?.[mode] === undefined),
  );
}

export function writtenValues({ block, called }: Call): Record<string, string> {
  return withRenamedValues(called, (block.kind === 'call' ? block.params : undefined) ?? {});
}

/** The returned templates refer to the caller's variables. */
export function passedTemplates(call: Call): Record<string, string> {
  return { ...Object.fromEntries(sharedNames(call).map((name) => [name, `{{${name}}}`])), ...writtenValues(call) };
}
