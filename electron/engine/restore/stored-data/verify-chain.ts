/** Recomputes the hash chain of a table on this laptop, so that the rule is the same for every database engine. */
import { hash } from 'node:crypto';
import type { HashChain } from '../../../contract/stored-data.ts';
import { pluralize } from '../../../contract/wording.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import type { RestoredQuery } from '../../backups/contents/count-tables.ts';
import type { SqlDialect } from '../../backups/contents/sql-dialects.ts';
import { QueryFailed } from '../../backups/core/restored.ts';

const ROWS_PER_QUERY = 2_000;
const LONGEST_FIELD = 100_000_000;

export interface ChainResult {
  rows: number;
  latest: string | undefined;
  /** Names the first row that breaks the chain. */
  fault: string | null;
}

type Row = (column: string) => string;

/** @throws QueryFailed */
export async function verifyChain(chain: HashChain, dialect: SqlDialect, query: RestoredQuery): Promise<ChainResult> {
  const separator = typeof chain.separator === 'number' ? String.fromCodePoint(chain.separator) : chain.separator;
  const hashes = new Set([chain.first]);
  // Each replica of an application may continue the chain, so a row can have several successors.
  const successors = new Map<string, string>();
  const altered: string[] = [];
  let latest: string | undefined;
  let rows = 0;
  for await (const row of readRows(chain, dialect, query)) {
    rows += 1;
    const expected = hash('sha256', chain.fields.map(row).join(separator));
    if (row(chain.hash) !== expected) altered.push(row(chain.id));
    hashes.add(row(chain.hash));
    successors.set(row(chain.previous), row(chain.id));
    const time = chain.time === undefined ? undefined : row(chain.time);
    if (time !== undefined && time > (latest ?? '')) latest = time;
  }
  const counted = Number(await query(`SELECT count(*) FROM ${dialect.quote(chain.table)}`));
  if (counted !== rows)
    throw new QueryFailed(`${rows} of ${counted} rows were read, because ${chain.id} is not unique`);
  const orphans = [...successors].filter(([previous]) => !hashes.has(previous)).map(([, id]) => id);
  const fault = describe(altered, 'was altered') ?? describe(orphans, 'follows an entry that is missing');
  return { rows, latest, fault };
}

function describe([first, ...others]: readonly string[], what: string): string | null {
  if (first === undefined) return null;
  const more = others.length === 0 ? '' : `, like ${pluralize(others.length, 'other entry', 'other entries')}`;
  return `entry ${first.slice(0, 80)} ${what}${more}`;
}

async function* readRows(chain: HashChain, dialect: SqlDialect, query: RestoredQuery): AsyncGenerator<Row> {
  const columns = [...new Set([chain.id, chain.hash, chain.previous, chain.time ?? chain.id, ...chain.fields])];
  const selected = columns.map((column) => dialect.json(dialect.quote(column), LONGEST_FIELD)).join(', ');
  const table = dialect.quote(chain.table);
  const id = `${table}.${dialect.quote(chain.id)}`;
  let after = '';
  for (;;) {
    const answer = await query(`SELECT ${selected} FROM ${table}${after} ORDER BY ${id} LIMIT ${ROWS_PER_QUERY}`);
    const lines = answer.split('\n').filter((line) => line !== '');
    for (const line of lines) {
      const cells = line.split('\t').map(textOf);
      const row: Row = (column) => cells[columns.indexOf(column)] ?? '';
      after = ` WHERE ${id} > ${dialect.text(row(chain.id))}`;
      yield row;
    }
    if (lines.length < ROWS_PER_QUERY) return;
  }
}

/** Each client prints NULL in its own way, but never as a JSON string. */
export function textOf(cell: string): string {
  const value = parseJson(cell);
  return typeof value === 'string' ? value : '';
}
