/** Runs 7-Zip on an archive. The password is passed on stdin, never on the command line. */
import { toSlashes } from '../../../base/platform/paths.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import type { ToolOutcome } from '../../../base/tool/tool.ts';
import { diskFull, saysDiskFull } from '../../core/laptop-faults.ts';
import type { BackupContext } from '../../core/context.ts';
import { type ProgramRequest, runProgram } from '../../core/run-program.ts';
import { faultTruncated, faultCorrupt, type FoundFault } from '../../core/fault.ts';
import type { PassedEntry } from '../../core/file-pass.ts';
import { InconclusiveError } from '../../core/outcome.ts';

/** On Windows, 7-Zip would use the console code page for the passphrase and file names. */
const IN_UTF8 = process.platform === 'win32' ? ['-sccUTF-8'] : [];
const PROGRAMS = ['7zz', '7z', '7za'];
const HOW_TO_INSTALL =
  process.platform === 'win32'
    ? 'Install 7-Zip, and add its folder to the PATH.'
    : "Install the 7zip package, or add 7zz to the kit's toolbox.";
/** Large enough for a listing of a million files. */
const MAX_LISTED_BYTES = 400 * 1024 * 1024;

/** No file system stores a longer symlink. */
const MAX_TARGET_BYTES = 4096;

export interface Archive {
  type: 'zip' | '7z';
  path: string;
  password: Uint8Array | undefined;
}

export interface ArchiveListing {
  files: number;
  bytes: number;
  /** The first non-empty encrypted file. */
  firstLocked: string | null;
  /** In archive order. */
  entries: PassedEntry[];
}

/**
 * @param command The command and its switches.
 * @param members The members to process. Defaults to all.
 */
export function runSevenZip(
  archive: Archive,
  command: readonly string[],
  context: BackupContext,
  { members = [], ...limits }: Pick<ProgramRequest, 'timeoutMs' | 'takeStdout'> & { members?: string[] } = {},
): Promise<ToolOutcome> {
  const { program, words, line, ...place } = sevenZipCall(archive, command, context);
  return runProgram(context, {
    argv: [program, ...words, ...members],
    ...place,
    stdin: { bytes: line },
    ...limits,
  }).finally(() => line.fill(0));
}

/** `line` contains the password and must be written to stdin. */
export function sevenZipCall(
  { type, path, password }: Archive,
  command: readonly string[],
  context: BackupContext,
): { program: string; words: string[]; cwd: string; env: Record<string, string>; line: Buffer } {
  const program = PROGRAMS.map((name) => findProgramPath(name, context.env)).find((found) => found !== null);
  if (program === undefined)
    throw new InconclusiveError(
      'tool-missing',
      `The backup is a ${type} archive, but 7-Zip is not installed on this laptop. ${HOW_TO_INSTALL}`,
    );
  return {
    program,
    // -spd disables wildcard matching in file names.
    words: [...command, `-t${type}`, '-y', '-bd', '-spd', ...IN_UTF8, '--', path],
    cwd: context.dataDir,
    env: { LC_ALL: 'C.UTF-8' },
    line: Buffer.concat([password ?? Buffer.alloc(0), Buffer.from('\n')]),
  };
}

export async function listArchive(archive: Archive, context: BackupContext): Promise<ArchiveListing | FoundFault> {
  const chunks: Buffer[] = [];
  let length = 0;
  // A restore needs the names unmasked, even if one contains a password.
  const takeStdout = (bytes: Uint8Array): void => {
    length += bytes.length;
    if (length <= MAX_LISTED_BYTES) chunks.push(Buffer.from(bytes));
  };
  const outcome = await runSevenZip(archive, ['l', '-slt'], context, { takeStdout });
  const text = Buffer.concat(chunks).toString().replaceAll('\r\n', '\n');
  if (!outcome.ok) return faultOfSevenZip({ ...outcome, stdout: { text, truncated: false } });
  if (length > MAX_LISTED_BYTES)
    throw new InconclusiveError('unsupported', 'The archive contains too many files to list. Test it with: 7zz t');
  const listing: ArchiveListing = { files: 0, bytes: 0, firstLocked: null, entries: [] };
  // A name can contain other line terminators, such as a carriage return.
  for (const [member] of text.slice(text.indexOf('\n----------\n')).matchAll(/(?<=\n)Path = [^\n]*(?:\n[^\n]+)*/gu)) {
    const entry = readEntry(member);
    const { type, size, name } = entry;
    listing.entries.push(entry);
    if (type !== 'file') continue;
    listing.files += 1;
    listing.bytes += size;
    if (size > 0 && /\nEncrypted = \+/u.test(member)) listing.firstLocked ??= name;
  }
  return listing;
}

function readEntry(member: string): PassedEntry {
  const isFolder = /\n(?:Folder = \+|Attributes = [A-Z]*D)/u.test(member);
  // Some writers, such as Python's zipfile, store permissions without a file type.
  const letter = /\nAttributes = .* ([lbcps])[-r][-w].{7}$/mu.exec(member)?.[1];
  const size = Number(/\nSize = (\d+)/u.exec(member)?.[1] ?? 0);
  const isLink = letter === 'l' && size > 0 && size <= MAX_TARGET_BYTES;
  const otherType = isLink ? 'symlink' : 'special';
  const [, day, time] = /\nModified = (\S+) (\S+)/u.exec(member) ?? [];
  return {
    name: toSlashes(/^Path = ([^\n]*)/u.exec(member)?.[1] ?? ''),
    type: isFolder ? 'folder' : letter === undefined ? 'file' : otherType,
    target: '',
    size,
    stored: size,
    mode: modeOf(member),
    // 7-Zip prints all times with the current local UTC offset.
    mtimeMs: Date.parse(`${day}T${time}Z`) + new Date().getTimezoneOffset() * 60_000,
  };
}

/** As when 7-Zip extracts with the usual umask, only the owner may write, and setuid and setgid are dropped. */
function modeOf(member: string): number | undefined {
  const [, rights] = /\nAttributes = .* [-d0]([-rwxsStT]{9})(?: \w+)?$/mu.exec(member) ?? [];
  if (rights === undefined) return undefined;
  const bits = rights.replace(/[-ST]/gu, '0').replace(/[^0]/gu, '1');
  return Number.parseInt(bits, 2) & 0o755 || undefined;
}

/** The fault never includes file names, because they may be sensitive. Throws InconclusiveError for a local problem. */
export function faultOfSevenZip({ stdout, stderr, stages, how }: ToolOutcome): FoundFault {
  const text = `${stderr.text}\n${/^ERRORS:\s+.*/mu.exec(stdout.text)?.[0] ?? ''}`;
  if (saysDiskFull(text)) throw diskFull();
  if (/Permission denied/iu.test(text))
    throw new InconclusiveError(
      'no-permission',
      'Permission denied for the archive. Grant your account read access, or run as root.',
    );
  if (how !== 'exited' || stages[0]?.exitCode === 8 || /Can't allocate/iu.test(text))
    throw new InconclusiveError('no-memory', '7-Zip was stopped, possibly because it ran out of memory. Try again.');
  if (/Wrong password/iu.test(text))
    return { fault: 'wrong-key', detail: 'the passphrase is incorrect, or the archive is corrupt' };
  if (/Unexpected end/iu.test(text)) return faultTruncated('the archive is truncated: unexpected end of file');
  const found = /CRC Failed|Data Error|Headers Error|Cannot open the file as|Can ?not open the file as/iu.exec(text);
  if (found !== null) return faultCorrupt(`the archive is corrupt: 7-Zip reports "${found[0].replace(/ as$/u, '')}"`);
  throw new InconclusiveError(
    'unsupported',
    /Unsupported Method/iu.test(text)
      ? 'The installed 7-Zip does not support the compression method of this archive. Extract it with the tool that created it.'
      : '7-Zip failed to extract the archive on this laptop. For details, run: 7zz x ARCHIVE',
  );
}
