/**
 * On a laptop: takes the snapshots, baselines and results from the best kit in the repository. The nightly server may be
 * an attacker's, so this ignores the kit's programs, people, key register, host keys and reviews.
 */
import { renameSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { hash } from 'node:crypto';
import { EngineError } from '../../../contract/errors.ts';
import type { FetchedKit } from '../../../contract/nightly-server.ts';
import { formatUtcDateTime, iso, toSentence } from '../../../contract/wording.ts';
import { createPrivateFolder, withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { MANIFEST_FILE } from '../../runbooks/format/manifest.ts';
import { readKitContents } from '../../runbooks/kit/kit-contents.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import type { SignedKit } from '../../runbooks/kit/kit-manifest.ts';
import {
  KIT_FETCHING,
  type KitFetched,
  listFetchedKits,
  type NightlyServer,
  nightlyServerFolder,
  readNightlyServer,
  toServerStatus,
  KIT_ALARMS_FETCHED,
} from '../../runbooks/kit/nightly-server-events.ts';
import { findIdentity } from '../../snapshots/store/key.ts';
import { KitCipher } from '../../snapshots/store/kit-cipher.ts';
import { SnapshotStore } from '../../snapshots/store/store.ts';
import { readRepositoryAccess } from '../kit/repository-access.ts';
import { readSnapshotKey } from '../refresh/snapshot-key.ts';
import { PublishedResults } from '../status/published-results.ts';
import { downloadKit, openUploadedKit, refuseUpload } from './download-kit.ts';
import { CHECK_WRITERS, type KitRepository, type UploadedKit, withKitRepository } from './kit-repository.ts';
import { fetchedKitFolder, recordFetched } from './review-kit.ts';
import {
  findSnapshotChanges,
  listNewSnapshots,
  markEarlierFetches,
  removeLaterSnapshots,
  takeBaselines,
  takeSnapshots,
} from './take-snapshots.ts';
import { FaultError } from '../../backups/core/fault.ts';

/** Forged kits must not keep a recovery waiting. */
const MAX_TRIED = 20;

export interface FetchRequest {
  /** Unix time in milliseconds. Later kits do not count, and the snapshots that came from them are removed. */
  before?: number | undefined;
  signal: AbortSignal;
}

async function adopt(
  folder: DataFolder,
  server: NightlyServer,
  kit: SignedKit,
  from: string,
  before: number | undefined,
): Promise<void> {
  const { journal, dataDir } = folder;
  const { number, root, made_at } = kit;
  const contents = readKitContents(from);
  const stored = await readSnapshotKey(folder);
  const key = stored && (await findIdentity(stored, contents?.recipient ?? ''));
  stored?.fill(0);
  if (key === null || contents?.recipient == null)
    refuseUpload('It is not encrypted to the snapshot key that this laptop has.');
  const theirs = new SnapshotStore(from);
  const own = new SnapshotStore(dataDir);
  const added = listNewSnapshots(theirs, own);
  const blobOf = (value: unknown) => ({ ...journal.blobs.put(Buffer.from(JSON.stringify(value))) });
  journal.append({
    type: KIT_FETCHING,
    run: null,
    actor: 'engine',
    data: { number, root, made_at, snapshots: blobOf(added) },
  });
  const [corrupt] = await new KitCipher(dataDir, contents.recipient).decryptLayers(from, key);
  if (corrupt !== undefined) refuseUpload(`The layer ${basename(corrupt)} does not decrypt to the digest in its name.`);
  withDiskErrors('saving the fetched kit', () => {
    takeSnapshots(theirs, own, added);
    if (before !== undefined) removeLaterSnapshots(folder, theirs, number);
  });
  for (const { system } of contents.systems)
    await takeBaselines(own, from, { system, key, recipient: contents.recipient });
  const results = PublishedResults.safeParse(parseJson(tryReadText(join(from, KIT_PATHS.results)) ?? '')).data;
  withDiskErrors('saving the fetched kit', () => {
    for (const copied of [KIT_PATHS.snapshots, KIT_PATHS.baselines])
      rmSync(join(from, copied), { recursive: true, force: true });
    writeFileDurably(join(from, MANIFEST_FILE), kit.note);
    createPrivateFolder(nightlyServerFolder(dataDir));
    rmSync(fetchedKitFolder(dataDir), { recursive: true, force: true });
    renameSync(from, fetchedKitFolder(dataDir));
  });
  await recordFetched(folder, {
    vkey: server.vkey,
    number,
    root,
    made_at,
    host: results?.host ?? null,
    results: results === undefined ? null : blobOf(results),
  });
}

const describeUpload = ({ number, at }: UploadedKit): string =>
  `The upload of ${formatUtcDateTime(iso(at))}, labelled kit ${number},`;

function describeReplay(uploads: readonly UploadedKit[]): string[] {
  const [latest] = uploads.toSorted((a, b) => b.at - a.at);
  const [highest] = uploads;
  if (latest === undefined || latest.number === highest?.number) return [];
  return [`${describeUpload(latest)} was ignored, because kit ${highest?.number} was published before it.`];
}

interface Attempt extends FetchRequest {
  server: NightlyServer;
  store: KitRepository;
  fetched: readonly KitFetched[];
}

/** @throws EngineError `refused`, or FaultError, if this upload cannot be used */
async function take(
  folder: DataFolder,
  uploaded: UploadedKit,
  { server, store, fetched, before, signal }: Attempt,
): Promise<'new' | 'known'> {
  const kit = await openUploadedKit(store, uploaded, server.vkey);
  const highest = Math.max(0, ...fetched.map(({ number }) => number));
  if (before !== undefined && Date.parse(kit.made_at) >= before) refuseUpload('It was signed later than that.');
  if (kit.root === fetched.at(-1)?.root) return 'known';
  if (before === undefined && kit.number < highest)
    refuseUpload(`This laptop has already fetched kit ${highest}, so later kits were deleted.`);
  await removeAfter(createTemporaryFolder(join(folder.dataDir, 'scratch')), async (scratch) => {
    const to = join(scratch, 'kit');
    await downloadKit(store, { uploaded, kit, to, besides: folder.dataDir, signal });
    await folder.exclusively(() => adopt(folder, server, kit, to, before));
  });
  return 'new';
}

/**
 * Whatever fails, the laptop keeps the kit that it had.
 * @throws EngineError `bad` if the store does not answer or has no usable kit, `waiting`, `not-found` or `disk`
 */
export async function fetchKit(folder: DataFolder, request: FetchRequest): Promise<FetchedKit> {
  const server = readNightlyServer(folder);
  if (server === null || server.knownAs === 'server')
    throw new EngineError('not-found', 'This machine has no nightly server to fetch a kit from.', {
      hint: 'To set one up, run on the laptop: blackstart nightly-server create',
    });
  const { before = Infinity, signal } = request;
  markEarlierFetches(folder);
  const access = await readRepositoryAccess(folder, server);
  return withKitRepository(folder, { ...server, access, signal }, async (store) => {
    const { uploads = [], later = [] } = Object.groupBy(await store.list(), ({ at }) =>
      at < before ? 'uploads' : 'later',
    );
    await fetchAlarms(folder, store, later.slice(0, MAX_TRIED), server.vkey);
    const attempt = { ...request, server, store, fetched: listFetchedKits(folder, server) };
    const refused: string[] = [];
    for (const [index, uploaded] of uploads.slice(0, MAX_TRIED).entries()) {
      try {
        const result = await take(folder, uploaded, attempt);
        await findSnapshotChanges(folder);
        const status = toServerStatus(server, listFetchedKits(folder, server).at(-1));
        return { ...status, is_new: result === 'new', refused: [...refused, ...describeReplay(uploads.slice(index))] };
      } catch (thrown) {
        if (!isFaultOfUpload(thrown) || signal.aborted) throw thrown;
        refused.push(`${describeUpload(uploaded)} was refused. ${toSentence(thrown.message)}`);
      }
    }
    throw new EngineError('bad', [`${server.repository} has no usable kit.`, ...refused.slice(0, 3)].join(' '), {
      hint: CHECK_WRITERS,
    });
  });
}

// After an attack, the later kits are not used. But only they may have the alarm that tells when the attack began.

/** Whether another upload may still be usable. */
const isFaultOfUpload = (thrown: unknown): thrown is Error =>
  thrown instanceof FaultError || (thrown instanceof EngineError && ['refused', 'bad'].includes(thrown.code));

/** @param later Highest number first. The first one that the server has signed is used. */
async function fetchAlarms(
  { journal }: DataFolder,
  store: KitRepository,
  later: readonly UploadedKit[],
  vkey: string,
): Promise<void> {
  for (const uploaded of later) {
    try {
      const { number, files } = await openUploadedKit(store, uploaded, vkey);
      const text = await store.readText(uploaded, KIT_PATHS.results);
      if (files.find(({ path }) => path === KIT_PATHS.results)?.sha256 !== hash('sha256', text)) continue;
      const results = { ...journal.blobs.put(Buffer.from(text)) };
      journal.append({ type: KIT_ALARMS_FETCHED, run: null, actor: 'engine', data: { vkey, number, results } });
      return;
    } catch (thrown) {
      if (!isFaultOfUpload(thrown)) throw thrown;
    }
  }
}
