/**
 * `backup_manifest`, held against the data files as they are read. pg_verifybackup cannot do this for tar archives before
 * PostgreSQL 18. Source: the manual of PostgreSQL, "Backup Manifest Format".
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { parseJson } from '../../../base/platform/attempt.ts';
import { forPeople } from '../../contents/count-tables.ts';
import { FaultError } from '../../core/fault.ts';
import { Crc32c } from '../../sources/s3/s3-crc.ts';
import type { DataFileReader } from './data-files.ts';

const Entry = z.object({
  Path: z.string().optional(), // a name that is not UTF-8 is given in another way, and is no data file
  Size: z.int(),
  'Checksum-Algorithm': z.enum(['CRC32C', 'SHA224', 'SHA256', 'SHA384', 'SHA512']).optional(),
  Checksum: z.string().optional(),
});
const Manifest = z.object({ Files: z.array(Entry), 'Manifest-Checksum': z.string() });

/** Programs change these after the manifest is written. */
const MAY_CHANGE = /^(?:postgresql\.auto\.conf|(?:standby|recovery)\.signal|tablespace_map)$/u;

export class ManifestCheck {
  /** Whether it has a checksum for each file, and not only a size. */
  readonly hasChecksums: boolean;
  readonly count: number;
  readonly #unseen: Map<string, z.infer<typeof Entry>>;
  #changed: string | null = null;

  /** @throws FaultError */
  constructor(path: string) {
    const bytes = readFileSync(path);
    const manifest = Manifest.safeParse(parseJson(bytes.toString('utf8'))).data;
    const summed = bytes.subarray(0, bytes.lastIndexOf('\n', -2) + 1);
    if (manifest?.['Manifest-Checksum'] !== createHash('sha256').update(summed).digest('hex'))
      throw new FaultError('its file backup_manifest is damaged or cut off');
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
      // A CRC is written in the byte order of the server's processor.
      const found = sum instanceof Crc32c ? Buffer.from(sum.base64(), 'base64') : sum.digest();
      const spellings = [found.toString('hex'), ...(sum instanceof Crc32c ? [found.reverse().toString('hex')] : [])];
      if (!spellings.includes(entry.Checksum ?? '')) this.#changed ??= name;
    };
  };

  /** After all files were read. @throws FaultError */
  finish(): void {
    if (this.#changed !== null)
      throw new FaultError(`${forPeople(this.#changed)} is damaged: it differs from what backup_manifest says of it`);
    const [missing] = this.#unseen.keys();
    if (missing !== undefined)
      throw new FaultError(`${forPeople(missing)} is missing, although backup_manifest lists it`);
  }
}
