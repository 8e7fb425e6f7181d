/** An earlier backup in a chain that is a folder, such as a PostgreSQL base backup. */
import { createTemporaryFolder, removeRestoredFolder } from '../../base/tool/temporary-folder.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { FoundFault } from '../../backups/core/fault.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';
import type { EarlierBackup } from '../../backups/formats/chain.ts';
import { chainName } from '../../backups/names/chain-names.ts';
import type { FoundRestorePoint } from '../../detection/restore-points/find-restore-points.ts';
import type { CopyLocation } from './taken-backup.ts';

export class EarlierFolder implements EarlierBackup {
  readonly at: string;
  readonly name: string;
  readonly isRelated: boolean;
  readonly folder: NonNullable<EarlierBackup['folder']>;
  readonly #context: BackupContext;
  readonly #location: CopyLocation;
  readonly #copy: FoundRestorePoint;
  #download: string | null = null;

  constructor(context: BackupContext, location: CopyLocation, copy: FoundRestorePoint, top: string) {
    this.#context = context;
    this.#location = location;
    this.#copy = copy;
    this.at = copy.at;
    this.name = copy.name;
    this.isRelated = chainName(copy.name) === chainName(location.copy.at.slice(top.length + 1));
    this.folder = { at: copy.at, place: location.place };
  }

  async open(): Promise<string | FoundFault> {
    const taken = await this.#location.take(this.#copy);
    if ('outcome' in taken)
      throw new InconclusiveError('archived', `The backup depends on ${this.name}. ${taken.summary}`);
    if (taken.kind !== 'folder') throw new Error('A file was listed as a folder.');
    await this.close();
    if (taken.isInPlace !== true) this.#download = createTemporaryFolder(this.#context.scratchDir);
    const { path, proof } = await taken.fetch(this.#download ?? '', this.#context);
    return proof?.ok === false ? proof : path;
  }

  async suspend(): Promise<void> {}

  async close(): Promise<void> {
    if (this.#download !== null) await removeRestoredFolder(this.#download);
    this.#download = null;
  }
}
