/** The `zip` and `7z` formats: optionally encrypted archives, read or extracted by 7-Zip. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { countOf, formatBytes } from '../../../../contract/wording.ts';
import { type BackupContext, requireSecret } from '../../core/context.ts';
import { FILES } from '../../contents/content.ts';
import { restoreIntoFolder } from '../../contents/restore-into-folder.ts';
import { faultEmpty, type FoundFault } from '../../core/fault.ts';
import { type BackupInspection, type FileFormat, notListed } from '../format.ts';
import { levelVerified } from '../../core/levels.ts';
import { BACKUP_SECRET } from '../../core/spec.ts';
import { NeedsExtraction, type EntryVisitor, type PassedEntry } from '../../core/file-pass.ts';
import { NotStreamable, parentOf, plainPath } from '../../streamed/entry-tree.ts';
import { FileListing } from '../../transfer/file-listing.ts';
import { LocalFolder, OWN_ID } from '../../transfer/local-folder.ts';
import { withPlainFile } from '../../commands/stock-command.ts';
import { RestoreFailed } from '../../core/restored.ts';
import { pipeThroughProgram } from '../../../base/tool/pipe-through.ts';
import { ByteSource } from '../../layers/byte-source.ts';
import {
  type Archive,
  type ArchiveListing,
  faultOfSevenZip,
  listArchive,
  runSevenZip,
  sevenZipCall,
} from './seven-zip.ts';

/** A wrong password fails within the first bytes, so a large file does not have to be read in full. */
const PASSWORD_TRY_MS = 3000;

export const zip = archiveFormat('zip', /^PK(?:\x03\x04|\x05\x06)/u);
export const sevenZip = archiveFormat('7z', /^7z\xbc\xaf\x27\x1c/u);

function archiveFormat(type: Archive['type'], bytes: RegExp): FileFormat {
  const archiveAt = (path: string, { secrets, passwordSecret = BACKUP_SECRET }: BackupContext): Archive => ({
    type,
    path,
    password: secrets.get(passwordSecret)?.bytes(),
  });
  return {
    title: () => `${type} archive`,
    marks: { bytes },
    content: FILES,
    stockCommands: (places) => withPlainFile(places, (file) => [{ run: ['7zz', 'x', `-o${places.folder}`, file] }]),
    mayHavePassword: true,
    needsPlainFile: true,
    isArchiveLayer: true,
    tryPassword: (path, context) => tryPassword(archiveAt(path, context), context),
    async preview(path, context) {
      const inspection = await inspectList(archiveAt(path, context), context);
      return inspection.listed.ok === true ? inspection : null;
    },
    async inspect(path, context) {
      const inspection = await inspectList(archiveAt(path, context), context);
      if (inspection.listed.ok === false) return inspection;
      context.progress('reading the backup');
      const outcome = await runSevenZip(archiveAt(path, context), ['t'], context);
      return outcome.ok ? inspection : notListed(faultOfSevenZip(outcome));
    },
    stream(path) {
      let listing: ArchiveListing | FoundFault | null = null;
      return async (visit, context, isRepeated) => {
        const archive = archiveAt(path, context);
        listing ??= await listArchive(archive, context);
        if ('fault' in listing) throw new NeedsExtraction(listing.detail);
        const isRestore = context.keepsFiles === true && !isRepeated;
        if (isRestore && !canRestoreFrom(listing, archive)) throw new NeedsExtraction('The listing is not exact.');
        try {
          await streamSevenZipOutput(archive, listing.entries, visit, context);
        } catch (thrown) {
          if (!isRestore || !(thrown instanceof NotStreamable)) throw thrown;
          const outcome = await runSevenZip(archive, ['t'], context);
          if (outcome.ok) throw new NeedsExtraction(thrown.message);
          return notListed(faultOfSevenZip(outcome));
        }
        return inspectListing(type, listing);
      };
    },
    restore: (path, context) =>
      restoreIntoFolder(context, async (target) => {
        const outcome = await runSevenZip(archiveAt(path, context), ['x', '-snl-', `-o${target}`], context);
        if (outcome.ok) return addSymlinks(archiveAt(path, context), target, context);
        const { detail, fault } = faultOfSevenZip(outcome);
        throw new RestoreFailed(detail, fault);
      }),
  };
}

/** As for tar, symlinks are created last, so that nothing is written through one. */
async function addSymlinks(archive: Archive, target: string, context: BackupContext): Promise<void> {
  const found = await listArchive(archive, context);
  if ('fault' in found) throw new RestoreFailed(found.detail, found.fault);
  if (!found.entries.some(({ type }) => type === 'symlink')) return;
  const listing = new FileListing();
  const visit: EntryVisitor = (entry) => {
    listing.add(entry, 0);
    return null;
  };
  await streamSevenZipOutput(archive, found.entries, visit, context);
  const fault = listing.findFault();
  if (fault !== null) throw new RestoreFailed(fault.detail, fault.fault);
  const links = [...listing.paths]
    .filter(([, { type }]) => type === 'symlink')
    .map(([path, listed]) => ({ path, listed, owner: { uid: OWN_ID, gid: OWN_ID, mode: listed.mode } }));
  for (const { path } of links) mkdirSync(join(target, parentOf(path)), { recursive: true });
  new LocalFolder(target).addStructure(links);
}

/**
 * The listing is text, which loses the bytes of a legacy encoding. 7-Zip also changes unsafe names when it extracts them.
 */
function canRestoreFrom({ entries, firstLocked }: ArchiveListing, { password }: Archive): boolean {
  const isExact = (name: string): boolean => Boolean(plainPath(name)) && !/[\ufffd\p{Co}]/u.test(name);
  const names = new Set(entries.map(({ name }) => name));
  return (firstLocked === null || password !== undefined) && names.size === entries.length && [...names].every(isExact);
}

/** Returns the inspection result that applies if 7-Zip then reads all files without errors. */
async function inspectList(archive: Archive, context: BackupContext): Promise<BackupInspection> {
  const listing = await listArchive(archive, context);
  const isLocked = 'fault' in listing ? listing.fault === 'wrong-key' : listing.firstLocked !== null;
  if (isLocked) requireSecret(context, context.passwordSecret ?? BACKUP_SECRET, 'the archive cannot be decrypted');
  return 'fault' in listing ? notListed(listing) : inspectListing(archive.type, listing);
}

function inspectListing(type: Archive['type'], { files, bytes }: ArchiveListing): BackupInspection {
  if (files === 0) return notListed(faultEmpty('the archive is empty: it contains no files'));
  return {
    listed: levelVerified('reading to the end', `${countOf(files, 'file', 'files')}, ${formatBytes(bytes)}`),
    intact: levelVerified(`${type} checksums`, 'all file checksums match'),
    restoredSize: bytes,
    facts: { files },
  };
}

async function tryPassword(archive: Archive, context: BackupContext): Promise<FoundFault | null> {
  const listing = await listArchive(archive, context);
  if ('fault' in listing) return listing;
  if (listing.firstLocked === null) return null;
  const outcome = await runSevenZip(archive, ['t'], context, {
    members: [listing.firstLocked],
    timeoutMs: PASSWORD_TRY_MS,
  });
  return outcome.ok || outcome.how === 'timed-out' ? null : faultOfSevenZip(outcome);
}

/** An archive stores the target of a symlink as its content. */
async function withTarget(link: PassedEntry, source: ByteSource): Promise<PassedEntry> {
  const rawTarget = Buffer.from((await source.peek(link.size)).subarray(0, link.size));
  return { ...link, size: 0, stored: 0, target: rawTarget.toString(), rawTarget };
}

/** 7-Zip verifies the files of an archive and concatenates them on stdout. Its listing provides the file boundaries. */
async function streamSevenZipOutput(
  archive: Archive,
  entries: readonly PassedEntry[],
  visit: EntryVisitor,
  context: BackupContext,
): Promise<void> {
  const { program, words, line, ...place } = sevenZipCall(archive, ['x', '-so'], context);
  async function* printed(): AsyncGenerator<Buffer> {
    const input = new ByteSource(Readable.from([line]));
    const { exitCode } = yield* pipeThroughProgram(input, program, words, { ...place, host: context });
    if (exitCode !== 0) throw new NotStreamable('7-Zip did not output all files.');
  }
  context.progress('reading all files');
  const source = new ByteSource(printed());
  try {
    for (const entry of entries) {
      const sink = visit(entry.type === 'symlink' ? await withTarget(entry, source) : entry);
      await visit.ready?.();
      for (let at = 0; at < entry.size;) {
        const chunk = await source.next();
        if (chunk === null) throw new NotStreamable('7-Zip output less data than it listed.');
        if (entry.type === 'file') sink?.(chunk.subarray(0, entry.size - at), at);
        await visit.ready?.();
        source.giveBack(chunk.subarray(entry.size - at));
        at += chunk.length;
      }
    }
    if ((await source.next()) !== null) throw new NotStreamable('7-Zip output more data than it listed.');
  } finally {
    await source.close();
    line.fill(0);
  }
}
