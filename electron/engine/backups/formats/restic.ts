/** The `restic` format: a local, S3 or remote repository. Reading, checking and restoring are delegated to restic. */
import { mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { z } from 'zod';
import { pluralize, formatBytes } from '../../../contract/wording.ts';
import { nonEmptyLines } from '../../base/files/characters.ts';
import { isDated, seriesPattern } from '../names/series.ts';
import { timeFacts } from '../core/age.ts';
import { type BackupContext, requireSecret } from '../core/context.ts';
import { diskFull, saysDiskFull } from '../core/laptop-faults.ts';
import { lastErrorLine, runProgram, requireProgram } from '../core/run-program.ts';
import { isRemoteAddress, readRemoteAddress } from '../sources/remote/remote-address.ts';
import { isS3Address, readS3Address } from '../sources/s3/s3-address.ts';
import type { S3Store } from '../sources/s3/s3-store.ts';
import { withS3 } from '../sources/s3/with-s3.ts';
import {
  makeAccessibleToOwner,
  createPrivateTemporaryFolder,
  removeRestoredFolder,
  createTemporaryFolder,
} from '../../base/tool/temporary-folder.ts';
import type { ToolOutcome } from '../../base/tool/tool.ts';
import { queryFolder } from '../contents/folder-query.ts';
import { levelFailed, levelVerified, type LevelResult, type FailedLevel } from '../core/ladder.ts';
import { useStreamed, shouldStream, withStreamedFiles } from '../streamed/read-streamed.ts';
import type { FilePass } from '../core/file-pass.ts';
import { streamTarOutput } from './tar/printed-tar.ts';
import { notListable } from './read-snapshots.ts';
import { withFreeSpace } from '../core/with-free-space.ts';
import { fileSystemLimit } from '../core/system-limits.ts';
import { backupFailed, faultCorrupt, faultEmpty, prefixFault } from '../core/fault.ts';
import type { RepositoryRestorePoint, RepositoryFormat, RepositoryListing } from './format.ts';
import { isRoot, ownersInPass } from '../streamed/file-owners.ts';
import { ownersWithAttributes } from './tar/folder-attributes.ts';
import { FILES } from '../contents/content.ts';
import { isFile, isFolder } from '../../base/files/file-access.ts';
import { commonFolder, type FileOwners, filesInFolder, type RestoredFiles } from '../core/restored-files.ts';
import { resticRestore } from './restic-commands.ts';
import { InconclusiveError, type Verdict } from '../core/outcome.ts';
import { type BackupSpec, emptyBackupFacts } from '../core/spec.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import { type ReadTask, exactTiming } from '../core/reading.ts';
import { type Extraction, type ListedEntry, planExtraction } from './plan-extraction.ts';
import { type SelectedSeries, selectSeries } from './select-series.ts';
import { parseJson } from '../../base/platform/attempt.ts';

const Snapshots = z
  .array(
    z.object({
      time: z.iso.datetime({ offset: true }),
      id: z.string(),
      paths: z.array(z.string()),
      hostname: z.string().default(''),
      tags: z.array(z.string()).nullish(),
      summary: z.object({ total_bytes_processed: z.int().optional() }).nullish(),
    }),
  )
  .nullable();
type Snapshot = NonNullable<z.infer<typeof Snapshots>>[number];
const Node = z.object({ path: z.string().startsWith('/'), type: z.string(), size: z.number().default(0) });
const Stats = z.object({ total_size: z.int(), total_file_count: z.int() });

const ASK_EVERY_MS = 60_000;

interface Repository {
  spec: BackupSpec;
  context: BackupContext;
  /** Facts about the repository location. */
  facts: BackupFacts;
  call(host: BackupContext, ...args: string[]): Promise<ToolOutcome>;
  callByLine(args: readonly string[], onLine: (line: string) => void): Promise<ToolOutcome>;
  passOver(snapshot: Snapshot, folder?: string): FilePass;
  scratch: string;
}

type RepositoryTask = Repository & ReadTask;
type Work<T> = (repository: Repository) => Promise<T>;

export const restic: RepositoryFormat = {
  title: () => 'restic snapshot',
  marks: {
    folder: /\/keys\/[0-9a-f]{64}$/u,
    likeness(names) {
      if (names.some((name) => /^(?:snapshots|index|data\/\w\w)\/[0-9a-f]{64}$/u.test(name))) return 'sure';
      return names.includes('config') ? 'doubtful' : 'chance';
    },
  },
  content: FILES,
  stockCommands: ({ input, keyFile, ...places }) => [
    { run: resticRestore({ ...places, at: input.file, keyFile: keyFile ?? 'PASSPHRASE_FILE' }) },
  ],
  repository: {
    title: 'restic repository',
    isAlwaysEncrypted: true,
    readsRemotes: true,
    marksIn: (path) =>
      isFolder(`${path}/keys`) && isFolder(`${path}/data`) && isFile(`${path}/config`) ? [`${path}/keys`] : [],
    copies: (spec, context) => withRestic(spec, context, listRepository),
    read: (task) => withRestic(task.spec, task.context, (repository) => readRepository({ ...task, ...repository })),
  },
};

/**
 * `cipher.secret` is the password. `stanza` selects a backup series by tag, host, path or HOST:PATH. `restore.set`
 * selects a single snapshot.
 */
async function withRestic<T>(spec: BackupSpec, context: BackupContext, work: Work<T>): Promise<T | Verdict> {
  if (spec.sums !== undefined || spec.sha256 !== undefined)
    throw new InconclusiveError(
      'refused',
      'A restic repository has its own checksums. Remove `sums` and `sha256` from the check.',
    );
  if (isRemoteAddress(spec.at)) {
    const { target, env } = readRemoteAddress(spec.at, spec.credentials, context);
    return withUnlocked(spec, context, { repository: `rclone:${target}`, env, options: [] }, work);
  }
  if (!isS3Address(spec.at)) return withLocalRestic(spec, context, work);
  const address = readS3Address(spec.at);
  const facts = emptyBackupFacts(spec);
  return withS3<T>(spec, address, context, facts, async (store) => {
    const prefix = address.key.replace(/\/+$/u, '');
    const askConfig = (): Promise<unknown> => store.head(prefix === '' ? 'config' : `${prefix}/config`);
    if ((await askConfig()) === null)
      return backupFailed('missing', `No restic repository was found at ${spec.at}.`, facts);
    const place = {
      repository: `s3:${store.endpoint ?? 'https://s3.amazonaws.com'}/${store.bucket}${prefix === '' ? '' : `/${prefix}`}`,
      env: storeEnv(store),
      options: storeOptions(store, spec, context),
      facts: { endpoint: store.endpoint, credentials: store.source },
    };
    return withStoreHeartbeat(askConfig, context, (watched) => withUnlocked(spec, watched, place, work));
  });
}

/**
 * Older restic versions hang forever on an unresponsive store, so this polls the store every minute while restic runs.
 */
async function withStoreHeartbeat<T>(
  ask: () => Promise<unknown>,
  context: BackupContext,
  work: (context: BackupContext) => Promise<T>,
): Promise<T> {
  const silent = new AbortController();
  const done = new AbortController();
  const watch = async (): Promise<void> => {
    for (;;) {
      await context.clock.sleep(ASK_EVERY_MS, done.signal);
      if (done.signal.aborted) return;
      await ask();
    }
  };
  watch().catch((thrown: unknown) => silent.abort(thrown));
  try {
    return await work({ ...context, signal: AbortSignal.any([context.signal, silent.signal]) });
  } finally {
    done.abort();
  }
}

async function withLocalRestic<T>(spec: BackupSpec, context: BackupContext, work: Work<T>): Promise<T | Verdict> {
  const path = context.resolve(spec.at);
  const config = statSync(join(path, 'config'), { throwIfNoEntry: false });
  if (config === undefined)
    return backupFailed('missing', `No restic repository was found at ${path}.`, emptyBackupFacts(spec, path));
  if (config.size === 0)
    return backupFailed(
      'damaged',
      `The restic repository at ${path} is corrupt: the config file is empty.`,
      emptyBackupFacts(spec, path),
    );
  return withUnlocked({ ...spec, at: path }, context, { repository: path, env: {}, options: [] }, work);
}

interface ResticLocation {
  repository: string;
  env: Readonly<Record<string, string>>;
  options: readonly string[];
  facts?: BackupFacts;
}

function storeEnv({ access, region }: S3Store): Record<string, string> {
  const keys = access.credentials;
  return {
    AWS_DEFAULT_REGION: region,
    ...(keys === null
      ? {}
      : {
          AWS_ACCESS_KEY_ID: keys.accessKeyId,
          AWS_SECRET_ACCESS_KEY: keys.secretAccessKey,
          ...(keys.sessionToken === undefined ? {} : { AWS_SESSION_TOKEN: keys.sessionToken }),
        }),
  };
}

function storeOptions({ endpoint }: S3Store, { ca = '' }: BackupSpec, context: BackupContext): string[] {
  const authority = ca === '' ? (context.credentialsEnv ?? context.env)['AWS_CA_BUNDLE'] : context.resolve(ca);
  return [
    ...(endpoint === null ? [] : ['-o', 's3.bucket-lookup=path']),
    ...(authority === undefined || authority === '' ? [] : ['--cacert', authority]),
  ];
}

/** Writes the password to a 0600 file, on a memory-backed file system if possible, and removes it afterwards. */
async function withUnlocked<T>(
  spec: BackupSpec,
  context: BackupContext,
  place: ResticLocation,
  work: Work<T>,
): Promise<T> {
  const program = requireProgram('restic', context);
  if (spec.cipher === undefined)
    throw new InconclusiveError(
      'refused',
      'A restic repository requires a password. Set `cipher: {secret: NAME}` in the check.',
    );
  const missing = { path: spec.at, key_missing: spec.cipher.secret };
  const secret = requireSecret(context, spec.cipher.secret, 'the repository cannot be opened', missing);
  const hidden = createPrivateTemporaryFolder(context.scratchDir, secret.bytes().length);
  const scratch = createTemporaryFolder(context.scratchDir);
  try {
    const password = join(hidden, 'password');
    writeFileSync(password, secret.bytes(), { mode: 0o600 });
    const always = ['--repo', place.repository, '--password-file', password, '--no-lock', '--no-cache'];
    const env = { ...place.env, TMPDIR: scratch, LC_ALL: 'C' };
    const call: Repository['call'] = (host, ...args) =>
      runProgram(host, { argv: [program, ...always, ...place.options, ...args], cwd: scratch, env });
    const callByLine: Repository['callByLine'] = (args, onLine) =>
      runProgram(context, {
        argv: [program, ...always, ...place.options, ...args],
        cwd: scratch,
        env,
        onStdout: byLine(onLine),
      });
    const passOver: Repository['passOver'] = ({ id }, folder = '') =>
      streamTarOutput({
        program,
        words: [...always, ...place.options, 'dump', '--archive', 'tar', id, `/${folder}`],
        cwd: scratch,
        env,
      });
    return await work({ spec, context, facts: { path: spec.at, ...place.facts }, scratch, call, callByLine, passOver });
  } finally {
    rmSync(hidden, { recursive: true, force: true });
    await removeRestoredFolder(scratch);
  }
}

function byLine(onLine: (line: string) => void): (bytes: Uint8Array) => void {
  const decoder = new TextDecoder();
  let rest = '';
  return (bytes) => {
    const lines = (rest + decoder.decode(bytes, { stream: true })).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) onLine(line);
  };
}

async function listRepository(repository: Repository): Promise<RepositoryListing | Verdict> {
  const listed = await fetchSnapshots(repository);
  if ('ok' in listed) return notListable(repository.spec, listed);
  const [latest] = listed.copies;
  // Before restic 0.17, snapshots do not record their size.
  if (latest?.size === 0) {
    const stats = await askStats(repository, latest);
    if (!('ok' in stats)) latest.size = stats.total_size;
  }
  return listed;
}

async function readRepository(task: RepositoryTask): Promise<null> {
  const { spec, reading } = task;
  reading.label = `The restic repository ${basename(spec.at)}`;
  reading.note(task.facts);
  reading.set('seen', levelVerified('config', 'repository found'));
  reading.begin('listed');
  const listed = await fetchSnapshots(task);
  const series = spec.stanza === undefined ? '' : ` for ${spec.stanza}`;
  if ('ok' in listed) reading.set('listed', listed);
  else if (listed.copies[0] === undefined)
    reading.fail('listed', 'restic snapshots', faultEmpty(`the repository contains no snapshots${series}`));
  else {
    const unlisted = await readSnapshot(task, listed.copies[0], listed.copies);
    if (unlisted !== null) reading.set('listed', unlisted);
  }
  return null;
}

/**
 * A streamed test checks the packs while it reads the files, and derives the size from them. Returns the failure if the
 * snapshot cannot be listed.
 */
async function readSnapshot(
  repository: RepositoryTask,
  newest: Snapshot,
  snapshots: readonly Snapshot[],
): Promise<LevelResult | null> {
  const { context, reading } = repository;
  const extraction = await selectPaths(repository, newest);
  let checking: Promise<LevelResult> | null = null;
  const isIntact = async (size: number): Promise<boolean> => {
    reading.label = `The snapshot ${newest.id.slice(0, 8)}`;
    reading.timing = exactTiming(
      Date.parse(newest.time),
      snapshots.map(({ time }) => Date.parse(time)),
    );
    reading.note(factsOfSnapshot(newest, snapshots, size, context.clock.now()));
    const detail = `snapshot ${newest.id.slice(0, 8)} from ${newest.hostname}, ${formatBytes(size)}`;
    if (size === 0) reading.fail('listed', 'restic stats', faultEmpty('the snapshot is empty (0 bytes)'));
    else reading.set('listed', levelVerified('restic snapshots', detail));
    if (extraction !== null) return !reading.isBroken;
    return !reading.isBroken && reading.wants('intact') && reading.set('intact', await (checking ?? check(repository)));
  };
  try {
    if (shouldStream(repository)) {
      checking = check(repository);
      checking.catch(() => {}); // Awaited below.
      const sizeOf = ({ list }: RestoredFiles): number => list.reduce((sum, { size }) => sum + size, 0);
      if (await stream(repository, newest, (files) => isIntact(sizeOf(files)))) return null;
    }
    const stats = await askStats(repository, newest);
    if ('ok' in stats) return stats;
    if (!(await isIntact(stats.total_size)) || !reading.wants('restored')) return null;
    const bytes = extraction?.bytes ?? stats.total_size;
    const isTooLarge = checking === null && shouldStream(repository, bytes);
    if (isTooLarge && (await stream(repository, newest, async () => true))) return null;
    await withFreeSpace(context, bytes, (guarded) =>
      restoreSnapshot({ ...repository, context: guarded }, newest, extraction),
    );
    return null;
  } finally {
    await Promise.allSettled([checking]);
  }
}

/** Returns false if streaming is not possible and the snapshot must be restored to disk. */
function stream(
  repository: RepositoryTask,
  newest: Snapshot,
  shouldContinue: (files: RestoredFiles) => Promise<boolean>,
): Promise<boolean> {
  repository.reading.begin('restored');
  return withStreamedFiles(repository.passOver(newest), repository, async (files) => {
    if (await shouldContinue(files)) await useStreamed(repository, files, 'restic dump');
  });
}

/** Groups snapshots by host and paths, as restic does. */
function seriesOf({ hostname, paths }: Snapshot): string[] {
  return [paths.join(','), hostname, `${hostname}:${paths.join(',')}`];
}

/** Snapshots of /db-DATE.sql belong to one backup series, just like files with such names. */
function undatedSeriesOf(snapshot: Snapshot): string[] {
  return seriesOf({ ...snapshot, paths: snapshot.paths.map((path) => (isDated(path) ? seriesPattern(path) : path)) });
}

function toRestorePoint(snapshot: Snapshot): Snapshot & RepositoryRestorePoint {
  const { id, time, summary, hostname, tags } = snapshot;
  return {
    ...snapshot,
    name: id.slice(0, 8),
    size: summary?.total_bytes_processed ?? 0,
    madeMs: Date.parse(time),
    series: undatedSeriesOf(snapshot),
    aliases: [...seriesOf(snapshot), ...(tags ?? [])],
    host: hostname,
  };
}

function factsOfSnapshot(newest: Snapshot, snapshots: readonly Snapshot[], size: number, now: number): BackupFacts {
  return {
    snapshot: newest.id,
    host: newest.hostname,
    paths: newest.paths,
    tags: newest.tags ?? [],
    size,
    snapshots: snapshots.length,
    ...timeFacts(Date.parse(newest.time), now),
  };
}

/** Returns the snapshots that match the check's series and snapshot ID, latest first. */
async function fetchSnapshots({
  call,
  spec,
  context,
}: Repository): Promise<SelectedSeries<Snapshot & RepositoryRestorePoint> | FailedLevel> {
  context.progress('opening the repository');
  const outcome = await call(context, 'snapshots', '--json');
  if (!outcome.ok)
    return classifyResticError(spec, outcome, `the password in secret ${spec.cipher?.secret ?? ''} is incorrect`);
  const read = Snapshots.safeParse(JSON.parse(outcome.stdout.text));
  if (!read.success)
    throw new InconclusiveError(
      'not-understood',
      "Blackstart cannot parse the snapshot list from this restic version. Add a different restic version to the kit's toolbox.",
    );
  const { copies, hostNote } = selectSeries((read.data ?? []).map(toRestorePoint), spec, context);
  const wanted = copies.filter(({ id }) => id.startsWith(spec.restore?.set ?? ''));
  return { copies: wanted.toSorted((a, b) => b.madeMs - a.madeMs), hostNote };
}

/** Lists the snapshot, which reads no file contents. Returns null if the task needs all of it. */
async function selectPaths({ only, callByLine }: RepositoryTask, { id }: Snapshot): Promise<Extraction | null> {
  if (only === undefined) return null;
  const entries: ListedEntry[] = [];
  let otherLines = 0;
  const { ok } = await callByLine(['ls', '--json', id], (line) => {
    const node = Node.safeParse(parseJson(line)).data;
    if (node === undefined) otherLines += 1;
    else entries.push({ name: node.path.slice(1), size: node.type === 'file' ? node.size : null });
  });
  // The first line describes the snapshot.
  return ok && otherLines === 1 ? planExtraction(entries, only) : null;
}

async function askStats(
  { call, spec, context }: Repository,
  { id }: Snapshot,
): Promise<z.infer<typeof Stats> | LevelResult> {
  const outcome = await call(context, 'stats', '--json', '--mode', 'restore-size', id);
  if (!outcome.ok) return classifyResticError(spec, outcome, 'the repository cannot be opened');
  return Stats.parse(JSON.parse(outcome.stdout.text));
}

/** Reads and authenticates every byte of every pack. */
async function check({ call, spec, context, reading }: RepositoryTask): Promise<LevelResult> {
  reading.begin('intact');
  const address = `${spec.endpoint ?? ''} ${spec.at}`;
  if (context.reads?.intact.has(address) !== true) {
    context.progress('verifying all packs in the repository');
    const outcome = await call(context, 'check', '--read-data');
    if (!outcome.ok)
      return classifyResticError(spec, outcome, 'the repository cannot be opened', 'restic check --read-data');
    context.reads?.intact.add(address);
  }
  return levelVerified('restic check --read-data', 'all packs were read and match their checksums');
}

/** Treats a restic error as a repository fault, unless it is a network, local disk or permission problem. */
function classifyResticError(
  { at }: BackupSpec,
  outcome: ToolOutcome,
  wrongPassword: string,
  by = 'restic',
): FailedLevel {
  const text = `${outcome.stderr.text}\n${outcome.stdout.text}`;
  if (/wrong password|no key found/iu.test(text)) return levelFailed(by, { fault: 'wrong-key', detail: wrongPassword });
  if (saysDiskFull(text)) throw diskFull();
  // A truncated pack also produces an EOF error.
  const mayBeNetwork = (isS3Address(at) || isRemoteAddress(at)) && !/unexpected file size/iu.test(text);
  if (
    mayBeNetwork &&
    /connection refused|no such host|i\/o timeout|network is unreachable|TLS handshake|connection (?:lost|reset)|couldn't connect|500 Internal Server Error|error talking HTTP to rclone|EOF$/imu.test(
      text,
    )
  )
    throw new InconclusiveError('unreachable', `The repository is unreachable: ${lastErrorLine(outcome)}.`);
  if (/unsupported repository version/iu.test(text))
    throw new InconclusiveError(
      'unsupported',
      "The installed restic version is too old for this repository. Add the version that writes the repository to the kit's toolbox.",
    );
  if (/\bopen \S+: permission denied/iu.test(text))
    throw new InconclusiveError(
      'no-permission',
      'Permission denied: some files in the repository belong to another account. Grant read access (chmod -R a+rX), or run as root.',
    );
  if (/access denied|permission denied|SignatureDoesNotMatch|InvalidAccessKeyId/iu.test(text))
    throw new InconclusiveError('denied', `Access to the repository was denied: ${lastErrorLine(outcome)}.`);
  return levelFailed(by, faultCorrupt(`the repository is corrupt: ${faultLine(outcome)}`));
}

function faultLine(outcome: ToolOutcome): string {
  const telling = outcome.stderr.text
    .split('\n')
    .find((line) => /does not match|ciphertext|invalid|not found|does not exist|unexpected|wrong/iu.test(line));
  return (telling ?? lastErrorLine(outcome)).trim().slice(0, 200);
}

/**
 * Returns the paths that failed only because they require root (devices, ownership, some attributes). Returns null if
 * there was any other error.
 */
function forbiddenPaths({ stderr }: ToolOutcome): string[] | null {
  const faults = nonEmptyLines(stderr.text).filter((line) => !/^Fatal: There were \d+ errors$/u.test(line));
  const paths = faults.map((line) => /^ignoring error for (.+?): (?:.*: )?operation not permitted$/u.exec(line)?.[1]);
  return process.getuid?.() === 0 || stderr.truncated || paths.length === 0 || paths.includes(undefined)
    ? null
    : paths.flatMap((path) => path ?? []);
}

/** restic errors that indicate a fault in the repository rather than in the target directory. */
const CORRUPT_DATA =
  /ciphertext verification failed|(?:invalid|wrong) data returned|not found in (?:repository|index)/iu;

/** restic leaves the dumped folder itself out of its output, so this dumps the one around the extracted paths. */
async function readOwners(
  { passOver, context }: RepositoryTask,
  snapshot: Snapshot,
  roots: readonly string[],
): Promise<FileOwners> {
  const folder = commonFolder(roots.toSorted().map((name) => ({ name }))).slice(0, -1);
  const owners = await ownersInPass(passOver(snapshot, folder), context);
  return folder === '' || roots.every((root) => owners.has(root)) ? owners : ownersInPass(passOver(snapshot), context);
}

async function restoreSnapshot(
  repository: RepositoryTask,
  newest: Snapshot,
  extraction: Extraction | null,
): Promise<void> {
  const { spec, reading, context, call, scratch } = repository;
  const target = join(scratch, 'restored');
  mkdirSync(target, { mode: 0o700 });
  reading.begin('restored');
  context.progress('restoring into a folder');
  const start = context.clock.uptime();
  const { roots = [], omitted, bytes = reading.facts.size ?? 0 } = extraction ?? {};
  const includes = roots.map((root) => `--include=/${root}`);
  const outcome = await call(context, 'restore', newest.id, '--target', target, '--verify', ...includes);
  const forbidden = outcome.ok ? [] : forbiddenPaths(outcome);
  if (forbidden === null) {
    const found = classifyResticError(spec, outcome, 'the repository cannot be opened');
    const limit = CORRUPT_DATA.test(outcome.stderr.text) ? null : fileSystemLimit(faultLine(outcome));
    if (limit !== null) throw limit;
    return reading.fail('restored', 'restic restore', prefixFault('the restore failed', found));
  }
  if (process.getuid?.() !== 0 && context.keepsFiles !== true) makeAccessibleToOwner(target);
  const owners = async () => (isRoot() ? ownersWithAttributes(target, context) : readOwners(repository, newest, roots));
  const files = { ...filesInFolder(target), owners, omitted, needsRoot: forbidden };
  reading.noteRestoreRate(start, bytes);
  if (files.list.length === 0 && extraction === null)
    return reading.fail('restored', 'restic restore', faultEmpty('the snapshot is empty: it contains no files'));
  const detail = `${pluralize(files.list.length, 'file', 'files')} into a folder, verified against the repository`;
  reading.set('restored', levelVerified('restic restore --verify', detail));
  await repository.use({ input: null, restored: { query: (question) => queryFolder(files, question), files } });
}
