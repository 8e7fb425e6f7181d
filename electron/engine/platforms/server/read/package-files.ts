/** Finds out which files match their package. Only those may be stored unencrypted. */
import { gunzipSync } from 'node:zlib';
import { EngineError } from '../../../../contract/errors.ts';
import { lastWords } from '../../../base/tool/last-words.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { DPKG_FOLDER, type Package, parseDiversions, parseStatus } from '../dpkg/database.ts';
import { type DiskEntry, SLOW_ANSWER } from './disk-listing.ts';

export interface PackageAnswers {
  status: string;
  diversions: string;
  /** The answers to `package_files` and `changed_files`. */
  lists: string;
  changed: string;
  /** See `Layout`. */
  merged: readonly string[];
}

const INFO = `${DPKG_FOLDER}/info/`;

export class PackageFiles {
  readonly packages: Package[];
  readonly #byId: Map<string, Package>;
  readonly #owners = new Map<string, Package>();
  readonly #verified = new Set<string>();
  readonly #modified = new Set<string>();

  constructor({ status, diversions, lists, changed, merged }: PackageAnswers) {
    this.packages = parseStatus(status).filter(({ isInstalled }) => isInstalled);
    this.#byId = new Map(this.packages.map((one) => [one.id, one]));
    const diverted = new Map(parseDiversions(diversions).map((diversion) => [diversion.from, diversion]));
    const real = (path: string): string => (merged.some((link) => path.startsWith(`${link}/`)) ? `/usr${path}` : path);
    const locate = (path: string, owner?: Package): string => {
      const diversion = diverted.get(path);
      return real(diversion === undefined || diversion.by === owner?.name ? path : diversion.to);
    };
    const sections = [...lists.matchAll(/^==> \.\/(.+)\.(list|md5sums) <==$/gmu)];
    for (const [index, section] of sections.entries()) {
      const owner = this.#byId.get(section[1] ?? '');
      if (owner === undefined) continue;
      const paths = lists.slice(section.index, sections[index + 1]?.index).match(/^\/.+/gmu) ?? [];
      if (section[2] === 'list') for (const path of paths) this.#claim(locate(path, owner), owner);
      else for (const path of [...paths, ...owner.conffiles]) this.#verified.add(locate(path, owner));
    }
    const differing = (changed.match(/\/.*/gu) ?? []).flatMap((path) => [real(path), locate(path)]);
    for (const path of differing) if (this.#verified.delete(path)) this.#modified.add(path);
  }

  /** Many packages list the same folder. Its owner must not depend on the order of the lists. */
  #claim(path: string, owner: Package): void {
    const other = this.#owners.get(path);
    const isPreferred = other === undefined || other.isOwn || (owner.id < other.id && !owner.isOwn);
    if (isPreferred) this.#owners.set(path, owner);
  }

  ownerOf(path: string): Package | undefined {
    if (path.startsWith(INFO)) return this.#byId.get(path.slice(INFO.length, path.lastIndexOf('.')));
    return this.#owners.get(path);
  }

  isModified(path: string): boolean {
    return this.#modified.has(path);
  }

  /** A file may have been replaced with a link, or the reverse. */
  isUnchanged({ path, type }: DiskEntry): boolean {
    if (path.startsWith(INFO)) return true;
    return this.#verified.has(path) ? type === 'f' : type === 'l' && !path.startsWith('/etc/');
  }
}

/** Only tells which package lists a path, which is fast. */
export async function readPackageOwners(
  host: ProductionHost,
  merged: readonly string[],
): Promise<Pick<PackageFiles, 'ownerOf'>> {
  return new PackageFiles(await readPackageAnswers(host, merged, false));
}

/** @throws EngineError if the packages cannot be verified */
export async function readPackageAnswers(
  host: ProductionHost,
  merged: readonly string[],
  verifies = true,
): Promise<PackageAnswers> {
  const [status, diversions, lists, changed] = await Promise.all([
    host.ask('read', [`${DPKG_FOLDER}/status`]),
    host.ask('read', [`${DPKG_FOLDER}/diversions`]),
    host.ask('package_files', [], { maxBytes: 64 * 1024 ** 2 }),
    verifies ? host.ask('changed_files', [], SLOW_ANSWER) : { status: 0, stdout: '', stderr: '' },
  ]);
  const isUnverified = /^failed$/mu.test(changed.stdout.toString()) || changed.stderr.includes('error');
  const failed = isUnverified ? changed : [status, lists, changed].find((answer) => answer.status !== 0);
  if (failed !== undefined)
    throw new EngineError(
      'bad',
      `The packages on ${host.address} could not be verified (${lastWords(failed.stderr)}).`,
      {
        hint: 'Run "dpkg --audit" there, and try again when no installation is running.',
      },
    );
  return {
    status: status.stdout.toString(),
    diversions: diversions.stdout.toString(),
    lists: gunzipSync(lists.stdout, { maxOutputLength: 400 * 1024 ** 2 }).toString(),
    changed: changed.stdout.toString(),
    merged,
  };
}
