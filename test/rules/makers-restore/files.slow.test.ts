// @needs borg, conda, restic, root, sshd
/** A restore equals the maker's: each route gives a random tree what tar, restic or Borg itself gives it. */
import { randomInt } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { DOWNLOAD_MS, installPrograms, programFolder } from '../../support/conda-programs.ts';
import { isLongRun } from '../../support/property-seed.ts';
import { resticInitStandIn } from '../../support/restic.ts';
import { RestoreBench } from '../../support/restore-step.ts';
import { restoreIn, shellIn } from '../../support/restore.ts';
import { useCheapScryptStandIn } from '../../support/scrypt.ts';
import { type SshHost, SshLab } from '../../support/ssh-host.ts';
import { createRandomTree, describeTree } from './random-tree.ts';

useCheapScryptStandIn();

const SEED = Number(process.env['BLACKSTART_SEED'] ?? (isLongRun ? randomInt(1e9) : 1));
const KEY = 'the password of the repository';
const ENV = `export RESTIC_PASSWORD='${KEY}' BORG_PASSPHRASE='${KEY}' BORG_BASE_DIR="$PWD/borg"`;
const TAR = "tar --acls --xattrs --xattrs-include='*' --numeric-owner";

/** Each saves the folder `site` as `backup`, and extracts it into the current folder. */
const MAKERS = {
  tar: { save: `${TAR} --sparse -cf backup site`, extract: `${TAR} -xpf ../backup` },
  restic: {
    save: 'restic -q --no-cache -r backup backup site',
    extract: 'restic -q --no-cache -r ../backup restore latest --target .',
  },
  Borg: {
    save: 'borg init -e repokey backup; borg create backup::first site',
    extract: 'borg extract --numeric-ids ../backup::first',
  },
};
type Maker = keyof typeof MAKERS;

let lab: SshLab;
let host: SshHost;
let bench: RestoreBench;
const sh = (script: string): string => shellIn(bench.cli, `${ENV}; ${script}`);
const megabytesIn = (folder: string): number => Number.parseInt(sh(`sync -f .; du -sm ${folder}`), 10);

beforeAll(async () => {
  lab = new SshLab();
  host = await lab.onLoopback();
  writeFileSync(lab.knownHosts, `${host.name} ${host.publicKey()}\n`);
  await installPrograms('restic=0.18');
}, DOWNLOAD_MS);
afterAll(() => lab.close());
beforeEach(() => {
  bench = new RestoreBench({ HOME: lab.home, KEY });
  createRandomTree(bench.at('site'), SEED);
});
afterEach(() => {
  rmSync(join(host.home, '.bashrc'), { force: true });
  bench.cli.remove();
});

function backUp(maker: Maker): void {
  if (maker === 'restic') resticInitStandIn(bench.at('backup'), KEY);
  sh(`${MAKERS[maker].save}; mkdir makers; cd makers; ${MAKERS[maker].extract}`);
}

function expectMakersTree(): void {
  expect(describeTree(bench.at('ours/site')), `seed ${SEED}`).toEqual(describeTree(bench.at('makers/site')));
  expect(megabytesIn('ours/site')).toBeLessThanOrEqual(megabytesIn('makers/site') + 1);
}

async function runCommand(maker: Maker): Promise<void> {
  const key = maker === 'tar' ? [] : ['--passphrase-env', 'KEY'];
  const { status, summary } = await restoreIn(bench.cli, 'backup', ...key, '--to', 'ours');
  expect(status, summary).toBe(0);
}

async function runStep(maker: Maker, place: { on?: string }, ...options: string[]): Promise<void> {
  const system = {
    backups: { files: { at: bench.at('backup'), only: 'site', ...(maker !== 'tar' && { key: 'key' }) } },
    places: { server: { ssh: 'root@127.0.0.1', port: host.port }, site: { folder: bench.at('ours/site'), ...place } },
    secrets: { key: { sources: [{ env: 'KEY' }] } },
  };
  bench.write(system, [{ backup: 'files', on: 'site' }]);
  const run = await bench.run('live', ...options);
  expect(run.status, run.why).toBe(0);
}

const restoreOnHost = (maker: Maker): Promise<void> => runStep(maker, { on: 'server' }, '--fetch-on-target');

describe.each(['tar', 'restic', 'Borg'] as const)('%s', (maker) => {
  it.each<readonly [string, (maker: Maker) => Promise<void>]>([
    ['the restore command', runCommand],
    ['a step on this laptop', () => runStep(maker, {})],
    ['a step that streams to a host', () => runStep(maker, { on: 'server' })],
    ...(maker === 'tar' ? [] : [["the host's own program", restoreOnHost] as const]),
  ])('equals %s', async (_, restore) => {
    backUp(maker);
    await restore(maker);
    expectMakersTree();
  });
});

it.each([
  ['restic', 'restic', `${programFolder('restic=0.18')}/restic`],
  ['Borg', 'borg', '/usr/bin/borg'],
] as const)('%s equals a restore on the host that was interrupted', async (maker, name, program) => {
  backUp(maker);
  // The first run fails, and leaves the middle of each large file unwritten.
  const failsOnce = `#!/bin/sh
    ${program} "$@" || exit
    case " $* " in *' --target '* | *' extract '*) mkdir ${bench.at('failed')} 2> /dev/null || exit 0 ;; *) exit ;; esac
    find . -type f -size +9M -exec dd if=/dev/zero of={} bs=1M seek=6 count=1 conv=notrunc status=none ';'
    echo 'the store has closed the connection' >&2; exit 2`;
  sh('mkdir programs');
  writeFileSync(bench.at(`programs/${name}`), failsOnce, { mode: 0o755 });
  writeFileSync(join(host.home, '.bashrc'), `export PATH=${bench.at('programs')}:$PATH\n`);
  await restoreOnHost(maker);
  expect(sh('ls -d failed; grep -rl "read-only relay\\." data | wc -l')).toBe('failed\n1');
  expectMakersTree();
});
