/** The tasks of `install` on a host. Decrypted files only exist in memory and in the pipe to the host. */
import { pluralize } from '../../../contract/wording.ts';
import { contains, holdsDatabaseFiles } from '../definition/rebuild/data-of-place.ts';
import { archiveOf } from '../snapshot/files-archive.ts';
import type { ConfigFile } from '../snapshot/source.ts';
import { parseAddressMap, withNewAddresses } from './addresses.ts';
import { dataFolders } from './host-facts.ts';
import type { HostPlatform } from './platform.ts';
import { nulSeparated, type RebuildTask, resultOf, type TaskContext, type TaskResult } from './task.ts';

type ListFiles = (context: TaskContext) => Promise<ConfigFile[]>;

export function installTasks(platform: HostPlatform): Record<string, RebuildTask> {
  const files: ListFiles = async (context) => platform.files(context, await context.open());
  return {
    folders: (context) => createFolders(context, files),
    files: async (context) => extract(context, await files(context)),
    'files-in-data': (context) => extractFilesInData(context, files),
  };
}

async function createFolders(context: TaskContext, filesToInstall: ListFiles): Promise<TaskResult> {
  const ofData = dataFolders(context.snapshot()).flatMap(({ name: path, owner }) =>
    owner === null ? [] : [{ path, ...owner }],
  );
  const ofFiles = (await filesToInstall(context)).filter(({ kind }) => kind === 'folder');
  // Parents come first, or they would be created implicitly without their owners.
  const folders = [...ofFiles, ...ofData].toSorted((a, b) => a.path.length - b.path.length);
  const words = folders.flatMap(({ uid, gid, mode, path }) => [`${uid}:${gid}`, mode.toString(8), path]);
  return words.length === 0 ? {} : resultOf(await context.run(nulSeparated(words)));
}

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

async function extractFilesInData(context: TaskContext, filesToInstall: ListFiles): Promise<TaskResult> {
  const snapshot = context.snapshot();
  const folders = snapshot.data.filter(
    (item) => context.args['folders'] === 'all' || holdsDatabaseFiles(snapshot, item),
  );
  const isInData = ({ kind, path }: Pick<ConfigFile, 'kind' | 'path'>): boolean =>
    kind !== 'folder' && folders.some((folder) => contains(folder, path));
  return snapshot.files.some(isInData) ? extract(context, (await filesToInstall(context)).filter(isInData)) : {};
}
