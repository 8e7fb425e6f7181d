// @needs restic
/** Tests that a kit which a release's nightly server has published is still used. `record-published.ts` recorded it. */
import { readFileSync, rmSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { z } from 'zod';
import { SystemRow } from '../../electron/contract/home.ts';
import { FetchedKit } from '../../electron/contract/nightly-server.ts';
import { SnapshotCatalog } from '../../electron/engine/snapshots/store/catalog.ts';
import { SAMPLE_KEY } from '../support/snapshots.ts';
import { readRecorded, releasesWith, unpackHome } from './archives.ts';
import { inPublished, laptop, PUBLISHED_HOME, server, SERVER_PARAGRAPH, SERVER_TOKEN } from './published-home.ts';
import { readSnapshotContents } from './snapshot-contents.ts';

const RELEASES = releasesWith('published.json');
const Recorded = z.object({ at: z.iso.datetime(), snapshots: z.array(z.string()).min(2) });
const Status = z.object({ systems: z.array(SystemRow) });

const readRunbook = (): string => readFileSync(inPublished('shop/files/shop.runbook.md'), 'utf8');
const readSystems = async (): Promise<SystemRow[]> =>
  Status.parse(JSON.parse((await laptop.call('status', '--json')).stdout)).systems;
const fetchKit = async (...options: string[]): Promise<FetchedKit> =>
  FetchedKit.parse(JSON.parse(await laptop.good('kit', 'fetch', '--json', ...options)));

it('has releases with a published kit', () => {
  expect(RELEASES).toEqual(expect.arrayContaining(['5895efd', '4b76817']));
});

describe.each(RELEASES)('the published kit of release %s', { timeout: 180_000 }, (release) => {
  const { at, snapshots } = Recorded.parse(readRecorded(release, 'published.json'));

  beforeAll(() => unpackHome(release, 'published', PUBLISHED_HOME));
  afterAll(() => rmSync(PUBLISHED_HOME, { recursive: true, force: true }));
  beforeEach(() => {
    vi.useFakeTimers({ now: Date.parse(at), toFake: ['Date'], shouldAdvanceTime: true });
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  it('is fetched, reviewed and accepted, with its systems, snapshots and results', async () => {
    const review = await laptop.call('kit', 'fetch');
    expect(review.status, review.stderr).toBe(1);
    expect(review.stdout).toContain(`+${SERVER_PARAGRAPH}`);
    expect(review.stdout).toContain('wiki.runbook.md');
    expect(review.stdout).toContain('token');
    expect(review.stdout).not.toContain(SERVER_TOKEN);
    expect(readRunbook()).not.toContain(SERVER_PARAGRAPH);

    const digest = /--accept (\w+)/u.exec(review.stdout)?.[1] ?? '';
    expect(await fetchKit('--accept', digest)).toMatchObject({ kit: { number: 3 }, refused: [], unreviewed: [] });
    expect(readRunbook()).toContain(SERVER_PARAGRAPH);
    expect(new SnapshotCatalog(laptop.data).ids('shop')).toEqual(snapshots);
    expect(await readSnapshotContents(laptop.data, 'shop', SAMPLE_KEY)).toMatchObject(
      snapshots.map(() => ({ problems: [] })),
    );
    const systems = await readSystems();
    expect(systems.map(({ system }) => system).toSorted()).toEqual(['shop', 'wiki']);
    expect(systems.find(({ system }) => system === 'shop')).toHaveProperty('tested_by.host');
    await laptop.good('audit-log', 'verify');
  });

  it('is followed by a kit that the upgraded server publishes, with nothing more to review', async () => {
    await server.call('prove', '--all');
    expect(await fetchKit()).toMatchObject({ is_new: true, kit: { number: 4 }, refused: [], unreviewed: [] });
  });
});
