/**
 * Selects a backup and sample rows from a seed chosen by the auditor. The selection can be reproduced with `sha256sum`
 * and a shell.
 */
import { hash } from 'node:crypto';
import { z } from 'zod';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { EngineError } from '../../../contract/errors.ts';
import {
  RestorePointChoice,
  type RestoreTest,
  type CountedTable,
  type RecognisedBackup,
} from '../../../contract/restore-test.ts';
import type { RestoredQuery } from '../../backups/contents/count-tables.ts';
import { RESTORE_TEST_STARTED } from '../../checks/restore-test/read-restore-tests.ts';
import { findOwnBackup } from './own-backups.ts';
import { testRestorePointByCheck, type RestorePointsRequest } from './test-by-check.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { withRunbookSecrets } from '../../data-folder/open/run-readiness-checks.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';
import { QueryFailed } from '../../backups/core/restored.ts';
import { truncate } from '../../../contract/wording.ts';

const ROWS = 3;
const MAX_WORDS_LENGTH = 200;
const MAX_ROW_LENGTH = 500;

export interface PickRequest extends RestorePointsRequest {
  words: string;
  /** Includes the row contents in the audit log and the test report. */
  recordRows?: boolean | undefined;
}

export interface PickedRow {
  title: string;
  text: string;
}

export interface AuditorPick {
  proof: RestoreTest;
  /** Production data, for display only. */
  rows: PickedRow[];
  /** `outcome` is null if the attempt did not finish. */
  earlier: { at: string; words: string; copy: string; outcome: RestoreTest['outcome'] | null }[];
}

/** Returns a number from 1 to `count`. Twelve hex digits are small enough for shell and spreadsheet arithmetic. */
function drawNumber(text: string, count: number): number {
  return (Number.parseInt(hash('sha256', text).slice(0, 12), 16) % count) + 1;
}

/** Invisible characters must not affect the selection, because they cannot be seen in the report. */
export function normalizeWords(given: string): string {
  const words = given
    .replace(/\p{Default_Ignorable_Code_Point}/gu, '')
    .normalize('NFC')
    .replace(/[\s\p{Cc}]+/gu, ' ')
    .trim();
  if (words !== '' && words.length <= MAX_WORDS_LENGTH) return words;
  throw new EngineError('usage', `The auditor’s seed is ${words === '' ? 'empty' : 'too long'}.`, {
    hint: `Enter 1 to ${MAX_WORDS_LENGTH} characters.`,
  });
}

export async function testAuditorPick(folder: DataFolder, request: PickRequest): Promise<AuditorPick> {
  const { backup, recordRows = false } = request;
  const words = normalizeWords(request.words);
  const among = backup.copies.length;
  const position = drawNumber(words, among);
  const copy = backup.copies[among - position];
  if (copy === undefined)
    throw new EngineError('refused', 'The restore points of this backup cannot be listed.', {
      hint: 'Provide the decryption key.',
    });
  const own = findOwnBackup(folder, backup, request.runbook);
  const earlier = listEarlierPicks(folder, backup);
  const list = backup.copies.map(({ name }) => `${name}\n`).reverse();
  const { sha256, size } = folder.journal.blobs.put(Buffer.from(list.join('')));
  const choice: RestorePointChoice = {
    by: 'auditor',
    words,
    among,
    draw: { position, attempt: earlier.length + 1, list: { sha256, size } },
  };
  const rows: PickedRow[] = [];
  const whileRestored = async (
    query: RestoredQuery,
    tables: readonly CountedTable[],
  ): Promise<RestoreTest['checks']> => {
    rows.push(...(await pickRows(words, query, tables)));
    return rows.map(({ title, text }) => ({
      title,
      ok: true,
      found: recordRows ? text : 'read, not recorded',
      is_sample: true,
    }));
  };
  const proof = await withRunbookSecrets(folder, own?.runbook, (secrets) =>
    testRestorePointByCheck(folder, own, { ...request, copy, choice, secrets, whileRestored }, 'lowered'),
  );
  return { proof, rows, earlier };
}

const Started = z.object({
  id: z.string(),
  name: z.string(),
  at: z.string(),
  copy: z.string(),
  choice: RestorePointChoice,
});

/**
 * Uses start events, so cancelling an attempt does not hide it. Also matches by name, so moving the folder does not
 * hide it either.
 */
function listEarlierPicks(folder: DataFolder, backup: RecognisedBackup): AuditorPick['earlier'] {
  const outcomes = new Map(folder.proofs.list().map(({ id, outcome }) => [id, outcome]));
  return [...folder.journal.events({ types: [RESTORE_TEST_STARTED] })].flatMap(({ data, wall }) => {
    const started = Started.safeParse(data).data;
    if (started?.choice.by !== 'auditor') return [];
    const { id, name, at, copy, choice } = started;
    const isSame = at === backup.pattern || name === backup.name || backup.copies.some((one) => one.name === copy);
    return isSame ? [{ at: wall, words: choice.words ?? '', copy, outcome: outcomes.get(id) ?? null }] : [];
  });
}

async function pickRows(words: string, query: RestoredQuery, tables: readonly CountedTable[]): Promise<PickedRow[]> {
  const filled = tables.filter(({ rows }) => rows > 0).sort((a, b) => compareCodeUnits(a.name, b.name));
  const picked = new Map<string, PickedRow>();
  for (let turn = 1; turn <= ROWS; turn += 1) {
    const table = filled[drawNumber(`${words}/table/${turn}`, filled.length) - 1];
    if (table === undefined) break;
    const number = drawNumber(`${words}/row/${turn}`, table.rows);
    const row = await readRow(query, table, number);
    if (row === null) continue;
    const title = `${table.name}, item ${number} of ${table.rows}`;
    const line = row.replaceAll('\t', ' | ').replace(/[\p{Cc}\p{Cf}]/gu, ' ');
    picked.set(title, { title, text: truncate(line, MAX_ROW_LENGTH) });
  }
  return [...picked.values()];
}

/** Returns null if the backup format does not support reading a single row. */
async function readRow(query: RestoredQuery, table: CountedTable, number: number): Promise<string | null> {
  const files = /^count (.*\*)$/su.exec(table.query)?.[1];
  if (files !== undefined) return `${(await query(`files ${files}`)).split('\n')[number - 1] ?? ''} bytes`;
  const from = /^SELECT count\(\*\) (FROM .+)$/su.exec(table.query)?.[1];
  if (from === undefined) return null;
  // The table may have only one column, or a column that cannot be sorted.
  for (const order of ['ORDER BY 1, 2', 'ORDER BY 1', ''])
    try {
      return await query(`SELECT * ${from} ${order} LIMIT 1 OFFSET ${number - 1}`);
    } catch (thrown) {
      if (!(thrown instanceof QueryFailed)) throw thrown;
    }
  throw new InconclusiveError(
    'row-not-read',
    `The backup was restored, but row ${number} of ${table.name} could not be read.`,
  );
}
