/** Opens folders of plain files on this laptop, in a bucket, on a remote or in a recovery kit. */
import { relative } from 'node:path';
import { storeSettingsOf } from '../../../contract/restore-test.ts';
import { listFiles } from '../../base/files/file-access.ts';
import { toSlashes } from '../../base/platform/paths.ts';
import type { BackupContext } from '../core/context.ts';
import type { BackupSpec } from '../core/spec.ts';
import { isReadAsRemote } from './remote/open-remote.ts';
import { folderOnRemote } from './remote/remote-folder.ts';
import { isS3Address, readS3Address } from './s3/s3-address.ts';
import { listObjectsBelow } from './s3/s3-mirror.ts';
import { openS3, type S3Store } from './s3/s3-store.ts';
import { folderInStore } from './s3/s3-stored-folder.ts';
import { localFile } from './stored-file.ts';
import type { StoredFolder } from './stored-folder.ts';

export class FolderOpener {
  readonly #spec: BackupSpec;
  readonly #context: BackupContext;
  readonly #stores: S3Store[] = [];

  /** @param spec It has the endpoint and the name of the credentials. */
  constructor(spec: BackupSpec, context: BackupContext) {
    this.#spec = spec;
    this.#context = context;
  }

  async open(at: string): Promise<StoredFolder> {
    const context = this.#context;
    if (isReadAsRemote(at)) return folderOnRemote(at, this.#spec.credentials, context);
    if (!isS3Address(at)) return localFolder(context.resolve(at));
    const { bucket, key } = readS3Address(at);
    const store = await openS3({ bucket, ...storeSettingsOf(this.#spec) }, context);
    this.#stores.push(store);
    const prefix = key.replace(/\/+$/u, '');
    return folderInStore(store, prefix, await listObjectsBelow(store, prefix, context));
  }

  close(): void {
    for (const store of this.#stores) store.close();
  }
}

/** Links are left out, because they could lead to any file on this laptop. */
function localFolder(top: string): StoredFolder {
  return {
    files: listFiles(top).map(({ path, ...file }) => ({ ...file, at: path, name: toSlashes(relative(top, path)) })),
    folders: [],
    read: ({ at }, context) => localFile(at).read(context),
    readSmall: async () => new Map(),
  };
}
