/** Every proven copy is held against the last one before it that raised no doubt, and its own counts are kept. */
import { posix } from 'node:path';
import {
  CHANGES_SHOWN,
  type Comparison,
  type CopyChange,
  describeChange,
  hasRansomware,
} from '../../../contract/comparison.ts';
import type { ProofNode } from '../../../contract/proof-tree.ts';
import { pluralize } from '../../../contract/wording.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { isDated, seriesPattern, untaggedPattern } from '../names/series.ts';
import { compareCopies, examineFirstCopy } from './compare-copies.ts';
import type { CountedCopy } from './counts.ts';
import { isTrusted, type KeptCounts } from './kept-counts.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';

/** A check knows the time of a snapshot only to the second. */
const SAME_TIME_MS = 1000;

/** The same for all copies of a backup, whether `prove` or a check finds them. @param at its pattern or its repository */
export function identifyBackup(at: string, stanza: string | undefined, evidence: BackupFacts): string {
  const { host, paths } = evidence;
  if (Array.isArray(paths)) return JSON.stringify([at, host, seriesPattern(JSON.stringify(paths))]);
  const name = nameOfCopy(evidence);
  const series = isDated(name) ? untaggedPattern(name) : name.replace(/\d+/gu, '*');
  return JSON.stringify([at, evidence.stanza ?? [stanza, series]]);
}

export function nameOfCopy({ snapshot, label, path }: BackupFacts): string {
  const name = [snapshot, label, path].find((one) => typeof one === 'string') ?? '';
  return posix.basename(name.replaceAll('\\', '/')).replace(/^([\da-f]{8})[\da-f]{56}$/u, '$1');
}

export interface Comparing {
  /** The time of the file. */
  stamp: unknown;
  /** Default: the last earlier backup that raised no doubt. With any other value, only signs of ransomware are stored. */
  against?: CountedCopy | 'nothing' | undefined;
}

/** @returns null if there is no earlier backup and nothing is suspicious */
export function holdAgainstBefore(
  kept: KeptCounts,
  backup: string,
  copy: CountedCopy,
  { stamp, against }: Comparing,
): Comparison | null {
  const id = kept.idOf(backup, copy, stamp);
  const all = kept.copiesOf(backup);
  const place = all.findIndex((one) => one.id === id);
  const earlier = all.filter(({ madeMs }, index) => (place < 0 ? madeMs <= copy.madeMs + SAME_TIME_MS : index < place));
  const before = earlier.findLast(isTrusted);
  const usual = before === undefined ? examineFirstCopy(copy) : compareCopies(before, copy);
  const requested = typeof against === 'object' ? compareCopies(against, copy) : null;
  // However a backup was chosen, it must not pass as verified while it shows signs of ransomware.
  const compared = against === undefined ? usual : [requested, usual].find((one) => one !== null && hasRansomware(one));
  if (compared === undefined) return requested && { ...requested, id: null, is_accepted: false };
  const isAccepted = all[place]?.standing === 'accepted';
  const standing = isAccepted ? 'accepted' : (compared?.changes.length ?? 0) > 0 ? 'doubted' : 'ordinary';
  // If the disk is full, the next copy is held against an older one.
  attempt(() => kept.keep(backup, { ...copy, madeMs: all[place]?.madeMs ?? copy.madeMs, id, standing }));
  return compared === null ? null : { ...compared, id, is_accepted: isAccepted };
}

/** @returns sentences on the first few changes */
export function describeChanges(changes: readonly CopyChange[]): string {
  const shown = changes.slice(0, CHANGES_SHOWN).map(describeChange);
  const more = changes.length - shown.length;
  return [
    ...shown,
    ...(more === 0 ? [] : [`The comparison found ${pluralize(more, 'more change', 'more changes')}.`]),
  ].join(' ');
}

/** A change is said at its own part, and no part above it stays green. */
export function markChangedParts(parts: readonly ProofNode[], changes: readonly CopyChange[], depth = 0): ProofNode[] {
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
