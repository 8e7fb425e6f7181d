/** Reads what a rebuild has added to a project, so that a snapshot describes the project without it. */
import { isDeepStrictEqual } from 'node:util';
import { entriesAt, parseDocuments, textAt } from '../../../base/files/foreign-yaml.ts';
import { SERVER_ENGINES } from '../../../databases/registry.ts';
import type { HostFiles } from '../../../snapshots/sources/host-files.ts';
import {
  defaultOverrideOf,
  type Hold,
  HOLD_MARK,
  IMAGES_FILE,
  isGenerated,
  listHolds,
  NO_ARCHIVING_FILE,
  ORIGINAL_IMAGE,
  VARIABLES_FILE,
  withoutHolds,
} from '../own-files.ts';
import { type LabelledLocation, labelledLocation, labelOf } from './container-labels.ts';
import type { Container } from './inspect.ts';
import { listMergedEnvFiles } from './shell-variables.ts';

export interface RebuildTraces {
  isRebuilt: boolean;
  holds: Hold[];
  /** The images that could not be loaded under their names, keyed by service. */
  renamed: ReadonlyMap<string, { original: string; loaded: string }>;
  /** The default override file, unless it has content of the project's own. */
  ownOverride: string | null;
  /** The files whose variables are in `VARIABLES_FILE`. */
  mergedEnvFiles: string[];
}

const NONE: RebuildTraces = { isRebuilt: false, holds: [], renamed: new Map(), ownOverride: null, mergedEnvFiles: [] };

export async function readRebuildTraces(host: HostFiles, [latest]: readonly Container[]): Promise<RebuildTraces> {
  const { folder = '/', files = [] } = latest === undefined ? {} : labelledLocation(latest);
  const images = `${folder}/${IMAGES_FILE}`;
  if (folder === '/' || (await host.list(images, 0)).problem !== null) return NONE;
  /** A missing file is empty, and an unreadable one null. */
  const read = async (path: string | null): Promise<string | null> => {
    const content = path === null ? Buffer.of() : await host.read(path);
    if ('fault' in content) return content.fault === 'missing' ? '' : null;
    return content.toString();
  };
  const own = files.filter((path) => !isGenerated(path));
  const override = defaultOverrideOf(folder, own[0] ?? folder);
  const paths = [images, `${folder}/${VARIABLES_FILE}`, override, ...own];
  const [ofImages, ofVariables, ofOverride, ...others] = await Promise.all(paths.map(read));
  const renamed = entriesAt(parseDocuments(ofImages ?? '').documents[0], 'services').flatMap(([service, fields]) => {
    const original = textAt(fields, ORIGINAL_IMAGE);
    return original === undefined ? [] : [[service, { original, loaded: textAt(fields, 'image') ?? '' }] as const];
  });
  return {
    isRebuilt: true,
    holds: listHolds([ofOverride, ...others].join('\n')),
    renamed: new Map(renamed),
    ownOverride: typeof ofOverride === 'string' && withoutHolds(ofOverride) === '' ? override : null,
    mergedEnvFiles: listMergedEnvFiles(ofVariables ?? ''),
  };
}

export function withoutOwnFiles(
  { folder, files, envFiles }: LabelledLocation,
  traces: RebuildTraces,
): LabelledLocation {
  // Without a container, the variables that only a paused service uses could not be recovered again.
  const isPaused = traces.holds.some(({ kind }) => kind === 'service');
  const isMerged = traces.isRebuilt && !isPaused && envFiles.join() === `${folder}/${VARIABLES_FILE}`;
  return {
    folder,
    files: files.filter((path) => !isGenerated(path) && path !== traces.ownOverride),
    envFiles: isMerged ? traces.mergedEnvFiles : envFiles,
  };
}

export function hidingHolds(host: HostFiles): HostFiles {
  return {
    ...host,
    async read(path) {
      const content = await host.read(path);
      if ('fault' in content || !content.includes(HOLD_MARK)) return content;
      // Latin-1 keeps every other byte.
      return Buffer.from(withoutHolds(content.toString('latin1')), 'latin1');
    },
  };
}

/** Returns the arguments that a rebuild has appended to turn archiving off. */
export function pausingArguments(container: Container, { holds }: RebuildTraces): readonly string[] {
  const { folder, files } = labelledLocation(container);
  const isHeld = holds.some(({ kind, service }) => kind === 'archiving' && service === labelOf(container, 'service'));
  if (!isHeld && !files.includes(`${folder}/${NO_ARCHIVING_FILE}`)) return [];
  const known = SERVER_ENGINES.map(({ server }) => server.archiving?.off ?? []);
  return known.find((off) => off.length > 0 && isDeepStrictEqual(container.Config.Cmd.slice(-off.length), off)) ?? [];
}

/** Returns the container as the project's own files would have created it. */
export function withoutOverrides(container: Container, traces: RebuildTraces): Container {
  const { Config } = container;
  const renamed = traces.renamed.get(labelOf(container, 'service'));
  const Image = renamed?.loaded === Config.Image ? renamed.original : Config.Image;
  const Cmd = Config.Cmd.slice(0, Config.Cmd.length - pausingArguments(container, traces).length);
  return { ...container, Config: { ...Config, Image, Cmd } };
}
