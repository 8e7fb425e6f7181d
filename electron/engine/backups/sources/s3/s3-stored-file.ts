/** Provides an object as a stored file, and compares it with the store's checksum on the way. */
import { posix } from 'node:path';
import type { LevelResult } from '../../core/levels.ts';
import { changedWhileRead, factsOfFetch, localFile, type StoredFile } from '../stored-file.ts';
import { prepareComparison } from './s3-checksum.ts';
import { fetchObject } from './s3-fetch.ts';
import { readObject } from './s3-read.ts';
import type { ObjectHead, S3Store, StoredObject } from './s3-store.ts';

/** @throws InconclusiveError `changed` if the object is no longer the one that was listed */
export async function headOfListed(
  store: S3Store,
  { key, size }: Pick<StoredObject, 'key' | 'size'>,
): Promise<ObjectHead> {
  const head = await store.head(key);
  if (head?.size !== size) throw changedWhileRead(key);
  return head;
}

export async function storedObject(store: S3Store, head: ObjectHead, path: string): Promise<StoredFile> {
  const startComparison = await prepareComparison(head, store);
  let proof: LevelResult | null = null;
  let copy: StoredFile | null = null;
  return {
    name: posix.basename(head.key),
    size: head.size,
    mtimeMs: head.modifiedMs,
    path,
    isRemote: true,
    proof: () => proof,
    async *read(context) {
      const comparison = startComparison();
      for await (const chunk of copy?.read(context) ?? readObject(store, head, context)) {
        comparison.update(chunk);
        yield chunk;
      }
      proof = comparison.judge();
    },
    async download(context) {
      const start = context.clock.uptime();
      const resumedAt = await fetchObject(store, head, path, context);
      copy = localFile(path);
      const facts = factsOfFetch(head.size - resumedAt, context.clock.uptime() - start);
      return resumedAt > 0 ? { ...facts, resumed_at: resumedAt } : facts;
    },
  };
}
