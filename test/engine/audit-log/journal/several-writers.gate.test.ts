/** Tests concurrent appends to one journal from multiple processes. */
import Database from 'better-sqlite3';
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import type { Journal, NewEvent } from '../../../../electron/engine/audit-log/journal/journal.ts';
import { openJournal } from '../../../../electron/engine/audit-log/journal/open-journal.ts';
import { verifyAuditLogInChild } from '../../../../electron/engine/audit-log/verify/verify-in-child.ts';
import { testProgram } from '../../../support/test-programs.ts';

let dataDir: string;
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'blackstart-writers-'));
});
afterEach(() => rmSync(dataDir, { recursive: true }));

function openShared(): Journal {
  const journal = openJournal({ dataDir, clock: systemClock(), isShared: true });
  onTestFinished(() => journal.close());
  return journal;
}
const note = (text: string): NewEvent => ({ type: 'test.note', run: null, actor: 'engine', data: { text } });

it('keeps every acknowledged entry of three processes in one chain that verifies', async () => {
  const write = () =>
    promisify(execFile)(process.execPath, [testProgram('writer'), dataDir, '60', '1'], {
      env: { WRITER_SHARES: '1' },
    });
  const outputs = await Promise.all([write(), write(), write()]);
  const lines = outputs.map(({ stdout }) => stdout.trim().split('\n'));
  expect(lines.flat().filter((line) => !line.startsWith('ack '))).toEqual([]);
  const stored = new Set([...openShared().events()].map(({ seq, id, type }) => `ack ${seq} ${id} ${type}`));
  expect(lines.flat().filter((line) => !stored.has(line))).toEqual([]);
  // Check that the writers actually overlapped.
  const spans = lines.map((own) => [own[0], own.at(-1)].map((line) => Number(line?.split(' ')[1])));
  expect(spans.some(([first = 0]) => spans.some(([from = 0, to = 0]) => from < first && first < to))).toBe(true);
  expect(await verifyAuditLogInChild(dataDir, { anchors: [] }, process.execPath)).toMatchObject({ ok: true });
});

it("shows another process's entries on the next read, and reports each once", () => {
  const window = openShared();
  const night = openShared();
  const heard: unknown[] = [];
  window.subscribeToOthers((events) => heard.push(...events.map(({ data }) => data['text'])));
  const texts = (): unknown[] => [...window.events({ types: ['test.note'] })].map(({ data }) => data['text']);
  night.append(note('first'));
  expect(texts()).toEqual([]);
  window.catchUp();
  night.append(note('second'));
  window.append(note('own'));
  expect(texts()).toEqual(['first', 'second', 'own']);
  expect(heard).toEqual(['first', 'second']);
});

it('does not build on an entry that another program put into the file', () => {
  const window = openShared();
  const { seq } = window.append(note('own'));
  const file = new Database(join(dataDir, 'journal.sqlite'));
  file.prepare('INSERT INTO entry SELECT seq + 1, bytes FROM entry WHERE seq = ?').run(seq);
  file.close();
  expect(() => window.append(note('next'))).toThrow(expect.objectContaining({ code: 'bad' }));
});
