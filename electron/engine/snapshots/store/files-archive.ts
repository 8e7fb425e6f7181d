/** Converts between configuration files and a tar archive for `tar -x -C /`. */
import { constants } from 'node:fs';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { pack } from 'tar-stream';
import { SnapshotFile } from '../../../contract/snapshot.ts';
import { TarFault } from '../../backups/formats/tar/tar-fault.ts';
import { type Member, readMembers } from '../../backups/formats/tar/tar-members.ts';
import { ByteSource } from '../../backups/layers/byte-source.ts';
import type { ConfigFile } from './source.ts';

const TAR_TYPES = { file: 'file', folder: 'directory', link: 'symlink' } as const;
const KINDS: Partial<Record<Member['type'], ConfigFile['kind']>> = { file: 'file', folder: 'folder', symlink: 'link' };
/** tar-stream silently replaces a larger id with this one. Directory services and user namespaces assign such ids. */
const LARGEST_HEADER_ID = 0o777_777;
const Described = SnapshotFile.omit({ size: true });

export type OwnerNames = Record<'users' | 'groups', ReadonlyMap<number, string>>;

/** @param names With them, tar gives each file to the account of that name on the target. */
export async function archiveOf(files: readonly ConfigFile[], names?: OwnerNames): Promise<Buffer> {
  const tar = pack();
  for (const { path, kind, uid, gid, mode, content } of files) {
    const pax = Math.max(uid, gid) > LARGEST_HEADER_ID ? { pax: { uid: String(uid), gid: String(gid) } } : {};
    const owner = { uid, gid, uname: names?.users.get(uid) ?? '', gname: names?.groups.get(gid) ?? '' };
    // tar-stream replaces a mode of 0 with 644. The type bit prevents that, and is not written.
    const header = { name: path.slice(1), type: TAR_TYPES[kind], ...owner, mode: mode | constants.S_IFREG, ...pax };
    if (kind === 'file') tar.entry(header, Buffer.from(content));
    else tar.entry({ ...header, linkname: Buffer.from(content).toString('utf8') });
  }
  tar.finalize();
  return buffer(tar);
}

/** Returns null if the archive is corrupt, or has a member that `archiveOf` would not write. */
export async function filesOfArchive(archive: Buffer): Promise<ConfigFile[] | null> {
  const members: { file: Omit<ConfigFile, 'content'>; chunks: Buffer[] }[] = [];
  const visit: Parameters<typeof readMembers>[1] = ({ name, type, owner, target, isSparse }) => {
    const file = Described.safeParse({ path: `/${name}`, kind: KINDS[type], ...owner }).data;
    if (file === undefined || isSparse) throw new TarFault('a member is not a configuration file');
    const chunks = file.kind === 'link' ? [Buffer.from(target)] : [];
    members.push({ file, chunks });
    return (chunk) => void chunks.push(Buffer.from(chunk));
  };
  const source = new ByteSource(Readable.from([archive]));
  try {
    const { ended } = await readMembers(source, visit);
    return ended ? members.map(({ file, chunks }) => ({ ...file, content: Buffer.concat(chunks) })) : null;
  } catch (thrown) {
    if (thrown instanceof TarFault) return null;
    throw thrown;
  } finally {
    await source.close();
  }
}
