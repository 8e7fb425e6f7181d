/** Compares each tested backup with the last trusted one before it, and stores its counts. */
import { hash } from 'node:crypto';
import {
  CHANGES_SHOWN,
  type Comparison,
  type BackupChange,
  describeChange,
  hasRansomware,
} from '../../../contract/comparison.ts';
import type { RestoreTestNode } from '../../../contract/restore-test-tree.ts';
import { pluralize } from '../../../contract/wording.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { compareBackupCounts, examineFirstBackup, type SelectChanges } from './compare-counts.ts';
import type { CountedBackup } from './counts.ts';
import { isTrusted, type CountsStore, type Judgement, type KeptCopy } from './kept-counts.ts';
import type { SeriesPast } from './rows/compare-rows.ts';
import { EVERY_PATH, type PathFilter } from '../../backups/core/restore-scope.ts';
import { pathOfChange } from './change.ts';
import { ProductionRules, type SystemEvidence } from './production-decides.ts';

/** Checks only know snapshot times to the second. */
const SAME_TIME_MS = 1000;

export interface ComparisonOptions {
  /** Modification time of the file. */
  stamp: unknown;
  /**
   * The reference backup. Defaults to the last earlier backup without suspicious changes. With any other value, only signs of
   * ransomware are stored.
   */
  against?: CountedBackup | 'nothing' | undefined;
  /** False if the restore test failed, so that the counts may be too low. */
  isComplete: boolean;
  /** Outside these paths, only signs of ransomware are reported. */
  isInScope?: PathFilter;
  /** Set if the test is for a system that has a baseline. */
  system?: Omit<SystemEvidence, 'isInScope'> | undefined;
  /** When the system was last rebuilt. It may have returned to older data, so no earlier backup is a reference. */
  rebuiltMs?: number | undefined;
}

/** Returns true if neither this backup nor one that it could be compared with has been tested here. */
export function lacksReference(
  kept: CountsStore,
  backup: string,
  copy: CountedBackup,
  { stamp, rebuiltMs = -Infinity }: ComparisonOptions,
): boolean {
  const id = kept.idOf(backup, copy, stamp);
  const isEarlier = ({ madeMs }: KeptCopy): boolean => madeMs >= rebuiltMs && madeMs <= copy.madeMs + SAME_TIME_MS;
  return !kept.copiesOf(backup).some((one) => one.id === id || (isEarlier(one) && isTrusted(one)));
}

/** Stores a backup that was only read to be a reference. Returns false if it is suspicious itself. */
export function keepAsReference(
  kept: CountsStore,
  backup: string,
  { stamp, ...copy }: CountedBackup & { stamp: unknown },
): boolean {
  const id = kept.idOf(backup, copy, stamp);
  if (examineFirstBackup(copy) !== null || kept.copiesOf(backup).some((one) => one.id === id)) return false;
  attempt(() => kept.keep(backup, { ...copy, id, standing: 'ordinary' }));
  return true;
}

/** Returns null if there is no earlier backup and nothing is suspicious. */
export function compareWithReference(
  kept: CountsStore,
  backup: string,
  copy: CountedBackup,
  options: ComparisonOptions,
): Comparison | null {
  const { stamp, against, isComplete, isInScope = EVERY_PATH, system, rebuiltMs = -Infinity } = options;
  const id = kept.idOf(backup, copy, stamp);
  const all = kept.copiesOf(backup);
  const place = all.findIndex((one) => one.id === id);
  const stored = all[place];
  const witness = system?.witness;
  const judgementOf = (one?: KeptCopy): Judgement | undefined => one?.judgements?.find(({ by }) => by === witness?.key);
  const preceding = all
    .filter(({ madeMs }, index) => (place < 0 ? madeMs <= copy.madeMs + SAME_TIME_MS : index < place))
    .filter(({ madeMs }) => madeMs >= rebuiltMs);
  const earlier = withOwnStandings(preceding, judgementOf);
  const before = earlier.findLast(isTrusted);
  const trusted = earlier.filter(isTrusted).flatMap((one) => judgementOf(one) ?? []);
  const rules = system && new ProductionRules({ ...system, isInScope }, trusted, judgementOf(stored));
  const select: SelectChanges | undefined = rules && ((changes) => rules.select(changes));
  const load = (one: KeptCopy): KeptCopy => kept.withDigests(backup, one);
  const past = pastOf(earlier, load, isComplete);
  const usual =
    before === undefined
      ? examineFirstBackup(copy, select)
      : compareBackupCounts(load(before), copy, past, select ?? selectWithoutBaseline(isInScope, stored));
  const requested = typeof against === 'object' ? compareBackupCounts(against, copy, past) : null;
  // A backup with signs of ransomware must never pass as verified, regardless of how it was selected.
  const compared = against === undefined ? usual : [requested, usual].find((one) => one !== null && hasRansomware(one));
  if (compared === undefined) return requested && { ...requested, id: null, is_accepted: false };
  const { standings, ...acceptance } = updateStandings(id, stored, compared?.changes ?? [], options, rules);
  // If the disk is full, the next backup is compared with an older reference backup.
  attempt(() => kept.keep(backup, { ...copy, madeMs: stored?.madeMs ?? copy.madeMs, id, ...standings }));
  return compared === null ? null : { ...compared, ...acceptance };
}

/** Adds the result of a test to those of the earlier tests of the same backup. */
function updateStandings(
  copyId: string,
  stored: KeptCopy | undefined,
  changes: BackupChange[],
  { system, isInScope = EVERY_PATH }: ComparisonOptions,
  rules: ProductionRules | undefined,
) {
  const by = system?.witness.key;
  const earlier = stored?.judgements ?? [];
  // Accepting the changes of one system must not accept other changes in the same backup.
  const id = by === undefined ? copyId : hash('sha256', JSON.stringify([copyId, changes])).slice(0, 8);
  const alike = earlier.filter((one) => one.by === by || one.id === id);
  const isAccepted = [stored, ...alike].some((one) => one?.standing === 'accepted');
  const unaccepted = changes.length > 0 ? 'doubted' : 'ordinary';
  const found = { standing: isAccepted ? 'accepted' : unaccepted, hasAlarm: hasRansomware({ changes }) } as const;
  // The test of one system must not clear what another test has found.
  const isPartial = by !== undefined || (isInScope !== EVERY_PATH && changes.length === 0);
  const { standing, hasAlarm } = isPartial && stored !== undefined && stored.standing !== 'ordinary' ? stored : found;
  const judgements = earlier.filter((one) => one.by !== by);
  if (by !== undefined) judgements.push({ ...found, ...rules?.toStore(), id, by });
  return { id, is_accepted: isAccepted, standings: { standing, hasAlarm, judgements } };
}

/** From its first judgement on, a system only relies on the backups that have passed its own test. */
function withOwnStandings(
  copies: readonly KeptCopy[],
  judgementOf: (copy: KeptCopy) => Judgement | undefined,
): KeptCopy[] {
  const first = copies.findIndex((copy) => judgementOf(copy) !== undefined);
  return copies.flatMap((copy, index) => {
    const own = judgementOf(copy);
    if (own === undefined) return first < 0 || index < first ? copy : [];
    return { ...copy, standing: own.standing, hasAlarm: own.hasAlarm };
  });
}

/** In a database that its system has compared with production without an alarm, only encryption can raise one. */
function selectWithoutBaseline(isInScope: PathFilter, stored: KeptCopy | undefined): SelectChanges {
  const cleared = (stored?.judgements ?? []).flatMap(({ hasAlarm, parts = [] }) => (hasAlarm === true ? [] : parts));
  return (changes) =>
    changes
      .filter(
        ({ kind, cause, path }) => kind !== 'ransomware' || cause === undefined || !cleared.includes(path.join('/')),
      )
      .filter((change) => change.kind === 'ransomware' || isInScope(pathOfChange(change)));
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
export function describeChanges(changes: readonly BackupChange[]): string {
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
  changes: readonly BackupChange[],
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
