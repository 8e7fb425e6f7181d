/**
 * Verifies data files against `backup_manifest` as they are read. Before PostgreSQL 18, pg_verifybackup does not
 * support tar archives. See "Backup Manifest Format" in the PostgreSQL manual.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { parseJson } from '../../../base/platform/attempt.ts';
import { toDisplayName } from '../../../backups/contents/count-tables.ts';
import { FaultError } from '../../../backups/core/fault.ts';
import { Crc32c } from '../../../backups/core/crc.ts';
import type { DataFileReader } from './data-files.ts';

const Entry = z.object({
  Path: z.string().optional(), // Non-UTF-8 names use a different field and are never data files.
  Size: z.int(),
  'Checksum-Algorithm': z.enum(['CRC32C', 'SHA224', 'SHA256', 'SHA384', 'SHA512']).optional(),
  Checksum: z.string().optional(),
});
const Manifest = z.object({ Files: z.array(Entry), 'Manifest-Checksum': z.string() });

/** These files can be modified after the manifest is written. */
const MAY_CHANGE = /^(?:postgresql\.auto\.conf|(?:standby|recovery)\.signal|tablespace_map)$/u;

export class ManifestCheck {
  /** True if the manifest has a checksum for each file, not just a size. */
  readonly hasChecksums: boolean;
  readonly count: number;
  readonly #unseen: Map<string, z.infer<typeof Entry>>;
  #changed: string | null = null;

  /** Throws FaultError if the manifest is corrupt. */
  constructor(path: string) {
    const bytes = readFileSync(path);
    const manifest = Manifest.safeParse(parseJson(bytes.toString('utf8'))).data;
    const summed = bytes.subarray(0, bytes.lastIndexOf('\n', -2) + 1);
    if (manifest?.['Manifest-Checksum'] !== createHash('sha256').update(summed).digest('hex'))
      throw new FaultError('backup_manifest is corrupt or truncated');
    const files = manifest.Files.filter(({ Path }) => Path !== undefined && !MAY_CHANGE.test(Path));
    this.#unseen = new Map(files.map((entry) => [entry.Path ?? '', entry]));
    this.count = files.length;
    this.hasChecksums = files.every(({ Checksum }) => Checksum !== undefined);
  }

  readonly read: DataFileReader = (name, size) => {
    const entry = this.#unseen.get(name);
    this.#unseen.delete(name);
    if (entry === undefined) return null;
    if (entry.Size !== size) this.#changed ??= name;
    const algorithm = entry['Checksum-Algorithm'];
    if (algorithm === undefined || this.#changed !== null) return null;
    const sum = algorithm === 'CRC32C' ? new Crc32c() : createHash(algorithm);
    let left = size;
    return (chunk) => {
      sum.update(chunk);
      left -= chunk.length;
      if (left > 0 || chunk.length === 0) return;
      // The CRC is stored in the source server's native byte order.
      const found = sum instanceof Crc32c ? Buffer.from(sum.base64(), 'base64') : sum.digest();
      const spellings = [found.toString('hex'), ...(sum instanceof Crc32c ? [found.reverse().toString('hex')] : [])];
      if (!spellings.includes(entry.Checksum ?? '')) this.#changed ??= name;
    };
  };

  /** Call after all files have been read. Throws FaultError if a file differs or is missing. */
  finish(): void {
    if (this.#changed !== null)
      throw new FaultError(`${toDisplayName(this.#changed)} is corrupt: it does not match backup_manifest`);
    const [missing] = this.#unseen.keys();
    if (missing !== undefined)
      throw new FaultError(`${toDisplayName(missing)} is listed in backup_manifest but is missing`);
  }
}
