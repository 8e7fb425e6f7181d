/** A system's verdict also counts the backups that its rebuild does not restore. */
import { execFileSync } from 'node:child_process';
import { truncateSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { commandFolder } from '../support/command-folder.ts';
import { checkText, runbookText, writeSystem } from '../support/system-folder.ts';

it('tests them with the system name, so that a new backup clears their finding', async () => {
  const cli = commandFolder();
  onTestFinished(() => cli.remove());
  const at = (name: string): string => join(cli.folder, name);
  const fields = {
    system: 'shop',
    backups: { files: { at: at('files.tar') } },
    places: { server: 'laptop', live: { folder: at('live') } },
    snapshot: { compose: 'shop', on: 'server' },
  };
  writeSystem(at('books'), fields, {
    'shop-rebuild': runbookText('shop-rebuild', [{ id: 'check-target', kind: 'rebuild', do: 'check-target' }]),
    'shop-restore': runbookText('shop-restore', [{ id: 'restore', kind: 'restore', backup: 'files', on: 'live' }]),
  });
  const run = (...argv: string[]) => cli.run(...argv, '--runbooks', at('books'));
  const FAILED = '✕ Restore test of backup files';
  const backUp = () => execFileSync('tar', ['-cf', at('files.tar'), '-C', cli.folder, 'note.txt']);

  cli.write('note.txt', 'Buy milk. '.repeat(1000));
  backUp();
  truncateSync(at('files.tar'), 2048);
  const ofRunbook = await run('ready', 'shop-rebuild');
  expect(ofRunbook.stdout, ofRunbook.stderr).toContain('shop-rebuild: ');
  expect(ofRunbook.stdout).not.toContain(FAILED);
  expect(await run('ready', 'shop')).toMatchObject({ status: 1, stdout: expect.stringContaining(FAILED) });
  expect((await run('status')).stdout).toContain('Not ready');

  backUp();
  expect((await run('ready', 'shop')).stdout).toContain('✓ Restore test of backup files');
  expect((await run('status')).stdout).not.toContain('Not ready');
});

it('names the verdict if a runbook can run although its system is not ready', async () => {
  const cli = commandFolder();
  onTestFinished(() => cli.remove());
  const steps = [{ id: 'say', kind: 'run', run: ['true'] }];
  const needs = (path: string): string => checkText({ id: 'settings', kind: 'file', path });
  const books = writeSystem(
    join(cli.folder, 'books'),
    {},
    {
      one: runbookText('one', steps, {}, needs(cli.write('a.env', 'KEY=1'))),
      two: runbookText('two', steps, {}, needs('gone.env')),
    },
  );
  const ready = (id: string) => cli.run('ready', id, '--runbooks', books);
  await ready('two');
  expect(await ready('one')).toMatchObject({ status: 0, stderr: expect.stringContaining('Shop: Not ready') });
});
