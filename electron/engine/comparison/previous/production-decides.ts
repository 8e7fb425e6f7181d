/** For a system with a baseline, reduces the changes since the previous backup to mass deletion and encryption. Pure. */
import { posix } from 'node:path';
import { COMPARISON_LIMITS, type ComparisonRow } from '../../../contract/production-comparison.ts';
import { countOf } from '../../../contract/wording.ts';
import type { CountedData, ProductionWitness } from '../../backups/core/production-witness.ts';
import type { PathFilter } from '../../backups/core/restore-scope.ts';
import { formatCount, isSignificantLoss, type LocatedChange, pathOfChange } from './change.ts';
import type { Judgement } from './kept-counts.ts';
import { findLosses, listAmounts, locateLosses, type Loss, NEARLY_ALL, shareOf } from './losses.ts';

/** From this share on, old rows that have vanished from production are a sign of an attack. */
const ALARM_SHARE = 0.75;

export interface SystemEvidence extends Pick<Judgement, 'suspicious'> {
  witness: ProductionWitness;
  isInScope: PathFilter;
  isOfOthers: PathFilter;
}

export class ProductionRules {
  readonly #data: CountedData | null;
  readonly #evidence: SystemEvidence;
  readonly #reference: Judgement | undefined;
  readonly #losses: Loss[];
  readonly #isDecided: boolean;

  /**
   * @param trusted The system's judgements up to that of the reference backup, oldest first.
   * @param earlier Its judgement from an earlier test of this backup.
   */
  constructor(evidence: SystemEvidence, trusted: readonly Judgement[], earlier: Judgement | undefined) {
    this.#data = evidence.witness.count();
    const items = this.#data?.items ?? [];
    const history = trusted.flatMap(({ amounts }) => (amounts === undefined ? [] : [amounts]));
    const decided = earlier?.isDecided === true ? earlier.amounts : undefined;
    this.#evidence = evidence;
    this.#reference = trusted.at(-1);
    this.#losses =
      this.#reference?.amounts === undefined ? [] : items.flatMap((item) => findLosses(item, history, decided));
    this.#isDecided = decided !== undefined || items.every(({ production }) => production !== undefined);
  }

  toStore(): Pick<Judgement, 'amounts' | 'parts' | 'isDecided' | 'suspicious'> {
    const data = this.#data;
    const { suspicious } = this.#evidence;
    const byItem = Map.groupBy(this.#losses, ({ item }) => item);
    const serious = this.#losses.filter((loss) => this.#isSerious(loss));
    const amounts = data?.items.flatMap((item) => listAmounts(item, byItem.get(item) ?? [], serious));
    return { amounts, parts: data?.parts, isDecided: this.#isDecided, suspicious };
  }

  /** Returns the changes that need a decision, and adds the others that are worth knowing to the notes. */
  select(changes: readonly LocatedChange[]): LocatedChange[] {
    const selected = changes.filter((change) => this.#concernsSystem(change) && this.#counts(change));
    for (const losses of Map.groupBy(this.#losses, ({ item }) => item).values()) {
      const serious = losses.filter((loss) => this.#isSerious(loss));
      selected.push(...locateLosses(serious, losses).map(toChange));
      const shrunk = serious.length > 0 ? [] : losses.filter(({ isLacking }) => !isLacking);
      this.#evidence.witness.notes.push(...locateLosses(shrunk, shrunk).map(toNote));
    }
    return selected;
  }

  /** Encryption also counts in the paths that no system restores, because no other test would report it. */
  #concernsSystem(change: LocatedChange): boolean {
    const { isInScope, isOfOthers } = this.#evidence;
    const path = pathOfChange(change);
    if (isAboutContent(change) && path === '.') return !this.#areSignsOfOthers();
    return isInScope(path) || (change.kind === 'ransomware' && change.cause === undefined && !isOfOthers(path));
  }

  /** The signs come from a sample of the whole backup, which is too small to judge the files of one system by. */
  #areSignsOfOthers(): boolean {
    const now = this.#evidence.suspicious;
    const before = this.#reference?.suspicious ?? { own: 0, ofOthers: 0 };
    return now !== undefined && now.own <= before.own && now.ofOthers > before.ofOthers;
  }

  #counts(change: LocatedChange): boolean {
    const data = this.#data;
    const { kind, cause, table, count, path } = change;
    if (data === null || isAboutContent(change)) return true;
    const isCounted = data.parts.includes(path.join('/'));
    if (cause === 'update') {
      this.#evidence.witness.notes.push(noteOfUpdate(change));
      return false;
    }
    if (table !== undefined && cause === undefined) return true;
    const hasAmounts = this.#reference?.amounts !== undefined;
    if (kind === 'ransomware') return !hasAmounts || !isCounted || this.#losses.some((loss) => isWipeOf(loss, table));
    // Without amounts, as for a database that no baseline has, only a loss of nearly everything counts.
    if (count === undefined || (hasAmounts && (isCounted || cause !== 'deletion'))) return false;
    const isWiped = isSignificantLoss(count.before, count.now) && count.now <= (1 - NEARLY_ALL) * count.before;
    return isWiped && !(this.#evidence.witness.reportsDifferences && data.items.some((item) => item.differs()));
  }

  #isSerious({ item, before, now, isLacking, isMass, undoesImport }: Loss): boolean {
    const isRepeated = before.isLacking === true;
    if (isLacking && item.differs()) return !this.#evidence.witness.reportsDifferences && !isRepeated;
    // Production may have been refilled since the backup, which the next one shows.
    if (isLacking) return isMass || isRepeated;
    // Nothing shows whether a folder or table was deleted or left out.
    const isGone = now === 0 && isSignificantLoss(before.count, now) && !undoesImport;
    return isMass || (isGone && item.production === undefined && !this.#isDecided);
  }
}

const isAboutContent = ({ kind, table }: LocatedChange): boolean =>
  table === undefined && (kind === 'ransomware' || kind === 'noise');

const withoutSchema = (table: string): string => table.replace(/^.*\./su, '');

function isWipeOf(loss: Loss, table = ''): boolean {
  const isSameTable = loss.item.kind === 'database' && withoutSchema(loss.before.name) === withoutSchema(table);
  return isSameTable && !loss.isLacking && !loss.undoesImport && shareOf(loss) >= ALARM_SHARE;
}

function toChange(loss: Loss): LocatedChange {
  const { item, before, now, isLacking } = loss;
  const title = item.titleOf(before.name);
  const measured = isLacking ? 'Production still has them, so check the backup job.' : 'Production has lost them too.';
  const cause = item.production === undefined ? 'Production was not measured after this backup.' : measured;
  return {
    kind: 'fewer',
    path: [],
    text: `${title} has ${countOf(now, ...item.unit)} (previously ${formatCount(before.count)}). ${cause}`,
    count: { title, before: before.count, now, is_bytes: false },
  };
}

const shorten = (text: string): string => text.slice(0, COMPARISON_LIMITS.text).toWellFormed();

function toNote(loss: Loss): ComparisonRow {
  const { item, before } = loss;
  const { production } = item;
  return {
    part: item.kind === 'database' ? 'databases' : 'files',
    item: shorten(item.titleOf(before.name)),
    production: production === undefined ? 'Not measured' : countOf(production.get(before.name) ?? 0, ...item.unit),
    found: `${countOf(loss.now, ...item.unit)}, down from ${formatCount(before.count)}`,
    result: production === undefined ? 'not-compared' : 'expected',
    reason:
      production === undefined
        ? 'The next refresh will show whether production has shrunk too.'
        : 'production has shrunk, and the backup with it',
    raises: { code: production === undefined ? 'backup-changed' : 'production-shrank', level: 'note' },
  };
}

function noteOfUpdate({ table = '', text, path }: LocatedChange): ComparisonRow {
  const part = path.length === 0 ? '' : ` in ${posix.basename(path.join('/'))}`;
  return {
    part: 'databases',
    item: shorten(`Rows of ${table}${part}`),
    production: 'Not measured',
    found: shorten(text.slice(`${table}: `.length, -1)),
    result: 'expected',
    reason: 'a bulk update without signs of encryption',
    raises: { code: 'backup-changed', level: 'note' },
  };
}
