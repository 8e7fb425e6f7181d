/** Verifies a local repository with pgBackRest and restores it into a temporary server. */
import { pluralize } from '../../../../contract/wording.ts';
import { basename, dirname, join, relative } from 'node:path';
import { isFolder, listFiles } from '../../../base/files/file-access.ts';
import { ageSeconds } from '../../core/age.ts';
import { postgresLaptopFault } from '../../core/laptop-faults.ts';
import { runAsAccount, makeFolderFor } from '../../contents/postgres/account.ts';
import { restoreJobs } from '../../contents/postgres/scratch-postgres.ts';
import { clientEnv } from '../../contents/postgres/server.ts';
import {
  makeScratchWorkspace,
  runServerProgram,
  type ScratchWorkspace,
  withPrograms,
  writePrivateFile,
} from '../../contents/postgres-files/cluster-programs.ts';
import { startDataFiles, type StartedDataFiles } from '../../contents/postgres-files/start-data-files.ts';
import { findLastCommit } from '../../contents/postgres-files/wal-archive.ts';
import { findWalGap, segmentOf } from '../../contents/postgres-files/wal-names.ts';
import { type BackupContext, requireSecret } from '../../core/context.ts';
import type { RepositoryListing } from '../format.ts';
import { lastErrorLine, runProgram, requireProgram } from '../../core/run-program.ts';
import { levelFailed, levelVerified, type LevelResult } from '../../core/ladder.ts';
import { parsePgBackRestInfo, type RepositoryInfo } from './pgbackrest-info.ts';
import { requirePgBackRestVersion, type CallPgBackRest } from './pgbackrest-version.ts';
import { notListable } from '../read-snapshots.ts';
import { withFreeSpace } from '../../core/with-free-space.ts';
import { backupFailed, faultCorrupt, type FoundFault } from '../../core/fault.ts';
import { InconclusiveError, type Verdict } from '../../core/outcome.ts';
import { RestoreFailed } from '../../core/restored.ts';
import { type BackupSpec, emptyBackupFacts } from '../../core/spec.ts';
import type { BackupFacts } from '../../../../contract/backup-facts.ts';
import { replayArchive, noteRecoverableTime } from '../../contents/postgres-files/replay-archive.ts';
import type { ReadTask } from '../../core/reading.ts';

/** The repository under test, with its pgBackRest command line and working directory. */
interface Repository extends ScratchWorkspace {
  spec: BackupSpec;
  context: BackupContext;
  path: string;
  /** The executable and the options common to all commands. */
  program: readonly string[];
  call: CallPgBackRest;
}

export const readPgBackRest = (task: ReadTask): Promise<Verdict | null> =>
  withRepository(task.spec, task.context, (repository) => readRepository(repository, task));

export const listPgBackRest = (spec: BackupSpec, context: BackupContext): Promise<RepositoryListing | Verdict> =>
  withRepository(spec, context, async (repository) => {
    const info = await askInfo(repository);
    if (!('fault' in info)) return { copies: info.copies.toReversed(), version: info.version };
    await requirePgBackRestVersion(repository.path, repository.call);
    return notListable(spec, info);
  });

/** Runs `work` with a temporary directory for all tool output, and removes it afterwards. */
async function withRepository<T>(
  spec: BackupSpec,
  context: BackupContext,
  work: (repository: Repository) => Promise<T>,
): Promise<T | Verdict> {
  const path = context.resolve(spec.at);
  if (!isFolder(path))
    return backupFailed('missing', `No pgBackRest repository was found at ${path}.`, emptyBackupFacts(spec, path));
  const { account, folder } = makeScratchWorkspace(context);
  try {
    return await work(withProgram({ spec, context, path, account, folder }));
  } finally {
    folder.remove();
  }
}

async function readRepository(repository: Repository, task: ReadTask): Promise<null> {
  const { spec, context, path } = repository;
  const { reading } = task;
  reading.label = `The repository ${basename(path)}`;
  reading.facts.path ??= path;
  const info = await askInfo(repository);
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
  let replayedMs: number | null = null;
  if (reading.wants('intact') && reading.set('intact', await verify(repository, info)) && reading.wants('restored')) {
    replayedMs = await withFreeSpace(context, info.size, (guarded) => {
      const inner = withProgram({ ...repository, context: guarded });
      return replayArchive(task, {
        by: 'pgbackrest restore',
        size: info.size,
        isNewest: info.isNewest,
        start: () => restore(inner, info),
      });
    });
  }
  if (reading.isBroken && !reading.holds('restored')) await requirePgBackRestVersion(path, repository.call);
  await noteRecoverableTime(task, {
    endedMs: info.stopMs,
    copies: info.copies.map(({ madeMs }) => madeMs),
    replayedMs: spec.restore?.target === undefined ? replayedMs : null,
    findLastCommit: () => searchNewestSegments(repository, info),
  });
  return null;
}

/** Returns the WAL file paths, keyed by segment name. */
function listSegments({ path }: Repository, { stanza, archiveId }: RepositoryInfo): Map<string, string> {
  const archive = join(path, 'archive', stanza, archiveId);
  const files = isFolder(archive) ? listFiles(archive) : [];
  return new Map(
    files.flatMap((file) => {
      const segment = segmentOf(basename(file.path));
      return segment === null ? [] : [[segment, file.path] as const];
    }),
  );
}

/** Uses a new temporary directory, because the restore has already removed the repository's. */
async function searchNewestSegments(repository: Repository, info: RepositoryInfo): Promise<number | null> {
  const { context } = repository;
  const place = makeScratchWorkspace(context);
  try {
    const cluster = withPrograms(place, info.major, context);
    const { program } = withProgram({ ...repository, ...place });
    const files = listSegments(repository, info);
    const segments = [...files.keys()].filter((segment) => segment >= (info.wal?.last ?? ''));
    // `archive-get` requires a data directory. `repo-get` decrypts a file but does not decompress it.
    return await findLastCommit(context, cluster, segments, async (segment) => {
      const decrypted = join(place.folder.socketDir, 'decrypted');
      const get = [
        ...program,
        `--stanza=${info.stanza}`,
        'repo-get',
        relative(repository.path, files.get(segment) ?? ''),
      ];
      const outcome = await runServerProgram(context, cluster, ['/bin/sh', '-c', 'exec "$@" >"$0"', decrypted, ...get]);
      return outcome.ok ? decrypted : null;
    });
  } finally {
    place.folder.remove();
  }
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
async function verify(repository: Repository, info: RepositoryInfo): Promise<LevelResult> {
  const { call, context, spec } = repository;
  context.tracker?.begin('intact');
  const isToTheEnd = info.isNewest && spec.restore?.target === undefined;
  const segments = listSegments(repository, info);
  // If the check provides its own config, the repository may be at a different location.
  const isElsewhere = spec.restore?.config !== undefined && segments.size === 0;
  const gap = info.wal === null || isElsewhere ? null : findWalGap(segments.keys(), info.wal, isToTheEnd);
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

async function restore(repository: Repository, info: RepositoryInfo): Promise<StartedDataFiles> {
  const { spec, context, account, folder, program, call } = repository;
  const cluster = withPrograms(repository, info.major, context);
  const target = spec.restore?.target;
  context.progress('restoring into a temporary server');
  const outcome = await call(
    'restore',
    [
      `--pg1-path=${folder.dataDir}`,
      // Without remapping, tablespaces would be restored to their original paths on the source server.
      `--tablespace-map-all=${makeFolderFor(account, join(dirname(folder.dataDir), 'tablespaces'))}`,
      '--archive-mode=off',
      `--process-max=${restoreJobs()}`,
      ...(spec.restore?.set === undefined ? [] : [`--set=${spec.restore.set}`]),
      ...(target === undefined ? [] : ['--type=time', `--target=${target}`, '--target-action=promote']),
    ],
    info.stanza,
  );
  if (!outcome.ok) throw postgresLaptopFault(outcome.stderr.text) ?? new RestoreFailed(lastErrorLine(outcome));
  const archive = {
    fetch: [...program, `--stanza=${info.stanza}`, `--pg1-path=${folder.dataDir}`, '--no-archive-async', 'archive-get'],
    newest: info.walMax,
    target,
    needsNetwork: spec.restore?.config !== undefined,
  };
  return startDataFiles(context, cluster, {
    archive: info.wal === null ? undefined : archive,
    database: spec.database,
  });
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
    age_s: ageSeconds(info.stopMs, now),
    wal_max: info.walMax,
  };
}
