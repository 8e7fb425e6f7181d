/** `tar`: an archive of files, as it is or compressed. It is read as a stream, or restored with tar itself into a folder of its own. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { countOf, formatBytes } from '../../../../contract/wording.ts';
import { diskFull, saysDiskFull } from '../../core/laptop-faults.ts';
import type { BackupContext } from '../../core/context.ts';
import { runProgram, mostTellingLine, requireProgram } from '../../core/run-program.ts';
import {
  makeAccessibleToOwner,
  removeRestoredFolder,
  createTemporaryFolder,
} from '../../../base/tool/temporary-folder.ts';
import { openContent } from '../../layers/open-content.ts';
import { queryFolder } from '../../contents/folder-query.ts';
import { levelProven } from '../../core/ladder.ts';
import { ByteSource } from '../../layers/byte-source.ts';
import { feedProgram } from '../../../base/tool/pipe-through.ts';
import { intactByCompression, readOrDescribeFault } from '../../layers/read-compressed.ts';
import { type MemberReader, type TarReading, readTar } from './read-tar.ts';
import { TarFault } from './tar-fault.ts';
import { type BackupInspection, notListed, type FileFormat } from '../format.ts';
import { fileSystemLimit } from '../../core/system-limits.ts';
import { toSlashes } from '../../../base/platform/paths.ts';
import { faultCutOff, faultDamaged, faultEmpty, type FoundFault, prefixFault } from '../../core/fault.ts';
import { ownersInPass } from '../../streamed/file-owners.ts';
import type { EntryVisitor, FilePass } from '../../core/file-pass.ts';
import { FILES } from '../../contents/content.ts';
import { filesInFolder, type RestoredFiles } from '../../core/restored-files.ts';
import { extractTar } from './tar-commands.ts';
import { type RestoredBackup, RestoreFailed } from '../../core/restored.ts';

export const tar: FileFormat = {
  title: () => 'tar archive of files',
  marks: { bytes: /^[^\0].{256}ustar[\0 ]/su },
  content: FILES,
  stockCommands: ({ input, folder }) => [extractTar(input, folder, '--preserve-permissions')],
  inspect: (path, context) => inspect(path, context),
  stream: (path) => async (visit, context, isRepeated) => {
    const inspection = await inspect(path, context, visit);
    if (isRepeated && inspection.listed.ok === false) throw new RestoreFailed(inspection.listed.detail);
    return inspection;
  },

  /** Owners and modes are not taken over, devices and pipes are left out; links stay links and are never followed. */
  async restore(path, context): Promise<RestoredBackup> {
    const folder = createTemporaryFolder(context.scratchDir);
    const stop = (): Promise<void> => removeRestoredFolder(folder);
    try {
      const reading = await readTar(path, context);
      const target = join(folder, 'restored');
      mkdirSync(target, { mode: 0o700 });
      await unpack(path, target, folder, reading, context);
      if (process.getuid?.() !== 0 && context.keepsFiles !== true) makeAccessibleToOwner(target);
      const pass: FilePass<unknown> = (visit) => readTar(path, context, undefined, visit);
      const files = { ...filesInFolder(target), owners: () => ownersInPass(pass, context) };
      compare(files, reading);
      return {
        query: (question) => queryFolder(files, question),
        stop,
        files,
        detail: `${countOf(reading.files.size, 'file', 'files')} with ${formatBytes(bytesOf(reading))} into a folder`,
      };
    } catch (thrown) {
      await stop();
      throw (thrown instanceof RestoreFailed ? fileSystemLimit(thrown.message) : null) ?? thrown;
    }
  },
};

async function inspect(path: string, context: BackupContext, visit?: EntryVisitor): Promise<BackupInspection> {
  const reading = await readTarOrFault(path, context, undefined, visit);
  if ('fault' in reading) return notListed(reading);
  const fault = describeTarFault(reading);
  if (fault !== null) return notListed(fault);
  const size = bytesOf(reading);
  return {
    listed: {
      ...levelProven(
        'reading to the end',
        `${countOf(reading.files.size, 'file', 'files')} with ${formatBytes(size)}, and the empty blocks with which tar ends an archive`,
      ),
      warning: describeIncrement(reading),
    },
    intact: intactByCompression(reading, 'tar has checksums for its headers only'),
    restoredSize: size,
    // data that nobody changes may be older than its backup, so that this is no more than a hint
    facts: {
      files: reading.files.size,
      ...(describeIncrement(reading) === undefined ? {} : { is_increment: true }),
      ...(reading.newestMs === null ? {} : { newest_file: new Date(reading.newestMs).toISOString() }),
      ...(reading.specials.length === 0 ? {} : { left_out: reading.specials.length }),
    },
  };
}

/** A full archive lists its excluded files in the same way, so only a majority of them shows an increment. */
function describeIncrement({ notPacked, files }: TarReading): string | undefined {
  if (notPacked <= files.size) return undefined;
  return `It is an increment: ${countOf(notPacked, 'file that it lists is', 'files that it lists are')} in earlier archives, which were not opened. Prove the full archive with --copy`;
}

async function unpack(
  path: string,
  target: string,
  folder: string,
  { specials }: TarReading,
  context: BackupContext,
): Promise<void> {
  const program = requireProgram('tar', context);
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
  const { content } = await openContent(path, context);
  const words = ['-x', '-f', '-', '-C', toSlashes(target), ...careful];
  if (context.keepsFiles !== true) words.push('--no-same-owner');
  // The tar of Windows would read names in the code page of the console.
  if (!gnu && process.platform === 'win32') words.push('--options', 'hdrcharset=UTF-8');
  if (specials.length > 0) words.push('-X', without);
  const end = await feedProgram(new ByteSource(content), program, words, {
    cwd: folder,
    env: { LC_ALL: 'C', TAR_OPTIONS: '' },
    host: context,
  });
  if (end.exitCode === 0) return;
  if (saysDiskFull(end.words)) throw diskFull();
  throw new RestoreFailed(mostTellingLine(end.words) ?? `tar ended with exit code ${end.exitCode ?? 'unknown'}`);
}

/** What lies there is what the archive lists: a tar that ends with 0 is not asked for more than that. */
function compare({ list }: RestoredFiles, { files }: TarReading): void {
  const found = new Map(list.map((file) => [file.name, file.size]));
  const missing = [...files].find(([name, size]) => found.get(name) !== size);
  if (missing !== undefined)
    throw new RestoreFailed(
      found.has(missing[0])
        ? `${missing[0]} has another size than the archive says`
        : `${missing[0]} is listed, and was not restored`,
    );
}

export async function readTarOrFault(
  path: string,
  context: BackupContext,
  member?: MemberReader,
  visit?: EntryVisitor,
): Promise<TarReading | FoundFault> {
  try {
    return await readOrDescribeFault(() => readTar(path, context, member, visit), context.signal, 'archive');
  } catch (thrown) {
    if (!(thrown instanceof TarFault)) throw thrown;
    return prefixFault(
      `the archive is ${thrown.fault === 'cut-off' ? 'cut off' : 'damaged, or not a tar archive'}`,
      thrown,
    );
  }
}

export function describeTarFault({ members, files, unsafe, ended }: TarReading): FoundFault | null {
  if (unsafe !== null)
    return faultDamaged(
      `its member "${unsafe.slice(0, 80)}" would be written outside the target folder; tar does not create such members by itself`,
    );
  if (members === 0) return faultEmpty('the archive is empty: it has no member');
  if (!ended) return faultCutOff('the archive is cut off: the empty blocks with which tar ends one are missing');
  if (files.size === 0)
    return faultEmpty(
      `the archive contains no file, only ${members} ${members === 1 ? 'folder or link' : 'folders or links'}`,
    );
  return null;
}

function bytesOf({ files, holes }: TarReading): number {
  return [...files.values()].reduce((sum, size) => sum + size, 0) - holes;
}
