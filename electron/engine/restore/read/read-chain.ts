/**
 * Finds and verifies the earlier backups that an incremental backup depends on. They must be at the same
 * location.
 */
import { lstatSync, realpathSync } from 'node:fs';
import { posix } from 'node:path';
import { countOf } from '../../../contract/wording.ts';
import { toSlashes } from '../../base/platform/paths.ts';
import { createTemporaryFolder, removeRestoredFolder } from '../../base/tool/temporary-folder.ts';
import { findRestorePoints, type FoundRestorePoint } from '../../detection/restore-points/find-restore-points.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { ReadTask } from '../../backups/core/reading.ts';
import { brokenLink, type Chain, type EarlierBackup } from '../../backups/formats/chain.ts';
import type { BackupReader } from '../../backups/formats/format.ts';
import { chainName, levelInName, mayBeInChain } from '../../backups/names/chain-names.ts';
import { escapePattern, isDated } from '../../backups/names/series.ts';
import { DEEPEST } from '../../backups/sources/location.ts';
import type { CopyLocation } from './taken-backup.ts';
import type { BackupInput } from '../../backups/core/backup-input.ts';
import { EarlierFile } from './earlier-file.ts';
import { EarlierFolder } from './earlier-folder.ts';
import { RejectedFile, type VerifiedStream } from './verified-stream.ts';

/** Enough for YEAR/MONTH/DAY. */
const MAX_FOLDERS_UP = 3;

export interface VerifiedChain extends Chain<BackupReader<BackupInput>> {
  streams: VerifiedStream[];
}

/**
 * If the chain is broken, records a failure and does not call `work`.
 * @param work receives null if the backup is standalone
 */
export async function withChain(
  task: ReadTask & { reader: BackupReader<BackupInput>; input: BackupInput },
  given: CopyLocation,
  work: (chain: VerifiedChain | null) => Promise<void>,
): Promise<void> {
  const { reader, input, context, reading } = task;
  if (reader.findChain === undefined) return work(null);
  const location = followLink(given);
  const top = folderOfChain(location.copy.at);
  const folders: string[] = [];
  let earlier: (EarlierFile | EarlierFolder)[] = [];
  const source = {
    name: location.copy.at.slice(top.length + 1),
    isPart: location.isPart,
    async listEarlier() {
      earlier = (await listEarlier(task, location, top)).map((copy) =>
        copy.folder === undefined
          ? new EarlierFile(task, location, copy, top)
          : new EarlierFolder(context, location, copy, top),
      );
      return earlier;
    },
    createFolder() {
      const folder = createTemporaryFolder(context.scratchDir);
      folders.push(folder);
      return folder;
    },
  };
  try {
    const chain = await reader.findChain(input, source, context);
    if (chain === null) return await work(null);
    if ('fault' in chain) return reading.fail('listed', 'backup chain', chain);
    const links = chain.dependsOn.flatMap((link) => earlier.filter((one) => one === link));
    if (links.length > 0) reading.note({ is_increment: true, depends_on: links.map(({ at }) => at) });
    const note = [describeLinks(links), chain.note ?? ''].join(' ').trim();
    if (note !== '') reading.note({ note });
    const files = links.filter((link) => link instanceof EarlierFile);
    const [attempt] = await Promise.allSettled([
      work({ ...chain, streams: files.flatMap(({ stream }) => stream ?? []) }),
    ]);
    const broken = files.find(({ stream }) => stream?.failure != null);
    if (broken !== undefined) return failLink(task, broken);
    if (attempt.status === 'rejected') throw attempt.reason;
  } finally {
    await Promise.all([...earlier.map((one) => one.close()), ...folders.map(removeRestoredFolder)]);
  }
}

/** A link's checksum, key or connection decides the result, whatever the reader has made of the error. */
function failLink({ reading }: ReadTask, link: EarlierFile): void {
  const thrown = link.stream?.failure?.thrown;
  reading.withdraw('listed');
  if (!(thrown instanceof RejectedFile)) throw thrown;
  reading.fail('listed', 'backup chain', brokenLink(link, thrown.result));
}

/** A git bundle cannot contain LFS objects, so backup jobs store them next to it. */
export function lfsStoreBeside({ copy, place, isPart }: CopyLocation): BackupContext['lfsStore'] {
  const pattern = `${escapePattern(posix.dirname(copy.at))}/*lfs*`;
  const list = async () =>
    (await place.list(pattern, { depth: DEEPEST })).flatMap(({ at, size }) =>
      at === copy.at ? [] : [{ name: at, size }],
    );
  return { isPart, list };
}

function describeLinks([first, ...rest]: readonly EarlierBackup[]): string {
  if (first === undefined) return '';
  const more = rest.length === 0 ? '' : ` and ${countOf(rest.length, 'later incremental', 'later incrementals')}`;
  return `This incremental backup was tested together with ${first.name}${more}.`;
}

/** Resolves a symlink such as latest.tar.gz, whose own name does not identify the series. */
function followLink(location: CopyLocation): CopyLocation {
  const { copy, place, isPart } = location;
  const isLink = place.isLocal && !isPart && lstatSync(copy.at, { throwIfNoEntry: false })?.isSymbolicLink() === true;
  return isLink ? { ...location, copy: { ...copy, at: toSlashes(realpathSync(copy.at)) } } : location;
}

/** A chain can span folders that are named by date or level. */
function folderOfChain(at: string): string {
  let folder = posix.dirname(at);
  for (let up = 0; up < MAX_FOLDERS_UP; up += 1) {
    const name = posix.basename(folder);
    const parent = posix.dirname(folder);
    const isOfChain = chainName(name) === '' && !/^backups?$/iu.test(name);
    if (!isOfChain || /^(?:[^/]*:\/*|\/|\.)$/u.test(parent)) break;
    folder = parent;
  }
  return folder;
}

async function listEarlier(
  { spec }: ReadTask,
  { copy, place }: CopyLocation,
  top: string,
): Promise<FoundRestorePoint[]> {
  const found = new Map<string, FoundRestorePoint>();
  const depth = copy.at.slice(top.length + 1).split('/').length;
  for (let level = 1; level <= depth + 1; level += 1) {
    const { copies, aliases } = await findRestorePoints(`${escapePattern(top)}${'/*'.repeat(level)}`, place, {
      engine: spec.engine,
    });
    for (const one of [...copies, ...aliases]) found.set(one.at, { ...one, name: one.at.slice(top.length + 1) });
  }
  const own = found.get(copy.at) ?? { ...copy, name: copy.at.slice(top.length + 1) };
  // The content of a folder names its predecessor, which may look later if copying has changed the times.
  if (copy.folder !== undefined)
    return [...found.values()]
      .filter(({ at, folder }) => at !== own.at && folder?.engine === spec.engine)
      .toSorted((a, b) => Number(byAge(b, own) < 0) - Number(byAge(a, own) < 0) || byAge(b, a));
  const isCandidate = ({ at, name, folder, split }: FoundRestorePoint): boolean =>
    at !== own.at &&
    folder === undefined &&
    (mayBeInChain(split?.name ?? name) || chainName(name) === chainName(own.name));
  return [...found.values()].filter((one) => isCandidate(one) && byAge(one, own) < 0).toSorted((a, b) => byAge(b, a));
}

/** Copying changes file timestamps, so for undated names the backup level is more reliable. */
function byAge(a: FoundRestorePoint, b: FoundRestorePoint): number {
  const levels = (levelInName(a.name) ?? Number.NaN) - (levelInName(b.name) ?? Number.NaN) || 0;
  const byTime = a.madeMs - b.madeMs || a.mtimeMs - b.mtimeMs;
  const order = isDated(a.name) || isDated(b.name) ? byTime || levels : levels || byTime;
  return order || a.name.localeCompare(b.name, 'en', { numeric: true });
}
