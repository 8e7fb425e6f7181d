/** Builds the gaps of a reading. Their texts are stored in clear, so they never contain a value from production. */
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import type { SnapshotGap } from '../../../contract/snapshot.ts';
import type { Unreadable } from './host-files.ts';
import { ROOT_HINT } from '../../comparison/root-hint.ts';

const MAX_GAPS = 100;
const ORDER = ['fail', 'unknown', 'warn'];

export const gap = (
  prerequisite: SnapshotGap['prerequisite'],
  severity: SnapshotGap['severity'],
  text: string,
  exclusion?: string,
): SnapshotGap => ({
  prerequisite,
  severity,
  text: text.slice(0, 2000),
  ...(exclusion !== undefined && { exclusion }),
});

export function unreadableGap(
  path: string,
  { fault, detail }: Unreadable,
  prerequisite: SnapshotGap['prerequisite'] = 'config',
  severity: SnapshotGap['severity'] = 'fail',
): SnapshotGap {
  const texts = {
    missing: `${path} does not exist, so a rebuild would lack it. Restore it, or remove the reference to it.`,
    denied: `${path} cannot be read (permission denied). ${ROOT_HINT}`,
    refused: `${path} is outside the scope of the read-only key. To update the scope, run: blackstart system access NAME`,
    outside: `${path} is outside the folder of the Compose file. Move it into that folder, or read the project from its host.`,
    failed: `${path} cannot be read (${detail}). Fix this on the host, then refresh the snapshot.`,
  };
  return gap(prerequisite, severity, texts[fault]);
}

/** Removes duplicates and puts the worst first. Each prerequisite keeps its worst gaps if there are too many. */
export function sortGaps(gaps: readonly SnapshotGap[]): SnapshotGap[] {
  const sorted = [...new Map(gaps.map((one) => [`${one.prerequisite} ${one.text}`, one])).values()].sort(
    (a, b) => ORDER.indexOf(a.severity) - ORDER.indexOf(b.severity) || compareCodeUnits(a.text, b.text),
  );
  return [...Map.groupBy(sorted, (one) => one.prerequisite).values()].flatMap((own) => own.slice(0, MAX_GAPS));
}
