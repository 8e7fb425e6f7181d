import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { AuditLogVerification } from '../../../../electron/contract/audit-log.ts';
import { openJournal } from '../../../../electron/engine/audit-log/journal/open-journal.ts';
import { verifyAuditLogInChild } from '../../../../electron/engine/audit-log/verify/verify-in-child.ts';
import { verifyAuditLog } from '../../../../electron/engine/audit-log/verify/verify-audit-log.ts';
import { setClock } from '../../../support/set-clock.ts';
import { PYTHON } from '../../../support/python.ts';

const BUILDER = fileURLToPath(new URL('../../../support/record/build_record.py', import.meta.url));

let root: string;
let dir: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'blackstart-record-'));
  dir = join(root, 'data');
});
afterEach(() => rmSync(root, { recursive: true }));

/** Creates an audit log with the Python builder and returns its anchor, if the test case has one. */
function build(name: string): string[] {
  const anchor = execFileSync(PYTHON, [BUILDER, dir, name], { encoding: 'utf8' }).trim();
  return anchor === '' ? [] : [anchor];
}

function kinds(verification: AuditLogVerification): string[] {
  return [...new Set(verification.problems.map((problem) => problem.kind))].sort();
}

describe('an audit log written by another program', () => {
  it.each(['good', 'clock-back-explained', 'clock-back-across-boots-explained'])(
    'verifies if valid: %s',
    async (name) => {
      const found = await verifyAuditLog(dir, { anchors: build(name) });
      expect(found).toMatchObject({ ok: true, problems: [], checkpoints: 2 });
      expect(found.head.size).toBe(found.entries);
      expect(found.head.hash).toMatch(/^[0-9a-f]{64}$/u);
    },
  );

  it.each([
    ['cut', ['anchor.ahead', 'checkpoint.ahead', 'head.ahead']],
    ['swapped', ['anchor.root', 'chain.broken', 'checkpoint.root', 'clock.unexplained', 'entry.seq']],
    ['removed', ['anchor.ahead', 'chain.broken', 'checkpoint.ahead', 'checkpoint.root', 'entry.seq', 'head.ahead']],
    ['rolled-back', ['anchor.ahead']],
    ['rewritten', ['anchor.root']],
    ['replayed', ['checkpoint.replayed']],
    ['other-root', ['checkpoint.root']],
    ['other-device', ['checkpoint.foreign']],
    ['other-device-same-name', ['checkpoint.foreign']],
    ['not-a-checkpoint', ['checkpoint.unreadable']],
    ['checkpoint-gone', ['checkpoint.missing']],
    ['anchor-words-wrong', ['anchor.root']],
    ['run-key-late', ['key.after-end']],
    ['superseded-run-key-late', ['key.after-end']],
    ['run-key-early', ['key.before-start']],
    ['run-key-unknown', ['key.uncertified']],
    ['run-key-uncertified', ['key.uncertified']],
    ['other-key', ['anchor.foreign', 'checkpoint.foreign', 'key.other', 'key.uncertified']],
    ['key-missing', ['key.missing']],
    ['not-canonical', ['entry.not-canonical']],
    ['unsorted-names', ['entry.not-canonical']],
    ['repeated-name', ['entry.not-canonical']],
    ['fraction', ['entry.not-canonical']],
    ['escaped', ['entry.not-canonical']],
    ['half-surrogate', ['entry.not-canonical']],
    ['not-json', ['entry.unreadable']],
    ['extra-field', ['entry.shape']],
    ['too-long', ['entry.too-long']],
    ['last-entry-changed', ['anchor.root', 'checkpoint.root', 'head.other']],
    ['clock-back', ['clock.unexplained']],
    ['clock-back-across-boots', ['clock.unexplained']],
    ['uptime-back', ['clock.unexplained']],
    ['damage-accepted', ['record.damaged']],
    ['trigger', ['database.schema']],
    ['view', ['database.schema']],
    ['utf-16', ['anchor.ahead', 'checkpoint.ahead', 'database.schema', 'head.ahead']],
    ['invalid-utf8', ['anchor.root', 'chain.broken', 'checkpoint.root', 'entry.unreadable']],
    ['recursive-view', ['anchor.ahead', 'checkpoint.ahead', 'database.schema', 'head.ahead']],
    ['database-gone', ['anchor.ahead', 'checkpoint.ahead', 'database.missing', 'head.ahead']],
    ['database-cut', ['anchor.ahead', 'checkpoint.ahead', 'database.unreadable', 'head.ahead']],
    ['rollback-journal', ['database.unexpected-file']],
    ['blob-missing', ['blob.missing']],
    ['attachment-missing', ['blob.missing']],
    ['blob-changed', ['blob.digest']],
    ['blob-longer', ['blob.size']],
  ])('fails verification if invalid: %s', async (name, expected) => {
    const found = await verifyAuditLog(dir, { anchors: build(name) });
    expect(kinds(found)).toEqual(expected);
    expect(found.ok).toBe(false);
    for (const { message } of found.problems) expect(message).toMatch(/^.*\.$/u);
  });

  it('is read from a copy: not one byte of the folder changes, planted triggers or not', async () => {
    build('trigger');
    const before = snapshot(dir);
    await verifyAuditLog(dir);
    expect(snapshot(dir)).toEqual(before);
  });
});

/** Returns the content and timestamp of every file. */
function snapshot(folder: string): [string, string, number][] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .sort()
    .flatMap((name) => {
      const path = join(folder, name);
      return statSync(path).isFile() ? [[name, readFileSync(path, 'hex'), statSync(path).mtimeMs]] : [];
    });
}

describe('an audit log written by Blackstart', () => {
  function write(entries: number): { words: string; size: number } {
    const journal = openJournal({ dataDir: dir, clock: setClock() });
    journal.startRunKey('r1');
    const output = journal.blobs.put(Buffer.from('31 tables\n'));
    for (let n = 0; n < entries; n += 1)
      journal.append({
        type: 'step.result',
        run: 'r1',
        actor: 'engine',
        data: { n, output: { ...output }, text: 'naïve \u2028 "quoted"\u0007 \u{1f511}' },
      });
    const checkpoint = journal.checkpoint('run end');
    journal.endRunKey('r1');
    journal.close();
    return checkpoint;
  }

  it('verifies, and so do its printed checkpoint words', async () => {
    const { words, size } = write(7);
    const paper = join(root, 'paper.txt');
    writeFileSync(paper, `  ${size}\n${words.toUpperCase().replaceAll(' ', '\n')}\n`);
    expect(await verifyAuditLog(dir, { anchors: [paper] })).toMatchObject({ ok: true, entries: 11, checkpoints: 1 });
  });

  it('is verified from another process during writes, and the writer keeps its lock', async () => {
    const journal = openJournal({ dataDir: dir, clock: setClock() });
    journal.append({ type: 'step.intent', run: 'r1', actor: 'engine', data: {} });
    journal.checkpoint('x');
    expect(existsSync(join(dir, 'journal.sqlite-wal'))).toBe(true);
    expect(await verifyAuditLogInChild(dir)).toMatchObject({ ok: true, entries: 3 });
    journal.append({ type: 'step.result', run: 'r1', actor: 'engine', data: {} });
    expect(await verifyAuditLogInChild(dir)).toMatchObject({ ok: true, entries: 4 });
    journal.close();
  });

  it('whose -wal was deleted is not verified', async () => {
    const journal = openJournal({ dataDir: dir, clock: setClock() });
    for (let n = 0; n < 5; n += 1) journal.append({ type: 'step.intent', run: 'r1', actor: 'engine', data: { n } });
    cpSync(dir, join(root, 'copy'), { recursive: true });
    journal.close();
    rmSync(join(root, 'copy/journal.sqlite-wal'));
    expect(kinds(await verifyAuditLog(join(root, 'copy')))).toContain('head.ahead');
  });

  it("fails verification against another log's anchor", async () => {
    write(3);
    execFileSync(PYTHON, [BUILDER, join(root, 'other'), 'good']);
    expect(kinds(await verifyAuditLog(dir, { anchors: [join(root, 'anchor.note')] }))).toEqual(
      expect.arrayContaining(['anchor.foreign']),
    );
  });
});

describe('a verification error', () => {
  it('is reported for a missing audit log or anchor', async () => {
    await expect(verifyAuditLog(dir)).rejects.toMatchObject({ code: 'not-found' });
    await expect(verifyAuditLogInChild(dir)).rejects.toMatchObject({ code: 'not-found' });
    build('good');
    await expect(verifyAuditLog(dir, { anchors: [join(root, 'none')] })).rejects.toMatchObject({ code: 'not-found' });
  });

  it('is reported if the verifier cannot run', async () => {
    await expect(verifyAuditLogInChild(dir, {}, '/nonexistent/node')).rejects.toMatchObject({
      code: 'internal',
      message: expect.stringMatching(/failed to run/u),
    });
  });

  it('is reported for an anchor that is not a signed note', async () => {
    build('good');
    writeFileSync(join(root, 'odd.txt'), 'my cat\n');
    expect(kinds(await verifyAuditLog(dir, { anchors: [join(root, 'odd.txt')] }))).toEqual(['anchor.unreadable']);
  });
});
