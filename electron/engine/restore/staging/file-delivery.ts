/** Takes the files of a backup, or of one archive in it, to the target of a restore while they are being read. */
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { FilePass, FileTap } from '../../backups/core/file-pass.ts';
import type { FetchedFiles } from '../../backups/core/repository-source.ts';
import type { RestoredFiles } from '../../backups/core/restored-files.ts';
import type { FileTransfer } from '../../backups/transfer/file-transfer.ts';
import type { PreparedInput } from './prepared-input.ts';

export interface DeliveredFiles {
  /** The outermost paths that were selected. */
  paths: string[];
  /** For a step, hands the files to its remaining actions. Call it once the whole backup has been verified. */
  finish?: (() => Promise<PreparedInput>) | undefined;
  /** What the files lack. */
  fault?: string | undefined;
}

export interface DeliveryRequest {
  /** The path of the archive in the backup, or an empty string. */
  part: string;
  /** An empty, private folder on this laptop. */
  folder: string;
  isWanted: (path: string) => boolean;
}

export interface StartedTransfer<Result = unknown> {
  transfer: FileTransfer<Result>;
  /** @param paths Not empty. */
  settle(paths: string[]): Promise<DeliveredFiles>;
}

export interface FetchedFolder extends FetchedFiles {
  /** Set if the files are the ones that the restore asks for. */
  delivered?: DeliveredFiles;
}

export interface FileDestination {
  start<Result>(pass: FilePass<Result>, facts: BackupFacts): StartedTransfer<Result>;
  /** Takes the files of a format that has no pass. */
  takeExtracted(files: RestoredFiles, savedPaths: readonly string[]): Promise<DeliveredFiles>;
}

export type CreateDestination = (request: DeliveryRequest, context: BackupContext) => FileDestination;

/** Runs a transfer whose pass no format is reading. */
export async function deliverAll(
  started: StartedTransfer,
  isWanted: DeliveryRequest['isWanted'],
  context: BackupContext,
): Promise<DeliveredFiles> {
  const { transfer } = started;
  try {
    await transfer.read(context);
    await transfer.accept();
    const paths = transfer.listing.matches(isWanted);
    return paths.length === 0 ? { paths } : await started.settle(paths);
  } finally {
    await transfer.close();
  }
}

export class FileDelivery {
  readonly #destination: FileDestination;
  readonly #isWanted: DeliveryRequest['isWanted'];
  #started: StartedTransfer | null = null;

  constructor(create: CreateDestination, request: DeliveryRequest, context: BackupContext) {
    this.#destination = create(request, context);
    this.#isWanted = request.isWanted;
  }

  readonly tap: FileTap = <Result>(pass: FilePass<Result>, facts: BackupFacts): FilePass<Result> => {
    const tapped: FilePass<Result> = async (visit, context, isRepeated) => {
      if (isRepeated) return pass(visit, context, true);
      // The reader may have rejected another restore point before this one.
      await this.close();
      const started = this.#destination.start(pass, facts);
      this.#started = started;
      try {
        return await started.transfer.read(context, visit);
      } catch (thrown) {
        await this.close();
        throw thrown;
      }
    };
    return Object.assign(tapped, pass);
  };

  /** See `FileTransfer.accept`. */
  async accept(): Promise<void> {
    await this.#started?.transfer.accept();
  }

  async complete(files: RestoredFiles, savedPaths: readonly string[]): Promise<DeliveredFiles> {
    if (this.#started === null) return this.#destination.takeExtracted(files, savedPaths);
    const paths = this.#started.transfer.listing.matches(this.#isWanted);
    return paths.length === 0 ? { paths } : this.#started.settle(paths);
  }

  async close(): Promise<void> {
    await this.#started?.transfer.close();
    this.#started = null;
  }
}
