/** A runbook between its text and its use: whole, but not yet judged. */
import type { CheckBlock } from '../../../contract/check.ts';
import type { Check, Runbook, Step } from '../../../contract/runbook.ts';
import type { StepBlock } from '../../../contract/step.ts';
import type { FieldPath, TextPosition } from '../../base/files/lint-finding.ts';
import type { BlockPart } from '../../base/files/yaml-block.ts';

export type FieldLocator = (path: FieldPath, part?: BlockPart) => TextPosition;

/** A runbook with the places of its blocks, for rules that look at the whole. Items of one block share its `locate`, with their index in the path. */
export interface RunbookDraft {
  runbook: Runbook;
  /** Ids and names of blocks that could not be read: nothing that refers to them is unknown. */
  broken: ReadonlySet<string>;
  front: FieldLocator;
  former: FieldLocator;
  steps: ReadonlyMap<Step, FieldLocator>;
  /** Whether the block itself says `needs`. */
  statesNeeds: ReadonlySet<Step>;
  checks: ReadonlyMap<Check, FieldLocator>;
  audiences: readonly FieldLocator[];
  injects: readonly FieldLocator[];
  symptoms: readonly FieldLocator[];
  findings: readonly FieldLocator[];
}

/** What the queries of a backup check capture, also where the check stands in a step. */
export function queryCapturesOf(block: StepBlock | CheckBlock): { name: string; type: string }[] {
  const probe = block.kind === 'check' ? block.check : block;
  if (typeof probe === 'string' || probe.kind !== 'backup') return [];
  return (probe.assert ?? []).flatMap(({ capture }) => capture ?? []);
}
