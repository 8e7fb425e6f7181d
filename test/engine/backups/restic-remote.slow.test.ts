// @needs conda, restic, root, sshd
/** Reads restic repositories over SFTP. The server logs each file that it opens, and can stop answering. */
import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, assert, beforeAll, beforeEach, expect, it } from 'vitest';
import {
  ROTATED_FROM_BYTES,
  type Rotation,
  withSharedReads,
} from '../../../electron/engine/backups/core/shared-reads.ts';
import { listNodes } from '../../../electron/engine/backups/formats/restic/list-nodes.ts';
import { withRestic } from '../../../electron/engine/backups/formats/restic/repository.ts';
import { openSelectable } from '../../../electron/engine/backups/formats/restic/selected-pass.ts';
import { parseSnapshots } from '../../../electron/engine/backups/formats/restic/snapshots.ts';
import { type BackupResult, verifyBackup } from '../../../electron/engine/restore/verify/verify-backup.ts';
import { systemClock } from '../../../electron/engine/base/platform/clock.ts';
import { DOWNLOAD_MS, installPrograms } from '../../support/conda-programs.ts';
import { createAttributedFolder, listAttributes, portableAttributes } from '../../support/file-attributes.ts';
import { makeBench } from '../../support/probe.ts';
import { resticInitStandIn } from '../../support/restic.ts';
import { RestoreBench } from '../../support/restore-step.ts';
import { shellIn } from '../../support/restore.ts';
import { useCheapScryptStandIn } from '../../support/scrypt.ts';
import { mayMount, mountSmallDisk } from '../../support/small-disk.ts';
import { SshLab } from '../../support/ssh-host.ts';

useCheapScryptStandIn();

const KEY = 'key-of-the-archive-room';
const lab = new SshLab();
const inLab = (name: string): string => join(lab.folder, name);
let bench: RestoreBench;
let recentPath: string;
const sh = (script: string): string => shellIn(bench.cli, script);
const address = (): string => `sftp:nas:${bench.at('repo')}`;
const specOf = (at: string) =>
  ({ kind: 'backup', engine: 'restic', level: 'restored', at, cipher: { secret: 'key' } }) as const;
const backUp = (): string => sh(`RESTIC_PASSWORD=${KEY} restic -q --no-cache -r repo backup media other`);

/** `on-data` runs once, when a session opens the largest pack. */
const SERVER = `#!/bin/bash
cd ${lab.folder}
exec /usr/lib/openssh/sftp-server -e -l INFO 2> >(while read -r verb path _; do
  [ "$verb" = open ] && echo "$path" >>opened || continue
  [ -e on-data ] && [ "$path" = "\\"$(cat largest)\\"" ] && mv on-data running && server=$$ setsid -f sh running
done >/dev/null 2>&1)
`;

function onData(script: string): void {
  writeFileSync(inLab('largest'), sh('ls -S "$PWD"/repo/data/*/* | head -n 1'));
  writeFileSync(inLab('on-data'), script);
}

function takeOpened(): number {
  const count = readFileSync(inLab('opened'), 'utf8').split('\n').length;
  writeFileSync(inLab('opened'), '');
  return count;
}

function writeRunbook(runner = bench): void {
  const system = {
    backups: { files: { at: address(), key: 'key', only: 'media' } },
    places: { there: { folder: bench.at('live/media') } },
    secrets: { key: { sources: [{ env: 'KEY' }] } },
  };
  runner.write(system, [{ backup: 'files', on: 'there' }]);
}

const listTree = (top: string): string =>
  sh(`cd ${top}; find . ! -type p -printf '%p %y %m %U:%G %l\\n' -type f -printf '%p %n %Ts\\n' | sort | cat -v`);

beforeAll(async () => {
  recentPath = await installPrograms('restic=0.18');
  writeFileSync(inLab('serve'), SERVER);
  chmodSync(inLab('serve'), 0o755);
  const host = await lab.onLoopback([`ForceCommand ${inLab('serve')}`]);
  lab.configure('Host nas', 'HostName 127.0.0.1', `Port ${host.port}`, `IdentityFile ${lab.identity}`);
  writeFileSync(lab.knownHosts, `${host.name} ${host.publicKey()}\n`);
}, DOWNLOAD_MS);
afterAll(() => lab.close());

beforeEach(() => {
  bench = new RestoreBench({ KEY, HOME: lab.home });
  resticInitStandIn(bench.at('repo'), KEY);
  createAttributedFolder(bench.at('media'));
  sh(`mkdir other media/scans; echo other > other/file
    for i in $(seq 400); do head -c 20000 /dev/urandom > media/scans/$i.bin; done`);
  writeFileSync(inLab('opened'), '');
});
afterEach(() => bench.cli.remove());

it.each(['installed', 'recent'])('restores odd files by pack with the %s restic', async (version) => {
  sh(`cd media; mkdir 'a [1]*' empty "$(printf 'caf\\351')"; : > nothing; mkfifo pipe
    echo 1 > 'a [1]*/"q"\\b'; echo 2 > "$(printf 'caf\\351/\\374ber')"; echo 3 > "$(printf 'two\\nlines')"; echo 4 > Ünï😀
    echo upper > Twin; echo lower > twin; ln scans/7.bin seventh; ln -s twin soft; chown 77:88 twin
    head -c 3000000 /dev/urandom > film`);
  backUp();
  const runner = new RestoreBench({ KEY, HOME: lab.home, ...(version === 'recent' && { PATH: recentPath }) });
  writeRunbook(runner);
  const run = await runner.run('live');
  const staged = runner.staged();
  runner.cli.remove();
  expect(run.status, run.why).toBe(0);
  expect(staged).toEqual([]);
  expect(takeOpened()).toBeLessThan(100);
  expect(sh('diff -r --no-dereference -x pipe media live/media || true')).toBe('');
  expect(listTree('live/media')).toBe(listTree('media'));
  sh('rm media/pipe media/two* live/media/two*');
  expect(listAttributes(bench.at('live/media'))).toEqual(portableAttributes(bench.at('media')));
});

it('tests a backup by pack', async () => {
  backUp();
  const { stdout, status } = await bench.cli.run('prove', address(), '--passphrase-env', 'KEY', '--no-save');
  expect(status, stdout).toBe(0);
  expect(takeOpened()).toBeLessThan(100);
});

it('counts the size of a snapshot only once, also across commands', async ({ onTestFinished }) => {
  backUp();
  sh(`mkdir bin; : > calls; printf '%s\\n' '#!/bin/sh' "echo \\"\\$*\\" >> $PWD/calls" "exec $(command -v restic) \\"\\$@\\"" > bin/restic
    chmod +x bin/restic`);
  const { cli } = new RestoreBench({ KEY, HOME: lab.home, PATH: `${bench.at('bin')}:${process.env['PATH']}` });
  onTestFinished(() => cli.remove());
  const countCalls = async (): Promise<number> => {
    const { stdout, status } = await cli.run('prove', address(), '--passphrase-env', 'KEY', '--no-save');
    expect(status, stdout).toBe(0);
    return Number(sh('grep -cw stats calls || :; : > calls'));
  };
  const first = await countCalls();
  expect(await countCalls()).toBe(Math.max(0, first - 1));
  backUp();
  expect(await countCalls()).toBe(first);
});

it.runIf(mayMount)('restores in several batches if the laptop has little space', async ({ onTestFinished }) => {
  sh('for i in 1 2 3 4 5; do truncate -s 7M media/scans/${i}00.raw; done; truncate -s 30M media/video.raw');
  backUp();
  const disk = mountSmallDisk('530m');
  onTestFinished(disk.unmount);
  symlinkSync(disk.path, bench.cli.data);
  writeRunbook();
  const growth = await disk.growthDuring(async () => {
    const run = await bench.run('live');
    expect(run.status, run.why).toBe(0);
  });
  expect(growth).toBeLessThan(60e6);
  sh('diff -r media live/media');
});

it('waits for a repository that vanishes during the read', async () => {
  sh('head -c 60000000 /dev/urandom > media/film');
  backUp();
  writeRunbook();
  const repo = bench.at('repo');
  const isReported = `grep -rqs 'has become unavailable' ${bench.cli.data}`;
  onData(`mv ${repo} away; kill $server; while [ -d ${bench.cli.data} ] && ! ${isReported}; do sleep 0.5; done
    mv away ${repo}`);
  const run = await bench.run('live');
  expect(run.status, run.why).toBe(0);
  const reasons = run.events('step.unknown').map(({ reason }) => reason);
  expect(reasons).toContainEqual(expect.stringMatching(/has become unavailable.*Waiting for the store/u));
  expect(reasons.join()).not.toContain('corrupt');
  sh('diff -r media live/media');
});

it.for(['local', 'remote'])(
  'does not blame a %s repository whose packs vanish with it',
  async (place, { onTestFinished }) => {
    const laptop = makeBench({ key: KEY });
    onTestFinished(laptop.remove);
    const context = laptop.context({ env: { ...laptop.context().env, HOME: lab.home } });
    const reading = withRestic(
      specOf(place === 'local' ? bench.at('repo') : address()),
      context,
      async (repository) => {
        const outcome = await repository.call(context, 'cat', 'blob', '0'.repeat(64));
        expect(await repository.explain(outcome)).toMatchObject({ fault: 'damaged' });
        sh('mv repo unmounted');
        await repository.explain(outcome);
      },
    );
    await expect(reading).rejects.toMatchObject({ reason: 'unreachable' });
  },
);

it.for(['restore', 'check'])(
  'reports a server that hangs, and stops restic %s',
  async (command, { onTestFinished }) => {
    sh('head -c 60000000 /dev/urandom > media/film');
    backUp();
    onData(`echo $server > ${inLab('stopped')}; kill -STOP $server`);
    const laptop = makeBench({ key: KEY });
    onTestFinished(() => {
      execFileSync('kill', ['-KILL', readFileSync(inLab('stopped'), 'utf8').trim()]);
      laptop.remove();
    });
    const real = systemClock();
    const sleep: typeof real.sleep = async (ms, signal) => {
      while (!existsSync(inLab('stopped')) && signal?.aborted !== true) await real.sleep(100);
      await real.sleep(ms / 100, signal);
    };
    const reports = new Set<string>();
    const env = { ...laptop.context().env, HOME: lab.home };
    const context = laptop.context({ env, clock: { ...real, sleep }, progress: (doing) => reports.add(doing) });
    const reading = withRestic(specOf(address()), context, async (repository) => {
      if (command === 'check') return void (await repository.call(context, 'check', '--read-data'));
      const [snapshot] = parseSnapshots((await repository.call(context, 'snapshots', '--json')).stdout.text);
      assert(snapshot !== undefined);
      const { pass } = openSelectable(repository, snapshot, await listNodes(repository, snapshot.id));
      await pass(() => true, false)(() => null, { ...context, progress: () => {} }, false);
    });
    await expect(reading).rejects.toMatchObject({
      reason: 'unreachable',
      message: expect.stringMatching(/no data for 5 min/u),
    });
    expect([...reports]).toContain('waiting for the store, which has stopped sending data');
  },
);

it('downloads a small repository once for the tests of a night, and lets restic judge a corrupt one', async ({
  onTestFinished,
}) => {
  backUp();
  const laptop = makeBench({ key: KEY });
  onTestFinished(() => laptop.remove());
  const base = laptop.context({ env: { ...laptop.context().env, HOME: lab.home } });
  const during = (purpose: Rotation['purpose'], work: (test: () => Promise<BackupResult>) => Promise<void>) =>
    withSharedReads(base.dataDir, (reads) => {
      reads.rotation = { purpose, fromBytes: ROTATED_FROM_BYTES };
      return work(() => verifyBackup(specOf(address()), { ...base, reads }));
    });

  await during('night', async (test) => {
    for (const { outcome, evidence } of [await test(), await test()])
      expect({ outcome, evidence }).toMatchObject({ outcome: 'pass', evidence: { path: address(), snapshots: 1 } });
    const stored = sh('find repo -type f').trim().split('\n');
    await expect.poll(() => readFileSync(inLab('opened'), 'utf8').trim().split('\n')).toHaveLength(stored.length);
  });
  await during('addition', async (test) => {
    await test();
    backUp();
    expect((await test()).evidence).toMatchObject({ snapshots: 2, fetch_ms: expect.any(Number) });
  });
  sh('pack=$(ls -S repo/data/*/* | head -n 1); chmod u+w $pack; echo wrong | dd of=$pack seek=9 conv=notrunc 2>&1');
  await during('night', async (test) => {
    const { outcome, evidence } = await test();
    expect([outcome, evidence.fault, evidence.fetch_ms]).toEqual(['fail', 'damaged', undefined]);
  });
  expect(readdirSync(base.scratchDir)).toEqual([]);
});
