/** `folder`: plain files in a dated or rotated folder, as rsync and rsnapshot leave them. Restoring is copying. */
import { basename } from 'node:path';
import { countOf, formatBytes } from '../../../../contract/wording.ts';
import { isFolder, listFiles, namesInFolder } from '../../../base/files/file-access.ts';
import { FILES } from '../contents/content.ts';
import { copyFiles } from '../contents/copy-files.ts';
import { restoreIntoFolder } from '../contents/restore-into-folder.ts';
import { timeOfFolder } from '../copies/folder-time.ts';
import { isDated } from '../copies/series.ts';
import { faultDamaged } from '../fault.ts';
import { type FileFormat, notListed } from '../format.ts';
import { levelProven, levelUnprovable } from '../levels/ladder.ts';

export const folder: FileFormat = {
  title: () => 'folder of files',
  // It has no marks: `copies/dated-folders.ts` knows it by its name and by what it does not hold.
  marks: {},
  content: FILES,
  folder(path) {
    const holdsCopies =
      !isDated(basename(path)) && namesInFolder(path).some((name) => isDated(name) && isFolder(`${path}/${name}`));
    return holdsCopies
      ? null
      : { size: listFiles(path).reduce((sum, { size }) => sum + size, 0), mtimeMs: timeOfFolder(path) };
  },
  async inspect(path) {
    if (!isFolder(path)) return notListed(faultDamaged('it is a file, and the check expects a folder'));
    const files = listFiles(path);
    const bytes = files.reduce((sum, { size }) => sum + size, 0);
    return {
      listed: levelProven('listing', `${countOf(files.length, 'file', 'files')} with ${formatBytes(bytes)}`),
      intact: levelUnprovable(
        'the format',
        'plain files have no checksums, so a changed or missing file would not be noticed; give `sums`',
      ),
      evidence: { files: files.length },
    };
  },
  restore: (path, context) => restoreIntoFolder(context, (target) => copyFiles(path, target, context.signal)),
};
