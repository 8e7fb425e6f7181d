/** `pgbackrest`: a repository on this laptop, verified and restored with pgBackRest itself into a scratch server. */
import { chownSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { describeError, EngineError } from '../../../../../contract/errors.ts';
import type { Evidence, ProbeResult } from '../../../../../contract/readiness.ts';
import { isFolder } from '../../../../base/files/file-access.ts';
import { ageSeconds } from '../../../examine/age.ts';
import { postgresLaptopFault } from '../../../examine/laptop-faults.ts';
import { type SystemAccount, serverAccount, runAsAccount, makeFolderFor } from '../../contents/postgres/account.ts';
import {
  makeScratchFolder,
  removeLeftoverScratchFolders,
  type ScratchFolder,
} from '../../contents/postgres/scratch-folder.ts';
import { chooseRestoredDatabase } from '../../contents/postgres/choose-restored-database.ts';
import {
  requirePostgres,
  restoreJobs,
  withinReach,
  connectScratchPostgres,
  type ScratchPostgres,
} from '../../contents/postgres/scratch-postgres.ts';
import { startPostgresServer, clientEnv } from '../../contents/postgres/server.ts';
import {
  type ProbeContext,
  InconclusiveError,
  QueryFailed,
  type BackupProbe,
  requireSecret,
} from '../../../examine/probe.ts';
import { RestoreFailed } from '../../format.ts';
import { lastErrorLine, runProgram, requireProgram } from '../../../examine/run-program.ts';
import { levelFailed, levelProven, ProofLadder, type LevelResult, nothingProven } from '../../levels/ladder.ts';
import { applyMaxAge, judgeRestored, recordRestoreRate, type ProofInProgress } from '../../levels/judge-restored.ts';
import { parsePgBackRestInfo, type RepositoryInfo } from './pgbackrest-info.ts';
import { requirePgBackRestVersion, type CallPgBackRest } from './pgbackrest-version.ts';
import { withFreeSpace } from '../../levels/with-free-space.ts';
import { backupFailed, faultDamaged, type FoundFault } from '../../fault.ts';

/** Replaying a day of write-ahead log takes hours on a laptop. */
const RECOVERY_MS = 6 * 3_600_000;

/** One repository under examination: how pgBackRest is called on it, and where it may work. */
interface Repository extends ProofInProgress {
  path: string;
  account: SystemAccount | null;
  folder: ScratchFolder;
  call: CallPgBackRest;
}

/** Everything that the repository's programs write goes into a scratch folder, which is removed at the end. */
export async function probePgBackRest(probe: BackupProbe, context: ProbeContext): Promise<ProbeResult> {
  const path = context.resolve(probe.at);
  if (!isFolder(path))
    return backupFailed('missing', `There is no pgBackRest repository at ${path}.`, nothingProven(probe, path));
  removeLeftoverScratchFolders(context.scratchDir);
  const account = serverAccount();
  const folder = makeScratchFolder(account, context.scratchDir);
  try {
    const ladder = new ProofLadder(probe.level, context);
    return await proveRepository(withProgram({ probe, context, ladder, evidence: { path }, path, account, folder }));
  } finally {
    folder.remove();
  }
}

/** RPO counts from the newest archived log, which can be recovered to; `max_age` from the backup's own end. */
async function proveRepository(repository: Repository): Promise<ProbeResult> {
  const { probe, context, path, ladder, evidence } = repository;
  const info = await askInfo(repository);
  if ('fault' in info) {
    ladder.set('seen', levelFailed('pgbackrest info', info));
    await requirePgBackRestVersion(path, repository.call);
    return ladder.finding(`The repository ${basename(path)}`, evidence);
  }
  context.observer?.listed?.(info.copies.toReversed());
  const newestMs = newestInstant(info, path);
  Object.assign(evidence, evidenceOf(info, newestMs, context.clock.now()), { dumped_from: `PostgreSQL ${info.major}` });
  ladder.set('seen', levelProven('pgbackrest info', `${info.backups} backups, newest ${info.label}`));
  const detail = `${info.type} backup ${info.label} of PostgreSQL ${info.version}, WAL up to ${info.walMax ?? 'none'}`;
  ladder.set('listed', levelProven('pgbackrest info', detail));
  if (ladder.wants('intact') && ladder.set('intact', await verify(repository, info)) && ladder.wants('restored')) {
    await withFreeSpace(context, info.size, (guarded) =>
      restoreAndJudge(withProgram({ ...repository, context: guarded }), info),
    );
  }
  if (ladder.isBroken && !ladder.holds('restored')) await requirePgBackRestVersion(path, repository.call);
  const name = `The ${info.type} backup ${info.label}`;
  const finding = ladder.finding(name, evidence);
  return applyMaxAge(finding, {
    probe,
    outageMs: context.outageMs,
    name,
    mtimeMs: probe.rpo === undefined ? info.stopMs : newestMs,
    copies: info.copies.map(({ madeMs }) => madeMs),
    now: context.clock.now(),
  });
}

/** @throws InconclusiveError when this account may not read it */
async function askInfo({ call, probe, account }: Repository): Promise<RepositoryInfo | FoundFault> {
  const outcome = await call('info', ['--output=json'], probe.stanza);
  if (!outcome.ok && /Permission denied/u.test(`${outcome.stderr.text}${outcome.stdout.text}`)) {
    throw new InconclusiveError(
      'no-permission',
      `The repository cannot be read${account === null ? '' : ` by the account ${account.name}, under which PostgreSQL's programs run here`}: ${lastErrorLine(outcome)}.`,
    );
  }
  if (!outcome.ok) return faultDamaged(`the repository cannot be read: ${lastErrorLine(outcome)}`);
  return parsePgBackRestInfo(outcome.stdout.text, probe);
}

/** The command reports its findings as text and ends with 0 either way. */
async function verify({ call, context }: Repository, info: RepositoryInfo): Promise<LevelResult> {
  context.observer?.began?.('intact');
  context.progress('verifying every file of the repository');
  const outcome = await call('verify', ['--output=text', '--verbose'], info.stanza);
  if (!outcome.ok)
    return levelFailed(
      'pgbackrest verify',
      faultDamaged(`the repository cannot be verified: ${lastErrorLine(outcome)}`),
    );
  const text = outcome.stdout.text;
  if (/^status: ok$/mu.test(text) && /total valid files: [1-9]/u.test(text))
    return levelProven('pgbackrest verify', 'the checksum of every file and WAL segment is correct');
  const faults = [...text.matchAll(/(missing|checksum invalid|size invalid|other): ([1-9]\d*)/gu)].map(
    (match) => `${match[2] ?? ''} ${match[1] ?? ''}`,
  );
  return levelFailed(
    'pgbackrest verify',
    faultDamaged(
      `the repository is damaged: ${faults.length === 0 ? 'verify does not call it ok' : `files ${faults.join(', ')}`}`,
    ),
  );
}

/** What PostgreSQL or pgBackRest refuse is the backup's fault; what the laptop lacks is thrown. */
async function restoreAndJudge(repository: Repository, info: RepositoryInfo): Promise<void> {
  const { context, ladder } = repository;
  const start = context.clock.uptime();
  let restored: ScratchPostgres;
  try {
    restored = await restore(repository, info);
  } catch (thrown) {
    if (thrown instanceof EngineError && thrown.code === 'not-found')
      throw new InconclusiveError(thrown.code, describeError(thrown), { ...repository.evidence, level: ladder.level });
    const isRefused = thrown instanceof RestoreFailed || thrown instanceof QueryFailed;
    if (!isRefused && !(thrown instanceof EngineError && thrown.code === 'bad')) throw thrown;
    return ladder.fail('restored', 'pgbackrest restore', faultDamaged(`it cannot be restored: ${thrown.message}`));
  }
  try {
    recordRestoreRate(repository, start, info.size);
    const detail = `into a scratch PostgreSQL ${restored.programs.major}, recovery ended, database ${restored.database}`;
    ladder.set('restored', levelProven('pgbackrest restore', detail));
    await judgeRestored(repository, restored.query);
  } finally {
    await restored.stop();
  }
}

/** Resolves when recovery has ended. Hot standby is off: its demands on settings do not matter for a scratch copy. */
async function restore(repository: Repository, info: RepositoryInfo): Promise<ScratchPostgres> {
  const { probe, context, account, folder, call } = repository;
  const programs = withinReach(requirePostgres(context.env, info.major), account, folder);
  const target = probe.restore?.target;
  context.observer?.began?.('restored');
  context.progress('restoring into a scratch server');
  const outcome = await call(
    'restore',
    [
      `--pg1-path=${folder.dataDir}`,
      // without a folder of their own, tablespaces would be restored to the paths that they had on the lost server
      `--tablespace-map-all=${makeFolderFor(account, join(dirname(folder.dataDir), 'tablespaces'))}`,
      '--archive-mode=off',
      `--process-max=${restoreJobs()}`,
      ...(probe.restore?.set === undefined ? [] : [`--set=${probe.restore.set}`]),
      ...(target === undefined ? [] : ['--type=time', `--target=${target}`, '--target-action=promote']),
    ],
    info.stanza,
  );
  if (!outcome.ok) throw postgresLaptopFault(outcome.stderr.text) ?? new RestoreFailed(lastErrorLine(outcome));
  context.progress('replaying the write-ahead log');
  const cluster = { programs, account, folder };
  const server = await startPostgresServer(context, cluster, {
    withinMs: RECOVERY_MS,
    settings: {
      // our own files: the server's may lie outside its data folder, or name files of the lost host
      config_file: writeSettings(repository, 'server.conf', ''),
      hba_file: writeSettings(repository, 'hba.conf', 'local all all trust\n'),
      ident_file: writeSettings(repository, 'ident.conf', ''),
      hot_standby: 'off',
      archive_mode: 'off',
      archive_command: '',
    },
  });
  const onServer = (database: string): ScratchPostgres =>
    connectScratchPostgres(context, { ...cluster, server, database });
  try {
    return onServer(await chooseRestoredDatabase(onServer('postgres'), probe.database, context.observer));
  } catch (thrown) {
    await onServer('postgres').stop();
    throw thrown;
  }
}

/** The repository's place always wins over the configuration's, so that the copy on this laptop is the one that is examined. */
function withProgram(repository: Omit<Repository, 'call'>): Repository {
  const { probe, context, path, account, folder } = repository;
  const program = requireProgram('pgbackrest', context);
  // the passphrase of an encrypted repository goes into this file, never into an argument
  const config =
    probe.restore?.config === undefined
      ? writeSettings(repository, 'pgbackrest.conf', `[global]\nrepo1-path=${path}\n${cipherLines(probe, context)}`)
      : context.resolve(probe.restore.config);
  const always = [
    `--config=${config}`,
    `--repo1-path=${path}`,
    '--log-level-file=off',
    '--log-level-console=error',
    '--log-level-stderr=error',
  ];
  const call: CallPgBackRest = (command, options = [], stanza, parameters = []) =>
    runProgram(context, {
      argv: runAsAccount(account, [
        program,
        ...always,
        ...(stanza === undefined ? [] : [`--stanza=${stanza}`]),
        ...options,
        command,
        ...parameters,
      ]),
      cwd: folder.base,
      // as variables, since not every command knows these as options
      env: {
        ...clientEnv(folder),
        PGBACKREST_LOCK_PATH: join(folder.socketDir, 'lock'),
        PGBACKREST_SPOOL_PATH: join(folder.socketDir, 'spool'),
      },
    });
  return { ...repository, call };
}

/** pgBackRest knows one cipher, with a passphrase; its own file format is not read here. */
function cipherLines(probe: BackupProbe, context: ProbeContext): string {
  if (probe.cipher === undefined) return '';
  if (probe.cipher.answer?.kind !== 'openssl-enc')
    throw new InconclusiveError(
      'refused',
      'The check names a wrong cipher. A pgBackRest repository is encrypted with openssl-enc (aes-256-cbc).',
    );
  const secret = requireSecret(context, probe.cipher.secret, 'the encrypted repository cannot be opened');
  return `repo1-cipher-type=${probe.cipher.answer.cipher}\nrepo1-cipher-pass=${Buffer.from(secret.bytes()).toString('utf8')}\n`;
}

/** Only the server's account can read it. @returns its path */
function writeSettings({ folder, account }: Omit<Repository, 'call'>, name: string, text: string): string {
  const path = join(folder.base, name);
  writeFileSync(path, text, { mode: 0o600 });
  if (account !== null) chownSync(path, account.uid, account.gid);
  return path;
}

/** End of the newest backup or of the newest archived WAL file, whichever is later. */
function newestInstant(info: RepositoryInfo, path: string): number {
  try {
    const wal = readdirSync(join(path, 'archive', info.stanza), { recursive: true, withFileTypes: true }).filter(
      (entry) => entry.isFile() && /^[0-9A-F]{24}-/u.test(entry.name),
    );
    return Math.max(info.stopMs, ...wal.map((entry) => statSync(join(entry.parentPath, entry.name)).mtimeMs));
  } catch {
    return info.stopMs; // the archive's folder is not ours to read; the backup's own end is then the newest known
  }
}

/** `age_s` is of the backup, `newest_s` of the newest recoverable moment. */
function evidenceOf(info: RepositoryInfo, newestMs: number, now: number): Evidence {
  return {
    stanza: info.stanza,
    label: info.label,
    type: info.type,
    postgres: info.version,
    sha256: null,
    size: info.size,
    backups: info.backups,
    age_s: ageSeconds(info.stopMs, now),
    newest_s: ageSeconds(newestMs, now),
    wal_max: info.walMax,
  };
}
