/**
 * On a laptop: takes the snapshots, baselines and results from the best kit in the repository. The nightly server may be
 * an attacker's, so this ignores the kit's programs, people, key register, host keys and reviews.
 */
import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import type { FetchedKit } from '../../../contract/nightly-server.ts';
import { formatUtcDateTime, iso, toSentence } from '../../../contract/wording.ts';
import { readBlobText } from '../../audit-log/journal/blob-text.ts';
import { FaultError } from '../../backups/core/fault.ts';
import { rememberStoreAddresses } from '../../backups/sources/store-addresses.ts';
import { createPrivateFolder, withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import { copySnapshots } from '../../data-folder/open/adopt-kit.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { MANIFEST_FILE } from '../../runbooks/format/manifest.ts';
import { readKitContents } from '../../runbooks/kit/kit-contents.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import type { SignedKit } from '../../runbooks/kit/kit-manifest.ts';
import {
  BlobReference,
  KIT_FETCHING,
  type KitFetched,
  listFetchedKits,
  type NightlyServer,
  nightlyServerFolder,
  readNightlyServer,
  toServerStatus,
} from '../../runbooks/kit/nightly-server-events.ts';
import { findIdentity } from '../../snapshots/store/key.ts';
import { copyBaselines } from '../../snapshots/store/kit-baselines.ts';
import { systemFolder } from '../../snapshots/store/paths.ts';
import { removeSnapshots } from '../../snapshots/store/retention.ts';
import { SnapshotStore } from '../../snapshots/store/store.ts';
import { readRepositoryAccess } from '../kit/repository-access.ts';
import { readSnapshotKey } from '../refresh/snapshot-key.ts';
import { PublishedResults } from '../status/published-results.ts';
import { downloadKit, openUploadedKit, refuseUpload } from './download-kit.ts';
import { CHECK_WRITERS, type KitRepository, type UploadedKit, withKitRepository } from './kit-repository.ts';
import { fetchedKitFolder, recordFetched } from './review-kit.ts';

/** Forged kits must not keep a recovery waiting. */
const MAX_TRIED = 20;

export interface FetchRequest {
  /** Unix time in milliseconds. Later kits do not count, and the snapshots that came from them are removed. */
  before?: number | undefined;
  signal: AbortSignal;
}

const AddedSnapshots = z.array(z.object({ system: z.string(), id: z.string() }));

function removeLaterSnapshots({ journal, dataDir }: DataFolder, kit: SnapshotStore, number: number): void {
  const later = [...journal.events({ types: [KIT_FETCHING] })].filter(({ data }) => Number(data['number']) > number);
  const added = later.flatMap(({ data }) => {
    const text = readBlobText(journal.blobs, BlobReference.parse(data['snapshots']).sha256);
    return AddedSnapshots.safeParse(parseJson(text ?? '')).data ?? [];
  });
  const own = new SnapshotStore(dataDir);
  for (const system of own.systems()) {
    const isLater = (id: string): boolean => added.some((one) => one.system === system && one.id === id);
    const ids = own.ids(system).filter((id) => isLater(id) && !kit.ids(system).includes(id));
    if (ids.length > 0) removeSnapshots(own, system, ids);
  }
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
  const added = theirs.listAll().flatMap(({ system, id }) => (own.ids(system).includes(id) ? [] : { system, id }));
  const blobOf = (value: unknown) => ({ ...journal.blobs.put(Buffer.from(JSON.stringify(value))) });
  journal.append({
    type: KIT_FETCHING,
    run: null,
    actor: 'engine',
    data: { number, root, made_at, snapshots: blobOf(added) },
  });
  withDiskErrors('saving the fetched kit', () => {
    // Whoever recovers reviews what has changed since the snapshot that was accepted on this laptop.
    for (const system of theirs.systems()) rmSync(join(systemFolder(from, system), 'accepted.json'), { force: true });
    copySnapshots(theirs, own);
    if (before !== undefined) removeLaterSnapshots(folder, theirs, number);
  });
  for (const { system } of contents.systems)
    await copyBaselines(dataDir, { kit: from, system, key, recipient: contents.recipient });
  rememberStoreAddresses(dataDir, contents.store_addresses);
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
  const access = await readRepositoryAccess(folder, server);
  return withKitRepository(folder, { ...server, access, signal }, async (store) => {
    const uploads = (await store.list()).filter(({ at }) => at < before);
    const attempt = { ...request, server, store, fetched: listFetchedKits(folder, server) };
    const refused: string[] = [];
    for (const [index, uploaded] of uploads.slice(0, MAX_TRIED).entries()) {
      try {
        const result = await take(folder, uploaded, attempt);
        const status = toServerStatus(server, listFetchedKits(folder, server).at(-1));
        return { ...status, is_new: result === 'new', refused: [...refused, ...describeReplay(uploads.slice(index))] };
      } catch (thrown) {
        const isOfUpload =
          thrown instanceof FaultError || (thrown instanceof EngineError && ['refused', 'bad'].includes(thrown.code));
        if (!isOfUpload || signal.aborted) throw thrown;
        refused.push(`${describeUpload(uploaded)} was refused. ${toSentence(thrown.message)}`);
      }
    }
    throw new EngineError('bad', [`${server.repository} has no usable kit.`, ...refused.slice(0, 3)].join(' '), {
      hint: CHECK_WRITERS,
    });
  });
}
