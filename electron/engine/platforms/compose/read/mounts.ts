/** Sorts what the services mount into configuration, which the snapshot stores, and data, which needs a backup. */
import type { DataItem, SnapshotGap } from '../../../../contract/snapshot.ts';
import { SYSTEM_PATH } from '../../../snapshots/inventory/inventory.ts';
import { isDataFolder } from '../../../snapshots/inventory/recognise.ts';
import { ALL_LEVELS, type ConfigFiles } from '../../../snapshots/sources/config-files.ts';
import { gap, unreadableGap } from '../../../snapshots/sources/gaps.ts';
import { type HostEntry, type HostFiles, isInside, type Listing } from '../../../snapshots/sources/host-files.ts';
import { engineOfFamily, needsDumps } from '../../../databases/registry.ts';
import type { Service, ServiceMount, ServiceRole } from './services.ts';

export type RoledService = Service & ServiceRole;
type Use = ServiceMount & { service: RoledService };

/** `location` is where the content can be read on the host. */
export type FoundData = DataItem & { location: string | null; hasCertificates: boolean };

export interface MountContext {
  host: HostFiles;
  config: ConfigFiles;
  gaps: SnapshotGap[];
  isExcluded: (id: string) => boolean;
  /** True if a copy of the project is read, which lacks the data that production has. */
  isCopy: boolean;
}

/** Parts of the operating system, which monitoring and similar services mount. A new host has its own. */
const HOST_PATH =
  /^\/(?:|boot|etc|home|root|tmp|usr|var|(?:var\/)?run(?:\/(?!secrets).*)?|var\/log(?:\/journal)?|var\/lib(?:\/(?:docker|containers)(?:\/containers|\/volumes)?)?|usr\/(?:s?bin|lib|share\/(?:zoneinfo|ca-certificates))(?:\/.*)?|etc\/(?:hosts|hostname|resolv\.conf|os-release|machine-id|passwd|group|shadow|ssl\/certs(?:\/ca-certificates\.crt)?))$/u;
const CONFIG_TARGET =
  /^\/(?:etc|usr\/local\/etc|run\/secrets|docker-entrypoint[\w.-]*)(?:\/|$)|\/(?:conf(?:ig)?(?:\.d)?|certs?|certificates|ssl|tls|secrets|letsencrypt)$/u;
const CERTIFICATE_TARGET = /cert|ssl|tls|acme|letsencrypt/u;
const DATABASE_FILE = /\.(?:db|sqlite3?|rdb|aof|mdb)$|-wal$|\/PG_VERSION$/u;
export const LOG_FILE = /\.log(?:\.\d+)?$/u;
const DOCUMENT_FILE =
  /\.(?:pdf|docx?|xlsx?|pptx?|od[tspg]|rtf|epub|eml|jpe?g|png|gif|webp|avif|heic|tiff?|mp[34]|m4[av]|mov|mkv|avi|webm|wav|flac|ogg)$/iu;
const SITE_FILE = /\.(?:html?|css|m?js|php)$/iu;
const MAX_CONFIG = { entries: 2_000, bytes: 16 * 1024 ** 2 };

export const isHostPath = (path: string): boolean => SYSTEM_PATH.test(path) || HOST_PATH.test(path);

export async function sortMounts(context: MountContext, services: readonly RoledService[]): Promise<FoundData[]> {
  const uses = services.flatMap((service) => service.mounts.map((mount) => ({ ...mount, service })));
  const volumes = Map.groupBy(
    uses.filter(({ kind }) => kind === 'volume'),
    ({ source, service, target }) => source || service.name + target,
  );
  const binds = Map.groupBy(
    uses.filter(({ kind, source }) => kind === 'bind' && !isHostPath(source)),
    ({ source }) => source,
  );
  context.gaps.push(...uses.flatMap((use) => writtenHomeFolder(context, use)));
  const [inVolumes, bound] = await Promise.all([
    Promise.all([...volumes].map(([name, own]) => describeVolume(context, name, own))),
    Promise.all([...binds].map(([path, own]) => judgeBind(context, path, own))),
  ]);
  const folders = bound.flatMap((one) => (one !== null && 'id' in one ? [one] : []));
  const isCoveredBy = (path: string, outer: FoundData): boolean =>
    isInside(path, outer.name) && !context.isExcluded(outer.id);
  for (const one of bound) {
    if (one === null || 'id' in one) continue;
    // Content that is only served from a data folder, such as uploads, comes back with that folder.
    const isContent = !binds.get(one.path)?.some(({ target }) => CONFIG_TARGET.test(target));
    if (isContent && one.listing.entries[0]?.kind === 'folder' && folders.some((outer) => isCoveredBy(one.path, outer)))
      continue;
    const without = folders.map(({ name }) => name).filter((name) => isInside(name, one.path));
    await context.config.addListing(one.path, one.listing, { without });
  }
  // The backup of a folder also covers the folders in it, except for a database's files, which need a dump.
  const isNested = (inner: FoundData): boolean =>
    inner.files_of === null &&
    !inner.hasCertificates &&
    folders.some((outer) => outer !== inner && isCoveredBy(inner.name, outer));
  return [...inVolumes.flatMap((one) => one ?? []), ...folders.filter((one) => !isNested(one))];
}

/** A file or mail server keeps its data there, but a restore cannot replace the folder on a new host. */
function writtenHomeFolder({ isExcluded }: MountContext, { kind, source, is_read_only, service }: Use): SnapshotGap[] {
  if (kind !== 'bind' || is_read_only || !['/home', '/root'].includes(source) || isExcluded(`folder:${source}`))
    return [];
  const text = `The service ${service.name} can write to ${source}, which a rebuild does not restore. Mount only the folders that hold its data, or exclude "folder:${source}".`;
  return [gap('backups', 'unknown', text, `folder:${source}`)];
}

/** Whether the service is a database server that keeps its files in the mount. */
export function isDatabaseMount({ family, container, environment }: RoledService, target: string): boolean {
  const variable = engineOfFamily(family)?.server.detect.dataVariable ?? '';
  const folder = container?.Config.Env.get(variable) ?? environment.get(variable);
  return isDataFolder(family, target) || (folder !== undefined && isInside(folder, target));
}

const databaseUseOf = (uses: readonly Use[]): Use | undefined =>
  uses.find(({ service, target }) => isDatabaseMount(service, target));

function dataItem(
  kind: 'volume' | 'folder',
  name: string,
  uses: readonly Use[],
  top: HostEntry | undefined,
): FoundData {
  const database = databaseUseOf(uses)?.service;
  const location = uses.find(({ path }) => path !== null)?.path ?? null;
  return {
    id: `${kind}:${name}`,
    kind,
    name,
    // The path of an anonymous volume is random.
    path: uses[0]?.source === '' ? null : location,
    workloads: [...new Set(uses.map(({ service }) => service.name))].sort(),
    owner: top?.kind === 'folder' ? { uid: top.uid, gid: top.gid, mode: top.mode } : null,
    size: null,
    files_of: database !== undefined && needsDumps(database.family) ? database.name : null,
    location,
    hasCertificates:
      database === undefined &&
      uses.some(
        ({ service, target, is_read_only }) =>
          CERTIFICATE_TARGET.test(target) ||
          (service.role === 'proxy' && !is_read_only && /^\/(?:data|config|etc)(?:\/|$)/u.test(target)),
      ),
  };
}

/** Returns null for an anonymous volume that is empty, because images declare many that are never used. */
async function describeVolume(
  { host, isCopy }: MountContext,
  name: string,
  uses: readonly Use[],
): Promise<FoundData | null> {
  const path = uses.find((use) => use.path !== null)?.path ?? null;
  const isAnonymous = uses[0]?.source === '';
  const listing = path === null || isCopy ? null : await host.list(path, isAnonymous ? 1 : 0);
  if (isAnonymous && listing?.problem === null && listing.entries.length === 1) return null;
  return dataItem('volume', name, uses, listing?.entries[0]);
}

/** Returns a data item, configuration to store, or null if there is nothing more to do. */
async function judgeBind(
  context: MountContext,
  path: string,
  uses: readonly Use[],
): Promise<FoundData | { path: string; listing: Listing } | null> {
  const { config, host, gaps, isExcluded, isCopy } = context;
  if (isExcluded(`file:${path}`)) return null;
  const isWritable = uses.some((use) => !use.is_read_only);
  const isConfigTarget = uses.every((use) => use.is_read_only || CONFIG_TARGET.test(use.target));
  const isUnlisted = isCopy && !path.startsWith('/');
  const { real, listing } = isUnlisted
    ? {
        real: path,
        listing: { entries: [], isTruncated: false, problem: { fault: 'outside', detail: '' } } satisfies Listing,
      }
    : await config.follow(path, 0);
  const [top] = listing.entries;
  const asData = (): FoundData => ({
    ...dataItem('folder', real, uses, isCopy ? undefined : top),
    path: real,
    location: real,
  });
  if (listing.problem !== null || top === undefined) {
    const isData = !/\/[^/]+\.[a-z]{2,6}$/u.test(real) && (!isConfigTarget || isExcluded(`folder:${real}`));
    if (isData && !isUnlisted) return asData();
    gaps.push(unreadableGap(real, listing.problem ?? { fault: 'missing', detail: '' }));
    return null;
  }
  if (top.kind === 'file') return judgeFile(context, top, isWritable) ? { path: real, listing } : null;
  if (top.kind !== 'folder') return null;
  if (!isConfigTarget || databaseUseOf(uses) !== undefined || isExcluded(`folder:${real}`)) return asData();
  const content = await host.list(real, ALL_LEVELS);
  const files = content.entries.filter(({ kind }) => kind === 'file');
  const isLarge =
    content.isTruncated ||
    content.entries.length > MAX_CONFIG.entries ||
    files.reduce((sum, { size }) => sum + size, 0) > MAX_CONFIG.bytes;
  const isWrittenTo = files.some((file) => DATABASE_FILE.test(file.path) || (isWritable && LOG_FILE.test(file.path)));
  const isContent = !uses.some(({ target }) => CONFIG_TARGET.test(target)) && holdsDocuments(files);
  return isLarge || isWrittenTo || isContent ? asData() : { path: real, listing: content };
}

/** People add documents on the host, even if the mount is read-only. The images of a static site ship with its pages. */
function holdsDocuments(files: readonly HostEntry[]): boolean {
  const count = (pattern: RegExp): number => files.filter(({ path }) => pattern.test(path)).length;
  return count(SITE_FILE) === 0 && count(DOCUMENT_FILE) > files.length / 2;
}

/** Returns true if the file is configuration. */
function judgeFile({ config, gaps }: MountContext, file: HostEntry, isWritable: boolean): boolean {
  const { path, uid, gid, mode, size } = file;
  if (LOG_FILE.test(path)) {
    // Without the file, the engine would create a folder in its place.
    config.put({ path, kind: 'file', uid, gid, mode, content: new Uint8Array() });
    return false;
  }
  if (!isWritable || (!DATABASE_FILE.test(path) && size <= MAX_CONFIG.bytes)) return true;
  const text = `${path} is data that is mounted as a single file, which a rebuild cannot restore. Mount its folder instead, or exclude "file:${path}".`;
  gaps.push(gap('backups', 'fail', text, `file:${path}`));
  return false;
}
