// @needs borg, restic
/** Restores from repositories in which some stored bytes were overwritten. */
import { closeSync, openSync, statSync, writeSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { resticInitStandIn } from '../support/restic.ts';
import { RestoreBench } from '../support/restore-step.ts';
import { restoreIn, shellIn } from '../support/restore.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const KEY = 'key-of-the-scanner';
let bench: RestoreBench;
const sh = (script: string): string =>
  shellIn(bench.cli, `export RESTIC_PASSWORD=${KEY} BORG_PASSPHRASE=${KEY} BORG_BASE_DIR=$PWD/borg-home; ${script}`);

const PROGRAMS = {
  restic: {
    create: () => resticInitStandIn(bench.at('repo'), KEY),
    backUp: () => sh('restic -q --no-cache -r repo backup scans'),
  },
  Borg: {
    create: () => sh('borg init -e repokey repo 2>/dev/null'),
    backUp: (name: string) => sh(`borg create repo::scans-${name} scans`),
  },
};

/** Overwrites the largest file of the repository at these fractions of its size. */
function corrupt(...places: number[]): void {
  const path = sh('ls -S "$PWD"/repo/data/*/* | head -n 1');
  sh(`chmod u+w ${path}`);
  const file = openSync(path, 'r+');
  for (const place of places) writeSync(file, 'overwritten', Math.floor(statSync(path).size * place));
  closeSync(file);
}

beforeEach(() => {
  bench = new RestoreBench({ KEY });
  sh('mkdir scans; for i in $(seq 20); do seq $i 90 > scans/old-$i.txt; done');
});
afterEach(() => bench.cli.remove());

describe.each(['restic', 'Borg'] as const)('%s', (name) => {
  const program = PROGRAMS[name];

  /** Only the latest restore point has the two large files, which are most of the largest pack or segment. */
  function backUpTwice(): void {
    program.create();
    program.backUp('1');
    sh(
      'for name in deed lease; do head -c 300000 /dev/urandom > scans/$name.bin; done; ln scans/deed.bin scans/title.bin',
    );
    sh('echo new > scans/note.txt');
    program.backUp('2');
    const system = {
      backups: { files: { at: bench.at('repo'), key: 'key', only: 'scans' } },
      places: { there: { folder: bench.at('live/scans') } },
      secrets: { key: { sources: [{ env: 'KEY' }] } },
    };
    bench.write(system, [{ backup: 'files', on: 'there', on_fail: { retry: 1 } }]);
  }

  it('names the corrupt files, fails the backup, and restores the others on a retry', async () => {
    backUpTwice();
    expect(await bench.check('backup-files')).toMatchObject({ outcome: 'pass' });
    corrupt(0.25, 0.75);
    const failed = await bench.run('live');
    expect(failed.steps[0]?.reason).toContain('3 files (scans/deed.bin, scans/lease.bin, scans/title.bin) cannot be');
    expect(failed.events('step.retrying')).toEqual([]);
    expect((await bench.cli.run('status', 'shop', '--runbooks', bench.runbooks)).stdout).toContain('scans/deed.bin');
    const retried = await bench.retry();
    expect(retried.steps, retried.why).toMatchObject([{ state: 'succeeded' }]);
    expect(retried.status).toBe(1);
    expect(sh('diff -r scans live/scans | grep -o "[a-z]*.bin" | xargs')).toBe('deed.bin lease.bin title.bin');
    expect(sh('diff -r scans live/scans | grep -c "^Only in scans"')).toBe('3');
    await bench.cli.run('report', 'last', '--format', 'html', '-o', bench.at('report.html'));
    expect(sh('cat report.html')).toMatch(/Recovery incomplete[^]*could not be read from the corrupt repository/u);
  });

  it('asks again if more files are corrupt, and prints a command that restores the earlier restore point', async () => {
    backUpTwice();
    corrupt(0.25);
    await bench.run('live');
    corrupt(0.75);
    const { steps } = await bench.retry();
    expect(steps).toMatchObject([{ state: 'failed', reason: expect.stringContaining('3 files') }]);
    const [, command = ''] = /`blackstart (.+?)`/u.exec(steps[0]?.reason ?? '') ?? [];
    const options = ['--runbooks', bench.runbooks, '--operator', 'Kim', '--answers', bench.at('answers.yaml')];
    const { stderr } = await bench.cli.run(...command.split(' '), ...options);
    expect(sh('ls live/scans | wc -l'), stderr).toBe('20');
  });

  it('restores an intact restore point with the `restore` command', async () => {
    program.create();
    sh('head -c 300000 /dev/urandom > scans/gone.bin');
    program.backUp('1');
    sh('rm scans/gone.bin');
    program.backUp('2');
    corrupt(0.5);
    if (name === 'restic') sh(`: > repo/snapshots/${'5'.repeat(64)}`);
    const result = await restoreIn(bench.cli, 'repo', '--passphrase-env', 'KEY', '--to', 'back');
    expect(result.outcome, result.summary).toBe(name === 'restic' ? 'warn' : 'pass');
    expect(result.notes.join().includes('snapshot that cannot be read')).toBe(name === 'restic');
    sh('diff -r scans back/scans');
  });
});
