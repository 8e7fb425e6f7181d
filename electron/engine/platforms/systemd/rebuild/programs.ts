/** Installs the programs that no package owns. */
import { script } from '../../../databases/core/load-target.ts';
import { withProgress } from '../../../base/tool/transfer-meter.ts';
import { readChunks } from '../../../base/files/file-access.ts';
import type { SnapshotImage } from '../../../../contract/snapshot.ts';
import { formatBytes } from '../../../../contract/wording.ts';
import type { ToolInput } from '../../../base/tool/tool.ts';
import { addressesOf, withNewAddresses } from '../../../rebuild/addresses.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { dataFolders } from '../../../rebuild/host-facts.ts';
import type { SelectFiles } from '../../../rebuild/install-files.ts';
import { digestArchive, keepFiles } from '../../../rebuild/kept-files.ts';
import { archiveOf } from '../../../snapshots/store/files-archive.ts';

/** The first line of the input is a path. Nothing outside it is extracted. */
const extractBelow = (...options: string[]): string[] =>
  script([
    'set -e',
    'umask 022',
    'IFS= read -r path',
    ['tar -x -p', ...options, '-f - -C / --no-wildcards --no-unquote -- ".$path"'].join(' '),
  ]);

function inputOf(
  { store, snapshot, clock, print }: RebuildContext,
  { id, size, names: [path = ''] }: SnapshotImage,
): ToolInput {
  async function* chunks(): AsyncGenerator<Uint8Array> {
    yield Buffer.from(`${path}\n`);
    for (const layer of store.images.layerPaths(snapshot(), id)) yield* readChunks(layer);
  }
  return { stream: withProgress({ clock, print }, size, chunks()) };
}

export async function installPrograms(context: RebuildContext, programs: readonly SnapshotImage[]): Promise<void> {
  const { host, store, snapshot, print } = context;
  if (context.isLive) {
    const layers = programs.flatMap(({ id }) => store.images.layerPaths(snapshot(), id));
    const files = await Promise.all(layers.map(digestArchive));
    await keepFiles(context, files.flat());
  }
  for (const program of programs) {
    await host.run('Extract the programs', extractBelow(), inputOf(context, program));
    print(`Installed ${program.names.join(', ')} (${formatBytes(program.size)}).`);
  }
}

/** A restore replaces a folder entirely, including what was installed in it before. */
export async function putBackIntoData(context: RebuildContext, select: SelectFiles): Promise<void> {
  const title = 'Put back programs and settings that the backup of their folder lacks';
  const command = extractBelow('--skip-old-files');
  const snapshot = context.snapshot();
  const folders = dataFolders(snapshot).map(({ name }) => name);
  const isInData = (path = ''): boolean => folders.some((folder) => `${path}/`.startsWith(`${folder}/`));
  for (const program of snapshot.images.filter(({ names }) => isInData(names[0])))
    await context.host.run(title, command, inputOf(context, program));
  if (!snapshot.files.some(({ path, kind }) => kind !== 'folder' && isInData(path))) return;
  const addresses = addressesOf(context);
  const files = select(context, await context.open()).map((file) => withNewAddresses(file, addresses));
  for (const folder of folders) {
    // The command expects names that start with "./", as in a program's archive.
    const own = files
      .filter(({ path }) => path.startsWith(`${folder}/`))
      .map((file) => ({ ...file, path: `/.${file.path}` }));
    if (own.length === 0) continue;
    const bytes = Buffer.concat([Buffer.from(`${folder}\n`), await archiveOf(own)]);
    await context.host.run(title, command, { bytes });
  }
}
