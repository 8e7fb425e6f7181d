/** The parts of rootless Docker support that need no daemon. test/hosts/rootless-docker.slow.test.ts has a real one. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { findUnshift } from '../../../../electron/engine/restore/step/plan-content.ts';
import { ENTER_ROOTLESS } from '../../../../electron/engine/base/shell/enter-rootless.ts';
import {
  parseNamespaceIds,
  rootlessGaps,
  unmappedOwnerGaps,
} from '../../../../electron/engine/platforms/compose/read/rootless.ts';
import { judgeEngine } from '../../../../electron/engine/platforms/compose/rebuild/inspect-engine.ts';
import { HostFacts } from '../../../../electron/engine/rebuild/host-facts.ts';
import { programsStartedBy } from '../../../../electron/engine/runbooks/format/commands.ts';
import { ResolvedTargets, wrapForTarget } from '../../../../electron/engine/runbooks/system-file/resolved-targets.ts';
import { SnapshotStore } from '../../../../electron/engine/snapshots/store/store.ts';
import { sampleFile, storeSnapshot } from '../../../support/snapshots.ts';
import { sampleShop } from '../../rebuild/sample-shop.ts';

const folder = mkdtempSync(join(tmpdir(), 'rootless-'));
afterAll(() => rmSync(folder, { recursive: true }));

const outputFor = (first: number): string =>
  `20.10.24\nrootless\nusers   0  1000  1\nusers   1  ${first}  65536\ngroups   0  1000  1\ngroups   1  ${first}  65536\n`;

it.each([
  ['on the host', [1000, 300_999, 300_032], [0, 1000, 33]],
  ['on an earlier host', [1000, 100_999], [0, 1000]],
  ['in a container', [0, 1000, 33], [0, 1000, 33]],
])('finds the owners in a backup that was made %s', (_, recorded, expected) => {
  const ownersOf = (ids: number[]) => ids.map((id) => ({ uid: id, gid: id, mode: 0o600 }));
  const namespaces = [300_000, 100_000].flatMap((first) => parseNamespaceIds(outputFor(first)) ?? []);
  const unshift = findUnshift(ownersOf(recorded), namespaces);
  expect(ownersOf(recorded).map(unshift)).toEqual(ownersOf(expected));
});

it('warns of owners that a rebuild cannot restore', () => {
  const inside = outputFor(100_000);
  expect(['20.10.24\n', inside, '20.10.24\nrootless\n'].map((output) => rootlessGaps(output).length)).toEqual([
    0, 0, 1,
  ]);
  const files = [sampleFile('/srv/shop/compose.yaml', '', { uid: 65_534 })];
  expect(unmappedOwnerGaps(parseNamespaceIds(inside), files)).toHaveLength(1);
  expect(unmappedOwnerGaps(undefined, files)).toEqual([]);
});

it('only wraps the commands of a rootless project, and hides none from the linter', () => {
  const programsOf = (rootless: boolean, ...argv: string[]): string[] => {
    const snapshot = { compose: 'shop', on: 'server', rootless };
    const places = { server: { ssh: 'app@old' } };
    const targets = new ResolvedTargets({ blackstart: 1, system: 'shop', title: 'Shop', places, snapshot }, 'live');
    const wrapped = wrapForTarget(targets.place('server'), { argv, env: {} });
    return programsStartedBy(wrapped.argv).map(({ program }) => program);
  };
  expect(programsOf(true, 'dropdb')).toEqual(expect.arrayContaining(['docker', 'dropdb']));
  expect(programsOf(false, 'dropdb')).toEqual(['ssh', 'dropdb']);
  expect(programsOf(true, 'sudo', 'dropdb')).toEqual(['ssh', 'sudo', 'dropdb']);
});

it.skipIf(process.platform !== 'linux')('does not fall back to a root daemon if the rootless one is stopped', () => {
  const standIn = (name: string, output: number) =>
    writeFileSync(join(folder, name), `#!/bin/sh\necho ${output}\n`, { mode: 0o755 });
  const env = { PATH: `${folder}:/usr/bin:/bin`, DOCKER_HOST: `unix://${folder}/docker.sock`, XDG_RUNTIME_DIR: folder };
  const runWithSocketOf = (uid: number) => {
    standIn('stat', uid);
    return spawnSync('env', [...ENTER_ROOTLESS, 'echo', 'ran'], { env, encoding: 'utf8' });
  };
  standIn('id', 1000);
  expect(runWithSocketOf(0)).toMatchObject({ status: 0, stdout: 'ran\n' });
  expect(runWithSocketOf(1000)).toMatchObject({
    status: 1,
    stdout: '',
    stderr: expect.stringContaining('not running'),
  });
});

it('accepts a rootless target, and names what its account may not do', async () => {
  const snapshot = await storeSnapshot(folder, await sampleShop());
  const settings = { compose: 'shop', on: 'server', paused: ['worker'] };
  const problemsOf = (...lines: string[]): string[] => {
    const facts = new HostFacts(['uid 1000', 'installed', 'engine 28.0', 'compose 2.30', ...lines].join('\n'));
    const { findings } = judgeEngine({ snapshot, settings, facts, store: new SnapshotStore(folder), isLive: true });
    return findings.filter(({ outcome }) => outcome !== 'pass').map(({ text }) => text);
  };
  expect(problemsOf()).toEqual([expect.stringContaining('not root')]);
  expect(problemsOf('rootless', 'first-port 0')).toEqual([]);
  expect(problemsOf('rootless', 'first-port 1024', 'unwritable /srv/shop')).toEqual([
    expect.stringContaining('cannot write to /srv/shop'),
    expect.stringContaining('publish port'),
  ]);
});

it("warns if the target refuses API versions that a user of Docker's socket may need", async () => {
  const shop = await storeSnapshot(folder, await sampleShop());
  const socket = { kind: 'bind', source: '/run/docker.sock', target: '/run/docker.sock', is_read_only: true } as const;
  const withSocket = { ...shop, workloads: shop.workloads.map((workload) => ({ ...workload, mounts: [socket] })) };
  const warns = (snapshot: typeof shop, minimum: string): boolean => {
    const facts = new HostFacts(`min-api ${minimum}`);
    const { findings } = judgeEngine({
      snapshot,
      settings: { compose: 'shop', on: 'server' },
      facts,
      isLive: true,
      store: new SnapshotStore(folder),
    });
    return findings.some(({ text }) => text.includes('refuses API versions'));
  };
  expect([warns(withSocket, '1.44'), warns(withSocket, '1.24'), warns(shop, '1.44')]).toEqual([true, false, false]);
});
