/** The `restore` command stages files on the target's own disk, under their paths in the backup. */
import { readdirSync } from 'node:fs';
import { moveTree } from '../contents/copy-tree.ts';
import type { FileOwner } from '../core/restored-files.ts';
import { isRoot } from '../streamed/file-owners.ts';
import type { ListedPath } from '../transfer/file-listing.ts';
import { FileTransfer } from '../transfer/file-transfer.ts';
import { LocalFolder, OWN_ID, planLocalFolder } from '../transfer/local-folder.ts';
import type { CreateDestination } from './file-delivery.ts';

const ownerOf = ({ recorded, mode }: ListedPath): FileOwner =>
  recorded !== undefined && isRoot() ? recorded : { uid: OWN_ID, gid: OWN_ID, mode };

export const localDestination: CreateDestination = ({ folder, isWanted }, context) => {
  const staging = new LocalFolder(folder);
  return {
    start(pass) {
      const transfer = new FileTransfer(pass, staging, (path, file) => (isWanted(path) ? ownerOf(file) : null));
      return {
        transfer,
        async settle(paths) {
          await transfer.settle(planLocalFolder(transfer.listing, ownerOf, isWanted), context);
          return { paths };
        },
      };
    },
    async takeExtracted(files) {
      // A pass may have been given up halfway.
      staging.remove(readdirSync(folder));
      const extracted = await files.onDisk(files.list.map(({ name }) => name));
      return { paths: moveTree(extracted, folder, isWanted) };
    },
  };
};
