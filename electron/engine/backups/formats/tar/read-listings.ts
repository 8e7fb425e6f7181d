/**
 * Parses the directory listings at the start of a `tar --listed-incremental` archive. They include every file that
 * existed, whether or not it was archived. See "Dumpdir" in the GNU tar manual.
 */
import type { BackupContext } from '../../core/context.ts';
import type { FoundFault } from '../../core/fault.ts';
import { ByteSource } from '../../layers/byte-source.ts';
import { openContent } from '../../layers/open-content.ts';
import { parentOf, plainPath } from '../../streamed/entry-tree.ts';
import { orTarFault } from './read-tar.ts';
import { type Member, readMembers } from './tar-members.ts';
import type { BackupInput } from '../../core/backup-input.ts';

/**
 * In the pax format, only a directory entry shows that the archive is incremental. The search for one stops after this
 * many bytes.
 */
const MAX_SEARCHED_BYTES = 1024 * 1024;

export interface Listings {
  /** The ctime of each directory. Empty for a non-incremental archive. */
  folders: Map<string, number>;
  packed: Set<string>;
  /** Files that were excluded or unchanged since the previous archive. tar marks both the same way. */
  omitted: Set<string>;
  /** Files given on the tar command line. They appear in no listing, and tar silently omits unchanged ones. */
  unlisted: Set<string>;
  /** Directories that were renamed since the previous archive, in order. */
  renames: { from: string; to: string }[];
  /** If set, the listings may be incomplete. */
  fault: FoundFault | null;
}

class EndOfListings extends Error {}

export const noListings = (fault: FoundFault | null = null): Listings => ({
  folders: new Map(),
  packed: new Set(),
  omitted: new Set(),
  unlisted: new Set(),
  renames: [],
  fault,
});

export async function readListings(input: BackupInput, context: BackupContext): Promise<Listings> {
  const listings = noListings();
  let searched = 0;
  const visit = (member: Member): ((chunk: Buffer) => void) | null => {
    const name = plainPath(member.name);
    if (name === null || member.type === 'other') return null;
    if (member.listing !== undefined) {
      listings.folders.set(name, member.changedMs ?? Number.NaN);
      const take = parseListing(name, listings);
      take(Buffer.from(member.listing));
      return take;
    }
    searched += member.isPax && listings.folders.size === 0 ? member.stored + 1024 : 0;
    const isOrdinary = member.type === 'folder' || member.changedMs === undefined || searched > MAX_SEARCHED_BYTES;
    if (isOrdinary || listings.folders.has(parentOf(name))) throw new EndOfListings();
    listings.unlisted.add(name);
    return null;
  };
  listings.fault = await orTarFault(context, async () => {
    const source = new ByteSource((await openContent(input, { ...context, progress: () => {} })).content);
    try {
      await readMembers(source, visit);
    } catch (thrown) {
      if (!(thrown instanceof EndOfListings)) throw thrown;
    } finally {
      await source.close();
    }
    return null;
  });
  return listings;
}

/** Each entry consists of a control code, a name and a NUL byte. */
function parseListing(folder: string, { packed, omitted, renames }: Listings): (chunk: Buffer) => void {
  let rest = Buffer.alloc(0);
  let from = '';
  // An empty name refers to the temporary directory that tar uses to swap two names.
  const renamed = (name: string): string => (name === '' ? '\0' : (plainPath(name) ?? '\0'));
  return (chunk) => {
    rest = Buffer.concat([rest, chunk]);
    for (let end = rest.indexOf(0); end >= 0; end = rest.indexOf(0)) {
      const code = rest.toString('latin1', 0, 1);
      const name = rest.toString('utf8', 1, end);
      rest = rest.subarray(end + 1);
      const path = folder === '' ? name : `${folder}/${name}`;
      if (code === 'Y') packed.add(path);
      if (code === 'N') omitted.add(path);
      if (code === 'R') from = renamed(name);
      if (code === 'T') renames.push({ from, to: renamed(name) });
    }
  };
}
