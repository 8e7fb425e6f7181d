/** The `tar` format: a plain or compressed archive, or a chain of incremental ones. */
import { countOf, formatBytes, iso } from '../../../../contract/wording.ts';
import { FILES } from '../../contents/content.ts';
import { restoreIntoFolder } from '../../contents/restore-into-folder.ts';
import type { BackupInput } from '../../core/backup-input.ts';
import type { BackupContext } from '../../core/context.ts';
import type { FoundFault } from '../../core/fault.ts';
import type { FilePass, EntryVisitor } from '../../core/file-pass.ts';
import { levelVerified } from '../../core/levels.ts';
import type { FileOwner } from '../../core/restored-files.ts';
import { type RestoredBackup, RestoreFailed } from '../../core/restored.ts';
import { intactByCompression } from '../../layers/read-compressed.ts';
import { hasTooLongPart, plainPath } from '../../streamed/entry-tree.ts';
import type { ListedPath } from '../../transfer/file-listing.ts';
import { FileTransfer } from '../../transfer/file-transfer.ts';
import { LocalFolder, OWN_ID, planLocalFolder } from '../../transfer/local-folder.ts';
import { type BackupInspection, type BackupReader, notListed, type SequentialFormat } from '../format.ts';
import { type TarReading, describeTarFault, readTarOrFault } from './read-tar.ts';
import { findTarChain, type TarLink } from './tar-chain.ts';
import { extractTar } from './tar-commands.ts';
import { bytesOfName, nameOfBytes } from '../../transfer/exact-names.ts';
import { brokenLink } from '../chain.ts';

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
    const { links, ...remarks } = chain;
    return { dependsOn: links.map(({ backup }) => backup), reader: readerOf(links), ...remarks };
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

const ownerInTest = ({ mode }: ListedPath): FileOwner => ({ uid: OWN_ID, gid: OWN_ID, mode: mode & 0o755 });

/** Does not preserve owners, and skips devices and FIFOs. Symlinks are restored but never followed. */
function restore(input: BackupInput, links: readonly TarLink[], context: BackupContext): Promise<RestoredBackup> {
  const pass: FilePass = async (visit) => {
    const state = await readState(input, links, context, visit);
    if ('fault' in state) throw new RestoreFailed(state.detail, state.fault);
  };
  return restoreIntoFolder(context, async (target) => {
    const transfer = new FileTransfer(pass, new LocalFolder(target), (path, file) => {
      if (hasTooLongPart(path)) throw new RestoreFailed('a file name is too long');
      return ownerInTest(file);
    });
    try {
      await transfer.read(context);
      await transfer.accept();
      await transfer.settle(planLocalFolder(transfer.listing, ownerInTest), context);
    } finally {
      await transfer.close();
    }
  });
}

function inspect(state: TarReading | FoundFault): BackupInspection {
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
      ...(state.newestMs === null ? {} : { newest_file: iso(state.newestMs) }),
      ...(state.specials.length === 0 ? {} : { left_out: state.specials.length }),
    },
  };
}

function bytesOf({ files, holes }: TarReading): number {
  return Math.max(0, [...files.values()].reduce((sum, size) => sum + size, 0) - holes);
}

/** Reads an archive and its predecessors in the chain as one archive with the latest state. */
async function readState(
  input: BackupInput,
  links: readonly TarLink[],
  context: BackupContext,
  visit?: EntryVisitor,
): Promise<TarReading | FoundFault> {
  const own = await readTarOrFault(input, context, undefined, visit);
  if ('fault' in own) return own;
  const state: TarReading = { ...own, files: links.length === 0 ? own.files : new Map(own.files) };
  let { checksummed } = own;
  for (const link of links) {
    const reading = await readTarOrFault(link.input, context, undefined, visit && onlySupplied(link, visit));
    if ('fault' in reading) return brokenLink(link.backup, reading);
    const fault = describeTarFault(reading);
    if (fault !== null && fault.fault !== 'empty') return brokenLink(link.backup, fault);
    for (const [name, size] of reading.files) {
      const latest = link.supplies.get(plainPath(name) ?? '');
      if (latest !== undefined) state.files.set(latest, size);
    }
    state.holes += reading.holes;
    checksummed &&= reading.checksummed;
    if (reading.newestMs !== null) state.newestMs = Math.max(state.newestMs ?? 0, reading.newestMs);
  }
  return describeTarFault(state) ?? { ...state, checksummed };
}

function onlySupplied({ supplies }: TarLink, visit: EntryVisitor): EntryVisitor {
  const latestName = (name: string): string | undefined => supplies.get(plainPath(name) ?? '');
  const visitSupplied: EntryVisitor = (entry) => {
    const name = entry.type === 'folder' ? undefined : latestName(entry.name);
    if (name === undefined) return null;
    const target = entry.type === 'link' ? latestName(entry.target) : undefined;
    const rawName = entry.rawName && renamedBytes(entry.rawName, name);
    if (target === undefined) return visit({ ...entry, name, rawName });
    return visit({
      ...entry,
      name,
      rawName,
      target,
      rawTarget: entry.rawTarget && renamedBytes(entry.rawTarget, target),
    });
  };
  visitSupplied.ready = visit.ready;
  return visitSupplied;
}

/** The listings are decoded as UTF-8, so each segment that was not renamed gets its bytes back from the member. */
function renamedBytes(raw: Buffer, latest: string): Buffer {
  const segments = nameOfBytes(raw).split('/');
  const exact = new Map(segments.map((segment) => [bytesOfName(segment).toString(), segment]));
  const renamed = latest.split('/').map((segment) => exact.get(segment) ?? segment);
  return bytesOfName(renamed.join('/'));
}
