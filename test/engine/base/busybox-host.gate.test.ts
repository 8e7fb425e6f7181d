// @needs busybox
/** Runs the commands for a host with only BusyBox's programs, as on Alpine. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { withPlainSettings } from '../../../electron/engine/base/shell/placed-command.ts';
import { programsStartedBy } from '../../../electron/engine/runbooks/format/commands.ts';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'busybox-')));
afterAll(() => rmSync(folder, { recursive: true }));
const busybox = mkdtempSync(join(folder, 'bin'));
execFileSync('sh', ['-c', '"$(command -v busybox)" --install -s "$0"', busybox]);

const run = ([program = '', ...args]: readonly string[], PATH = busybox) =>
  spawnSync(program, args, { cwd: folder, env: { PATH }, encoding: 'utf8' });
const script = (path: string): string =>
  readFileSync(join(import.meta.dirname, '../../../electron/engine', path), 'utf8');

it('runs a command in its working folder, or not at all', () => {
  const name = "-it's $HOME";
  mkdirSync(join(folder, name));
  const command = { argv: ['sh', '-c', 'pwd; echo "$SHOP"'], env: { SHOP: 'a b' } };
  expect(run(withPlainSettings({ ...command, cwd: name }).argv).stdout).toBe(`${folder}/${name}\na b\n`);
  for (const cwd of ['missing', ''])
    expect(run(withPlainSettings({ ...command, cwd }).argv)).toMatchObject({ status: 125, stdout: '' });
});

it('hides the shell that changes the folder from the linter', () => {
  const { argv } = withPlainSettings({ argv: ['dropdb', 'shop'], env: {}, cwd: '/srv' });
  expect(programsStartedBy(argv)).toMatchObject([{ program: 'env' }, { program: 'dropdb', args: ['shop'] }]);
});

it('reads the disks and mounts of a target', () => {
  const questions = 'disk data /no/such; for path in /proc /proc/self; do is_mounted $path && echo mounted $path; done';
  const { stdout } = run(['sh', '-c', `${script('rebuild/host-facts.sh')}\n${questions}`]);
  expect(stdout).toMatch(/\ndisk data \d+ \d+ \/\nmounted \/proc\n$/u);
});

it("judges BusyBox's stat by its features before a target runs restic", () => {
  const bin = mkdtempSync(join(folder, 'bin'));
  symlinkSync(join(busybox, 'stat'), join(bin, 'stat'));
  writeFileSync(
    join(bin, 'prepare'),
    script('backups/target-restore/common.sh') + script('backups/target-restore/await.sh'),
  );
  const argv = ['sh', join(bin, 'prepare'), join(bin, 'staging'), 'name', 'point', 'id', 'restic'];
  expect(run(argv, `${bin}:/usr/bin:/bin`)).toMatchObject({
    status: 0,
    stdout: 'Unable: its stat does not support %m\n',
  });
});
