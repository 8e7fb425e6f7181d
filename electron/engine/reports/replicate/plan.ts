/** Plans the replication of an audit log: lists each object and the source of its bytes, in upload order. */
import { createHash } from 'node:crypto';
import { createReadStream, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { canonicalJson } from '../../audit-log/journal/canonical.ts';
import { blobReferencesIn } from '../../audit-log/journal/blob-text.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import { blobKey, partKey, readmeObject, parseSegmentKey, segmentKey, type JournalSegment } from './layout.ts';

/** S3 limits a single upload to 5 GiB, and an interrupted upload must be resent in full. */
const PART_BYTES = 2 ** 30;
/** Maximum segment size. A segment is held in memory during its upload. */
const SEGMENT_BYTES = 8 * 2 ** 20;

export interface PlannedObject {
  key: string; // Relative to the device folder.
  size: number;
  sha256: string | null; // Hex digest, if known without reading the content.
  content: { bytes(): Buffer } | { file: string; from: number };
}

export interface CopyPlan {
  /** Groups are uploaded in order. Objects within a group can be uploaded in any order. */
  groups: PlannedObject[][];
  /** Conflicts between the local audit log and the replica. If there are any, nothing is written. */
  conflicts: string[];
  /** Outputs that are referenced by entries but missing on this laptop. */
  missing: string[];
}

type Source = Pick<Journal, 'events' | 'blobs' | 'device'>;

/**
 * @param size The number of entries to replicate.
 * @param stored The keys that already exist in the device folder in the bucket.
 */
export function planCopy(journal: Source, dataDir: string, size: number, stored: Iterable<string>): CopyPlan {
  const segments = [...stored]
    .flatMap((key) => parseSegmentKey(key) ?? [])
    .sort((a, b) => a.from - b.from || a.to - b.to);
  const conflicts = segments.flatMap((segment) => conflictOf(journal, segment, size) ?? []);
  const { objects, missing } = planBlobs(journal, size);
  const { key, bytes } = readmeObject();
  const first = [ofBytes('device.vkey', Buffer.from(`${journal.device.vkey}\n`)), ofBytes(key, bytes)];
  const journalObjects =
    conflicts.length > 0
      ? []
      : [...segments, ...newSegments(journal, segments, size)].map((segment) => segmentObject(journal, segment));
  return { groups: [[...first, ...objects], journalObjects, planCheckpoints(dataDir, size)], conflicts, missing };
}

function ofBytes(key: string, bytes: Buffer): PlannedObject {
  return {
    key,
    size: bytes.length,
    sha256: createHash('sha256').update(bytes).digest('hex'),
    content: { bytes: () => bytes },
  };
}

function segmentBytes(journal: Source, { from, to }: Pick<JournalSegment, 'from' | 'to'>): Buffer {
  return Buffer.from(
    [...journal.events({ after: from - 1, until: to })].map((event) => `${canonicalJson({ ...event })}\n`).join(''),
  );
}

/** Every entry in the bucket must exist locally and be identical. */
function conflictOf(journal: Source, segment: JournalSegment, size: number): string | null {
  const { from, to, sha256 } = segment;
  if (to > size)
    return `The bucket contains audit log entries up to ${to}, but this laptop has only ${size}. The local audit log was rolled back, or the data folder was replaced.`;
  const own = createHash('sha256').update(segmentBytes(journal, segment)).digest('hex');
  return own === sha256
    ? null
    : `Entries ${from} to ${to} differ from those in the bucket. The local audit log was rewritten after they were copied.`;
}

/** Splits the entries that are not yet in the bucket into segments. */
function newSegments(journal: Source, segments: readonly JournalSegment[], size: number): JournalSegment[] {
  const made: JournalSegment[] = [];
  let next = 1;
  for (const { from, to } of [...segments, { from: size + 1, to: size + 1 }]) {
    if (from > next) made.push(...cut(journal, next, from - 1));
    next = Math.max(next, to + 1);
  }
  return made;
}

function cut(journal: Source, from: number, to: number): JournalSegment[] {
  const pieces: JournalSegment[] = [];
  let start = from;
  let bytes = 0;
  let digest = createHash('sha256');
  for (const event of journal.events({ after: from - 1, until: to })) {
    const line = Buffer.from(`${canonicalJson({ ...event })}\n`);
    digest.update(line);
    bytes += line.length;
    if (bytes < SEGMENT_BYTES && event.seq < to) continue;
    pieces.push({ from: start, to: event.seq, sha256: digest.digest('hex') });
    [start, bytes, digest] = [event.seq + 1, 0, createHash('sha256')];
  }
  return pieces;
}

function segmentObject(journal: Source, segment: JournalSegment): PlannedObject {
  return {
    key: segmentKey(segment),
    size: segmentBytes(journal, segment).length,
    sha256: segment.sha256,
    content: { bytes: () => segmentBytes(journal, segment) },
  };
}

function planBlobs(journal: Source, size: number): { objects: PlannedObject[]; missing: string[] } {
  const named = new Set<string>();
  for (const event of journal.events({ until: size })) {
    if (event.seq > size) break;
    for (const { sha256 } of blobReferencesIn(event.data)) named.add(sha256);
  }
  const objects: PlannedObject[] = [];
  const missing: string[] = [];
  for (const sha256 of named) {
    const file = journal.blobs.path(sha256);
    const state = statSync(file, { throwIfNoEntry: false });
    if (state === undefined) missing.push(sha256);
    else objects.push(...blobObjects(sha256, file, state.size));
  }
  return { objects, missing };
}

function blobObjects(sha256: string, file: string, size: number): PlannedObject[] {
  if (size <= PART_BYTES) return [{ key: blobKey(sha256), size, sha256, content: { file, from: 0 } }];
  const parts = Math.ceil(size / PART_BYTES);
  return Array.from({ length: parts }, (_, index) => ({
    key: partKey(sha256, index + 1, parts),
    size: Math.min(PART_BYTES, size - index * PART_BYTES),
    sha256: null,
    content: { file, from: index * PART_BYTES },
  }));
}

function planCheckpoints(dataDir: string, size: number): PlannedObject[] {
  const folder = join(dataDir, 'checkpoints');
  const names = readdirSync(folder).filter(
    (name) => Number(/^([1-9]\d{0,14})(?:\.\d+)?\.note$/u.exec(name)?.[1] ?? Infinity) <= size,
  );
  return names.sort().map((name) => ofBytes(`checkpoints/${name}`, readFileSync(join(folder, name))));
}

/** Computes the SHA-256 (hex) and MD5 (base64) of the object's current local content. */
export async function computeDigests({ content, size }: PlannedObject): Promise<{ sha256: string; md5: string }> {
  const sha256 = createHash('sha256');
  const md5 = createHash('md5');
  for await (const chunk of 'bytes' in content
    ? [content.bytes()]
    : createReadStream(content.file, {
        start: content.from,
        end: content.from + Math.max(0, size - 1),
        highWaterMark: 2 ** 20,
      })) {
    if (size === 0 || !Buffer.isBuffer(chunk)) continue;
    sha256.update(chunk);
    md5.update(chunk);
  }
  return { sha256: sha256.digest('hex'), md5: md5.digest('base64') };
}
