/** Follows a Git bundle through refreshes, and into a kit. The tests run in order. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, it } from 'vitest';
import { takeSnapshot } from '../../../../../electron/engine/features/refresh/take-snapshot.ts';
import { fetchBundle } from '../../../../../electron/engine/platforms/kubernetes/git/fetch-bundle.ts';
import { judgeGitBundles } from '../../../../../electron/engine/snapshots/checks/judge-git-bundles.ts';
import { bundleFileOf, listIntactBundles } from '../../../../../electron/engine/snapshots/store/git-bundles.ts';
import { saveSnapshotRecipient } from '../../../../../electron/engine/snapshots/store/key.ts';
import type { SnapshotSource } from '../../../../../electron/engine/snapshots/store/source.ts';
import { SnapshotStore } from '../../../../../electron/engine/snapshots/store/store.ts';
import { copySnapshots } from '../../../../../electron/engine/data-folder/open/adopt-kit.ts';
import type { DataFolder } from '../../../../../electron/engine/data-folder/open/open-data-folder.ts';
import { commandFolder } from '../../../../support/command-folder.ts';
import { startGitServer } from '../../../../support/git-server.ts';
import { sampleKubernetesReading } from '../../../../support/kubernetes-snapshots.ts';
import { useCheapScryptStandIn } from '../../../../support/scrypt.ts';
import { filesWith } from '../../../../support/secret-traces.ts';
import { SAMPLE_RECIPIENT, standInSource } from '../../../../support/snapshots.ts';
import { steppedClock } from '../../../../support/stepped-clock.ts';
import { openFolder } from '../../../../support/till.ts';

useCheapScryptStandIn();

const server = await startGitServer();
const cli = commandFolder();
const store = new SnapshotStore(cli.data);
const signal = new AbortController().signal;
let folder: DataFolder;
let commit = server.commit('replicas: 1');

beforeEach(() => {
  folder = openFolder(cli, steppedClock());
  saveSnapshotRecipient(cli.data, SAMPLE_RECIPIENT);
});

afterAll(() => {
  server.close();
  cli.remove();
});

const latest = () => store.latest('shop') ?? expect.fail('no snapshot');
const judge = (): string =>
  judgeGitBundles(store, latest())
    .map(({ outcome, text }) => `${outcome}: ${text}`)
    .join();

async function refresh(masterKey = 'the first made-up master key') {
  const revision = { id: 'application.argoproj.io/shop', repository: server.url, ref: 'main', commit };
  const reading = await sampleKubernetesReading({ masterKey, runtime: { git_revisions: [revision] } });
  const source: SnapshotSource = {
    ...standInSource(reading),
    fetchBundle: (request) => fetchBundle({ env: { PATH: process.env['PATH'], HOME: cli.folder }, signal }, request),
  };
  return takeSnapshot(folder, { system: 'shop', source, by: null, signal });
}

it('stores the snapshot while Git is down, and says that it has no bundle', async () => {
  server.state.isDown = true;
  expect([(await refresh()).outcome, (await refresh()).outcome]).toEqual(['stored', 'unchanged']);
  expect(judge()).toContain('pass: No Git bundle');
});

it('adds the encrypted bundle once Git answers, and then asks no more', async () => {
  server.state.isDown = false;
  expect(await refresh()).toMatchObject({ outcome: 'stored', changes: [] });
  expect(judge()).toContain(`pass: A Git bundle has ${commit.slice(0, 12)}`);
  expect(filesWith(cli.data, 'v2 git bundle')).toEqual([]);
  const { connections } = server.state;
  expect((await refresh()).outcome).toBe('unchanged');
  expect(server.state.connections).toBe(connections);
});

it('stores a new commit without drift', async () => {
  commit = server.commit('replicas: 2');
  expect(await refresh()).toMatchObject({ outcome: 'stored', changes: [] });
  expect(listIntactBundles(store, latest())).toMatchObject([{ commits: [commit] }]);
});

it('reports a corrupt bundle, and replaces it', async () => {
  writeFileSync(join(store.folderOf(latest()), bundleFileOf(server.url)), 'corrupt');
  expect(judge()).toMatch(/^warn: .*corrupt/u);
  await refresh();
  expect(judge()).toContain('pass: A Git bundle has');
});

it('keeps the bundle in a later snapshot while Git is down, and on another laptop', async () => {
  server.state.isDown = true;
  expect((await refresh('another made-up master key')).outcome).toBe('stored');
  const other = new SnapshotStore(join(cli.folder, 'other'));
  copySnapshots(store, other);
  expect(listIntactBundles(other, latest())).toMatchObject([{ commits: [commit] }]);
});
