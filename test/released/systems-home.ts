/**
 * The fourth home folder of a release, with systems that were read from production, a kit, a recovery plan and an audit
 * pack. Its files contain absolute paths, so its location is fixed.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { callCommand, type CommandOutput } from '../support/call-command.ts';
import { Shipped } from './shipped.ts';

export const SYSTEMS_HOME = '/tmp/blackstart-released-systems';
/** The test files take turns in that folder. */
export const SYSTEMS_LOCK = 'test-of-released-systems';
export const inSystems = (...names: string[]): string => join(SYSTEMS_HOME, ...names);

export const JOBS = 'host-jobs';
/** A Compose project, a systemd service, a namespace, a cron job and a whole server. An older release may lack some. */
export const SYSTEMS = ['board', 'ledger', 'kiosk', JOBS, 'pantry'] as const;

export const SYSTEM_VIEWS: Readonly<Record<string, readonly string[]>> = {
  status: ['status'],
  systems: ['system', 'list'],
  ...Object.fromEntries(SYSTEMS.map((system) => [`show ${system}`, ['status', system]])),
  ...Object.fromEntries(SYSTEMS.map((system) => [`snapshots ${system}`, ['system', 'snapshots', system]])),
  ...Object.fromEntries(SYSTEMS.map((system) => [`comparison ${system}`, ['system', 'comparison', system]])),
  runs: ['runs'],
  rehearsal: ['status', 'last'],
  keys: ['keys', 'status'],
  kit: ['kit', 'verify', 'kit'],
  plan: ['plan', '--check'],
  'plan file': ['report', 'verify', 'plan.html'],
  'audit pack': ['report', 'verify', 'audit.zip'],
  'audit log': ['audit-log', 'verify'],
};

/** The output of `system access --json` for a host. */
export const HostAccess = z.object({
  script: z.string(),
  script_path: z.string(),
  authorized_keys: z.string(),
  identity: z.string(),
});
export type HostAccess = z.infer<typeof HostAccess>;

export const readAccess = (system: string): HostAccess =>
  HostAccess.parse(JSON.parse(readFileSync(inSystems('access', `${system}.json`), 'utf8')));

/** The read-only keys of the other releases are too old. To remove one from this list, name the upgrade step. */
export const RELEASES_WITH_CURRENT_KEYS: readonly string[] = ['5895efd', '4b76817'];

/** The content of `systems.json`. */
export const RecordedSystems = z.object({
  at: z.iso.datetime(),
  views: z.record(z.string(), z.object({ status: z.int(), said: z.unknown() })),
  runbooks: z.array(Shipped),
  snapshots: z.record(z.string(), z.array(z.unknown())),
  baselines: z.record(z.string(), z.looseObject({})).default({}),
});

export interface SystemsLaptop {
  call(...argv: string[]): Promise<CommandOutput>;
  /** Returns stdout. Throws unless the exit status is 0. */
  good(...argv: string[]): Promise<string>;
}

/** Runs commands in process, in the home folder and with its credential file unlocked. */
export function systemsLaptop(variables: Readonly<Record<string, string>> = {}): SystemsLaptop {
  const env = {
    HOME: SYSTEMS_HOME,
    PATH: process.env['PATH'] ?? '',
    BLACKSTART_DATA: inSystems('data'),
    BLACKSTART_CREDENTIALS: 'vault',
    KIM: 'kim runs the canteen',
    ...variables,
  };
  const call: SystemsLaptop['call'] = (...argv) =>
    callCommand({ env, cwd: SYSTEMS_HOME }, ...argv, '--vault-passphrase-env', 'KIM');
  return {
    call,
    async good(...argv) {
      const { status, stdout, stderr } = await call(...argv);
      if (status !== 0) throw new Error(`${argv.join(' ')} ended with ${status}:\n${stdout}${stderr}`);
      return stdout;
    },
  };
}
