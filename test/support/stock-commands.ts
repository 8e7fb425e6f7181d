/** Someone who has no Blackstart, and follows the commands in a kit's README. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';

/** Returns the commands of the steps whose text matches, as a script that stops at its first error. */
export function readStockCommands(kit: string, wanted: (text: string) => boolean = () => true): string {
  const [, part = ''] = readFileSync(join(kit, 'README.txt'), 'utf8').split('WITHOUT BLACKSTART');
  const steps = part.split('\n\n').filter((step) => /^\d+\. /u.test(step) && wanted(step.split('\n')[0] ?? ''));
  return ['set -eo pipefail', ...steps.flatMap((step) => step.split('\n').slice(1))].join('\n');
}

interface Follower {
  /** The answer to the command that reads the key or its shares. */
  typed: string;
  path?: string;
  wanted?: (text: string) => boolean;
}

/** Runs them on this machine, with private folders in place of the fixed ones. Returns the work folder. */
export function followReadme(kit: string, { typed, path = '/usr/bin:/bin', wanted }: Follower): string {
  const home = mkdtempSync(join(dirname(kit), 'operator-'));
  const script = readStockCommands(kit, wanted)
    .replaceAll('/var/tmp/recovery', join(home, 'work'))
    .replaceAll('/dev/shm/recovery', join(home, 'keys'));
  writeFileSync(join(home, 'typed.sh'), `trap 'gpgconf --kill all' EXIT\n${script}`);
  const options = { cwd: kit, input: `${typed}\n`, env: { PATH: path, HOME: home }, encoding: 'utf8' } as const;
  const { status, stderr } = spawnSync('bash', ['-v', join(home, 'typed.sh')], options);
  expect(status, stderr.slice(-1200)).toBe(0);
  return join(home, 'work');
}
