/**
 * The layout of the audit log in a bucket. Objects are write-once: either the key contains the content digest, or the
 * content never changes.
 *
 *     PREFIX/DEVICE-KEYID/device.vkey                     the public key for the checkpoints
 *     PREFIX/DEVICE-KEYID/README-SHA256.txt               a description of the layout
 *     PREFIX/DEVICE-KEYID/blobs/AB/SHA256                 outputs and attachments; SHA256.part-N-of-M above 1 GiB
 *     PREFIX/DEVICE-KEYID/journal/FROM-TO-SHA256.ndjson   entries FROM to TO, one per line, byte for byte
 *     PREFIX/DEVICE-KEYID/checkpoints/SIZE.note           the signed roots
 *
 * Objects are uploaded in this order, so that an interrupted replication never leaves an entry without its outputs.
 */
import { createHash } from 'node:crypto';

/** Entry numbers are zero-padded to this width, so that S3 lists the segments in order. */
const DIGITS = 12;
const SEGMENT = /^journal\/(\d{12})-(\d{12})-([0-9a-f]{64})\.ndjson$/u;

/** Entries `from` to `to`, both inclusive. */
export interface JournalSegment {
  from: number;
  to: number;
  sha256: string;
}

/** Maps `device/0badcafe+1234abcd+…` to `0badcafe-1234abcd/`, which keeps each laptop's audit log separate. */
export function deviceFolder(vkey: string): string {
  const [name = '', id = ''] = vkey.split('+');
  return `${name.replace(/^device\//u, '').replace(/[^A-Za-z0-9._-]/gu, '_')}-${id}/`;
}

/** Normalises a prefix to have one trailing slash and no leading slash. Returns an empty string for the bucket root. */
export function prefixFolder(prefix: string): string {
  const bare = prefix.replace(/^\/+|\/+$/gu, '');
  return bare === '' ? '' : `${bare}/`;
}

export function segmentKey({ from, to, sha256 }: JournalSegment): string {
  return `journal/${String(from).padStart(DIGITS, '0')}-${String(to).padStart(DIGITS, '0')}-${sha256}.ndjson`;
}

/** Returns null if the key is not a segment key. */
export function parseSegmentKey(key: string): JournalSegment | null {
  const [, from, to, sha256] = SEGMENT.exec(key) ?? [];
  return from === undefined || to === undefined || sha256 === undefined
    ? null
    : { from: Number(from), to: Number(to), sha256 };
}

export function blobKey(sha256: string): string {
  return `blobs/${sha256.slice(0, 2)}/${sha256}`;
}

/** `number` is 1-based. */
export function partKey(sha256: string, number: number, parts: number): string {
  return `${blobKey(sha256)}.part-${String(number).padStart(4, '0')}-of-${String(parts).padStart(4, '0')}`;
}

const README = `This folder is a replica of one Blackstart laptop's audit log. Objects are only added, never modified.

device.vkey    the key that verifies the checkpoints (C2SP signed note, verifier key)
journal/       FROM-TO-SHA256.ndjson: the exact bytes of entries FROM to TO, one per line. In each entry, "prev" is the leaf
               hash of the previous one: SHA-256 of a zero byte and the line without its newline (RFC 6962).
blobs/         outputs and attachments that the entries reference, named by SHA-256. A blob above 1 GiB is split into parts:
               concatenate them in numerical order.
checkpoints/   SIZE.note: a signed note (C2SP tlog-checkpoint) with the number of entries and their Merkle root (RFC 6962).

To verify the replica without Blackstart, concatenate the files in journal/ in numerical order, compute the Merkle root of
the first SIZE lines, and compare it with the note.
`;

export function readmeObject(): { key: string; bytes: Buffer } {
  const bytes = Buffer.from(README);
  return { key: `README-${createHash('sha256').update(bytes).digest('hex')}.txt`, bytes };
}
