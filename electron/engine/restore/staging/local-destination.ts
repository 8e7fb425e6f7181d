/** The `restore` command stages files on the target's own disk, under their paths in the backup. */
import { readdirSync } from 'node:fs';
import { moveTree } from '../../backups/contents/copy-tree.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import { ACL } from '../../backups/core/file-attributes.ts';
import { namesOfFiles } from '../../backups/core/file-list.ts';
import type { FileOwner } from '../../backups/core/restored-files.ts';
import { isRoot } from '../../backups/streamed/file-owners.ts';
import type { ListedPath } from '../../backups/transfer/file-listing.ts';
import { FileTransfer } from '../../backups/transfer/file-transfer.ts';
import { LocalFolder, OWN_ID, planLocalFolder } from '../../backups/transfer/local-folder.ts';
import { setAttributes } from '../../backups/transfer/set-attributes.ts';
import type { CreateDestination } from './file-delivery.ts';

const WITHOUT_GROUP_AND_OTHERS = 0o7700;

/** The mode alone could allow more than the ACL does, so such a path is private until it has its ACL. */
function ownerOf({ recorded, mode }: ListedPath): FileOwner {
  const { uid, gid } = recorded !== undefined && isRoot() ? recorded : { uid: OWN_ID, gid: OWN_ID };
  const attributes = recorded?.attributes;
  const hasAcl = attributes?.has(`${ACL}access`) === true;
  return { uid, gid, mode: hasAcl ? mode & WITHOUT_GROUP_AND_OTHERS : mode, attributes };
}

function describeUnset(paths: readonly string[]): string | undefined {
  if (paths.length === 0) return undefined;
  const names = listSome(paths.map(toDisplayName));
  return `The files were restored, but the ACLs or extended attributes of ${names} could not be set. A file without its ACL is only open to its owner. Restore as root, on a Linux file system that supports them.`;
}

export const localDestination: CreateDestination = ({ folder, isWanted }, context) => {
  const staging = new LocalFolder(folder);
  return {
    start(pass) {
      const transfer = new FileTransfer(pass, staging, (path, file) => (isWanted(path) ? ownerOf(file) : null));
      return {
        transfer,
        async settle(paths) {
          const plan = planLocalFolder(transfer.listing, ownerOf, isWanted);
          await transfer.settle(plan, context);
          const unset = await setAttributes(folder, plan, context);
          return { paths, fault: describeUnset(unset) };
        },
      };
    },
    async takeExtracted(files) {
      // A pass may have been given up halfway.
      staging.remove(readdirSync(folder));
      const extracted = await files.onDisk([...namesOfFiles(files.list)]);
      return { paths: moveTree(extracted, folder, isWanted) };
    },
  };
};
