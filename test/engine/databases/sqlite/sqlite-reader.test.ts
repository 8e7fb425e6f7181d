import { join } from 'node:path';
import Database from 'better-sqlite3';
import { expect, it, onTestFinished } from 'vitest';
import { SqliteReader } from '../../../../electron/engine/databases/sqlite/file/sqlite-reader.ts';
import { runTool } from '../../../../electron/engine/base/tool/run-tool.ts';
import type { RunTool } from '../../../../electron/engine/base/tool/tool.ts';
import { makeBench } from '../../../support/probe.ts';

const ENDLESS = 'WITH RECURSIVE loop(n) AS (SELECT 1 UNION ALL SELECT n FROM loop) SELECT count(*) FROM loop';

function openReader() {
  const bench = makeBench({ key: 'nine white gulls' });
  const path = join(bench.folder, 'shop.db');
  new Database(path).close();
  const pids: number[] = [];
  const watched: RunTool = (request) => runTool({ ...request, onSpawn: ({ pid }) => void pids.push(pid) });
  const cancel = new AbortController();
  const reader = new SqliteReader(bench.context({ runTool: watched, signal: cancel.signal }));
  onTestFinished(() => reader.close().then(bench.remove));
  return { reader, pids, cancel, query: (sql: string) => reader.ask({ ask: 'query', path, sql }) };
}

it('answers concurrent queries from one process, which ends with the reader', async () => {
  const { reader, pids, query } = openReader();
  const queries = [
    "SELECT 'a\u2028\nb'",
    'SELECT nothing',
    'SELECT hex(zeroblob(200000))',
    "SELECT 'nine white gulls'",
  ];
  expect(await Promise.all(queries.map(query))).toMatchObject([
    { text: 'a\u2028\nb' },
    { said: 'fault' },
    { text: '0'.repeat(400_000) },
    { said: 'rows', text: expect.not.stringContaining('gulls') },
  ]);
  expect(pids).toHaveLength(1);
  await reader.close();
  for (const pid of pids) expect(() => process.kill(pid, 0)).toThrow('ESRCH');
});

it('fails only the request during which its process dies, and can be cancelled', async () => {
  const { pids, cancel, query } = openReader();
  await query('SELECT 1');
  const lost = query(ENDLESS);
  for (const pid of pids) process.kill(pid, 'SIGKILL');
  await expect(lost).rejects.toMatchObject({ code: 'internal' });
  expect(await query('SELECT 2')).toMatchObject({ text: '2' });
  const cancelled = query(ENDLESS);
  setImmediate(() => cancel.abort());
  await expect(cancelled).rejects.toMatchObject({ name: 'AbortError' });
});
