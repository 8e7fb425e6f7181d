/**
 * Installs a snapshot's folders and files on a host, with their numeric owners and modes. Decrypted files only exist in
 * memory and in the pipe to the host.
 */
import { contains, holdsDatabaseFiles } from '../runbooks/system-file/rebuild/data-of-target.ts';
import { script } from '../databases/core/load-target.ts';
import { pluralize } from '../../contract/wording.ts';
import type { OpenedSnapshot } from '../snapshots/store/source.ts';
import { archiveOf } from '../snapshots/store/files-archive.ts';
import type { ConfigFile } from '../snapshots/store/source.ts';
import { addressesOf, withNewAddresses } from './addresses.ts';
import type { RebuildContext } from './context.ts';
import { dataFolders } from './host-facts.ts';
import { forEachInput } from './host.ts';
import { keepFiles, digestConfigFile } from './kept-files.ts';

/** An existing folder is left alone, because other software may own it. */
const CREATE_FOLDER = forEachInput(3, [
  '[ ! -d "$3" ] || exit 0',
  'umask 022',
  'mkdir -p -- "$3"',
  '[ "$(id -u)" != 0 ] || chown -- "$1" "$3"',
  'chmod -- "$2" "$3"',
]);
const EXTRACT = script(['umask 022', 'tar -x -p --numeric-owner -f - -C /']);

/** Returns the files and folders that a platform installs, which may differ from the snapshot's. */
export type SelectFiles = (context: RebuildContext, opened: OpenedSnapshot) => ConfigFile[];

export async function installFiles(context: RebuildContext, files: readonly ConfigFile[]): Promise<void> {
  const ofData = dataFolders(context.snapshot()).flatMap(({ name: path, owner }) =>
    owner === null ? [] : [{ path, ...owner }],
  );
  // Parents come first, or they would be created implicitly without their owners.
  const folders = [...files.filter(({ kind }) => kind === 'folder'), ...ofData].toSorted(
    (a, b) => a.path.length - b.path.length,
  );
  await context.host.runWith('Create missing folders', CREATE_FOLDER, folders.flatMap(ownerModeAndPath));
  await extract(context, 'Extract the configuration, secrets and certificates', files);
}

export const ownerModeAndPath = ({ uid, gid, mode, path }: Omit<ConfigFile, 'kind' | 'content'>): string[] => [
  `${uid}:${gid}`,
  mode.toString(8),
  path,
];

/**
 * A restore replaces a folder entirely, including what was installed in it.
 * @param which `database` selects the data folders that are restored before the database starts.
 */
export async function reinstallFiles(
  context: RebuildContext,
  select: SelectFiles,
  which: 'database' | 'all',
): Promise<void> {
  const snapshot = context.snapshot();
  const folders = snapshot.data.filter((item) => which === 'all' || holdsDatabaseFiles(snapshot, item));
  const isInData = ({ kind, path }: Pick<ConfigFile, 'kind' | 'path'>): boolean =>
    kind !== 'folder' && folders.some((folder) => contains(folder, path));
  if (!snapshot.files.some(isInData)) return;
  const files = select(context, await context.open()).filter(isInData);
  if (files.length > 0) await extract(context, 'Put back the configuration inside restored folders', files);
}

async function extract(context: RebuildContext, title: string, wanted: readonly ConfigFile[]): Promise<void> {
  const addresses = addressesOf(context);
  // tar would reset the owner and mode of a folder that exists.
  const files = wanted.filter(({ kind }) => kind !== 'folder').map((file) => withNewAddresses(file, addresses));
  if (context.isLive) await keepFiles(context, files.map(digestConfigFile));
  await context.host.run(title, EXTRACT, { bytes: await archiveOf(files) });
  for (const { path, uid, gid, mode } of files.slice(0, 50)) context.print(`${mode.toString(8)} ${uid}:${gid} ${path}`);
  context.print(`Installed ${pluralize(files.length, 'file', 'files')}.`);
}
