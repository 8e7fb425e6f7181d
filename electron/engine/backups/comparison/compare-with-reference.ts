/** Compares each tested backup with the last trusted one before it, and stores its counts. */
import {
  CHANGES_SHOWN,
  type Comparison,
  type CopyChange,
  describeChange,
  hasRansomware,
} from '../../../contract/comparison.ts';
import type { RestoreTestNode } from '../../../contract/proof-tree.ts';
import { pluralize } from '../../../contract/wording.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { compareCopies, examineFirstCopy } from './compare-copies.ts';
import type { CountedCopy } from './counts.ts';
import { isTrusted, type CountsStore, type KeptCopy } from './kept-counts.ts';
import type { SeriesPast } from './rows/compare-rows.ts';
import { EVERY_PATH, type PathFilter } from '../core/restore-scope.ts';

/** Checks only know snapshot times to the second. */
const SAME_TIME_MS = 1000;

export interface ComparisonOptions {
  /** Modification time of the file. */
  stamp: unknown;
  /**
   * The reference backup. Defaults to the last earlier backup without suspicious changes. With any other value, only signs of
   * ransomware are stored.
   */
  against?: CountedCopy | 'nothing' | undefined;
  /** False if the restore test failed, so that the counts may be too low. */
  isComplete: boolean;
  /** Outside these paths, only signs of ransomware are reported. */
  isInScope?: PathFilter;
  /** When the system was last rebuilt. It may have returned to older data, so no earlier backup is a reference. */
  rebuiltMs?: number | undefined;
}

/** Returns null if there is no earlier backup and nothing is suspicious. */
export function compareWithReference(
  kept: CountsStore,
  backup: string,
  copy: CountedCopy,
  { stamp, against, isComplete, isInScope = EVERY_PATH, rebuiltMs = -Infinity }: ComparisonOptions,
): Comparison | null {
  const id = kept.idOf(backup, copy, stamp);
  const all = kept.copiesOf(backup);
  const place = all.findIndex((one) => one.id === id);
  const earlier = all
    .filter(({ madeMs }, index) => (place < 0 ? madeMs <= copy.madeMs + SAME_TIME_MS : index < place))
    .filter(({ madeMs }) => madeMs >= rebuiltMs);
  const before = earlier.findLast(isTrusted);
  const load = (one: KeptCopy): KeptCopy => kept.withDigests(backup, one);
  const past = pastOf(earlier, load, isComplete);
  const usual = before === undefined ? examineFirstCopy(copy) : compareCopies(load(before), copy, past, isInScope);
  const requested = typeof against === 'object' ? compareCopies(against, copy, past) : null;
  // A backup with signs of ransomware must never pass as verified, regardless of how it was selected.
  const compared = against === undefined ? usual : [requested, usual].find((one) => one !== null && hasRansomware(one));
  if (compared === undefined) return requested && { ...requested, id: null, is_accepted: false };
  const isAccepted = all[place]?.standing === 'accepted';
  // The test of one system must not clear what the test of another has found in the same backup.
  const isDoubtedElsewhere = isInScope !== EVERY_PATH && all[place]?.standing === 'doubted';
  const unaccepted = isDoubtedElsewhere || (compared?.changes.length ?? 0) > 0 ? 'doubted' : 'ordinary';
  const standing = isAccepted ? 'accepted' : unaccepted;
  const hasAlarm = compared !== null && hasRansomware(compared);
  // If the disk is full, the next backup is compared with an older reference backup.
  attempt(() => kept.keep(backup, { ...copy, madeMs: all[place]?.madeMs ?? copy.madeMs, id, standing, hasAlarm }));
  return compared === null ? null : { ...compared, id, is_accepted: isAccepted };
}

function pastOf(earlier: readonly KeptCopy[], load: (copy: KeptCopy) => KeptCopy, isComplete: boolean): SeriesPast {
  const doubted = earlier.slice(earlier.findLastIndex(isTrusted) + 1);
  return {
    trusted: () => earlier.filter(isTrusted).map((one) => ({ ...load(one), isAccepted: one.standing === 'accepted' })),
    previous: () => doubted.slice(-1).map(load)[0],
    alarmMs: doubted.find(({ hasAlarm }) => hasAlarm === true)?.madeMs,
    isComplete,
  };
}

/** Describes the first few changes in full sentences. */
export function describeChanges(changes: readonly CopyChange[]): string {
  const shown = changes.slice(0, CHANGES_SHOWN).map(describeChange);
  const more = changes.length - shown.length;
  return [
    ...shown,
    ...(more === 0 ? [] : [`The comparison found ${pluralize(more, 'more change', 'more changes')}.`]),
  ].join(' ');
}

/** Attaches each change to the part it affects and propagates the status to all parent parts. */
export function markChangedParts(
  parts: readonly RestoreTestNode[],
  changes: readonly CopyChange[],
  depth = 0,
): RestoreTestNode[] {
  return parts.map((node) => {
    const inside = changes.filter(({ path }) => path[depth] === node.name);
    if (inside.length === 0) return node;
    const own = inside.filter(({ path }) => path.length === depth + 1).slice(0, CHANGES_SHOWN);
    return {
      ...node,
      outcome: hasRansomware({ changes: inside }) ? 'fail' : node.outcome === 'pass' ? 'warn' : node.outcome,
      summary: [...own.map(({ text }) => text), node.summary].join(' '),
      parts: markChangedParts(node.parts, inside, depth + 1),
    };
  });
}
