/** Provides the objects under a prefix as a folder of plain files. */
import { buffer } from 'node:stream/consumers';
import type { BackupContext } from '../../core/context.ts';
import { FaultError } from '../../core/fault.ts';
import type { LevelResult } from '../../core/levels.ts';
import { retry } from '../read-resuming.ts';
import { changedWhileRead } from '../stored-file.ts';
import type { FolderMember, StoredFolder } from '../stored-folder.ts';
import { AT_ONCE, safeName, sumUpChecksums } from './s3-mirror.ts';
import type { S3Store, StoredObject } from './s3-store.ts';
import { storedObject } from './s3-stored-file.ts';

/** @param prefix Without a trailing slash. */
export function folderInStore(store: S3Store, prefix: string, objects: readonly StoredObject[]): StoredFolder {
  const etags = new Map(objects.map(({ key, etag }) => [key, etag]));
  const proofs = new Map<string, LevelResult>();
  const nameOf = (key: string): string => safeName(prefix === '' ? key : key.slice(prefix.length + 1));
  async function* read({ at, name, size }: FolderMember, context: BackupContext): AsyncGenerator<Buffer> {
    const head = await retry(() => store.head(at), context);
    if (head?.size !== size || head.etag !== etags.get(at)) throw changedWhileRead(name);
    const object = await storedObject(store, head, name);
    yield* object.read(context);
    const proof = object.proof?.();
    if (proof?.ok === false) throw new FaultError(`${name}: ${proof.detail}`, proof.fault);
    if (proof != null) proofs.set(at, proof);
  }
  return {
    files: objects.map(({ key, size, modifiedMs }) => ({ at: key, name: nameOf(key), size, mtimeMs: modifiedMs })),
    folders: [],
    read,
    async readSmall(files, context) {
      const contents = new Map<FolderMember, Buffer>();
      const waiting = [...files];
      const work = async (): Promise<void> => {
        for (let file = waiting.pop(); file !== undefined; file = waiting.pop())
          contents.set(file, await buffer(read(file, context)));
      };
      await Promise.all(Array.from({ length: AT_ONCE }, work)).finally(() => waiting.splice(0));
      return contents;
    },
    proof: () => sumUpChecksums([...proofs.values()]),
  };
}
