/** Verifies a local repository with pgBackRest and restores it into a temporary server. */
import { pluralize } from '../../../../contract/wording.ts';
import type { CoveredRange } from '../../../../contract/point-in-time.ts';
import { basename, dirname, join, relative } from 'node:path';
import { isFolder } from '../../../base/files/file-access.ts';
import { timeFacts } from '../../../backups/core/age.ts';
import { postgresLaptopFault } from '../../../backups/core/laptop-faults.ts';
import { runAsAccount, makeFolderFor } from '../../../backups/contents/account.ts';
import { restoreJobs } from '../server/temp-postgres.ts';
import { clientEnv, type PostgresCluster } from '../server/server.ts';
import { makeTempWorkspace, type TempWorkspace, writePrivateFile } from '../replay/cluster-programs.ts';
import { startDataFiles } from '../replay/start-data-files.ts';
import { readCoverage } from '../replay/read-coverage.ts';
import type { TimeLimit } from '../replay/covered-ranges.ts';
import { factsOfPath, findRecoveryPath, lastSegmentOf, plainPath, type RecoveryPath } from '../replay/recovery-path.ts';
import { withStopPosition } from '../replay/stop-position.ts';
import { cannotReach, notCovered, type RecoveryTarget, requireTarget, timeLimitOf } from '../replay/recovery-target.ts';
import { fetchFromFolder, listWalFolder, neededWal, type WalPaths } from '../replay/wal-folder.ts';
import { WalReader } from '../replay/wal-reader.ts';
import { findWalGap } from '../replay/wal-names.ts';
import { type BackupContext, requireSecret } from '../../../backups/core/context.ts';
import type { RepositoryListing } from '../../../backups/formats/format.ts';
import { lastErrorLine, runProgram, requireProgram } from '../../../backups/core/run-program.ts';
import { levelFailed, levelVerified, type LevelResult } from '../../../backups/core/levels.ts';
import { parsePgBackRestInfo, type RepositoryInfo } from './pgbackrest-info.ts';
import { requirePgBackRestVersion, type CallPgBackRest } from './pgbackrest-version.ts';
import { notListable } from '../../../backups/formats/read-snapshots.ts';
import { withFreeSpace } from '../../../backups/core/with-free-space.ts';
import { backupFailed, faultCorrupt, type FoundFault } from '../../../backups/core/fault.ts';
import { InconclusiveError, type CheckVerdict } from '../../../backups/core/outcome.ts';
import { RestoreFailed } from '../../../backups/core/restored.ts';
import { type BackupSpec, emptyBackupFacts } from '../../../backups/core/spec.ts';
import type { BackupFacts } from '../../../../contract/backup-facts.ts';
import { type Replay, replayArchive, noteRecoverableTime } from '../replay/replay-archive.ts';
import type { ReadTask } from '../../../backups/core/reading.ts';
import type { WalArchive } from '../replay/run-recovery.ts';

/** The repository under test, with its pgBackRest command line and working directory. */
interface Repository extends TempWorkspace {
  spec: BackupSpec;
  context: BackupContext;
  path: string;
  /** The executable and the options common to all commands. */
  program: readonly string[];
  call: CallPgBackRest;
}

export const readPgBackRest = (task: ReadTask): Promise<CheckVerdict | null> =>
  withRepository(task.spec, task.context, (repository) => readRepository(repository, task));

export const listPgBackRest = (spec: BackupSpec, context: BackupContext): Promise<RepositoryListing | CheckVerdict> =>
  withRepository(spec, context, async (repository) => {
    const info = await askInfo(repository);
    if (!('fault' in info)) {
      const coverage = spec.wantsCoverage === true ? await findCoverage(repository, info) : undefined;
      return { copies: info.copies.toReversed(), version: info.version, coverage };
    }
    await requirePgBackRestVersion(repository.path, repository.call);
    return notListable(spec, info);
  });

/** Runs `work` with a temporary directory for all tool output, and removes it afterwards. */
async function withRepository<T>(
  spec: BackupSpec,
  context: BackupContext,
  work: (repository: Repository) => Promise<T>,
): Promise<T | CheckVerdict> {
  const path = context.resolve(spec.at);
  if (!isFolder(path))
    return backupFailed('missing', `No pgBackRest repository was found at ${path}.`, emptyBackupFacts(spec, path));
  const { account, folder } = makeTempWorkspace(context);
  try {
    return await work(withProgram({ spec, context, path, account, folder }));
  } finally {
    folder.remove();
  }
}

async function readRepository(repository: Repository, task: ReadTask): Promise<null> {
  const { context, path } = repository;
  const { reading } = task;
  reading.label = `The repository ${basename(path)}`;
  reading.facts.path ??= path;
  const { info, target } = await selectBackup(repository);
  if ('fault' in info) {
    reading.set('seen', levelFailed('pgbackrest info', info));
    await requirePgBackRestVersion(path, repository.call);
    return null;
  }
  reading.label = `The ${info.type} backup ${info.label}`;
  reading.note(factsOfBackup(info, context.clock.now()));
  reading.set(
    'seen',
    levelVerified('pgbackrest info', `${pluralize(info.backups, 'backup', 'backups')}, latest ${info.label}`),
  );
  const detail = `${info.type} backup ${info.label} of PostgreSQL ${info.version}, WAL up to ${info.walMax ?? 'none'}`;
  reading.set('listed', levelVerified('pgbackrest info', detail));
  const recoveryPath = await findPath(repository, info, target);
  reading.note(factsOfPath(recoveryPath, info.wal?.first, info.walMax));
  const isIntact = reading.wants('intact') && reading.set('intact', await verify(repository, info, recoveryPath));
  let replayed: Replay | null = null;
  if (isIntact && reading.wants('restored')) {
    replayed = await withFreeSpace(context, info.size, (guarded) => {
      const inner = withProgram({ ...repository, context: guarded });
      return replayArchive(task, {
        by: 'pgbackrest restore',
        size: info.size,
        isNewest: info.isNewest,
        endedMs: info.stopMs,
        path: recoveryPath,
        start: () =>
          startDataFiles(guarded, {
            major: info.major,
            database: repository.spec.database,
            write: (cluster) => restore(inner, cluster, info, recoveryPath),
          }),
      });
    });
  }
  if (reading.isBroken && !reading.holds('restored')) await requirePgBackRestVersion(path, repository.call);
  await noteRecoverableTime(task, {
    endedMs: info.stopMs,
    copies: info.copies.map(({ madeMs }) => madeMs),
    replayed,
    findEnd: () =>
      withWalReader(repository, info, (wal) =>
        wal.findEnd(recoveryPath.segments.filter((one) => one >= (info.wal?.last ?? ''))),
      ),
  });
  return null;
}

const listWal = ({ path }: Repository, stanza: string, archiveId: string): WalPaths =>
  listWalFolder(join(path, 'archive', stanza, archiveId));

/** Uses its own temporary directory for the decrypted segments. */
async function withWalReader<T>(
  repository: Repository,
  { stanza, archiveId }: Pick<RepositoryInfo, 'stanza' | 'archiveId'>,
  work: (wal: WalReader) => Promise<T>,
): Promise<T> {
  const { context, path } = repository;
  const { account, folder } = makeTempWorkspace(context);
  try {
    const { program } = withProgram({ ...repository, account, folder });
    const paths = listWal(repository, stanza, archiveId);
    // `archive-get` requires a data directory. `repo-get` decrypts a file but does not decompress it.
    const locate = async (name: string): Promise<string | null> => {
      const stored = paths.get(name) ?? '';
      const decrypted = join(folder.socketDir, 'decrypted');
      await context.fetchFiles?.([stored]);
      const get = [...program, `--stanza=${stanza}`, 'repo-get', relative(path, stored)];
      const argv = runAsAccount(account, ['/bin/sh', '-c', 'exec "$@" >"$0"', decrypted, ...get]);
      return (await runProgram(context, { argv, cwd: folder.base, env: clientEnv(folder) })).ok ? decrypted : null;
    };
    return await work(new WalReader({ names: [...paths.keys()], locate }, context));
  } finally {
    folder.remove();
  }
}

async function findCoverage(repository: Repository, { stanza, bases }: RepositoryInfo): Promise<CoveredRange[]> {
  const ranges: CoveredRange[] = [];
  for (const [archiveId, own] of Map.groupBy(bases, (base) => base.archiveId))
    ranges.push(...(await withWalReader(repository, { stanza, archiveId }, (wal) => readCoverage(wal, own))));
  return ranges;
}

async function findTarget(repository: Repository, info: RepositoryInfo, limit: TimeLimit): Promise<RecoveryTarget> {
  const target = requireTarget(await findCoverage(repository, info), limit, repository.spec.restore?.set);
  const { archiveId } = info.bases.find(({ name }) => name === target.range.copy) ?? info;
  return withWalReader(repository, { stanza: info.stanza, archiveId }, (wal) => withStopPosition(wal, target));
}

async function findPath(repository: Repository, info: RepositoryInfo, target?: RecoveryTarget): Promise<RecoveryPath> {
  const { wal: own, stopMs: endedMs } = info;
  if (own === null) return plainPath([], target);
  return withWalReader(repository, info, (wal) => findRecoveryPath(wal, { endedMs, wal: own }, target));
}

/** If the check provides its own config, the repository may be at a different location. */
const isElsewhere = (repository: Repository, { stanza, archiveId }: RepositoryInfo): boolean =>
  repository.spec.restore?.config !== undefined && listWal(repository, stanza, archiveId).size === 0;

/** Selects the backup for the target time, if there is one. */
async function selectBackup(
  repository: Repository,
): Promise<{ info: RepositoryInfo | FoundFault; target?: RecoveryTarget }> {
  const { spec } = repository;
  const limit = timeLimitOf(spec);
  const info = await askInfo(repository);
  if (limit === undefined || 'fault' in info) return { info };
  const { at } = limit;
  const target = isElsewhere(repository, info) ? { at, range: null } : await findTarget(repository, info, limit);
  const set = target.range?.copy ?? spec.restore?.set ?? info.bases.find(({ endedMs }) => endedMs < at)?.name;
  if (set === undefined || set === info.label) return { info, target };
  return { info: await askInfo({ ...repository, spec: { ...spec, restore: { ...spec.restore, set } } }), target };
}

/** Throws InconclusiveError if the account has no read access. */
async function askInfo({ call, spec, account }: Repository): Promise<RepositoryInfo | FoundFault> {
  const outcome = await call('info', ['--output=json'], spec.stanza);
  // On a permission error, `info` exits with 0 and reports the error as the stanza status.
  if (/Permission denied/u.test(`${outcome.stderr.text}${outcome.stdout.text}`)) {
    throw new InconclusiveError(
      'no-permission',
      `The repository cannot be read${account === null ? '' : ` by the account ${account.name}, which runs the PostgreSQL tools on this laptop`}: ${lastErrorLine(outcome)}.`,
    );
  }
  if (!outcome.ok) return faultCorrupt(`the repository cannot be read: ${lastErrorLine(outcome)}`);
  return parsePgBackRestInfo(outcome.stdout.text, spec);
}

/** `pgbackrest verify` reports problems as text and exits with 0 either way. It ignores gaps in the WAL archive. */
async function verify(
  repository: Repository,
  info: RepositoryInfo,
  { segments, target }: RecoveryPath,
): Promise<LevelResult> {
  const { call, context } = repository;
  context.tracker?.begin('intact');
  const isToTheEnd = info.isNewest && target === undefined;
  const gap = info.wal === null || isElsewhere(repository, info) ? null : findWalGap(segments, info.wal, isToTheEnd);
  if (gap !== null) return levelFailed('the names in the archive', gap);
  context.progress('verifying the repository files');
  const outcome = await call('verify', ['--output=text', '--verbose'], info.stanza);
  if (!outcome.ok)
    return levelFailed(
      'pgbackrest verify',
      faultCorrupt(`the repository cannot be verified: ${lastErrorLine(outcome)}`),
    );
  const text = outcome.stdout.text;
  if (/^status: ok$/mu.test(text) && /total valid files: [1-9]/u.test(text))
    return levelVerified('pgbackrest verify', 'all file and WAL segment checksums match');
  const faults = [...text.matchAll(/(missing|checksum invalid|size invalid|other): ([1-9]\d*)/gu)].map(
    (match) => `${match[2] ?? ''} ${match[1] ?? ''}`,
  );
  return levelFailed(
    'pgbackrest verify',
    faultCorrupt(
      `the repository is corrupt: ${faults.length === 0 ? 'verify did not report status ok' : `files ${faults.join(', ')}`}`,
    ),
  );
}

async function restore(
  repository: Repository,
  cluster: PostgresCluster,
  info: RepositoryInfo,
  path: RecoveryPath,
): Promise<{ archive?: WalArchive }> {
  const { target, timeline } = path;
  const { spec, context, program, call } = repository;
  const { account, folder } = cluster;
  context.progress('restoring into a temporary server');
  const outcome = await call(
    'restore',
    [
      `--pg1-path=${folder.dataDir}`,
      // Without remapping, tablespaces would be restored to their original paths on the source server.
      `--tablespace-map-all=${makeFolderFor(account, join(dirname(folder.dataDir), 'tablespaces'))}`,
      '--archive-mode=off',
      `--process-max=${restoreJobs()}`,
      `--set=${info.label}`,
      // The recovery settings are replaced later, but newer versions validate the timeline here.
      ...(timeline === null ? [] : [`--target-timeline=${timeline}`]),
    ],
    info.stanza,
  );
  if (!outcome.ok) throw postgresLaptopFault(outcome.stderr.text) ?? new RestoreFailed(lastErrorLine(outcome));
  if (target !== undefined && info.wal === null)
    throw notCovered(
      `${cannotReach(target)}: the backup ${info.label} was taken offline and has no WAL. Omit the time.`,
    );
  if (info.wal === null) return {};
  const archive = {
    fetch:
      cluster.image === undefined
        ? [...program, `--stanza=${info.stanza}`, ...fetchOptions(cluster), 'archive-get']
        : await copyWal(repository, cluster, info, info.wal.first),
    names: [...listWal(repository, info.stanza, info.archiveId).keys()],
    newest: lastSegmentOf(path, info.walMax),
    timeline,
    target,
    needsNetwork: spec.restore?.config !== undefined,
  };
  return { archive };
}

const fetchOptions = ({ folder }: PostgresCluster): string[] => [`--pg1-path=${folder.dataDir}`, '--no-archive-async'];

/**
 * A container gets neither the repository nor its passphrase, so the WAL is extracted first.
 * @returns the command that fetches one file
 */
async function copyWal(
  repository: Repository,
  cluster: PostgresCluster,
  info: RepositoryInfo,
  first: string,
): Promise<string[]> {
  if (isElsewhere(repository, info))
    throw new InconclusiveError(
      'unsupported',
      'A container cannot fetch WAL from a remote repository. Test a local copy.',
    );
  const folder = makeFolderFor(cluster.account, join(dirname(cluster.folder.dataDir), 'archive'));
  const names = [...neededWal(listWal(repository, info.stanza, info.archiveId), first).keys()];
  for (const [index, name] of names.entries()) {
    repository.context.progress('reading the WAL', index, names.length, 'items');
    const outcome = await repository.call('archive-get', fetchOptions(cluster), info.stanza, [
      name,
      join(folder, name),
    ]);
    // Recovery reports a corrupt segment if it needs it.
    const fault = postgresLaptopFault(outcome.stderr.text);
    if (fault !== null) throw fault;
  }
  return fetchFromFolder(folder);
}

/** The repository path always overrides the config file, so the local copy is the one that is tested. */
function withProgram(repository: Omit<Repository, 'program' | 'call'>): Repository {
  const { spec, context, path, account, folder } = repository;
  // The passphrase of an encrypted repository is passed in this file, never on the command line.
  const config =
    spec.restore?.config === undefined
      ? writePrivateFile(repository, 'pgbackrest.conf', `[global]\nrepo1-path=${path}\n${cipherLines(spec, context)}`)
      : context.resolve(spec.restore.config);
  const program = [
    requireProgram('pgbackrest', context),
    `--config=${config}`,
    `--repo1-path=${path}`,
    '--log-level-file=off',
    '--log-level-console=error',
    '--log-level-stderr=error',
  ];
  const call: CallPgBackRest = (command, options = [], stanza, parameters = []) =>
    runProgram(context, {
      argv: runAsAccount(account, [
        ...program,
        ...(stanza === undefined ? [] : [`--stanza=${stanza}`]),
        ...options,
        command,
        ...parameters,
      ]),
      cwd: folder.base,
      // Use environment variables, because not every command accepts these as options.
      env: {
        ...clientEnv(folder),
        PGBACKREST_LOCK_PATH: join(folder.socketDir, 'lock'),
        PGBACKREST_SPOOL_PATH: join(folder.socketDir, 'spool'),
      },
    });
  return { ...repository, program, call };
}

/** pgBackRest supports a single passphrase-based cipher. Decryption is left to pgBackRest. */
function cipherLines(spec: BackupSpec, context: BackupContext): string {
  if (spec.cipher === undefined) return '';
  if (spec.cipher.answer?.kind !== 'openssl-enc')
    throw new InconclusiveError(
      'refused',
      'The check specifies the wrong cipher. pgBackRest repositories are encrypted with openssl-enc (aes-256-cbc).',
    );
  const secret = requireSecret(context, spec.cipher.secret, 'the repository cannot be decrypted');
  return `repo1-cipher-type=${spec.cipher.answer.cipher}\nrepo1-cipher-pass=${Buffer.from(secret.bytes()).toString('utf8')}\n`;
}

function factsOfBackup(info: RepositoryInfo, now: number): BackupFacts {
  return {
    stanza: info.stanza,
    label: info.label,
    type: info.type,
    postgres: info.version,
    dumped_from: `PostgreSQL ${info.major}`,
    sha256: null,
    size: info.size,
    backups: info.backups,
    ...timeFacts(info.stopMs, now),
    wal_max: info.walMax,
  };
}
