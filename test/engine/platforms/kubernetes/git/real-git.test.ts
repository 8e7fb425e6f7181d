import { randomBytes } from 'node:crypto';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { compareRevision } from '../../../../../electron/engine/platforms/kubernetes/git/compare-revision.ts';
import { fetchBundle } from '../../../../../electron/engine/platforms/kubernetes/git/fetch-bundle.ts';
import { gitIn, startGitServer } from '../../../../support/git-server.ts';

const server = await startGitServer();
afterAll(() => server.close());
const { url: repository } = server;
const access = { env: { PATH: process.env['PATH'], HOME: server.folder }, signal: new AbortController().signal };
const first = server.commit('replicas: 1');
server.git('tag', '--annotate', '--message=Release', 'v1');
server.git('branch', 'team/main');
const second = server.commit(randomBytes(20_000));

const compare = async (ref: string | null, commit: string | null = first, address: string | null = repository) =>
  (await compareRevision(access, { repository: address, ref, commit })).state;
const bundleOf = (commits: string[], maxBytes?: number) =>
  fetchBundle(access, { repository, commits, folder: mkdtempSync(join(server.folder, 'work-')) }, maxBytes);

it('tells a branch that has moved from one that has not, and follows an annotated tag', async () => {
  const states = [compare('main'), compare('main', second), compare('HEAD', second), compare('v1'), compare(first)];
  expect(await Promise.all(states)).toEqual(['moved', 'same', 'same', 'same', 'same']);
});

it('never takes a missing answer for a branch that has not moved', async () => {
  const onDisk = join(server.folder, 'manifests');
  const states = [
    compare('gone'),
    compare(null),
    compare('main', null),
    compare('v1', first, null),
    compare('v1', first, onDisk),
  ];
  expect(new Set(await Promise.all(states))).toEqual(new Set(['unknown']));
  server.state.isDown = true;
  const results = await Promise.all([compare('v1'), bundleOf([first])]);
  server.state.isDown = false;
  expect(results).toEqual(['unknown', 'unreachable']);
});

it('bundles the deployed commit instead of the latest, and leaves out one that is gone', async () => {
  const bundle = await bundleOf([first, 'c'.repeat(40)]);
  if (typeof bundle === 'string') return expect.fail(bundle);
  expect(bundle.commits).toEqual([first]);
  gitIn(server.folder, 'clone', bundle.path, 'clone');
  expect(gitIn(join(server.folder, 'clone'), 'log', '--all', '--format=%H')).toBe(first);
});

it('keeps no bundle above the size limit', async () => {
  expect(await bundleOf([second], 10_000)).toBe('too-large');
});
