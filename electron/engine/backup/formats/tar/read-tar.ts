/** Reads a tar archive to its end, through its compression, and notes what only reading shows. */
import { posix } from 'node:path';
import type { BackupContext } from '../../core/context.ts';
import { ByteSource } from '../../layers/byte-source.ts';
import { openContent } from '../../layers/open-content.ts';
import { type CompressionFacts, readOrDescribeFault } from '../../layers/read-compressed.ts';
import type { EntryVisitor } from '../../core/file-pass.ts';
import { faultCutOff, faultDamaged, faultEmpty, type FoundFault, prefixFault } from '../../core/fault.ts';
import { TarFault } from './tar-fault.ts';
import { type Member, readMembers } from './tar-members.ts';

export interface TarReading extends CompressionFacts {
  members: number;
  /** Of regular files: paths without a leading slash, and sizes; the last of a name wins, as at a restore. */
  files: Map<string, number>;
  /** Bytes of sparse files that take no room on a disk. */
  holes: number;
  /** When the newest file was changed; the archive is not older. */
  newestMs: number | null;
  /** Devices and pipes, which no restore of a check makes. */
  specials: string[];
  /** A member that would land outside the folder it is restored into; tar writes none. */
  unsafe: string | null;
  /** Whether the two empty blocks with which an archive ends are there. */
  ended: boolean;
}

/** Takes the content of chosen members; @returns null to pass one over */
export type MemberReader = (name: string, size: number) => ((chunk: Buffer) => void) | null;

/** @param visit is given every member, in place of `read` @throws TarFault, or ContentFault when its compression is damaged or cut off */
export async function readTar(
  path: string,
  context: BackupContext,
  read: MemberReader = () => null,
  visit?: EntryVisitor,
): Promise<TarReading> {
  const opened = await openContent(path, context);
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
  try {
    const { ended } = await readMembers(source, (member) => {
      note(reading, member, links);
      if (visit !== undefined) return visit(member);
      return member.type === 'file' && !member.isSparse ? read(plainName(member.name), member.size) : null;
    });
    return { ...reading, checksummed: opened.checksummed, ended };
  } finally {
    await source.close();
  }
}

export function readTarOrFault(
  path: string,
  context: BackupContext,
  member?: MemberReader,
  visit?: EntryVisitor,
): Promise<TarReading | FoundFault> {
  return orTarFault(context, () => readTar(path, context, member, visit));
}

export async function orTarFault<T>({ signal }: BackupContext, read: () => Promise<T>): Promise<T | FoundFault> {
  try {
    return await readOrDescribeFault(read, signal, 'archive');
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

/** @param links those so far that lead out of the archive */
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
  reading.files.delete(plain); // the last of a name wins
  if (type === 'special') reading.specials.push(name);
  if (type !== 'file') return;
  reading.files.set(plain, size);
  reading.holes += Math.max(0, size - stored);
  if (Number.isFinite(mtimeMs)) reading.newestMs = Math.max(reading.newestMs ?? 0, mtimeMs);
}

/** A leading slash is dropped at a restore, by every tar; `..` is not. */
function isOutside(name: string): boolean {
  return /(?:^|[/\\])\.\.(?:[/\\]|$)|\0/u.test(name);
}

function plainName(name: string): string {
  return name.replace(/^(?:\.?\/)+/u, '');
}
