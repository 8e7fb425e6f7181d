/** Decides whether the changes to a table's old rows are normal, a warning or a sign of ransomware. Pure. */
import { listSome } from '../../../backups/contents/list-some.ts';
import { formatCount, type FoundChange, isSignificantLoss } from '../change.ts';
import { isBinary, isFlag, isReference, isText, isVolatile } from './column-roles.ts';
import { type ColumnChange, MIN_ROWS, type MatchedTable, type RowChanges } from './match-rows.ts';
import { findUsual, type ShareOf, type TableHistory, type Usual } from './usual-changes.ts';

const WARNING_SHARE = 0.4;
const ALARM_SHARE = 0.6;
const MIN_FOR_ALARM = 10;
/** With fewer steps than this, it is not known what is usual. */
const SHORTEST_HISTORY = 2;
/** A new column may be backfilled during this many backups. */
const BACKFILL_STEPS = 7;

interface Finding {
  isAlarm: boolean;
  mayBeEncrypted: boolean;
  count: number;
  of: number;
  usual: Usual;
}

/** @param isComplete false if the restore failed, so that missing rows are not evidence */
export function judgeRows(
  { name, rows }: MatchedTable,
  changes: RowChanges,
  readHistory: () => TableHistory,
  isComplete: boolean,
): FoundChange[] {
  const describe = ({ count, of, usual }: Finding, verb: string): string =>
    `${name}: ${formatCount(count)} of ${formatCount(of)} ${changes.isSampled ? 'sampled ' : ''}old rows ${verb} (${
      usual.steps === 0 ? 'no history yet' : `usually ${Math.round(100 * usual.median)} %`
    }).`;
  const found: FoundChange[] = [];
  const loss = isComplete ? judgeVanished(changes, readHistory) : null;
  const toChange = ({ isAlarm }: Finding, text: string, cause: FoundChange['cause']): FoundChange => ({
    kind: isAlarm ? 'ransomware' : 'changed',
    table: name,
    cause,
    text,
  });
  const hasShrunk = isSignificantLoss(rows.before, rows.now);
  // The comparison of row counts already warns about a table that shrank.
  if (loss !== null && (loss.isAlarm || !hasShrunk))
    found.push(toChange(loss, describe(loss, 'vanished'), hasShrunk ? 'deletion' : causeOf([loss])));
  const columns = changes.columns
    .flatMap((column) => {
      const finding = judgeColumn(column, changes, readHistory);
      return finding === null ? [] : [{ ...finding, name: column.now.name }];
    })
    .toSorted((a, b) => Number(b.isAlarm) - Number(a.isAlarm) || b.count - a.count);
  const [worst] = columns;
  if (worst === undefined) return found;
  const names = `${columns.length === 1 ? 'Column' : 'Columns'}: ${listSome(columns.map((column) => column.name))}.`;
  return [...found, toChange(worst, `${describe(worst, 'changed')} ${names}`, causeOf(columns))];
}

const causeOf = (findings: readonly Finding[]): FoundChange['cause'] =>
  findings.some(({ mayBeEncrypted }) => mayBeEncrypted) ? undefined : 'update';

function judgeVanished(changes: RowChanges, readHistory: () => TableHistory): Finding | null {
  const { vanished: count, old: of } = changes;
  const share = minimumShare(count, of, changes);
  if (changes.isPruned || count < MIN_FOR_ALARM || share < WARNING_SHARE) return null;
  const history = readHistory();
  // Since an older reference backup, retention may have removed every old row, a part each night.
  if (history.untilPrevious?.isPruned === true && history.sincePrevious?.isPruned === true) return null;
  const usual = findUnusual(share, history, ({ vanished, old }) => vanished / old);
  // Rows whose keys were encrypted look like other rows.
  const mayBeEncrypted = share >= ALARM_SHARE;
  return usual && { isAlarm: mayBeEncrypted && usual.steps >= SHORTEST_HISTORY, mayBeEncrypted, count, of, usual };
}

function judgeColumn(column: ColumnChange, changes: RowChanges, readHistory: () => TableHistory): Finding | null {
  const { before, now, filled, changed: count } = column;
  const turnedOpaque = now.look === 'opaque' && before.look !== 'opaque';
  // Encryption usually leaves NULL as it is.
  const of = turnedOpaque ? filled : changes.old - changes.vanished;
  const share = minimumShare(count, of, changes);
  if (count < MIN_ROWS || share < WARNING_SHARE || (isVolatile(now) && !turnedOpaque)) return null;
  const history = readHistory();
  const columnIn = ({ columns }: RowChanges): ColumnChange | undefined =>
    columns.find((one) => one.now.name === now.name);
  const shareOf: ShareOf = (step) => {
    const changed = columnIn(step)?.changed;
    return changed === undefined ? undefined : changed / Math.max(1, step.old - step.vanished);
  };
  const isNew = history.steps.slice(-BACKFILL_STEPS).some((step) => columnIn(step.changes) === undefined);
  // Values that have become ciphertext or all equal need no history, unless this column has looked like that before.
  const isBlatant =
    now.look !== 'varied' &&
    now.look !== before.look &&
    !(isNew && before.look === 'uniform') &&
    !history.steps.some((step) => !step.isAccepted && columnIn(step.changes)?.before.look === now.look);
  const usual = isBlatant ? findUsual(history, shareOf) : isNew ? null : findUnusual(share, history, shareOf);
  if (usual === null || (count < MIN_FOR_ALARM && !isBlatant)) return null;
  const isCertain = (isBlatant || usual.steps >= SHORTEST_HISTORY) && (count >= MIN_FOR_ALARM || turnedOpaque);
  const isRewritten = share >= ALARM_SHARE && !mayBeMaintenance(column);
  const mayBeEncrypted = turnedOpaque || (isRewritten && mayHideData(column, isBlatant));
  return { isAlarm: isRewritten && isCertain, mayBeEncrypted, count, of, usual };
}

const mayHideData = ({ now }: ColumnChange, isBlatant: boolean): boolean =>
  now.isOrdinaryText !== true && (isBlatant || isText(now.type) || isBinary(now.type));

/**
 * A job resets a flag in every row. A migration converts values to a new type, or renumbers references. Ciphertext needs
 * a text or binary column.
 */
function mayBeMaintenance({ before, now }: ColumnChange): boolean {
  if (isFlag(now.type) && now.look !== 'opaque') return true;
  const isConverted = before.type !== now.type && !isText(now.type) && !isBinary(now.type);
  return now.look !== 'uniform' && (isConverted || isReference(now));
}

/** Subtracts one standard error, so that an unlucky sample does not cross a threshold. */
function minimumShare(count: number, of: number, { isSampled }: RowChanges): number {
  const share = count / Math.max(1, of);
  return isSampled ? share - Math.sqrt((share * (1 - share)) / Math.max(1, of)) : share;
}

/** Returns null if the history explains the share. */
function findUnusual(share: number, history: TableHistory, shareOf: ShareOf): Usual | null {
  const usual = findUsual(history, shareOf);
  if (share < Math.min(2 * usual.expected, (1 + usual.expected) / 2) + 0.1) return null;
  // A table that has changed like this in each of its first backups would otherwise never get a history.
  const isRepeated = [history.untilPrevious, history.sincePrevious].every(
    (step) => step !== null && (shareOf(step) ?? 0) >= WARNING_SHARE,
  );
  return usual.steps < SHORTEST_HISTORY && isRepeated ? null : usual;
}
