/** Packs the paths of a server's disks into one string, which a baseline's other readers need not unpack. */
import { gunzipSync, gzipSync } from 'node:zlib';

export interface ListedPath {
  path: string;
  /** As find prints it. */
  type: string;
  uid: number;
  gid: number;
  /** In octal. */
  mode: string;
  size: number;
  /** In seconds. */
  modified: number;
  /** The names of one file have the same value. It is empty for a file with one name. */
  inode: string;
  capabilities: string;
  /** The id of the package that lists it, or empty. */
  package: string;
}

export const MAX_LISTED_PATHS = 400_000;
const MAX_BYTES = 256 * 1024 ** 2;
const FIELDS = 9;

export function packListing(entries: readonly ListedPath[]): string {
  const records = entries.map((one) =>
    [
      one.type,
      one.uid,
      one.gid,
      one.mode,
      one.size,
      one.modified,
      one.inode,
      one.capabilities,
      one.package,
      one.path,
    ].join('\t'),
  );
  return gzipSync(records.join('\0')).toString('base64');
}

function parseRecord(record: string): ListedPath {
  const fields = record.split('\t');
  const [type = '', uid, gid, mode = '', size, modified, inode = '', capabilities = '', owner = ''] = fields;
  const path = fields.slice(FIELDS).join('\t');
  const numbers = { uid: Number(uid), gid: Number(gid), size: Number(size), modified: Number(modified) };
  return { ...numbers, path, type, mode, inode, capabilities, package: owner };
}

/** Throws if the text is corrupt. */
export function unpackListing(text: string): ListedPath[] {
  const records = gunzipSync(Buffer.from(text, 'base64'), { maxOutputLength: MAX_BYTES }).toString();
  return records === '' ? [] : records.split('\0').map(parseRecord);
}
