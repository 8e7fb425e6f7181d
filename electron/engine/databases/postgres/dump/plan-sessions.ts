/**
 * Divides the outline of an SQL dump among the sessions that load it on the target. Each large table gets one for its rows,
 * and another for its indexes. No side effects.
 */
import { countPlaceholders, type LoadPhases, measureWithRows } from '../../../backups/core/held-rows.ts';
import { isCommitGuard } from './database-text.ts';
import { PARALLEL_FROM_BYTES } from './open-dump.ts';
import { copiedTable, indexedTable } from './parallel-restore.ts';
import { type SqlPiece, SqlSplitter } from './split-sql.ts';
import { END_OF_STATEMENT } from './statement.ts';

const SETTING = /^(?:(?:re)?set\s|select pg_catalog\.set_config\()/iu;
const END_OF_ROWS = Buffer.from('\\.\n');
/** Stands for all that has no session of its own. */
const OTHERS = '';

interface Task {
  /** Consecutive tasks for rows, or for indexes, are independent if their tables differ. */
  kind: 'setting' | 'rows' | 'index' | 'other';
  table: string;
  text: Buffer;
}

type Phase = Map<string, Buffer[]>;

/** Returns null unless psql will pass all rows to the server as data. */
export function planPostgresSessions(outline: Buffer, mayRunInParallel: boolean): LoadPhases | null {
  const splitter = new SqlSplitter();
  const pieces = [...splitter.push(outline), ...splitter.end()];
  const rows = Buffer.concat(pieces.flatMap((piece) => (piece.type === 'rows' ? piece.bytes : [])));
  if (countPlaceholders(rows) !== countPlaceholders(outline)) return null;
  if (!mayRunInParallel) return [[outline]];
  const tasks = listTasks(pieces);
  const large = new Map<string, number>();
  for (const { kind, table, text } of tasks) {
    const size = kind === 'rows' && table !== OTHERS ? measureWithRows(text) : 0;
    if (size >= PARALLEL_FROM_BYTES) large.set(table, size);
  }
  if (large.size < 2) return [[outline]];
  const sizeOf = (table: string): number => large.get(table) ?? 0;
  return divideTasks(tasks, new Set(large.keys())).map((phase) =>
    [...phase].toSorted(([a], [b]) => sizeOf(b) - sizeOf(a)).map(([, texts]) => Buffer.concat(texts)),
  );
}

/** The commit guard would fail every session but the last. A failed load is discarded as a whole. */
function listTasks(pieces: readonly SqlPiece[]): Task[] {
  const tasks: Task[] = [];
  let copy: Buffer[] = [];
  for (const piece of pieces) {
    if (piece.type === 'command') tasks.push({ kind: 'setting', table: OTHERS, text: Buffer.from(`${piece.text}\n`) });
    if (piece.type === 'statement' && !isCommitGuard(piece.sql)) tasks.push(describeStatement(piece.sql));
    if (piece.type === 'copy') copy = [piece.sql, END_OF_STATEMENT];
    if (piece.type === 'rows') copy.push(piece.bytes);
    if (piece.type !== 'rows-end') continue;
    const text = Buffer.concat([...copy, END_OF_ROWS]);
    tasks.push({ kind: 'rows', table: copiedTable(copy[0] ?? text) ?? OTHERS, text });
  }
  return tasks;
}

function describeStatement(sql: Buffer): Task {
  const text = Buffer.concat([sql, END_OF_STATEMENT]);
  const table = indexedTable(sql);
  if (table !== null) return { kind: 'index', table, text };
  return { kind: SETTING.test(sql.toString('latin1', 0, 100)) ? 'setting' : 'other', table: OTHERS, text };
}

/** Each session starts with the settings so far, and also gets the later ones of its phase. */
function divideTasks(tasks: readonly Task[], large: ReadonlySet<string>): Phase[] {
  const phases: Phase[] = [];
  const settings: Buffer[] = [];
  let phase: Phase = new Map();
  let kindOfPhase: string | null = null;
  for (const { kind, table, text } of tasks) {
    if (kind === 'setting') {
      for (const session of [settings, ...phase.values()]) session.push(text);
      continue;
    }
    const owner = large.has(table) ? table : OTHERS;
    // A small table is not worth a phase of its own.
    const needed: string = owner === OTHERS && kind !== kindOfPhase ? 'other' : kind;
    if (needed !== kindOfPhase) {
      phase = new Map();
      phases.push(phase);
      kindOfPhase = needed;
    }
    const session = phase.get(owner) ?? [...settings];
    session.push(text);
    phase.set(owner, session);
  }
  return phases;
}
