/** Lets the target download a tar archive from S3 with a presigned URL, verify it and extract it. */
import { hash } from 'node:crypto';
import { scriptFile } from '../../base/shell/script-file.ts';
import { timeFacts } from '../core/age.ts';
import { type LevelResult, levelUnverified, levelVerified } from '../core/ladder.ts';
import { InconclusiveError } from '../core/outcome.ts';
import { dateBackup, nameWithDate } from '../names/made-at.ts';
import { readS3Address } from '../sources/s3/s3-address.ts';
import { judgeDigests, partSizes } from '../sources/s3/s3-checksum.ts';
import type { ObjectHead, S3Store } from '../sources/s3/s3-store.ts';
import { withS3 } from '../sources/s3/with-s3.ts';
import { type FetchedBackup, type FetchTask, readPrivateCas, reportBytes } from './fetch-task.ts';
import { listFetched, sanitizeFetched } from './fetched-tree.ts';
import { presignObject } from './presign-object.ts';
import { CannotFetch, type Printed } from './work-folder.ts';

const DOWNLOAD = scriptFile(new URL('./download.sh', import.meta.url));
const EXTRACT = scriptFile(new URL('./extract.sh', import.meta.url));
/** The checksum is optional in the other formats. */
const ALWAYS_CHECKSUMMED = new Set(['gzip', 'bzip2', 'lzip']);

interface StoredArchive {
  /** It has only the checksums that standard programs can compute. */
  head: ObjectHead;
  hasCrc: boolean;
  parts: { sizes: number[]; certain: boolean } | null;
}

export async function fetchArchive(task: FetchTask): Promise<FetchedBackup> {
  const { spec, copy, layers, work, context } = task;
  const address = readS3Address(spec.at);
  const archive = await withS3(spec, address, context, {}, (store) => describeArchive(store, address.key));
  if (archive === null || 'outcome' in archive || archive.head.size !== copy.size)
    throw new CannotFetch('the archive is not a single object');
  const { size, etag, versionId, modifiedMs } = archive.head;
  const [compression] = layers;
  await work.prepare({
    identity: hash('sha256', JSON.stringify([spec.at, size, etag, versionId, modifiedMs])),
    programs: ['curl', ...layers],
    certificates: readPrivateCas(spec, context),
  });
  const digests = await download(task, archive);
  const intact = judgeDownload(archive, digests, compression ?? '');
  const args = compression === undefined ? ['cat'] : [compression, '-dc'];
  const extracted = await work.run({ title: 'Verify and extract the archive on the target', script: EXTRACT, args });
  const tree = await listFetched(work);
  if (!tree.entries.some(({ type }) => type === 'file')) throw new CannotFetch('it found no files in the archive');
  await sanitizeFetched(work, { filtersAttributes: false });
  const madeAt = dateBackup({ name: nameWithDate(spec.at, copy.name), fileMs: modifiedMs });
  const [sha256 = ''] = digests('sha256');
  return {
    ...tree,
    label: copy.name,
    facts: { path: spec.at, size, sha256, ...timeFacts(madeAt.at, context.clock.now()), dated_by: madeAt.by },
    timing: { ...madeAt, copies: [madeAt.at] },
    intact,
    hasCapabilities: !extracted('Capable').includes('0'),
  };
}

async function describeArchive(store: S3Store, key: string): Promise<StoredArchive | null> {
  const head = await store.head(key);
  if (head === null) return null;
  const checksums = head.checksums.filter(({ algorithm }) => algorithm.startsWith('SHA'));
  const count = checksums.length === 0 ? /^[\da-f]{32}-(\d+)$/iu.exec(head.etag)?.[1] : undefined;
  const parts = count === undefined ? null : await partSizes(head, Number(count), store);
  return { head: { ...head, checksums }, hasCrc: checksums.length < head.checksums.length, parts };
}

async function download({ spec, work, context }: FetchTask, { head, parts }: StoredArchive): Promise<Printed> {
  const algorithms = new Set(['sha256', ...head.checksums.map(({ algorithm }) => algorithm.toLowerCase())]);
  if (head.checksums.length === 0 && parts === null) algorithms.add('md5');
  const config = [`url = ${JSON.stringify(await presignObject(spec, head, context))}`];
  if (head.etag !== '') config.push(`header = ${JSON.stringify(`If-Match: "${head.etag}"`)}`);
  const printed = await work.run({
    title: 'Download the archive on the target',
    script: DOWNLOAD,
    args: [String(head.size), parts?.sizes.join(' ') ?? '', ...algorithms],
    input: config.join('\n'),
    onBytes: reportBytes(context, head.size),
  });
  const [error] = printed('Stalled');
  if (error === undefined) return printed;
  // The next attempt continues the download with a new URL.
  throw new InconclusiveError('unreachable', `The target's download was interrupted (${error}). Retry the step.`);
}

function judgeDownload({ head, hasCrc, parts }: StoredArchive, printed: Printed, compression: string): LevelResult {
  const bytesOf = (key: string): Buffer => Buffer.from(printed(key).join(''), 'hex');
  const whole = {
    SHA256: bytesOf('sha256').toString('base64'),
    SHA1: bytesOf('sha1').toString('base64'),
    MD5: bytesOf('md5').toString('hex'),
  };
  const etags = parts?.sizes.map((size) => `${hash('md5', bytesOf(`${size}`))}-${printed(`${size}`).length}`) ?? [];
  const result = judgeDigests(head, { whole, etags }, parts?.certain ?? false);
  if (result.ok === false) throw new CannotFetch("its download does not match the store's checksum");
  if (result.ok === true) return result;
  if (ALWAYS_CHECKSUMMED.has(compression)) return levelVerified(compression, `${compression} verified its checksum`);
  if (hasCrc) throw new CannotFetch("only this laptop can verify the store's CRC");
  return levelUnverified(result.by, result.detail);
}
