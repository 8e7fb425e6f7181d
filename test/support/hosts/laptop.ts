/** An operator's laptop in a host lab. It uses only the command line. */
import { hash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { SystemRow } from '../../../electron/contract/home.ts';
import { RunDocument } from '../../../electron/contract/run.ts';
import type { CommandResult } from '../../integration/command-line.ts';
import { type CommandFolder, commandFolder } from '../command-folder.ts';
import type { HostLab } from './host-lab.ts';
import { ENROLL, OPERATOR_ENV, RECOVERY_ANSWERS, UNLOCK } from './operator.ts';

/** A host, or a namespace as `kubernetes://CONTEXT/NAMESPACE`. */
interface Site {
  url: string;
}

export interface Laptop extends CommandFolder {
  /** The folder for backups. */
  nas: string;
  /** Adds and signs the system, accepting everything that is proposed. */
  add(production: Site, ...options: string[]): Promise<CommandResult>;
  status(): Promise<SystemRow>;
  /** Refreshes the snapshot and runs the checks, as the nightly run does before it rehearses. */
  refreshAndCheck(): Promise<SystemRow>;
  rebuildOn(target: Site, ...options: string[]): Promise<RunDocument>;
  /** Returns the digest of each backup, keyed by name. */
  backupDigests(): Record<string, string>;
}

export function laptopFor(lab: HostLab, system: string, env: Readonly<Record<string, string>> = {}): Laptop {
  const cli = commandFolder({ ...lab.env, ...OPERATOR_ENV, ...env });
  const nas = join(cli.folder, 'nas');
  const run: CommandFolder['run'] = (...words) => cli.run(...words, ...UNLOCK);
  const status = async (): Promise<SystemRow> =>
    z.object({ systems: z.tuple([SystemRow]) }).parse((await run('system', 'list', '--json')).json()).systems[0];
  return {
    ...cli,
    run,
    nas,
    status,
    async add({ url }, ...options) {
      const added = await run(
        'system',
        'add',
        system,
        '--from',
        url,
        '--backups',
        nas,
        '--yes',
        '--sign',
        '--by',
        'Kim',
        ...options,
      );
      if (!/Stored (?:the )?snapshot/u.test(added.stdout)) throw new Error(added.stdout + added.stderr);
      return added;
    },
    async refreshAndCheck() {
      await run('system', 'refresh', system);
      await run('ready', `${system}-rebuild`);
      return status();
    },
    async rebuildOn({ url }, ...options) {
      await run(...ENROLL);
      const start = [
        '--incident-start',
        'now',
        '--operator',
        'Kim',
        '--answers',
        cli.write('answers.yaml', RECOVERY_ANSWERS),
      ];
      const { stdout, stderr } = await run('recover', system, '--to', url, ...start, '--json', ...options);
      if (stdout === '') throw new Error(stderr);
      return z.object({ run: RunDocument }).parse(JSON.parse(stdout)).run;
    },
    backupDigests: () =>
      Object.fromEntries(readdirSync(nas).map((name) => [name, hash('sha256', readFileSync(join(nas, name)))])),
  };
}

/** Describes the steps that did not succeed, for an assertion's message. */
export const troubleOf = ({ steps }: RunDocument): string =>
  steps.flatMap(({ id, state, reason }) => (state === 'succeeded' ? [] : `${id}: ${state} ${reason ?? ''}`)).join('\n');
