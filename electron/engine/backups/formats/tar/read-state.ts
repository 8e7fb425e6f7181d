/** Reads an archive and its predecessors in the chain as one archive with the latest state. */
import type { BackupContext } from '../../core/context.ts';
import type { FoundFault } from '../../core/fault.ts';
import type { EntryVisitor } from '../../core/file-pass.ts';
import { plainPath } from '../../streamed/entry-tree.ts';
import { bytesOfName, nameOfBytes } from '../../transfer/exact-names.ts';
import { brokenLink } from '../chain.ts';
import { describeTarFault, readTarOrFault, type TarReading } from './read-tar.ts';
import type { TarLink } from './tar-chain.ts';
import type { BackupInput } from '../../core/backup-input.ts';

export async function readState(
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
