/**
 * Exports a run's evidence bundle, a ZIP file that can be verified without Blackstart.
 *
 * `journal.ndjson` has one line per entry up to the checkpoint. Entries of this run and global entries (keys, people,
 * clocks, checkpoints) are included verbatim. Entries of other runs are replaced by their hex leaf hash. A verifier can
 * therefore recompute the signed root and confirm the position of every entry, while other runs stay private. The
 * bundle cannot show that no redacted entry belongs to this run. That requires verifying the data folder itself.
 */
import { EngineError } from '../../../contract/errors.ts';
import { createHash } from 'node:crypto';
import {
  closeSync,
  createReadStream,
  createWriteStream,
  existsSync,
  fsyncSync,
  openSync,
  rmSync,
  statSync,
  writeSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { ZipFile } from 'yazl';
import { toDiskError, syncFolder, renameWithRetry } from '../../base/files/durable-file.ts';
import { readEntryLabel } from './event.ts';
import type { Journal, JournalEvent } from './journal.ts';
import { leafHash } from './merkle.ts';
import { blobReferencesIn } from './blob-text.ts';
import { requireEvent } from './select-events.ts';
import { VERIFY_SCRIPT } from './verify-script.ts';

export interface BundleRequest {
  run: string;
  /** Output path. An existing file is replaced atomically. */
  file: string;
  /** At least one report, such as `report.html` or `report.json`. */
  reports: readonly { name: string; bytes: Uint8Array }[];
}

/** Fixed timestamp for all ZIP entries, so a bundle reveals as little as possible about the exporting machine. */
const ZIP_DATE = new Date('2000-01-01T00:00:00Z');
/** Lines are batched, because most are short and hashing and compression have a per-call overhead. */
const LINES_IN_CHUNK = 4096;
const REPORT_NAME = /^report\.(?:html|pdf|json|csv|md)$/u;

type Member = { path: string; sha256: string; size: number } & (
  | { bytes: Uint8Array }
  | { file: string }
  | { chunks: readonly Buffer[] }
);

/**
 * Signs a new checkpoint and writes the bundle.
 *
 * @returns the digest of the ZIP file
 * @throws EngineError `not-found` for an unknown run or a missing output, or `disk` on a disk error. No file is left
 * behind.
 */
export async function exportBundle(
  journal: Journal,
  { run, file, reports }: BundleRequest,
): Promise<{ path: string; sha256: string }> {
  requireReports(reports);
  if (journal.events({ run }).next().done === true)
    throw new EngineError('not-found', `Run ${run} was not found in the audit log.`, {
      hint: 'To list all runs, run: blackstart runs',
    });
  journal.checkIndex();
  const { note, size } = journal.checkpoint(`evidence of run ${run}`);
  const members = listMembers(journal, run, size, withoutOtherRuns(note, run), reports);
  const manifest = journal.sign(manifestText(run, members), run);
  const path = resolve(file);
  return { path, sha256: await writeZip(path, [{ ...fromBytes('MANIFEST', Buffer.from(manifest)) }, ...members]) };
}

/**
 * Removes signatures by other runs' keys. They cannot be verified, because the entries that certify those keys are
 * redacted.
 */
function withoutOtherRuns(note: string, run: string): string {
  return note.replace(/^— run\/(\S+) \S+\n/gmu, (line, signer) => (signer === run ? line : ''));
}

function requireReports(reports: BundleRequest['reports']): void {
  if (reports.length === 0)
    throw new EngineError('usage', 'An evidence bundle requires a report.', { hint: "Add the run's report." });
  const odd = reports.find(({ name }) => !REPORT_NAME.test(name));
  if (odd !== undefined)
    throw new EngineError('usage', `${odd.name} is not a valid report file name for a bundle.`, {
      hint: 'Choose another file name.',
    });
}

function fromBytes(path: string, bytes: Uint8Array): Member {
  return { path, bytes, size: bytes.length, sha256: createHash('sha256').update(bytes).digest('hex') };
}

function fromChunks(path: string, chunks: readonly Buffer[]): Member {
  const digest = createHash('sha256');
  for (const chunk of chunks) digest.update(chunk);
  return { path, chunks, size: chunks.reduce((sum, { length }) => sum + length, 0), sha256: digest.digest('hex') };
}

/** The manifest has two header lines, followed by `sha256 size path` lines sorted by path. */
function manifestText(run: string, members: readonly Member[]): string {
  const lines = members.map(({ sha256, size, path }) => ({ path, line: `${sha256} ${size} ${path}\n` }));
  lines.sort((left, right) => (left.path < right.path ? -1 : 1));
  return `blackstart/evidence/v1\nrun ${run}\n${lines.map(({ line }) => line).join('')}`;
}

function listMembers(
  journal: Journal,
  run: string,
  size: number,
  note: string,
  reports: BundleRequest['reports'],
): Member[] {
  const keys = new Map<string, Member>();
  const blobs = new Map<string, Member>();
  const chunks: Buffer[] = [];
  let lines = '';
  for (const row of journal.rows(size)) {
    const label = readEntryLabel(row.bytes) ?? requireEvent(row);
    if (label.run === null || label.run === run) {
      const event = requireEvent(row);
      const key = runKeyMember(event);
      if (key !== null) keys.set(key.path, key);
      for (const { sha256 } of blobReferencesIn(event.data)) blobs.set(sha256, blobMember(journal, sha256));
      lines += `${row.bytes.toString('utf8')}\n`;
    } else lines += `${leafHash(row.bytes)}\n`;
    if (row.seq % LINES_IN_CHUNK !== 0) continue;
    chunks.push(Buffer.from(lines));
    lines = '';
  }
  return [
    fromChunks('journal.ndjson', [...chunks, Buffer.from(lines)]),
    fromBytes('checkpoint', Buffer.from(note)),
    fromBytes('device.vkey', Buffer.from(`${journal.device.vkey}\n`)),
    fromBytes('verify.py', Buffer.from(VERIFY_SCRIPT)),
    ...reports.map(({ name, bytes }) => fromBytes(name, bytes)),
    ...keys.values(),
    ...blobs.values(),
  ];
}

function runKeyMember({ type, data }: JournalEvent): Member | null {
  const { vkey } = data;
  if (type !== 'run.key' || typeof vkey !== 'string') return null;
  const id = vkey.split('+')[1] ?? '';
  return fromBytes(`run-${id}.vkey`, Buffer.from(`${vkey}\n`));
}

function blobMember(journal: Journal, sha256: string): Member {
  return { path: `outputs/${sha256}`, file: journal.blobs.path(sha256), size: journal.blobs.size(sha256), sha256 };
}

async function writeZip(path: string, members: readonly Member[]): Promise<string> {
  const temporary = join(dirname(path), `.${basename(path)}.${process.pid}.tmp`);
  try {
    await packZip(openSync(temporary, 'w', 0o600), members);
    const sha256 = await sealZip(temporary);
    renameWithRetry(temporary, path);
    syncFolder(dirname(path));
    return sha256;
  } catch (thrown) {
    if (existsSync(temporary)) rmSync(temporary);
    throw toDiskError(thrown, 'writing the bundle');
  }
}

/** @param handle closed before this function returns */
async function packZip(handle: number, members: readonly Member[]): Promise<void> {
  const zip = new ZipFile();
  const failed = new AbortController();
  // yazl emits read errors on the ZipFile, not on its output stream.
  zip.on('error', (error: unknown) => failed.abort(error));
  for (const member of members) addMember(zip, member);
  zip.end();
  try {
    await pipeline(zip.outputStream, createWriteStream('', { fd: handle }), { signal: failed.signal });
  } catch (thrown) {
    throw failed.signal.aborted ? failed.signal.reason : thrown;
  }
}

function addMember(zip: ZipFile, member: Member): void {
  const options = { mtime: ZIP_DATE, mode: 0o100644, forceDosTimestamp: true };
  if ('bytes' in member) zip.addBuffer(Buffer.from(member.bytes), member.path, options);
  else if ('file' in member) zip.addFile(member.file, member.path, options);
  else
    zip.addReadStreamLazy(member.path, { ...options, size: member.size }, (give) =>
      give(null, Readable.from(member.chunks, { objectMode: false })),
    );
}

const SEAL_BYTES = 64;

/**
 * Sets the ZIP comment to the hex SHA-256 of all preceding bytes, and fsyncs the file. This detects a flipped bit in
 * container data (dates, attributes, deflate padding), which no signed digest covers.
 */
async function sealZip(path: string): Promise<string> {
  const end = statSync(path).size;
  const handle = openSync(path, 'r+');
  try {
    // In a ZIP file without a comment, the last field is the comment length.
    writeSync(handle, Uint8Array.of(SEAL_BYTES, 0), 0, 2, end - 2);
    const digest = createHash('sha256');
    for await (const chunk of createReadStream(path, { highWaterMark: 1024 * 1024 }))
      if (Buffer.isBuffer(chunk)) digest.update(chunk);
    const seal = digest.copy().digest('hex');
    writeSync(handle, seal, end);
    fsyncSync(handle);
    return digest.update(seal).digest('hex');
  } finally {
    closeSync(handle);
  }
}
