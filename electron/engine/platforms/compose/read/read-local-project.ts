/** Reads a Compose project from a copy of its files. The user's own environment plays no part. */
import { basename, dirname, join, posix, sep, resolve } from 'node:path';
import { lstatSync, readdirSync, readFileSync, statSync, type Stats } from 'node:fs';
import { EngineError } from '../../../../contract/errors.ts';
import { shellWord } from '../../../../contract/quoting.ts';
import { type SnapshotGap, SNAPSHOT_LIMITS } from '../../../../contract/snapshot.ts';
import { joinWithAnd } from '../../../../contract/wording.ts';
import { settingsOf } from '../../../snapshots/compose-file/compose-model.ts';
import { readDeploymentFile, tryReadDeploymentFile } from '../../../base/files/foreign-yaml.ts';
import { readProjectVariables } from '../../../snapshots/compose-file/env-files.ts';
import { findUnsetVariables } from '../../../snapshots/compose-file/variables.ts';
import { withOverride } from '../../../snapshots/compose-file/override-file.ts';
import type { Reading } from '../../../snapshots/store/source.ts';
import { ConfigFiles } from '../../../snapshots/sources/config-files.ts';
import { assumedDatabase } from '../../../snapshots/sources/read-database.ts';
import { gap } from '../../../snapshots/sources/gaps.ts';
import { assembleReading, type ComposeSettings, expectedServer, isExcludedBy } from './assemble.ts';
import type { Image } from './inspect.ts';
import { type ProjectFiles, readProjectFiles } from './project-files.ts';
import { declaredService, imageNameOf, roleOf, selectProfiles, type Service } from './services.ts';
import { detectApplications } from '../../../applications/detect.ts';
import { engineOfServer } from '../../../databases/registry.ts';
import type { ExpectedServer } from '../../../databases/core/database-reading.ts';
import { otherImageGaps, withOtherImages } from './read-images.ts';
import { compareCodeUnits } from '../../../../contract/compare-code-units.ts';
import { errorCode } from '../../../base/platform/attempt.ts';
import {
  type HostEntry,
  type HostFiles,
  isInside,
  type Listing,
  type Unreadable,
} from '../../../snapshots/sources/host-files.ts';
import { isSecretVariable } from '../../../../contract/secret-names.ts';

export interface LocalCopy {
  /** The main Compose file on this laptop. */
  file: string;
  /** The project's folder on the host. */
  folder: string;
}

export const defaultFolder = (project: string): string => posix.join('/srv', project);

/** @throws EngineError `not-found` or `refused` if the file is not a Compose file. */
export async function openLocalProject({ file, folder }: LocalCopy, settings: ComposeSettings) {
  const read = readDeploymentFile(file);
  const hint =
    'Specify a Compose file, or the address of the host that runs the project, such as ssh://root@shop.example.com.';
  if ('fault' in read) throw new EngineError('not-found', `${file} cannot be read: ${read.fault}.`, { hint });
  const hostFiles = localFiles({ here: dirname(file), there: folder, include: settings.include ?? [] });
  const config = new ConfigFiles(hostFiles);
  const settingsText = tryReadDeploymentFile(join(dirname(file), '.env')) ?? '';
  const listed = (readProjectVariables(Buffer.from(settingsText)).get('COMPOSE_FILE') ?? '')
    .split(':')
    .map((one) => posix.resolve(folder, one));
  const beside = [...new Set(withOverride(file))].map((one) => `${folder}/${basename(one)}`);
  const names = listed.includes(`${folder}/${basename(file)}`) ? listed : beside;
  const location = { project: settings.compose, folder, files: names, envFiles: [] };
  const project = await readProjectFiles(config, location, { shell: new Map(), isExcluded: isExcludedBy(settings) });
  // The user fixes the copy on this laptop.
  const localise = (text: string): string => text.replace(`${folder}/`, () => join(dirname(file), sep));
  const files = { ...project, gaps: project.gaps.map((one) => ({ ...one, text: localise(one.text) })) };
  if (files.model.services.size === 0)
    throw new EngineError('refused', files.gaps[0]?.text ?? `${file} defines no services.`, { hint });
  return { hostFiles, config, files, ...selectProfiles(files, null) };
}

/** @param findImages Returns the images that this laptop's engine has, in the order of their names. */
export async function readLocalProject(
  copy: LocalCopy,
  settings: ComposeSettings,
  findImages: (names: readonly string[]) => Promise<(Image | null)[]>,
): Promise<Reading> {
  const { hostFiles, config, files, profiles, active } = await openLocalProject(copy, settings);
  const names = active.filter((name) => !isExcludedBy(settings)(name)).sort();
  const images = await findImages(names.map((name) => imageNameOf(files, name)));
  const findImage = async (name: string): Promise<Image | null> => (await findImages([name]))[0] ?? null;
  const declared = await Promise.all(
    names.map((name, index) => withOtherImages(declaredService(files, config, name, images[index] ?? null), findImage)),
  );
  const services = declared.map((service) => ({ ...service, ...roleOf(service, declared) }));
  return assembleReading({
    settings,
    measures: false,
    host: null,
    hostFiles,
    config,
    files,
    services,
    idle: [],
    databases: services
      .flatMap((service) => expectedServer(service) ?? [])
      .map((server) => assumedDatabase(withClientDatabases(server, services))),
    networks: [],
    engine_version: '',
    profiles,
    gaps: services.flatMap((service) => [
      ...missingImage(service, settings),
      ...otherImageGaps(service),
      ...unsetVariables(files, service),
    ]),
  });
}

function missingImage(
  { name, image, imageName, definition }: Service,
  { engine = 'docker' }: ComposeSettings,
): SnapshotGap[] {
  if (image !== null) return [];
  const command = definition.isBuilt
    ? `${engine} compose build ${shellWord(name)}`
    : `${engine} pull ${shellWord(imageName)}`;
  return [
    gap(
      'images',
      'fail',
      `The image ${imageName} of ${name} is not on this laptop. Run "${command}", then refresh the snapshot.`,
    ),
  ];
}

/** The official database images do not initialise without these. */
const SERVER_PASSWORD = /^(?:POSTGRES|(?:MYSQL|MARIADB)_ROOT)_PASSWORD$/u;

/** A name without a value under `environment` is optional, because Compose leaves it out if it is not set. */
function unsetVariables({ model, variables }: ProjectFiles, { name }: Service): SnapshotGap[] {
  const parts = model.services.get(name) ?? [];
  const written = JSON.stringify(parts.map(({ value }) => value));
  const passwords = [...settingsOf(parts, 'environment')].filter(([key]) => SERVER_PASSWORD.test(key));
  const texts = [written, ...passwords.map(([, { text }]) => text)];
  const unset = texts.flatMap((text) => findUnsetVariables(text, variables));
  return [...Map.groupBy(unset, (variable) => isSecretVariable(variable.name))].map(([isSecret, group]) => {
    const names = new Set(group.map((variable) => variable.name));
    return gap(
      isSecret ? 'keys' : 'config',
      isSecret || group.some(({ isRequired }) => isRequired) ? 'fail' : 'warn',
      `The service ${name} uses ${joinWithAnd([...names])}, which no file defines. Add production's value to .env next to the Compose file.`,
    );
  });
}

/**
 * Finds the name of a database that the application creates itself, if its server cannot be asked.
 * Only replaces the image's default database, which is named after the engine.
 */
function withClientDatabases(server: ExpectedServer, services: readonly Service[]): ExpectedServer {
  const own = services.find(({ name }) => name === server.id);
  const settings = [...(own?.environment ?? [])];
  const isDefault = server.databases.join() === server.engine && engineOfServer(server).sql !== undefined;
  if (!isDefault || settings.some(([name]) => name.endsWith('_DB'))) return server;
  const urls = services.flatMap(({ environment }) =>
    [...environment.values()].flatMap((value) => URL.parse(value) ?? []),
  );
  const inUrls = urls.filter(({ hostname }) => hostname === server.id).map(({ pathname }) => pathname.slice(1));
  const stated = inUrls.filter((name) => /^[\w-]+$/u.test(name));
  const applications = detectApplications(services.map(({ imageName }) => imageName));
  const names = stated.length > 0 ? stated : applications.flatMap(({ default_database: name }) => name ?? []);
  return names.length === 0 ? server : { ...server, databases: [...new Set(names)] };
}

interface LocalProject {
  /** The project's folder on this laptop, and on the host. */
  here: string;
  there: string;
  /** Paths that are read from the same place on this laptop. */
  include: readonly string[];
}

const OUTSIDE: Unreadable = { fault: 'outside', detail: '' };

/**
 * Presents a copy of a project on this laptop as the files of the host that it is deployed on. Other absolute paths
 * mean files of the host, so this laptop's own are never read in their place. Links are replaced by the files that they
 * point to, and this laptop's user ids by root's.
 */
function localFiles({ here, there, include }: LocalProject): HostFiles {
  const locate = (path: string): string | null => {
    if (isInside(path, there)) return join(here, posix.relative(there, path));
    return include.some((one) => isInside(path, one)) ? resolve(path) : null;
  };
  const list = (path: string, depth: number): Listing => {
    const listing: Listing = { entries: [], isTruncated: false, problem: null };
    const visit = (one: string, local: string, level: number): void => {
      listing.isTruncated ||= listing.entries.length >= SNAPSHOT_LIMITS.files;
      if (listing.isTruncated) return;
      try {
        const state = statSync(local);
        listing.entries.push(entryOf(one, state));
        if (level < depth && state.isDirectory() && (level === 0 || !lstatSync(local).isSymbolicLink()))
          for (const name of readdirSync(local)) visit(`${one}/${name}`, join(local, name), level + 1);
      } catch (thrown) {
        listing.problem = faultOf(thrown);
      }
    };
    const local = locate(path);
    if (local === null) return { ...listing, problem: OUTSIDE };
    visit(path, local, 0);
    return { ...listing, entries: listing.entries.sort((a, b) => compareCodeUnits(a.path, b.path)) };
  };
  return {
    list: async (path, depth) => list(path, depth),
    folders: async (paths) => paths.flatMap((path) => list(path, 0).entries),
    async read(path) {
      const local = locate(path);
      try {
        return local === null ? OUTSIDE : readFileSync(local);
      } catch (thrown) {
        return faultOf(thrown);
      }
    },
    link: async () => OUTSIDE,
    size: async () => null,
    // Data beside a copy of the project is not production's.
    search: async () => [],
  };
}

function entryOf(path: string, state: Stats): HostEntry {
  const kind = state.isDirectory() ? 'folder' : state.isFile() ? 'file' : 'other';
  // Windows reports no execute permission for folders.
  const mode = process.platform === 'win32' ? (kind === 'folder' ? 0o755 : 0o644) : state.mode & 0o777;
  return { path, kind, uid: 0, gid: 0, mode, size: state.size, modifiedMs: state.mtimeMs };
}

function faultOf(thrown: unknown): Unreadable {
  const code = errorCode(thrown);
  return { fault: ['ENOENT', 'ENOTDIR'].includes(code) ? 'missing' : 'failed', detail: code };
}
