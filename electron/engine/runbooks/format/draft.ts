/** A runbook that has been parsed but not yet validated. */
import type { CheckBlock } from '../../../contract/check.ts';
import type { Check, Runbook, Step } from '../../../contract/runbook.ts';
import type { StepBlock } from '../../../contract/step.ts';
import type { FieldPath, TextPosition } from '../../base/files/lint-finding.ts';
import type { BlockPart } from '../../base/files/yaml-block.ts';

export type FieldLocator = (path: FieldPath, part?: BlockPart) => TextPosition;

/**
 * A runbook with the source positions of its blocks, for cross-block rules. Items in one block share its `locate` and
 * are addressed by index.
 */
export interface RunbookDraft {
  runbook: Runbook;
  /** Ids and names defined by invalid blocks. References to them are not reported as unknown. */
  broken: ReadonlySet<string>;
  front: FieldLocator;
  former: FieldLocator;
  steps: ReadonlyMap<Step, FieldLocator>;
  checks: ReadonlyMap<Check, FieldLocator>;
  audiences: readonly FieldLocator[];
  injects: readonly FieldLocator[];
  symptoms: readonly FieldLocator[];
  findings: readonly FieldLocator[];
}

/** Returns the captures of a backup check's queries, including a check defined inline in a step. */
export function queryCapturesOf(block: StepBlock | CheckBlock): { name: string; type: string }[] {
  const probe = block.kind === 'check' ? block.check : block;
  if (typeof probe === 'string' || probe.kind !== 'backup') return [];
  return (probe.assert ?? []).flatMap(({ capture }) => capture ?? []);
}
