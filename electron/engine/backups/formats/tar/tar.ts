/**
 * The `tar` format: a plain or compressed archive. It is either streamed or extracted with tar into a temporary
 * directory.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { countOf, formatBytes } from '../../../../contract/wording.ts';
import { diskFull, saysDiskFull } from '../../core/laptop-faults.ts';
import type { BackupContext } from '../../core/context.ts';
import { runProgram, findErrorLine, requireProgram } from '../../core/run-program.ts';
import {
  makeAccessibleToOwner,
  removeRestoredFolder,
  createTemporaryFolder,
} from '../../../base/tool/temporary-folder.ts';
import { openContent } from '../../layers/open-content.ts';
import { queryFolder } from '../../contents/folder-query.ts';
import { levelVerified } from '../../core/ladder.ts';
import { ByteSource } from '../../layers/byte-source.ts';
import { feedProgram } from '../../../base/tool/pipe-through.ts';
import { intactByCompression } from '../../layers/read-compressed.ts';
import { moveMembers } from './move-members.ts';
import { readState, type TarState } from './read-state.ts';
import type { TarReading } from './read-tar.ts';
import { findTarChain, type TarLink } from './tar-chain.ts';
import { type BackupInspection, type BackupReader, notListed, type SequentialFormat } from '../format.ts';
import { fileSystemLimit } from '../../core/system-limits.ts';
import { toSlashes } from '../../../base/platform/paths.ts';
import type { FoundFault } from '../../core/fault.ts';
import { ownersInPass } from '../../streamed/file-owners.ts';
import type { EntryVisitor } from '../../core/file-pass.ts';
import { FILES } from '../../contents/content.ts';
import { filesInFolder, type RestoredFiles } from '../../core/restored-files.ts';
import { extractTar } from './tar-commands.ts';
import { type RestoredBackup, RestoreFailed } from '../../core/restored.ts';
import type { BackupInput } from '../../core/backup-input.ts';

export const tar: SequentialFormat = {
  title: () => 'tar archive',
  marks: { bytes: /^[^\0].{256}ustar[\0 ]/su },
  content: FILES,
  stockCommands({ input, earlier, folder }) {
    // With this option, tar also applies the deletions and renames in an incremental archive.
    const incremental = earlier.length === 0 ? [] : ['--listed-incremental=/dev/null'];
    return [...earlier, input].map((one) => extractTar(one, folder, '--preserve-permissions', ...incremental));
  },
  ...readerOf([]),
  isSequential: true,
  async findChain(input, source, context) {
    const chain = await findTarChain(input, source, context);
    if (chain === null || 'fault' in chain) return chain;
    const { links, warning, note } = chain;
    return { dependsOn: links.map(({ backup }) => backup), reader: readerOf(links), warning, note };
  },
};

/** @param links The earlier archives in the chain of an incremental archive. */
function readerOf(links: readonly TarLink[]): BackupReader<BackupInput> {
  return {
    inspect: async (input, context) => inspect(await readState(input, links, context)),
    stream: (input) => async (visit, context, isRepeated) => {
      const inspection = inspect(await readState(input, links, context, visit));
      if (isRepeated && inspection.listed.ok === false) throw new RestoreFailed(inspection.listed.detail);
      return inspection;
    },
    restore: (input, context) => restore(input, links, context),
  };
}

/** Does not preserve owners or modes, and skips devices and FIFOs. Symlinks are restored but never followed. */
async function restore(input: BackupInput, links: readonly TarLink[], context: BackupContext): Promise<RestoredBackup> {
  const folder = createTemporaryFolder(context.scratchDir);
  const stop = (): Promise<void> => removeRestoredFolder(folder);
  const read = async (visit?: EntryVisitor): Promise<TarState> => {
    const state = await readState(input, links, context, visit);
    if ('fault' in state) throw new RestoreFailed(state.detail, state.fault);
    return state;
  };
  try {
    const state = await read();
    const target = join(folder, 'restored');
    const earlier = join(folder, 'earlier');
    await unpack(input, target, folder, state, context);
    for (const link of state.earlier) {
      await unpack(link.input, earlier, folder, link.reading, context);
      moveMembers(earlier, target, link.supplies);
      await removeRestoredFolder(earlier);
    }
    if (process.getuid?.() !== 0 && context.keepsFiles !== true) makeAccessibleToOwner(target);
    const files = { ...filesInFolder(target), owners: () => ownersInPass(read, context) };
    compare(files, state);
    return {
      query: (question) => queryFolder(files, question),
      stop,
      files,
      detail: `${countOf(state.files.size, 'file', 'files')} (${formatBytes(bytesOf(state))}) into a folder`,
    };
  } catch (thrown) {
    await stop();
    throw (thrown instanceof RestoreFailed ? fileSystemLimit(thrown.message) : null) ?? thrown;
  }
}

function inspect(state: TarState | FoundFault): BackupInspection {
  if ('fault' in state) return notListed(state);
  const size = bytesOf(state);
  return {
    listed: levelVerified(
      'reading to the end',
      `${countOf(state.files.size, 'file', 'files')}, ${formatBytes(size)}, end-of-archive marker found`,
    ),
    intact: intactByCompression(state, 'tar checksums cover only the headers'),
    restoredSize: size,
    // `newest_file` is only a hint, because unchanged data can be much older than its backup.
    facts: {
      files: state.files.size,
      ...(state.newestMs === null ? {} : { newest_file: new Date(state.newestMs).toISOString() }),
      ...(state.specials.length === 0 ? {} : { left_out: state.specials.length }),
    },
  };
}

async function unpack(
  input: BackupInput,
  target: string,
  folder: string,
  { specials }: TarReading,
  context: BackupContext,
): Promise<void> {
  const program = requireProgram('tar', context);
  mkdirSync(target, { mode: 0o700 });
  const without = join(folder, 'left-out');
  writeFileSync(without, specials.map((name) => `${name}\n`).join(''));
  context.progress('restoring into a folder');
  const gnu = (await runProgram(context, { argv: [program, '--version'], cwd: folder })).stdout.text.includes(
    'GNU tar',
  );
  const careful = gnu
    ? [
        context.keepsFiles === true ? '--preserve-permissions' : '--no-same-permissions',
        '--no-overwrite-dir',
        '--delay-directory-restore',
        '--anchored',
        '--no-wildcards',
        '--ignore-zeros',
      ]
    : [];
  const { content } = await openContent(input, context);
  const args = ['-x', '-f', '-', '-C', toSlashes(target), ...careful];
  if (context.keepsFiles !== true) args.push('--no-same-owner');
  // On Windows, tar would decode names with the console code page.
  if (!gnu && process.platform === 'win32') args.push('--options', 'hdrcharset=UTF-8');
  if (specials.length > 0) args.push('-X', without);
  const end = await feedProgram(new ByteSource(content), program, args, {
    cwd: folder,
    env: { LC_ALL: 'C', TAR_OPTIONS: '' },
    host: context,
  });
  if (end.exitCode === 0) return;
  if (saysDiskFull(end.words)) throw diskFull();
  throw new RestoreFailed(findErrorLine(end.words) ?? `tar exited with code ${end.exitCode ?? 'unknown'}`);
}

/** Verifies that the extracted files match the archive listing. Beyond that, an exit code of 0 from tar is trusted. */
function compare({ list }: RestoredFiles, { files }: TarReading): void {
  const found = new Map(list.map((file) => [file.name, file.size]));
  const missing = [...files].find(([name, size]) => found.get(name) !== size);
  if (missing !== undefined)
    throw new RestoreFailed(
      found.has(missing[0])
        ? `the size of ${missing[0]} does not match the archive`
        : `${missing[0]} is listed in the archive but was not restored`,
    );
}

function bytesOf({ files, holes }: TarReading): number {
  return Math.max(0, [...files.values()].reduce((sum, size) => sum + size, 0) - holes);
}
