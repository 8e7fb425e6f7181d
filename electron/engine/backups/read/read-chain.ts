/**
 * Finds, downloads and verifies the earlier backups that an incremental backup depends on. They must be at the same
 * location.
 */
import { lstatSync, realpathSync } from 'node:fs';
import { join, posix } from 'node:path';
import { countOf } from '../../../contract/wording.ts';
import { toSlashes } from '../../base/platform/paths.ts';
import {
  createPrivateTemporaryFolder,
  createTemporaryFolder,
  removeRestoredFolder,
} from '../../base/tool/temporary-folder.ts';
import { findRestorePoints, type FoundRestorePoint } from '../restore-points/find-restore-points.ts';
import type { BackupContext } from '../core/context.ts';
import { faultCorrupt, faultEmpty, type FoundFault } from '../core/fault.ts';
import type { LevelResult } from '../core/ladder.ts';
import { InconclusiveError } from '../core/outcome.ts';
import type { ReadTask } from '../core/reading.ts';
import { withFreeSpace } from '../core/with-free-space.ts';
import { brokenLink, type Chain, type EarlierBackup } from '../formats/chain.ts';
import type { BackupReader } from '../formats/format.ts';
import { detectEncryption } from '../layers/detect-encryption.ts';
import { decryptSealedBackup, intactByEncryption } from '../layers/open-seal.ts';
import { chainName, levelInName, mayBeInChain } from '../names/chain-names.ts';
import { escapePattern, isDated } from '../names/series.ts';
import { DEEPEST } from '../sources/location.ts';
import { judgeFileSums } from './file-sums.ts';
import type { CopyLocation, FetchedBackup } from './taken-copy.ts';

/** Enough for YEAR/MONTH/DAY. */
const MAX_FOLDERS_UP = 3;

export interface VerifiedChain extends Chain<BackupReader> {
  /** True if every earlier backup is covered by a checksum or authenticated encryption. */
  isChecksummed: boolean;
}

/**
 * If the chain is broken, records a failure and does not call `work`.
 * @param work receives null if the backup is standalone
 */
export async function withChain(
  task: ReadTask & { reader: BackupReader; path: string },
  given: CopyLocation,
  work: (chain: VerifiedChain | null) => Promise<void>,
): Promise<void> {
  const { reader, path, context, reading } = task;
  if (reader.findChain === undefined) return work(null);
  const location = followLink(given);
  const top = folderOfChain(location.copy.at);
  const folders: string[] = [];
  let earlier: EarlierFile[] = [];
  const source = {
    name: location.copy.at.slice(top.length + 1),
    isPart: location.isPart,
    async listEarlier() {
      earlier = (await listEarlier(task, location, top)).map((copy) => new EarlierFile(task, location, copy, top));
      return earlier;
    },
    createFolder() {
      const folder = createTemporaryFolder(context.scratchDir);
      folders.push(folder);
      return folder;
    },
  };
  try {
    const chain = await reader.findChain(path, source, context);
    if (chain === null) return await work(null);
    if ('fault' in chain) return reading.fail('listed', 'backup chain', chain);
    const links = chain.dependsOn.flatMap((link) => earlier.filter((one) => one === link));
    let isChecksummed = true;
    for (const link of links) {
      const proof = await link.verify();
      if (proof?.ok === false) return reading.fail('listed', 'backup chain', brokenLink(link, proof));
      isChecksummed &&= proof?.ok === true;
    }
    if (links.length > 0) reading.note({ is_increment: true, depends_on: links.map(({ at }) => at) });
    const note = [describeLinks(links), chain.note ?? ''].join(' ').trim();
    if (note !== '') reading.note({ note });
    await work({ ...chain, isChecksummed });
  } finally {
    await Promise.all([...earlier.map((one) => one.close()), ...folders.map(removeRestoredFolder)]);
  }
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

class EarlierFile implements EarlierBackup {
  readonly at: string;
  readonly name: string;
  readonly isRelated: boolean;
  readonly #task: ReadTask;
  readonly #location: CopyLocation;
  readonly #copy: FoundRestorePoint;
  readonly #folders: string[] = [];
  #opened: Promise<string | FoundFault> | null = null;
  #fetched: FetchedBackup | null = null;
  #seal: LevelResult | null = null;

  constructor(task: ReadTask, location: CopyLocation, copy: FoundRestorePoint, top: string) {
    this.#task = task;
    this.#location = location;
    this.#copy = copy;
    this.at = copy.at;
    this.name = copy.name;
    const [own, tested] = [copy, location.copy].map(({ at, split }) =>
      chainName((split === undefined ? at : `${posix.dirname(at)}/${split.name}`).slice(top.length + 1)),
    );
    this.isRelated = own === tested || own === '' || (tested === '' && levelInName(copy.name) === 0);
  }

  open(): Promise<string | FoundFault> {
    return (this.#opened ??= this.#fetch());
  }

  /**
   * Verifies the file against checksums from the storage location, the check and sidecar files. Returns null if there
   * are none.
   */
  async verify(): Promise<LevelResult | null> {
    const { spec, context } = this.#task;
    if (this.#fetched === null) return null;
    const sums = await judgeFileSums({ sums: spec.sums }, this.#fetched, {}, context);
    const isUnlisted = sums?.ok === false && sums.fault === 'unproven';
    return (isUnlisted ? null : sums) ?? this.#fetched.proof ?? this.#seal;
  }

  async close(): Promise<void> {
    this.#opened = null;
    await Promise.all(this.#folders.splice(0).map(removeRestoredFolder));
  }

  async #fetch(): Promise<string | FoundFault> {
    const { context } = this.#task;
    if (this.#copy.size === 0) return faultEmpty('the file is empty');
    const taken = await this.#location.take(this.#copy);
    if ('outcome' in taken)
      throw new InconclusiveError('archived', `The backup may depend on ${this.name}. ${taken.summary}`);
    const folder = taken.toFetch === 0 ? '' : this.#keep(createTemporaryFolder(context.scratchDir));
    const fetched = await withFreeSpace(context, taken.toFetch, (guarded) => taken.fetch(folder, guarded));
    this.#fetched = fetched;
    return fetched.proof?.ok === false ? fetched.proof : this.#decrypt(fetched.path);
  }

  async #decrypt(path: string): Promise<string | FoundFault> {
    const { spec, context } = this.#task;
    const { cipher } = spec;
    // A raw AEAD file has no signature.
    if (detectEncryption(path) === null && cipher?.answer?.kind !== 'aead') return path;
    if (cipher === undefined)
      throw new InconclusiveError(
        'secret-missing',
        `The backup may depend on ${this.name}, which is encrypted. Provide its key.`,
      );
    const plain = join(this.#keep(createPrivateTemporaryFolder(context.scratchDir, this.#copy.size)), 'backup');
    const opened = await decryptSealedBackup(cipher, path, plain, context);
    this.#seal = intactByEncryption(cipher);
    return opened.ok === false ? faultCorrupt(opened.detail) : plain;
  }

  #keep(folder: string): string {
    this.#folders.push(folder);
    return folder;
  }
}
