/** How a recovery script reads the images and programs in the kit. */
import { plainLayerPath } from '../runbooks/kit/kit-layout.ts';
import { kitPathOfBlob } from '../snapshots/store/images.ts';
import { decrypt } from './procedure.ts';
import type { Rebuild } from './recorder.ts';
import { KIT, quoteAll } from './shell-syntax.ts';

/** The current folder is on disk, and the script empties it when it ends. */
export const CREATE_BLOB_FOLDER = `_folder=$(mktemp -d -p "$PWD"); trap 'rm -r "$_folder"' EXIT`;

/** Returns the command that prints a blob. */
export function printBlob({ snapshot }: Pick<Rebuild, 'snapshot'>, digest: string): string {
  const path = kitPathOfBlob(snapshot, digest);
  return quoteAll(plainLayerPath(path) === null ? ['cat', `${KIT}/${path}`] : decrypt(`${KIT}/${path}`));
}
