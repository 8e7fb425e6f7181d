/** A small system that has been recovered on this machine, so that "Return to normal" can be tested without a host. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { z } from 'zod';
import { RunDocument } from '../../electron/contract/run.ts';
import { ReturnToNormal } from '../../electron/contract/return-to-normal.ts';
import type { Journal } from '../../electron/engine/audit-log/journal/journal.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { type DataFolder, openDataFolder } from '../../electron/engine/data-folder/open/open-data-folder.ts';
import { commandFolder } from './command-folder.ts';
import { runbookText, writeSystem } from './system-folder.ts';

const STEPS = [
  { id: 'restore', kind: 'restore', backup: 'files', on: 'live' },
  { id: 'ping', kind: 'run', run: ['false'], budget: '1m' },
  { id: 'back', kind: 'run', run: ['true'], budget: '1m', restores_service: true },
];
const ANSWERS = 'failures: { ping: [{ do: override, by: Kim, reason: ICMP is blocked }] }';

export function rebuiltNotes() {
  const cli = commandFolder({ PASSPHRASE: 'the notes are back by noon' });
  const at = (name: string): string => join(cli.folder, name);
  /** `recover` fills in the IDs. */
  const site = { rebuild: '', incident: '', system: 'notes', address: 'this laptop', has_backups: true };

  async function record(write: (journal: Journal, folder: DataFolder) => unknown): Promise<void> {
    const folder = openDataFolder({
      dataDir: cli.data,
      runbookDirs: [],
      clock: systemClock(),
      nodePath: process.execPath,
      launcher: 'blackstart',
      env: process.env,
    });
    await write(folder.journal, folder);
    await folder.close();
  }

  async function states(): Promise<Record<string, string>> {
    const { normal } = z.object({ normal: ReturnToNormal }).parse((await cli.run('normal', '--json')).json());
    return Object.fromEntries(normal.items.map(({ id, state }) => [id, state]));
  }

  function backUp(name: string, time: Date): void {
    utimesSync(cli.write('note.txt', 'Buy milk'), time, time);
    execFileSync('tar', ['-cf', at(name), '-C', cli.folder, 'note.txt']);
    utimesSync(at(name), time, time);
  }

  /** Writes the system to the folder `books`, and recovers it with one overridden step. */
  async function recover(): Promise<void> {
    backUp('files-1.tar', new Date(Date.now() - 3_600_000));
    mkdirSync(at('live'));
    const fields = {
      system: 'notes',
      backups: { files: { at: at('files-*.tar') } },
      places: { server: 'laptop', live: { folder: at('live') } },
      snapshot: { compose: 'notes', on: 'server' },
    };
    writeSystem(at('books'), fields, { notes: runbookText('notes', STEPS, { system: 'notes' }) });
    await cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASSPHRASE');
    const answers = cli.write('answers.yaml', ANSWERS);
    const anyway = ['--acknowledge-unsigned', 'A test', '--proceed-not-ready', 'A test', '--answers', answers];
    const start = ['--incident-start', 'now', '--operator', 'Kim', '--runbooks', at('books')];
    const said = await cli.run('recover', 'notes', ...start, ...anyway, '--json');
    expect(said.status, said.stderr).toBe(0);
    const { run } = z.object({ run: RunDocument }).parse(said.json());
    Object.assign(site, { rebuild: run.id, incident: run.incident?.id });
  }

  return { cli, at, site, record, states, backUp, recover };
}
