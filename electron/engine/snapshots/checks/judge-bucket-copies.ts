/** Compares each outside bucket with its copy, by the names and sizes of the objects. No object is downloaded. */
import { statSync } from 'node:fs';
import { posix, relative } from 'node:path';
import type { BucketCopy, ProbeOf } from '../../../contract/check.ts';
import { isVerified } from '../../../contract/nightly.ts';
import { durationSeconds } from '../../../contract/scalars.ts';
import { HOUR_MS, pluralize } from '../../../contract/wording.ts';
import { concatenate, type FileList } from '../../backups/core/file-list.ts';
import { verdictFromError } from '../../backups/core/finding-of.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';
import type { RestoredFile } from '../../backups/core/restored-files.ts';
import { specFor } from '../../backups/core/spec.ts';
import { openRemote } from '../../backups/sources/remote/open-remote.ts';
import { isRemoteAddress } from '../../backups/sources/remote/remote-address.ts';
import { isS3Address, readS3Address } from '../../backups/sources/s3/s3-address.ts';
import { withStoredCredentials } from '../../backups/sources/s3/stored-credentials.ts';
import { withS3 } from '../../backups/sources/s3/with-s3.ts';
import { isPattern } from '../../backups/names/series.ts';
import { listFiles } from '../../base/files/file-access.ts';
import { toSlashes } from '../../base/platform/paths.ts';
import type { ProbeContext } from '../../checks/readiness/probe.ts';
import { runBackupProbe } from '../../checks/readiness/run-probe.ts';
import type { BackupListing } from './data/backup-samples.ts';
import type { Restore } from './judge-contents.ts';
import { passed, type Statement, warned } from './statement.ts';

type Files = readonly RestoredFile[];
type Location = BucketCopy['bucket'];

interface Request {
  probe: ProbeOf<'snapshot'>;
  context: ProbeContext;
  list: (restore: Restore) => Promise<BackupListing>;
}

async function listObjects(location: Location, context: ProbeContext): Promise<Files> {
  const address = readS3Address(location.at);
  const listed = await withStoredCredentials(specFor(location, 'tar'), context, (withKeys) =>
    withS3(location, address, withKeys, {}, async (store) => {
      const files: RestoredFile[] = [];
      for await (const { key, size, modifiedMs } of store.list(address.key)) {
        if (!key.endsWith('/')) files.push({ name: key, size, mtimeMs: modifiedMs });
        context.progress('listing objects', files.length, undefined, 'items');
      }
      return files;
    }),
  );
  if (Array.isArray(listed)) return listed;
  throw new InconclusiveError('refused', listed.summary);
}

async function listPlainCopy(copy: Location, context: ProbeContext): Promise<Files> {
  if (isPattern(copy.at)) return [];
  if (isS3Address(copy.at)) return listObjects(copy, context);
  if (isRemoteAddress(copy.at)) return (await openRemote(copy.at, copy.credentials, context).listTree(copy.at)).files;
  const folder = context.resolve(copy.at);
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true) return [];
  return listFiles(folder).map(({ path, ...file }) => ({ ...file, name: toSlashes(relative(folder, path)) }));
}

/** An encrypted backup is opened with the keys of the system's own. */
async function listBackup(copy: Location, { probe, context }: Request): Promise<Iterable<RestoredFile>> {
  const secrets = new Set(probe.restores?.map(({ backup }) => backup.cipher?.secret));
  let problem = '';
  for (const secret of secrets.add(undefined)) {
    const trees: FileList[] = [];
    const { outcome, summary } = await runBackupProbe(
      { ...copy, kind: 'backup', level: 'restored', cipher: secret === undefined ? undefined : { secret } },
      {
        ...context,
        hidesData: true,
        streamsFiles: true,
        async onOpened({ restored }) {
          trees.push(restored?.files?.list ?? []);
        },
      },
    );
    if (isVerified(outcome)) return concatenate(...trees);
    problem = summary;
  }
  throw new InconclusiveError('refused', problem);
}

/** Returns the copy of each object, from the one folder that has the most of them. */
function matchObjects(objects: Files, files: Iterable<RestoredFile>): Map<RestoredFile, RestoredFile> {
  const byName = new Map(objects.map((object) => [posix.join('/', object.name), object]));
  const byFolder = new Map<string, Map<RestoredFile, RestoredFile>>();
  for (const file of files) {
    const path = posix.join('/', file.name);
    for (const { index } of path.matchAll(/\//gu)) {
      const object = byName.get(path.slice(index));
      if (object?.size !== file.size) continue;
      const folder = path.slice(0, index);
      const matches = byFolder.get(folder) ?? new Map<RestoredFile, RestoredFile>();
      byFolder.set(folder, matches.set(object, file));
    }
  }
  return [...byFolder.values()].toSorted((a, b) => b.size - a.size)[0] ?? new Map<RestoredFile, RestoredFile>();
}

async function findCopies(objects: Files, copy: Location | undefined, request: Request) {
  if (copy === undefined) {
    const trees: BackupListing['trees'] = [];
    for (const restore of request.probe.restores ?? []) trees.push(...(await request.list(restore)).trees);
    return matchObjects(objects, concatenate(...[...new Set(trees)].map(({ files = [] }) => files)));
  }
  const plain = matchObjects(objects, await listPlainCopy(copy, request.context));
  return plain.size > 0 ? plain : matchObjects(objects, await listBackup(copy, request));
}

/** Objects that were written after this time are not expected in the copy yet. */
function findDeadline(copies: ReadonlyMap<RestoredFile, RestoredFile>, { probe, context }: Request): number {
  let first = Infinity;
  let last = -Infinity;
  for (const [object, file] of copies) {
    first = Math.min(first, object.mtimeMs);
    last = Math.max(last, object.mtimeMs, file.mtimeMs);
  }
  // A copy job misses what is written while it runs, and runs longer for a bucket that has grown for longer.
  const running = Math.min(HOUR_MS, Math.floor((last - first) / 100_000) * 1000);
  return Math.max(last - running, context.clock.now() - durationSeconds(probe.rpo ?? '1d') * 1000);
}

/** The subject stays the same while the count changes. Object names are data, so none is shown. */
const atRisk = (subject: string, text: string): Statement => ({ ...warned(text), code: 'outside-store', subject });

async function judgeCopy({ bucket, copy }: BucketCopy, request: Request): Promise<Statement> {
  const objects = await listObjects(bucket, request.context);
  if (objects.length === 0)
    return atRisk(
      `${bucket.at} is empty`,
      `The bucket ${bucket.at} is empty. If it had objects, stop its copy job now.`,
    );
  const copies = await findCopies(objects, copy, request);
  const deadline = copies.size === 0 ? Infinity : findDeadline(copies, request);
  const absent = objects.filter((object) => !copies.has(object));
  const missing = absent.filter(({ mtimeMs }) => mtimeMs <= deadline).length;
  const title = `The copy of the bucket ${bucket.at} in ${copy?.at ?? 'the backups'}`;
  const all = pluralize(objects.length, 'object', 'objects');
  if (missing > 0)
    return atRisk(
      `incomplete copy of ${bucket.at}`,
      `${title} lacks ${missing} of ${all}, by name and size. Check its copy job.`,
    );
  return passed(
    `${title} has ${copies.size} of ${all}.${absent.length === 0 ? '' : ' The rest is newer than the copy.'}`,
  );
}

export async function judgeBucketCopies(request: Request): Promise<Statement[]> {
  const { signal } = request.context;
  const statements: Statement[] = [];
  for (const named of Object.values(request.probe.copies ?? {})) {
    try {
      statements.push(await judgeCopy(named, request));
    } catch (thrown) {
      signal.throwIfAborted();
      const { at } = named.bucket;
      const { summary } = verdictFromError(thrown, signal);
      statements.push(atRisk(`${at} not compared`, `The bucket ${at} was not compared with its copy. ${summary}`));
    }
  }
  return statements;
}
