/** A shop with three daily file backups, and runbooks that restore a backup from before a given time. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { type CommandFolder, commandFolder } from './command-folder.ts';
import { runbookText, writeSystem } from './system-folder.ts';

export const KIM = { name: 'Kim Lee', passphrase: 'a long passphrase of kim' };
export const copyOfDay = (day: number): string => `files-2026-03-0${day}.tar`;

/** `restore-files` performs the restore, and `after-attack` calls it. */
export async function prepareDatedCopies(restore: object = {}, after: object[] = []): Promise<CommandFolder> {
  const cli = commandFolder({ PASS: KIM.passphrase });
  onTestFinished(() => cli.remove());
  const at = (name: string): string => join(cli.folder, name);
  for (const folder of ['backups', 'source']) mkdirSync(at(folder));
  for (const day of [1, 2, 3]) {
    cli.write('source/day.txt', `day ${day}`);
    const path = at(`backups/${copyOfDay(day)}`);
    const made = new Date(`2026-03-0${day}T02:00:00Z`);
    execFileSync('tar', ['-cf', path, '-C', at('source'), 'day.txt']);
    utimesSync(path, made, made);
  }
  const system = {
    targets: { rto: '2h', rpo: '3650d' },
    values: { last_good: { type: 'string', default: '', prompt: 'Trust backups up to this time' } },
    backups: { files: { at: at('backups/files-*.tar') } },
    places: { live: { folder: at('live') } },
  };
  const step = { id: 'restore', kind: 'restore', backup: 'files', on: 'live', before: '{{last_good}}' };
  writeSystem(at('shop'), system, {
    'restore-files': runbookText('restore-files', [{ ...step, replace: false, ...restore }, ...after]),
    'after-attack': runbookText('after-attack', [
      { id: 'files', kind: 'call', runbook: 'restore-files', budget: '1m' },
    ]),
  });
  for (const argv of [
    ['people', 'enroll', KIM.name, '--role', 'operator', '--passphrase-env', 'PASS'],
    ['runbook', 'add', at('shop'), '--link', '--sign', '--by', KIM.name],
    ['ready', 'restore-files'],
  ]) {
    const { status, stdout, stderr } = await cli.run(...argv);
    expect(status, stdout + stderr).toBe(0);
  }
  return cli;
}
