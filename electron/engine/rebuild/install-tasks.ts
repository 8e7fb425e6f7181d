/** The tasks of `install` on a host. Decrypted files only exist in memory and in the pipe to the host. */
import { pluralize } from '../../contract/wording.ts';
import { contains, holdsDatabaseFiles } from '../runbooks/system-file/rebuild/data-of-target.ts';
import { archiveOf } from '../snapshots/store/files-archive.ts';
import type { ConfigFile } from '../snapshots/store/source.ts';
import { parseAddressMap, withNewAddresses } from './addresses.ts';
import { dataFolders } from './host-facts.ts';
import type { HostPlatform } from './platform.ts';
import {
  type ContextOf,
  nulSeparated,
  type RebuildTask,
  resultOf,
  type Runners,
  type TaskContext,
  type TaskResult,
} from './task.ts';
import { digestConfigFile, keepTask } from './kept-files.ts';
import type { TaskArgs } from '../runbooks/system-file/rebuild/declared-tasks.ts';
import { readValue } from '../runbooks/system-file/rebuild/task-values.ts';

type ListFiles<Args = unknown> = (context: TaskContext<Args>) => Promise<ConfigFile[]>;

export function installTasks(platform: HostPlatform): Runners<'files'> {
  const files: ListFiles = async (context) => platform.files(context, await context.open());
  const all: ListFiles = async (context) => asExtracted(context, await files(context));
  const inData: ListFiles<TaskArgs['files-in-data']> = (context) => selectFilesInData(context, all);
  const keep = <Args>(list: ListFiles<Args>): RebuildTask<Args> =>
    keepTask(async (context) => (await list(context)).map(digestConfigFile));
  return {
    folders: (context) => createFolders(context, files),
    'keep-files': keep(all),
    files: async (context) => extract(context, await all(context)),
    'keep-files-in-data': keep(inData),
    async 'files-in-data'(context) {
      const selected = await inData(context);
      return selected.length === 0 ? {} : extract(context, selected);
    },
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

function asExtracted(context: TaskContext, wanted: readonly ConfigFile[]): ConfigFile[] {
  const addresses = parseAddressMap(readValue(context.values, 'address_map')) ?? {};
  // tar would reset the owner and mode of a folder that exists.
  return wanted.filter(({ kind }) => kind !== 'folder').map((file) => withNewAddresses(file, addresses));
}

async function extract(context: TaskContext, files: readonly ConfigFile[]): Promise<TaskResult> {
  const result = await context.run({ bytes: await archiveOf(files) });
  if (result.ok) {
    for (const { path, uid, gid, mode } of files.slice(0, 50))
      context.print(`${mode.toString(8)} ${uid}:${gid} ${path}`);
    context.print(`Installed ${pluralize(files.length, 'file', 'files')}.`);
  }
  return resultOf(result);
}

async function selectFilesInData(
  context: ContextOf<'files-in-data'>,
  filesToInstall: ListFiles,
): Promise<ConfigFile[]> {
  const snapshot = context.snapshot();
  const folders = snapshot.data.filter((item) => context.args.folders === 'all' || holdsDatabaseFiles(snapshot, item));
  const isInData = ({ kind, path }: Pick<ConfigFile, 'kind' | 'path'>): boolean =>
    kind !== 'folder' && folders.some((folder) => contains(folder, path));
  return snapshot.files.some(isInData) ? (await filesToInstall(context)).filter(isInData) : [];
}
