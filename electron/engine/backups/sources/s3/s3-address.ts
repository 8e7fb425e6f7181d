/** Parses `s3://BUCKET/KEY`, which addresses one object or a key prefix. */
import { posix } from 'node:path';
import { InconclusiveError } from '../../core/outcome.ts';

export interface S3Address {
  bucket: string;
  /** The key, prefix or glob pattern as written. Empty for the whole bucket. */
  key: string;
}

const GLOB = /[*?[{]/u;

export function isS3Address(text: string): boolean {
  return /^s3:\/\//iu.test(text);
}

/** Throws InconclusiveError `refused` if the text is not a valid S3 address. */
export function readS3Address(text: string): S3Address {
  const match = /^s3:\/\/([^/?#]+)(?:\/(.*))?$/isu.exec(text);
  const bucket = match?.[1] ?? '';
  if (!/^[A-Za-z0-9][A-Za-z0-9._-]{1,254}$/u.test(bucket))
    throw new InconclusiveError('refused', `${text} is not a valid S3 address. Use the form s3://BUCKET/PATH.`);
  return { bucket, key: match?.[2] ?? '' };
}

export function writeS3Address({ bucket, key }: S3Address): string {
  return `s3://${bucket}/${key}`;
}

/** Returns the prefix to list, which is the part before the first glob character. */
export function listedPrefix(key: string): string {
  const at = key.search(GLOB);
  return at < 0 ? key : key.slice(0, at);
}

/** Returns true if a listed key matches the address. Without a glob pattern, every key with the prefix matches. */
export function matchesAddress(address: S3Address, key: string): boolean {
  if (key.endsWith('/')) return false; // A folder marker created by a web console.
  return !GLOB.test(address.key) || key === address.key || posix.matchesGlob(key, address.key);
}
