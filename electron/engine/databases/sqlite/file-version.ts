/** Tells a plain copy of a database file from one that `.backup` wrote. See "Database File Format", section 1.3. */
import type { FileVersion } from '../../backups/core/measured-content.ts';

export function fileVersionOf(header: Buffer): FileVersion {
  return { changes: header.readUInt32BE(24), schema: header.readUInt32BE(40), library: header.readUInt32BE(96) };
}

/**
 * A checkpoint can raise the change counter of the original, but leaves the rest. `.backup` keeps neither counter: it sets
 * both to the number of times that it has written the copy.
 */
export function isPlainCopy(copy: FileVersion, original: FileVersion): boolean {
  if (copy.schema !== original.schema || copy.library !== original.library) return false;
  return copy.changes === original.changes || copy.changes !== copy.schema;
}
