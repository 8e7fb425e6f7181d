import { basename } from 'node:path';

/** Returns true for files that accompany a backup: checksums, signatures, notes and SQLite sidecar files. */
export function isCompanionFile(path: string): boolean {
  const name = basename(path);
  return (
    name.startsWith('.') ||
    /\.(?:sha\d+|sha\d+sums?|md5|sig|asc|minisig|txt|md|json|log)$/iu.test(name) ||
    /-(?:wal|shm|journal|mj[0-9A-F]{8,9})(?:\.(?:gz|zst|xz|bz2|lz4|lz|zip))?$/u.test(name) ||
    /^(?:SHA\d+SUMS|MD5SUMS|MANIFEST)/u.test(name)
  );
}
