// @needs hosts, borg, strace
/** The rehearsal of an addition is the test of a large repository. A sparse file makes a small one count as large. */
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { listFiles } from '../../electron/engine/base/files/file-access.ts';
import { type CommandFolder, commandFolder } from '../support/command-folder.ts';
import { countReads } from '../support/count-reads.ts';
import { flipped } from '../support/damage.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { OPERATOR_ENV, UNLOCK } from '../support/hosts/operator.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { openFolder } from '../support/till.ts';

useCheapScryptStandIn();

const SLOW = { timeout: FIRST_START_MS };
/** The search samples the 2,000 largest files, so there are many more. The smallest ones are no samples. */
const FILL = `mkdir /srv/letters; cd /srv/letters; base64 /dev/urandom | head -c 96M | split -b 12K -a 4 - letter- || :
  { echo marker: restored; head -c 2000 letter-aaaa; } >smallest`;
const BACK_UP = `tar -x; mkdir -p usr/share; cd usr/share; base64 /dev/urandom | head -c 12M | split -b 12K -a 4 - page-
  { echo marker: unrestored; head -c 2000 page-aaaa; } >smallest; cd ../..
  borg init -e none borg; borg create -C none borg::post-1 srv usr`;

let lab: HostLab;
let server: Host;
let original: string;

beforeAll(async () => {
  lab = await startHostLab();
  const { folder, remove } = commandFolder();
  server = await lab.startHost({ systemd: 'bare', name: 'post' });
  await server.run(FILL);
  const input = Buffer.from(await server.run('tar -C / -c srv | base64'), 'base64');
  execFileSync('sh', ['-ec', BACK_UP], { cwd: folder, input, env: { ...process.env, BORG_BASE_DIR: folder } });
  original = join(folder, 'borg');
  return async () => {
    remove();
    await lab.close();
  };
}, FIRST_START_MS);

function readResults(cli: CommandFolder) {
  const { library, readiness, proofs } = openFolder(cli);
  const check = readiness.view(library.find('post-rebuild').runbook).checks.find(({ kind }) => kind === 'backup');
  return { check, searches: proofs.list().map(({ outcome }) => outcome) };
}

function prepare() {
  const cli = commandFolder();
  onTestFinished(cli.remove);
  const repository = join(cli.folder, 'nas/borg');
  cpSync(original, repository, { recursive: true });
  execFileSync('truncate', ['-s', '1G', join(repository, 'padding')]);
  const segments = listFiles(join(repository, 'data'));
  const stored = segments.reduce((sum, { size }) => sum + size, 0);
  const env = { ...lab.env, ...OPERATOR_ENV, PATH: process.env['PATH'] ?? '' };
  const run = async (...words: string[]) => {
    const result = await countReads([...words, ...UNLOCK, '--data-dir', cli.data], { cwd: cli.folder, env });
    return { status: result.status, output: result.stdout + result.stderr, passes: result.bytesOf('borg') / stored };
  };
  const from = ['--all', '--from', server.url, '--backups', 'nas/borg'];
  const add = () => run('system', 'add', ...from, '--yes', '--sign', '--by', 'Kim');
  const segmentWith = (text: string): string =>
    segments.find(({ path }) => readFileSync(path).includes(text))?.path ?? expect.fail(text);
  return { cli, run, add, segmentWith };
}

it('reads the restored files only in the rehearsal, and the next night does not read them all', SLOW, async () => {
  const { run, add } = prepare();
  const { status, output, passes } = await add();
  expect(status, output).toBe(0);
  expect(output).toContain('1 backup was searched, and will be tested by the rehearsal.');
  expect(output).toContain('Post: Ready.');
  expect(passes).toBeGreaterThan(1);
  expect(passes).toBeLessThan(1.5);

  const night = await run('prove', '--all');
  expect(night.output).toContain('1 of 7 parts of the rest');
  expect(night.passes).toBeLessThan(0.4);
});

it.each(['restored', 'unrestored'])('fails a backup with a corrupt %s file', SLOW, async (kind) => {
  const { cli, add, segmentWith } = prepare();
  const marker = `marker: ${kind}`;
  const bytes = readFileSync(segmentWith(marker));
  writeFileSync(segmentWith(marker), flipped(bytes, bytes.indexOf(marker)));
  const added = await add();
  expect(added.status, added.output).toBe(1);
  expect(readResults(cli)).toMatchObject({ check: { outcome: 'fail' }, searches: ['unknown'] });
});

it('does not select a backup whose data is missing', SLOW, async () => {
  const { cli, add, segmentWith } = prepare();
  rmSync(segmentWith('marker: restored'));
  const added = await add();
  expect(added.status, added.output).toBe(1);
  expect(readResults(cli).check).toBeUndefined();
});
