/** The `borg` format: a Borg 1 repository, local or over SSH. Listing, checking and restoring are delegated to Borg. */
import { writeFileSync, readFileSync, statSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { z } from 'zod';
import { isFile, isFolder, namesInFolder } from '../../../base/files/file-access.ts';
import {
  createPrivateTemporaryFolder,
  createTemporaryFolder,
  removeAfter,
} from '../../../base/tool/temporary-folder.ts';
import type { BackupContext } from '../../core/context.ts';
import type { JointAnswers } from '../../core/joint-read.ts';
import { FILES } from '../../contents/content.ts';
import { isDated, seriesPattern } from '../../names/series.ts';
import { backupFailed, FaultError } from '../../core/fault.ts';
import type { RepositoryRestorePoint, RepositoryFormat } from '../format.ts';
import {
  localRepositoryPath,
  listSnapshots,
  type OpenedSnapshot,
  type SnapshotWork,
  readSnapshots,
  type SnapshotReader,
} from '../read-snapshots.ts';
import { BORG_2 } from '../unopened-kind.ts';
import { RecentResult } from '../recent-result.ts';
import { BACKUP_SECRET, type BackupSpec, emptyBackupFacts } from '../../core/spec.ts';
import { type CheckVerdict, InconclusiveError } from '../../core/outcome.ts';
import { hostPattern, type HostStay, isSameHost } from '../../names/host-stays.ts';
import { isRepositoryAddress, parseRepositoryAddress } from '../../../../contract/repository-address.ts';
import { withBackend } from '../../sources/repository/with-backend.ts';
import { type RotatedSnapshot, sizeOfFolder, ALL_PARTS, PARTS } from '../read-in-rotation.ts';
import { type BorgListing, listArchive } from './list-archive.ts';
import { type BorgRunner, borgRunner, withoutPlaceholders, type BorgFolders } from './run-borg.ts';
import { lastTransaction, makeShadowRepository } from './shadow-repository.ts';
import { openSelectable } from './selected-pass.ts';
import { parseJson } from '../../../base/platform/attempt.ts';

const MARK = /\/(?:integrity|hints)\.\d+$/u;
/** Borg writes the archive list last, just before the commit segments. */
const LAST_SEGMENTS = 3;
const Archives = z.object({
  archives: z.array(z.object({ id: z.string(), name: z.string(), start: z.string(), hostname: z.string().optional() })),
});
const Repository = Archives.extend({
  repository: z.object({ id: z.string() }),
  encryption: z.object({ mode: z.string() }),
});

interface ArchiveList {
  archives: RepositoryRestorePoint[];
  /** By name. An id is a digest of the archive's content. */
  ids: ReadonlyMap<string, string>;
  /** It is random, but not encrypted. */
  repositoryId: string;
  isEncrypted: boolean;
}

const listings = new RecentResult<BorgListing>();
/** A listing is only kept for a short time, and most callers need nothing else of it. */
const sizes = new Map<string, number>();
const ARCHIVE_LISTS: JointAnswers<ArchiveList> = new WeakMap();

export const borg: RepositoryFormat = {
  title: () => 'Borg archive',
  marks: {
    folder: MARK,
    likeness: (names) => (names.some((name) => /^(?:config|data\/\d+\/\d+)$/u.test(name)) ? 'sure' : 'chance'),
  },
  content: FILES,
  stockCommands: ({ input, copy, folder }) => [
    {
      cwd: folder,
      run: [
        'borg',
        'extract',
        `${isAbsolute(input.file) || isRepositoryAddress(input.file) ? '' : '../'}${input.file}::${copy}`,
      ],
    },
  ],
  mayHavePassword: true,
  repository: {
    title: 'Borg repository',
    isAlwaysEncrypted: false,
    marksIn: (path) =>
      isFolder(`${path}/data`) && isFile(`${path}/config`)
        ? namesInFolder(path)
            .map((name) => `${path}/${name}`)
            .filter((file) => MARK.test(file))
        : [],
    indexOf(paths) {
      const segmentOf = (path: string): number => Number(/\/data\/\d+\/(\d+)$/u.exec(path)?.[1] ?? -1);
      const segments = paths.filter((path) => segmentOf(path) >= 0).toSorted((a, b) => segmentOf(a) - segmentOf(b));
      return [...paths.filter((path) => segmentOf(path) < 0), ...segments.slice(-LAST_SEGMENTS)];
    },
    copies: (spec, context) => withBorg(spec, context, listSnapshots),
    read: (task) => withBorg(task.spec, task.context, (spec, reader) => readSnapshots({ ...task, spec }, reader)),
  },
};

async function withBorg<T>(spec: BackupSpec, context: BackupContext, work: SnapshotWork<T>): Promise<T | CheckVerdict> {
  const at = localRepositoryPath(spec, 'Borg repository', context);
  const address = parseRepositoryAddress(spec.at);
  if (address === null && isFolder(join(at, 'config'))) throw new InconclusiveError('unsupported', BORG_2.advice);
  if (address === null && !isFile(join(at, 'config')))
    return backupFailed(
      'missing',
      `No Borg repository was found at ${at}: the config file is missing.`,
      emptyBackupFacts(spec, at),
    );
  // Each reader has its own home folder, so parallel steps do not compete for the lock of Borg's cache.
  return removeAfter(createPrivateTemporaryFolder(context.scratchDir, 4096), (hidden) =>
    removeAfter(createTemporaryFolder(context.scratchDir), async (home) => {
      if (address === null) return work({ ...spec, at }, await localReader(at, { home, hidden }, context));
      return withBackend(spec, address, context, (backend) => {
        const run = borgRunner(spec.at, { home, hidden }, context, backend);
        return work(
          spec,
          archiveReader(run, spec.at, home, context, () => listArchives(run, context)),
        );
      });
    }),
  );
}

/** Returns the argument that names an archive to Borg. */
const locate = ({ name }: RepositoryRestorePoint): string => `::${withoutPlaceholders(name)}`;

/** It has no `check`, because `borg check` locks out every other process and writes to the repository. */
function archiveReader(
  run: BorgRunner,
  at: string,
  home: string,
  { hosts, joint, passwordSecret, secrets }: BackupContext,
  list: () => Promise<ArchiveList>,
  checkParts?: RotatedSnapshot['checkParts'],
): SnapshotReader {
  let listed: ArchiveList | undefined;
  const keyOf = ({ name }: RepositoryRestorePoint): string => `${at} ${listed?.ids.get(name)}`;
  const readSecret = async (): Promise<Buffer> => {
    const key = listed?.isEncrypted === true ? secrets.get(passwordSecret ?? BACKUP_SECRET) : null;
    return Buffer.concat([Buffer.from(listed?.repositoryId ?? ''), key?.bytes() ?? new Uint8Array()]);
  };
  return {
    program: 'borg',
    noun: 'archive',
    intact: 'Borg read and verified every chunk of this archive',
    hosts,
    list: async () => {
      await run.importPaperKey();
      listed = await (joint?.once(ARCHIVE_LISTS, `${passwordSecret} ${at}`, list) ?? list());
      return listed.archives;
    },
    knownSize: (point) => sizes.get(keyOf(point)),
    open: async (point) => {
      const opened = await openArchive(run, home, keyOf(point), { point, program: 'borg', readSecret, checkParts });
      const { rotated, hasChangeTimes } = opened;
      const archive = {
        point: locate(point),
        id: listed?.ids.get(point.name) ?? point.name,
        entries: rotated.entries,
        hasChangeTimes,
      };
      return { ...opened, forTarget: () => ({ program: 'borg', ...archive, ...run.forTarget(at) }) };
    },
  };
}

async function localReader(at: string, folders: BorgFolders, context: BackupContext): Promise<SnapshotReader> {
  const shadow = join(folders.home, 'repository');
  const run = borgRunner(shadow, { ...folders, original: at }, context);
  await makeShadowRepository(at, shadow);
  const indexed = lastTransaction(shadow);
  const listIfComplete = async (): Promise<ArchiveList> => {
    const listed = await listArchives(run, context);
    // If the last segments are missing, Borg silently rolls back to an earlier state.
    if (lastTransaction(shadow) >= indexed) return listed;
    throw new FaultError(
      'the repository is truncated: the last segments in its index are missing or incomplete',
      'cut-off',
    );
  };
  const checkParts = (parts: readonly number[]) => checkSegments(shadow, parts, folders, context);
  return {
    ...archiveReader(run, at, folders.home, context, listIfComplete, checkParts),
    // This stops Borg halfway, which could leave a lock in a remote repository.
    recordedSize: (point) => readRecordedSize(run.print, shadow, locate(point)),
    measure: () => sizeOfFolder(at),
    intact: 'borg check read all segments and found no missing chunks in any archive',
    check: async () => void (await run(['check'])),
  };
}

async function listArchives(run: BorgRunner, { hosts }: BackupContext): Promise<ArchiveList> {
  const { archives, repository, encryption } = Repository.parse(JSON.parse(await run(['list', '--json'])));
  const points = archives.map(({ name, start }) => ({
    name,
    size: 0,
    madeMs: Date.parse(/(?:Z|[+-]\d\d:\d\d)$/u.test(start) ? start : `${start}Z`),
    series: [isDated(name) ? seriesPattern(name) : name.replace(/\d+$/u, '*')],
  }));
  const stays = hosts?.() ?? [];
  return {
    archives: stays.length < 2 ? points : await withHosts(points, run, stays),
    ids: new Map(archives.map(({ name, id }) => [name, id])),
    repositoryId: repository.id,
    isEncrypted: !/^(?:none|authenticated)/u.test(encryption.mode),
  };
}

/** Borg in a container records the container's host name, and the index of a remote repository has none. Then the archive's name decides. */
async function withHosts(
  archives: readonly RepositoryRestorePoint[],
  run: BorgRunner,
  stays: readonly HostStay[],
): Promise<RepositoryRestorePoint[]> {
  const listed = await run(['list', '--json', '--format', '{hostname}']).catch(() => 'null');
  const recorded = new Map(
    Archives.safeParse(JSON.parse(listed)).data?.archives.map(({ name, hostname }) => [name, hostname]),
  );
  return archives.map((archive) => {
    const host = recorded.get(archive.name);
    const isKnown = stays.some(({ name }) => isSameHost(name, host));
    return { ...archive, host: isKnown ? host : (hostPattern(stays).exec(archive.name)?.[0] ?? host) };
  });
}

/** Flags, ACLs and extended attributes are not set on this laptop, where they could make a file impossible to delete. */
async function openArchive(
  run: BorgRunner,
  home: string,
  key: string,
  rotated: Omit<RotatedSnapshot, 'entries' | 'pass'>,
): Promise<OpenedSnapshot & { rotated: RotatedSnapshot; hasChangeTimes: boolean }> {
  const archive = locate(rotated.point);
  const { entries, specials, size, loss, hasChangeTimes } = await listings.of(key, () =>
    listArchive(run.print, archive),
  );
  const selectable = openSelectable({ run, archive, key, home, entries });
  sizes.set(key, size);
  return {
    size,
    loss,
    hasChangeTimes,
    pass: run.passOver(archive),
    selectable,
    rotated: { ...rotated, entries, pass: selectable.pass },
    async restore(target, context) {
      const leftOut = join(home, 'left-out');
      writeFileSync(leftOut, specials.map((path) => `pf:${path}\n`).join(''));
      await run(
        ['extract', '--noflags', '--noacls', '--noxattrs', '--exclude-from', leftOut, archive],
        context,
        target,
      );
    },
  };
}

/** The number of objects in use, by segment. */
const Hints = z.object({ segments: z.record(z.string(), z.number()) });
/** With a time limit, Borg verifies the checksums of the segments that it finds, and does not compare the index. */
const WITHOUT_INDEX = `--max-duration=${2 ** 31}`;

/**
 * Verifies parts of a local Borg repository. Borg cannot select segments, so it gets a shadow that has only those.
 * @param source The shadow that the test reads, so that a concurrent backup changes nothing.
 * @throws FaultError
 */
function checkSegments(
  source: string,
  parts: readonly number[],
  folders: BorgFolders,
  context: BackupContext,
): Promise<void> {
  return removeAfter(createTemporaryFolder(context.scratchDir), async (home) => {
    const shadow = join(home, 'repository');
    const commit = lastTransaction(source);
    const found = new Set<number>();
    await makeShadowRepository(source, shadow, (segment) => {
      found.add(segment);
      return segment >= commit || parts.includes(segment % PARTS);
    });
    const run = borgRunner(shadow, { ...folders, home }, context);
    if (parts.length === PARTS) return void (await run(['check']));
    const hints = Hints.safeParse(parseJson(await run(['debug', 'dump-hints', '::', '-']))).data;
    const used = Object.entries(hints?.segments ?? {}).filter(([, objects]) => objects > 0);
    // Borg's counts can be wrong, so only a full check decides that data is missing.
    if (used.some(([segment]) => !found.has(Number(segment))))
      return checkSegments(source, ALL_PARTS, folders, context);
    if (parts.length === 0) return;
    // The server's own partial check would otherwise decide where this one starts.
    const config = join(shadow, 'config');
    writeFileSync(config, readFileSync(config, 'utf8').replace(/^last_segment_checked\b.*\n/mu, ''));
    await run(['check', '--repository-only', WITHOUT_INDEX]);
  });
}

const ITEMS = ',\n    "_items": [';
const Head = z.record(z.string(), z.unknown());
const Metadata = z.object({ size: z.int(), nfiles: z.int() });
/** A smaller archive is listed about as fast, and its listing has the exact size. */
const MIN_FILES = 10_000;
/** The index has at least this much for each chunk. */
const INDEX_BYTES = 40;

/**
 * Reads the size that Borg 1.2 and later record in an archive's metadata, which precedes the items in its dump. Returns
 * null if the archive should be listed instead. The size includes the archive's own metadata.
 */
export async function readRecordedSize(
  print: BorgRunner['print'],
  repository: string,
  archive: string,
): Promise<number | null> {
  const index = statSync(join(repository, `index.${lastTransaction(repository)}`), { throwIfNoEntry: false });
  if ((index?.size ?? 0) < MIN_FILES * INDEX_BYTES) return null;
  // The listing reports whatever is wrong with the archive.
  const head = await readHead(print(['debug', 'dump-archive', archive, '-'])).catch(() => '');
  const metadata = Metadata.safeParse(Head.safeParse(parseJson(`${head}}`)).data?.['_meta']).data;
  return metadata === undefined || metadata.nfiles < MIN_FILES ? null : metadata.size;
}

async function readHead(dump: AsyncIterable<Buffer>): Promise<string> {
  let text = '';
  for await (const chunk of dump) {
    text += chunk.toString();
    if (text.includes(ITEMS)) break;
  }
  return text.split(ITEMS, 1)[0] ?? '';
}
