// @needs hosts, postgres, docker
/** Rebuilds a system from a laptop with 500 MB free. In `test:long`, it has 4 GB of files and a 1 GB database. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { RunDocument } from '../../electron/contract/run.ts';
import { cliCommand } from '../integration/command-line.ts';
import { callCommand } from '../support/call-command.ts';
import { commandFolder } from '../support/command-folder.ts';
import { cutLink } from '../support/hosts/cut-connection.ts';
import { expectMatch } from '../support/hosts/expect-match.ts';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import { troubleOf } from '../support/hosts/laptop.ts';
import { ENROLL, OPERATOR_ENV, RECOVERY_ANSWERS, UNLOCK } from '../support/hosts/operator.ts';
import { checksumsOf, fillShop, MB, untilStaged } from '../support/hosts/projects/large-shop.ts';
import { installShop } from '../support/hosts/projects/shop.ts';
import { isLongRun } from '../support/property-seed.ts';
import { mountSmallDisk } from '../support/small-disk.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const SIZES = isLongRun ? { filesMb: 4000, databaseMb: 1000 } : { filesMb: 120, databaseMb: 30 };
/** Slow enough to interrupt the transfer twice. */
const MEGABITS = isLongRun ? 2000 : 200;

it('rebuilds large data through a cut link and a kill', { timeout: 2 * FIRST_START_MS }, async () => {
  const lab = await startHostLab();
  onTestFinished(() => lab.close());
  const disk = mountSmallDisk('700m');
  onTestFinished(() => disk.unmount());
  const { folder, write, remove } = commandFolder();
  onTestFinished(remove);
  const place = {
    cwd: folder,
    env: { ...lab.env, ...OPERATOR_ENV, PATH: process.env['PATH'] ?? '', TMPDIR: disk.path },
  };
  const common = [...UNLOCK, '--data-dir', join(disk.path, 'data')];
  const run = (...words: string[]) => callCommand(place, ...words, ...common);

  const old = await lab.startHost({ engine: 'docker' });
  const shop = await installShop(lab, old);
  await fillShop(old, SIZES);
  const [checksums] = await Promise.all([checksumsOf(old), shop.backUp(join(folder, 'nas'))]);
  const accept = ['--yes', '--sign', '--by', 'Kim', '--no-rehearse'];
  const added = await run('system', 'add', 'shop', '--from', old.url, '--backups', 'nas', ...accept);
  expect(added.stdout, added.stdout + added.stderr).toContain('Stored snapshot');
  await run(...ENROLL);
  await old.destroy();

  disk.leaveFree(500 * MB);
  const target = await lab.startHost({ engine: 'docker' });
  await target.throttle(MEGABITS);
  const answers = ['--operator', 'Kim', '--answers', write('answers.yaml', RECOVERY_ANSWERS)];
  const growth = await disk.growthDuring(async () => {
    const words = ['recover', 'shop', '--to', target.url, '--incident-start', 'now', ...answers, ...common];
    // The laptop could only read a dump of this size, not load it.
    if (isLongRun) words.push('--proceed-not-ready', 'No sandbox has restored the database');
    const [program, ...args] = cliCommand(words);
    const child = spawn(program, args, { ...place, stdio: ['ignore', 'pipe', 'pipe'] });
    onTestFinished(() => void child.kill('SIGKILL'));
    const output = Promise.all([text(child.stdout), text(child.stderr)]);
    const exit = once(child, 'exit');
    await untilStaged(target, 0.3 * SIZES.filesMb * MB, exit);
    if (child.exitCode === null) await cutLink(target);
    await untilStaged(target, 0.7 * SIZES.filesMb * MB, exit);
    child.kill('SIGKILL');
    expect((await exit)[1], (await output).join('\n')).toBe('SIGKILL');

    await target.throttle(null);
    const resumed = await run('resume', 'last', ...answers, '--json-lines');
    const lines = resumed.stdout.trim().split('\n');
    const finished = z.object({ run: RunDocument }).parse(JSON.parse(lines.at(-1) ?? '')).run;
    expect(finished.state, troubleOf(finished)).toBe('succeeded');
    expectMatch(finished);
    const files = lines.find((line) => line.includes('"backup.restored"') && line.includes('.tar.gz'));
    expect(Number(/"sent_bytes":(\d+)/u.exec(files ?? '')?.[1])).toBeLessThan(0.4 * SIZES.filesMb * MB);
  });
  expect(await checksumsOf(target)).toEqual(checksums);
  expect(await target.run('find /var/lib/docker/volumes -maxdepth 2 -name "*.blackstart-*"')).toBe('');
  expect(growth).toBeLessThan(20 * MB);
});
