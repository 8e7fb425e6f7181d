/** Tests the renderer's audit log calls before any run exists. Each call must report clearly what is missing. */
import { LongTasks } from '../../../electron/engine/window-api/long-tasks.ts';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../electron/engine/base/platform/clock.ts';
import { openDataFolder } from '../../../electron/engine/data-folder/open/open-data-folder.ts';
import { auditLogHandlers } from '../../../electron/engine/window-api/audit-log-handlers.ts';
import { callHandler } from '../../../electron/engine/window-api/serve-page.ts';

function openAnswers() {
  const root = mkdtempSync(join(tmpdir(), 'blackstart-answers-'));
  const clock = systemClock();
  const real = openDataFolder({
    dataDir: join(root, 'data'),
    runbookDirs: [],
    clock,
    nodePath: process.execPath,
    launcher: 'blackstart',
    env: {},
  });
  onTestFinished(async () => {
    await real.close();
    rmSync(root, { recursive: true, force: true });
  });
  return {
    root,
    real,
    answers: auditLogHandlers({
      real,
      clock,
      folderOfRun: () => null,
      folders: () => [real],
      tasks: new LongTasks(clock, { emit: () => undefined }),
    }),
  };
}

describe('the page’s audit log requests', () => {
  it('verify a printed checkpoint, from words or a file', async () => {
    const { root, real, answers } = openAnswers();
    const { note, words, size } = real.journal.checkpoint('test');
    writeFileSync(join(root, 'checkpoint.note'), note);
    expect(await callHandler(answers, 'record.match', { text: `${size} ${words}` })).toMatchObject({
      answer: 'matches',
      size,
      kind: 'words',
    });
    expect(await callHandler(answers, 'record.match', { path: join(root, 'checkpoint.note') })).toMatchObject({
      answer: 'matches',
      kind: 'note',
    });
    expect(await callHandler(answers, 'record.match', { text: `999 ${words}` })).toMatchObject({ answer: 'newer' });
  });

  it('export a checkpoint as a signed document with the same words', async () => {
    const { root, answers } = openAnswers();
    const { html, size, words } = answers['record.checkpoint']();
    expect(html).toContain(`${size} ${words}`);
    writeFileSync(join(root, 'checkpoint.html'), html);
    expect(await callHandler(answers, 'report.verify', { path: join(root, 'checkpoint.html') })).toMatchObject({
      ok: true,
      page: { title: 'Audit log checkpoint' },
    });
  });

  it.each([
    ['record.match', {}, 'usage'],
    ['record.match', { text: 'only two' }, 'refused'],
    ['record.match', { path: '/no/such/file' }, 'not-found'],
    ['record.import', { path: '/no/such/bundle.zip' }, 'not-found'],
    ['record.replicate', { to: 'nowhere' }, 'usage'],
    ['record.replicate', { to: 's3://records/x', colour: 'red' }, 'usage'],
    ['report.verify', { path: '/no/such/report.html' }, 'not-found'],
    ['report.status', { run: 'none' }, 'not-found'],
    ['report.sign', { run: 'none', person: 'a', role: 'witness', passphrase: 'x' }, 'not-found'],
    ['report.complete', { run: 'none', by: 'A', facts: {} }, 'not-found'],
    ['report.html', { run: 'none' }, 'not-found'],
    ['record.export', { run: 'none', path: '/tmp/x.zip' }, 'not-found'],
    ['record.verify', { run: 'none' }, 'not-found'],
    ['report.complete', { run: 'none', by: 'A', facts: { colour: 'red' } }, 'usage'],
  ] as const)('%s %j is answered with "%s"', async (method, params, code) => {
    const { answers } = openAnswers();
    await expect(callHandler(answers, method, params)).rejects.toThrow(expect.objectContaining({ code }));
  });

  it('list imports from other laptops, initially none', async () => {
    expect(await callHandler(openAnswers().answers, 'record.imported', {})).toEqual({ runs: [] });
  });
});
