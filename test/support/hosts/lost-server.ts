/** What the operator of a lost server does. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { startHostLab } from './host-lab.ts';
import type { Host } from './host.ts';
import { laptopFor } from './laptop.ts';
import { ENROLL, RECOVERY_ANSWERS } from './operator.ts';
import { runProgram } from './shell.ts';

export const REPOSITORY = { path: '/mnt/repository', passphrase: 'made-up-passphrase-of-the-club' };

export async function startLostServerLab() {
  const lab = await startHostLab();
  const laptop = laptopFor(lab, '--all', { BACKUP: REPOSITORY.passphrase });
  onTestFinished(async () => {
    await lab.close();
    laptop.remove();
  });

  /** Only the repository survives. Returns what adding it has printed. */
  async function loseAndAdd(old: Host, ...options: string[]): Promise<string> {
    const outputFile = join(laptop.folder, 'repository.tar');
    await old.run(`tar -c -C ${REPOSITORY.path} .`, { outputFile });
    await old.destroy();
    mkdirSync(laptop.nas);
    await runProgram(['tar', '-xf', outputFile, '-C', laptop.nas]);
    const backup = ['--backups', laptop.nas, '--passphrase-env', 'BACKUP'];
    const { status, stdout, stderr } = await laptop.run(
      'system',
      'add',
      '--all',
      ...backup,
      '--yes',
      '--sign',
      ...options,
    );
    expect(status, stdout + stderr).toBe(0);
    return stdout;
  }

  async function recover(): Promise<Host> {
    const fresh = await lab.startHost({ systemd: 'bare' });
    await laptop.run(...ENROLL);
    const start = [
      '--incident-start',
      'now',
      '--operator',
      'Kim',
      '--answers',
      laptop.write('answers.yaml', RECOVERY_ANSWERS),
    ];
    const { status, stdout, stderr } = await laptop.run('recover', '--all', '--to', fresh.url, ...start);
    expect(status, stdout + stderr).toBe(0);
    expect(stdout + stderr).not.toMatch(/differs from production|Production was measured|No open findings|invalid +A/u);
    return fresh;
  }

  return { lab, laptop, loseAndAdd, recover };
}
