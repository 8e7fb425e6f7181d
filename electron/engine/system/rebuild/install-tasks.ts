/** The tasks of `install`. Decrypted files only exist in memory and in the pipe to the host. */
import { pluralize } from '../../../contract/wording.ts';
import { contains, holdsDatabaseFiles } from '../definition/rebuild/data-of-place.ts';
import { archiveOf } from '../snapshot/files-archive.ts';
import type { ConfigFile } from '../snapshot/source.ts';
import { parseAddressMap, withNewAddresses } from './addresses.ts';
import { dataFolders } from './host-facts.ts';
import { platformOf } from './platforms.ts';
import { nulSeparated, type RebuildTask, resultOf, type TaskContext, type TaskResult } from './task.ts';

const filesToInstall = async (context: TaskContext): Promise<ConfigFile[]> =>
  platformOf(context.snapshot()).files(context, await context.open());

export const createFolders: RebuildTask = async (context) => {
  const ofData = dataFolders(context.snapshot()).flatMap(({ name: path, owner }) =>
    owner === null ? [] : [{ path, ...owner }],
  );
  const ofFiles = (await filesToInstall(context)).filter(({ kind }) => kind === 'folder');
  // Parents come first, or they would be created implicitly without their owners.
  const folders = [...ofFiles, ...ofData].toSorted((a, b) => a.path.length - b.path.length);
  const words = folders.flatMap(({ uid, gid, mode, path }) => [`${uid}:${gid}`, mode.toString(8), path]);
  return words.length === 0 ? {} : resultOf(await context.run(nulSeparated(words)));
};

async function extract(context: TaskContext, wanted: readonly ConfigFile[]): Promise<TaskResult> {
  const addresses = parseAddressMap(context.values['address_map'] ?? '') ?? {};
  // tar would reset the owner and mode of a folder that exists.
  const files = wanted.filter(({ kind }) => kind !== 'folder').map((file) => withNewAddresses(file, addresses));
  const result = await context.run({ bytes: await archiveOf(files) });
  if (result.ok) {
    for (const { path, uid, gid, mode } of files.slice(0, 50))
      context.print(`${mode.toString(8)} ${uid}:${gid} ${path}`);
    context.print(`Installed ${pluralize(files.length, 'file', 'files')}.`);
  }
  return resultOf(result);
}

export const extractFiles: RebuildTask = async (context) => extract(context, await filesToInstall(context));

export const extractFilesInData: RebuildTask = async (context) => {
  const snapshot = context.snapshot();
  const folders = snapshot.data.filter(
    (item) => context.args['folders'] === 'all' || holdsDatabaseFiles(snapshot, item),
  );
  const isInData = ({ kind, path }: Pick<ConfigFile, 'kind' | 'path'>): boolean =>
    kind !== 'folder' && folders.some((folder) => contains(folder, path));
  return snapshot.files.some(isInData) ? extract(context, (await filesToInstall(context)).filter(isInData)) : {};
};
