/** A data folder with two operators, and systems that restore dated archives on this machine. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import type { IncidentMember } from '../../../../electron/contract/incident-view.ts';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import { openDataFolder } from '../../../../electron/engine/data-folder/open/open-data-folder.ts';
import {
  type ConductorOptions,
  IncidentConductor,
} from '../../../../electron/engine/features/start-incident/conductor.ts';
import { commandFolder } from '../../../support/command-folder.ts';
import { runbookText, writeSystem } from '../../../support/system-folder.ts';

export const KIM = { person: 'kim', passphrase: 'a long passphrase of kim' };
export const LEE = { person: 'lee', passphrase: 'a long passphrase of lee' };
export const START = {
  mode: 'live',
  outage_at: '2026-03-03T12:00:00Z',
  operator: KIM.person,
  passphrase: KIM.passphrase,
  acknowledge_unsigned: 'A test',
  proceed_not_ready: 'A test',
} as const;

export const waitFor = <T>(find: () => T) => vi.waitUntil(find, { timeout: 60_000, interval: 250 });

export function createCompany(home?: string) {
  const cli = commandFolder();
  onTestFinished(() => cli.remove());
  const at = (...names: string[]): string => join(cli.folder, ...names);
  for (const name of ['backups', 'source', 'books']) mkdirSync(at(name));
  const env = { PATH: process.env['PATH'] ?? '', HOME: home ?? cli.folder };
  const settings = { dataDir: cli.data, runbookDirs: [at('books')], nodePath: process.execPath, launcher: 'bs', env };

  function backUp(system: string, day: number): void {
    cli.write('source/day.txt', `day ${day}`);
    const path = at(`backups/${system}-2026-03-0${day}.tar`);
    const made = new Date(`2026-03-0${day}T02:00:00Z`);
    execFileSync('tar', ['-cf', path, '-C', at('source'), 'day.txt']);
    utimesSync(path, made, made);
  }

  /** Its second stage waits while the file SYSTEM.hold exists, and fails if SYSTEM.fail does. */
  function addSystem(system: string, fields: object = {}, steps: object[] = []): void {
    for (const day of [1, 2]) backUp(system, day);
    const script = `while [ -e "$0.hold" ]; do sleep 0.05; done; [ ! -e "$0.fail" ]`;
    const text = runbookText(
      `${system}-restore`,
      [
        { id: 'restore', kind: 'restore', backup: 'files', on: 'live', replace: false },
        { id: 'serve', kind: 'run', run: ['sh', '-c', script, at(system)], budget: '1m' },
        ...steps,
      ],
      { system, pace: 'lines' },
    );
    const definition = {
      system,
      title: system,
      targets: { rto: '3650d', rpo: '3650d' },
      backups: { files: { at: at(`backups/${system}-*.tar`) } },
      places: { live: { folder: at('live', system) } },
      ...fields,
    };
    mkdirSync(at('live'), { recursive: true });
    writeSystem(at('books', system), definition, {
      [`${system}-restore`]: text.replace('### Step 2', '## Serve\n\n$&'),
    });
  }

  async function open(options: ConductorOptions = { pace: 'step', isContinuous: true }) {
    const folder = openDataFolder({ ...settings, clock: systemClock() });
    const conductor = new IncidentConductor(folder, options);
    let closing: Promise<void> | undefined;
    const close = (): Promise<void> => (closing ??= conductor.close().then(() => folder.close()));
    onTestFinished(close);
    for (const { person: name, passphrase } of folder.people.list().length === 0 ? [KIM, LEE] : [])
      await folder.people.enroll({ name, roles: ['operator'], passphrase });
    const member = (system: string): IncidentMember | undefined =>
      conductor.show('last').members.find((one) => one.system === system);
    const runOf = (system: string) => folder.runs.view(member(system)?.run?.id ?? 'none');
    const recovered = (...systems: string[]) =>
      waitFor(() => systems.every((system) => member(system)?.run?.state === 'succeeded'));
    return { folder, conductor, close, member, runOf, recovered };
  }

  return { cli, at, settings, backUp, addSystem, open };
}
