/** Exposes a bucket as a backup location. */
import { writeFile } from 'node:fs/promises';
import { EngineError } from '../../../../contract/errors.ts';
import type { BackupContext } from '../../core/context.ts';
import type { BackupLocation, ListedFile } from '../location.ts';
import { listedPrefix, matchesAddress, readS3Address, writeS3Address } from './s3-address.ts';
import type { S3Store } from './s3-store.ts';
import { readObject } from './s3-read.ts';

export function placeInStore(store: S3Store, context: BackupContext): BackupLocation {
  /** @param alone Stops the listing at this key, because an exact match excludes all others. */
  const below = async (prefix: string, alone?: string): Promise<(ListedFile & { key: string })[]> => {
    const files = [];
    for await (const { key, size, modifiedMs } of store.list(prefix)) {
      if (key.endsWith('/')) continue;
      const file = { key, at: writeS3Address({ bucket: store.bucket, key }), size, mtimeMs: modifiedMs };
      if (key === alone) return [file];
      files.push(file);
      context.progress('listing objects', files.length, undefined, 'items');
    }
    return files;
  };
  return {
    isLocal: false,
    isStore: true,
    async list(at, scope) {
      const address = readS3Address(at);
      const all = await below(listedPrefix(address.key), address.key);
      const exact = all.filter(({ key }) => key === address.key || key.startsWith(`${address.key}/`));
      if (exact.length > 0 && scope === undefined) return exact;
      return all.filter(
        ({ key }) => matchesAddress(address, key) || matchesAddress({ ...address, key: `${address.key}/**` }, key),
      );
    },
    neighbours: async (at) => (await below(readS3Address(at).key.replace(/\d[^/]*$/u, ''))).map((file) => file.at),
    async copyBeginning(at, bytes, to) {
      const head = await store.head(readS3Address(at).key);
      if (head === null)
        throw new EngineError('not-found', `No backup was found at ${at}.`, { hint: 'Check the address.' });
      const range = { start: 0, end: Math.min(bytes, head.size) };
      await writeFile(to, readObject(store, head, context, range), { mode: 0o600 });
    },
  };
}
