/** A base backup together with the earlier ones that it depends on. A full backup is a chain of one. */
import { dirname, join } from 'node:path';
import { namesInFolder } from '../../../base/files/file-access.ts';
import type { TempWorkspace } from '../replay/cluster-programs.ts';
import { tablespacesBeside, type UnpackedChain } from '../replay/combine-increments.ts';
import { makeFolderFor } from '../../../backups/contents/account.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { FaultError } from '../../../backups/core/fault.ts';
import { brokenLink } from '../../../backups/formats/chain.ts';
import type { DataPiece } from './data-files.ts';
import { type InspectedDataFiles, inspectDataFiles } from './inspect-data-files.ts';
import { restoreDataFiles } from './restore-data-files.ts';

export interface BaseFiles {
  pieces: readonly DataPiece[];
  manifest: string | null;
}

export interface BaseChain extends BaseFiles {
  /** Oldest first. */
  earlier: readonly (BaseFiles & { name: string })[];
}

/** Reports a fault as that of an earlier backup. */
export async function inEarlierBackup<T>(name: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (thrown) {
    if (!(thrown instanceof FaultError)) throw thrown;
    const { detail, fault } = brokenLink({ name }, thrown);
    throw new FaultError(detail, fault);
  }
}

/** Returns the facts of the last backup, with the size and the integrity of all. Throws FaultError if one is corrupt. */
export async function inspectChain(chain: BaseChain, context: BackupContext): Promise<InspectedDataFiles> {
  const last = await inspectDataFiles(chain.pieces, chain.manifest, context);
  const all = [last];
  for (const { name, pieces, manifest } of chain.earlier)
    all.push(await inEarlierBackup(name, () => inspectDataFiles(pieces, manifest, context)));
  if ((all[1] ?? last).isIncrement) throw new FaultError('the backup is incremental, and its full backup is missing');
  return {
    ...last,
    size: all.reduce((sum, { size }) => sum + size, 0),
    intact: all.find(({ intact }) => intact.ok !== true)?.intact ?? last.intact,
  };
}

/** Fills the data folder with a full backup. A longer chain is unpacked next to it, and must be combined. */
export async function unpackChain(
  { pieces, earlier }: BaseChain,
  place: TempWorkspace,
  context: BackupContext,
): Promise<{ isUnannounced: boolean; chain?: UnpackedChain }> {
  if (earlier.length === 0) return restoreDataFiles(pieces, place, context);
  const { account, folder } = place;
  const dataDirs: string[] = [];
  for (const [index, own] of [...earlier.map((one) => one.pieces), pieces].entries()) {
    const dataDir = join(dirname(folder.dataDir), `base-${index}`, 'data');
    await restoreDataFiles(own, { account, folder: { ...folder, dataDir } }, context);
    dataDirs.push(dataDir);
  }
  makeFolderFor(account, tablespacesBeside(folder.dataDir));
  const tablespaces = namesInFolder(join(dataDirs.at(-1) ?? '', 'pg_tblspc'));
  return { isUnannounced: false, chain: { dataDirs, tablespaces } };
}
