/** Decompresses and scans a tar archive to the end, and collects its metadata. */
import { posix } from 'node:path';
import type { BackupContext } from '../../core/context.ts';
import { ByteSource } from '../../layers/byte-source.ts';
import { openContent } from '../../layers/open-content.ts';
import { type CompressionFacts, readOrDescribeFault } from '../../layers/read-compressed.ts';
import type { EntryVisitor } from '../../core/file-pass.ts';
import { faultTruncated, faultCorrupt, faultEmpty, type FoundFault, prefixFault } from '../../core/fault.ts';
import { TarFault } from './tar-fault.ts';
import { type Member, readMembers } from './tar-members.ts';
import type { BackupInput } from '../../core/backup-input.ts';

export interface TarReading extends CompressionFacts {
  members: number;
  /** Sizes of regular files, keyed by path without a leading slash. As in a restore, the last duplicate wins. */
  files: Map<string, number>;
  /** Total size of the holes in sparse files, in bytes. */
  holes: number;
  /** The latest mtime of any file, which is a lower bound for the archive's creation time. */
  newestMs: number | null;
  /** Devices and FIFOs, which a restore test never creates. */
  specials: string[];
  /** A member that would be extracted outside the target directory. tar does not write such members. */
  unsafe: string | null;
  /** True if the end-of-archive marker (two zero blocks) is present. */
  ended: boolean;
}

/** Returns a sink for a member's content, or null to skip the member. */
export type MemberReader = (name: string, size: number) => ((chunk: Buffer) => void) | null;

/**
 * Throws TarFault, or ContentFault if the compressed stream is corrupt or truncated.
 * @param visit Called for every member instead of `read`.
 */
export async function readTar(
  input: BackupInput,
  context: BackupContext,
  read: MemberReader = () => null,
  visit?: EntryVisitor,
): Promise<TarReading> {
  const opened = await openContent(input, context);
  const source = new ByteSource(opened.content);
  const reading: TarReading = {
    wrapping: opened.wrapping,
    checksummed: false,
    members: 0,
    files: new Map(),
    holes: 0,
    newestMs: null,
    specials: [],
    unsafe: null,
    ended: false,
  };
  const links = new Set<string>();
  const visitMember: EntryVisitor<Member> = (member) => {
    note(reading, member, links);
    if (visit !== undefined) return visit(member);
    return member.type === 'file' && !member.isSparse ? read(plainName(member.name), member.size) : null;
  };
  visitMember.ready = visit?.ready;
  try {
    const { ended } = await readMembers(source, visitMember);
    return { ...reading, checksummed: opened.checksummed, ended };
  } finally {
    await source.close();
  }
}

export function readTarOrFault(
  input: BackupInput,
  context: BackupContext,
  member?: MemberReader,
  visit?: EntryVisitor,
): Promise<TarReading | FoundFault> {
  return orTarFault(context, () => readTar(input, context, member, visit));
}

export async function orTarFault<T>({ signal }: BackupContext, read: () => Promise<T>): Promise<T | FoundFault> {
  try {
    return await readOrDescribeFault(read, signal, 'archive');
  } catch (thrown) {
    if (!(thrown instanceof TarFault)) throw thrown;
    return prefixFault(
      `the archive is ${thrown.fault === 'cut-off' ? 'truncated' : 'corrupt or not a tar archive'}`,
      thrown,
    );
  }
}

export function describeTarFault({ members, files, unsafe, ended }: TarReading): FoundFault | null {
  if (unsafe !== null)
    return faultCorrupt(
      `the member "${unsafe.slice(0, 80)}" would be extracted outside the target folder; tar does not normally create such members`,
    );
  if (members === 0) return faultEmpty('the archive is empty: it has no members');
  if (!ended) return faultTruncated('the archive is truncated: the end-of-archive marker is missing');
  if (files.size === 0)
    return faultEmpty(
      `the archive contains no files, only ${members} ${members === 1 ? 'folder or link' : 'folders or links'}`,
    );
  return null;
}

/** @param links The symlinks seen so far that point outside the archive. */
function note(reading: TarReading, { name, type, size, stored, target, mtimeMs }: Member, links: Set<string>): void {
  reading.members += 1;
  const plain = plainName(name).replace(/\/+$/u, '');
  const isBelowLink =
    links.size > 0 &&
    plain.split('/').some((_, index, parts) => index > 0 && links.has(parts.slice(0, index).join('/')));
  if (isOutside(name) || (type === 'link' && isOutside(target)) || isBelowLink) reading.unsafe ??= name;
  if (type === 'symlink' && (posix.isAbsolute(target) || posix.join(posix.dirname(plain), target).startsWith('..')))
    links.add(plain);
  else links.delete(plain);
  reading.files.delete(plain); // The last duplicate wins.
  if (type === 'special') reading.specials.push(name);
  if (type !== 'file') return;
  reading.files.set(plain, size);
  reading.holes += Math.max(0, size - stored);
  if (Number.isFinite(mtimeMs)) reading.newestMs = Math.max(reading.newestMs ?? 0, mtimeMs);
}

/** Every tar implementation strips a leading slash on extraction, but not `..`. */
function isOutside(name: string): boolean {
  return /(?:^|[/\\])\.\.(?:[/\\]|$)|\0/u.test(name);
}

function plainName(name: string): string {
  return name.replace(/^(?:\.?\/)+/u, '');
}
