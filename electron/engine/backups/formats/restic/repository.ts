/** Locates and unlocks a restic repository, and runs restic on it. */
import { rmSync, statSync, writeFileSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { type BackupContext, requireSecret } from '../../core/context.ts';
import { runProgram, requireProgram } from '../../core/run-program.ts';
import { isRemoteAddress, readRemoteAddress } from '../../sources/remote/remote-address.ts';
import { isS3Address, readS3Address } from '../../sources/s3/s3-address.ts';
import type { S3Store } from '../../sources/s3/s3-store.ts';
import { withS3 } from '../../sources/s3/with-s3.ts';
import {
  createPrivateTemporaryFolder,
  removeRestoredFolder,
  createTemporaryFolder,
} from '../../../base/tool/temporary-folder.ts';
import type { ToolOutcome } from '../../../base/tool/tool.ts';
import type { FilePass } from '../../core/file-pass.ts';
import { BORG_2 } from '../unopened-kind.ts';
import { printedBy, streamTarOutput } from '../tar/printed-tar.ts';
import { backupFailed, FaultError } from '../../core/fault.ts';
import { InconclusiveError, type CheckVerdict } from '../../core/outcome.ts';
import { type BackupSpec, emptyBackupFacts } from '../../core/spec.ts';
import type { BackupFacts } from '../../../../contract/backup-facts.ts';
import type { JointAnswers } from '../../core/joint-read.ts';
import type { ReadTask } from '../../core/reading.ts';
import type { FailedLevel } from '../../core/levels.ts';
import { PruneWatch } from './prune-watch.ts';
import { withSharedCopy } from './shared-copy.ts';
import { NO_PASSWORD } from './restic-commands.ts';
import { classifyResticError, errorOfOutput, outputOf } from './restic-errors.ts';
import { parseRepositoryAddress, withoutLocalScheme } from '../../../../contract/repository-address.ts';
import { type Backend, withBackend } from '../../sources/repository/with-backend.ts';
import { hasRepository, keyVariablesOf, locateRemote, type ResticLocation, resticOptions } from './remote-location.ts';
import { listFiles } from '../../../base/files/file-access.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { readUnlessStalled, unlessStalled, type WatchedStore } from '../../core/stall-watch.ts';
import { hasRoom } from '../../core/with-free-space.ts';
import { digestSecret } from '../../core/shared-reads.ts';

const ASK_EVERY_MS = 60_000;
/** With less free space, a remote repository is read like a local one, which needs none. */
const CACHE_ROOM_BYTES = 256 * 1024 ** 2;

export interface Repository {
  spec: BackupSpec;
  context: BackupContext;
  /** Facts about the repository location. */
  facts: BackupFacts;
  /** On Linux, the command is stopped if the store hangs. */
  call(host: BackupContext, ...args: string[]): Promise<ToolOutcome>;
  /** Like `call`, for a command that keeps writing to `scratch`, which shows its progress on any system. */
  callWatched(host: BackupContext, ...args: string[]): Promise<ToolOutcome>;
  /** Like `call`, with another working folder. */
  callIn(cwd: string, ...args: string[]): Promise<ToolOutcome>;
  /** Like `call`, but tests that share their reads also share the output, for as long as `state` is the same. */
  callOnce(state: string, ...args: string[]): Promise<ToolOutcome>;
  /**
   * Returns the fault for which a call has failed.
   * @throws InconclusiveError if the repository is not to blame
   */
  explain(outcome: ToolOutcome, by?: string): Promise<FailedLevel>;
  watch: PruneWatch;
  location: ResticLocation;
  /** Yields restic's output unmasked. Throws FaultError or InconclusiveError if restic fails. */
  print(host: BackupContext, ...args: string[]): AsyncIterable<Buffer>;
  /** Yields what restic writes into a tar archive, which leaves out the folder itself. */
  passOver(snapshot: string, folder?: string): FilePass;
  scratch: string;
  /** Set if the repository is read by pack. restic keeps its index and trees here, encrypted, until the work ends. */
  cache: string | null;
}

const PRESENCE: JointAnswers<boolean> = new WeakMap();

export type RepositoryTask = Repository & ReadTask;
type Work<T> = (repository: Repository) => Promise<T>;
type Unlock<T> = (spec: BackupSpec, context: BackupContext, place: ResticLocation) => Promise<T>;

/**
 * `cipher.secret` is the password, if there is one. `stanza` selects a backup series by tag, host, path or HOST:PATH. `restore.set`
 * selects a single snapshot.
 */
export async function withRestic<T>(
  spec: BackupSpec,
  context: BackupContext,
  work: Work<T>,
  { mayBeMissing = false, needsCache = false } = {},
): Promise<T | CheckVerdict> {
  if (spec.sums !== undefined || spec.sha256 !== undefined)
    throw new InconclusiveError(
      'refused',
      'A restic repository has its own checksums. Remove `sums` and `sha256` from the check.',
    );
  const unlock: Unlock<T> = (located, host, place) => withUnlocked(located, host, place, needsCache, work);
  const remote = parseRepositoryAddress(spec.at);
  if (remote?.program === 'restic')
    return withBackend(spec, remote, context, (backend) => withRemoteRestic(spec, backend, unlock, mayBeMissing));
  if (isRemoteAddress(spec.at)) {
    const { target, env } = readRemoteAddress(spec.at, spec.credentials, context);
    return unlock(spec, context, { repository: `rclone:${target}`, env, options: [] });
  }
  if (!isS3Address(spec.at)) return withLocalRestic(spec, context, unlock, mayBeMissing);
  const address = readS3Address(spec.at);
  const facts = emptyBackupFacts(spec);
  return withS3<T>(spec, address, context, facts, async (store) => {
    const prefix = address.key.replace(/\/+$/u, '');
    const askConfig = (): Promise<unknown> => store.head(prefix === '' ? 'config' : `${prefix}/config`);
    if ((await askConfig()) === null)
      return backupFailed('missing', `No restic repository was found at ${spec.at}.`, facts);
    const place = {
      repository: `s3:${store.endpoint ?? 'https://s3.amazonaws.com'}/${store.bucket}${prefix === '' ? '' : `/${prefix}`}`,
      env: { AWS_DEFAULT_REGION: store.region, ...keyVariablesOf(store) },
      options: storeOptions(store, spec, context),
      facts: { endpoint: store.endpoint, credentials: store.source },
    };
    return withStoreHeartbeat(askConfig, context, (watched) => unlock(spec, watched, place));
  });
}

async function withRemoteRestic<T>(
  spec: BackupSpec,
  backend: Backend,
  unlock: Unlock<T>,
  mayBeMissing: boolean,
): Promise<T | CheckVerdict> {
  const ofCopy = await withSharedCopy(spec.at, backend, (copy) => unlock(spec, backend.context, copy));
  if (ofCopy !== null) return ofCopy.result;
  const place = await locateRemote(spec, backend);
  const ask = (): Promise<boolean> => hasRepository(place, backend);
  const isPresent = await (backend.context.joint?.once(PRESENCE, spec.at, ask, Boolean) ?? ask());
  if (!isPresent && !mayBeMissing)
    return backupFailed('missing', `No restic repository was found at ${spec.at}.`, emptyBackupFacts(spec));
  // ssh notices a lost connection itself.
  if (backend.ssh !== null) return unlock(spec, backend.context, place);
  return withStoreHeartbeat(ask, backend.context, (watched) => unlock(spec, watched, place));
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

async function withLocalRestic<T>(
  spec: BackupSpec,
  context: BackupContext,
  unlock: Unlock<T>,
  mayBeMissing: boolean,
): Promise<T | CheckVerdict> {
  const path = context.resolve(withoutLocalScheme(spec.at));
  const config = statSync(join(path, 'config'), { throwIfNoEntry: false });
  if (config === undefined && !mayBeMissing)
    return backupFailed('missing', `No restic repository was found at ${path}.`, emptyBackupFacts(spec, path));
  if (config?.isDirectory() === true) throw new InconclusiveError('unsupported', BORG_2.advice);
  if (config?.size === 0)
    return backupFailed(
      'damaged',
      `The restic repository at ${path} is corrupt: the config file is empty.`,
      emptyBackupFacts(spec, path),
    );
  return unlock({ ...spec, at: path }, context, { repository: path, env: {}, options: [] });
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
  needsCache: boolean,
  work: Work<T>,
): Promise<T> {
  const program = requireProgram('restic', context);
  const password = readPassword(spec, context);
  const hidden = createPrivateTemporaryFolder(context.scratchDir, password?.length ?? 0);
  const scratch = createTemporaryFolder(context.scratchDir);
  try {
    const passwordFile = join(hidden, 'password');
    if (password !== null) writeFileSync(passwordFile, password, { mode: 0o600 });
    const isCached = !isAbsolute(place.repository) && hasRoom(context, CACHE_ROOM_BYTES);
    const cache = isCached || needsCache ? join(scratch, 'cache') : null;
    const always = [
      ...resticOptions(place, cache),
      ...(password === null ? [NO_PASSWORD] : ['--password-file', passwordFile]),
    ];
    const identity = JSON.stringify([program, place.repository, password && digestSecret(password)]);
    return await work(connect({ spec, context, location: place, scratch, cache }, { program, always, identity }));
  } finally {
    rmSync(hidden, { recursive: true, force: true });
    await removeRestoredFolder(scratch);
  }
}

/** Returns null for a repository that has no password. */
export function readPassword({ at, cipher }: BackupSpec, context: BackupContext): Uint8Array | null {
  if (cipher === undefined) return null;
  const missing = { path: at, key_missing: cipher.secret };
  return requireSecret(context, cipher.secret, 'the repository cannot be opened', missing).bytes();
}

/** restic allocates a file before it fills it. A file that vanishes during the listing is progress too. */
function measureFolder(folder: string): number {
  const files = attempt(() => listFiles(folder));
  return files?.reduce((sum, { size, mtimeMs }) => sum + size + (mtimeMs % 1e9), 0) ?? Math.random();
}

function connect(
  place: Pick<Repository, 'spec' | 'context' | 'location' | 'scratch' | 'cache'>,
  { program, always, identity }: { program: string; always: readonly string[]; identity: string },
): Repository {
  const { spec, context, location, scratch } = place;
  const env = { ...location.env, TMPDIR: scratch, LC_ALL: 'C' };
  const requestOf = (args: readonly string[], cwd = scratch) => ({ argv: [program, ...always, ...args], cwd, env });
  const watch = new PruneWatch(spec.at, location.repository, (host, ...args) => runProgram(host, requestOf(args)));
  const remote = isAbsolute(location.repository) ? null : { at: spec.at, progress: context.progress };
  const store = remote && { ...remote, measure: () => measureFolder(scratch) };

  const run = async (watched: WatchedStore | null, caller: BackupContext, args: string[]): Promise<ToolOutcome> => {
    const { host, end } = watch.follow(caller);
    return unlessStalled(watched, host, (guarded) => runProgram(guarded, requestOf(args))).finally(end);
  };
  const call: Repository['call'] = (caller, ...args) => run(remote, caller, args);
  const print: Repository['print'] = async function* (caller, ...args) {
    const { host, onErrorOutput, end } = watch.follow(caller);
    const classify = async (output: string): Promise<Error> => {
      const error = errorOfOutput(spec, context.redactor.text(output));
      if (error instanceof FaultError) await watch.requireUndisturbed(caller);
      return error;
    };
    try {
      const printer = { program, words: [...always, ...args], cwd: scratch, env, classify, onErrorOutput };
      yield* readUnlessStalled(store, host, (watched) => printedBy(printer, watched));
    } finally {
      end();
    }
  };
  return {
    ...place,
    facts: { path: spec.at, ...location.facts, ...(spec.cipher === undefined && { no_password: true }) },
    watch,
    call,
    callWatched: (caller, ...args) => run(store, caller, args),
    callIn: (cwd, ...args) => runProgram(context, requestOf(args, cwd)),
    async callOnce(state, ...args) {
      const key = JSON.stringify([identity, state, args]);
      const { outputs } = context.reads ?? context.joint ?? {};
      const outcome = outputs?.get(key) ?? (await call(context, ...args));
      if (outcome.ok) outputs?.set(key, outcome);
      return outcome;
    },
    async explain(outcome, by) {
      const failure = classifyResticError(spec, outputOf(outcome), by);
      if (failure.fault !== 'wrong-key') await watch.requireUndisturbed(context);
      return failure;
    },
    print,
    passOver: (id, folder = '') => streamTarOutput((host) => print(host, 'dump', '--archive', 'tar', id, `/${folder}`)),
  };
}
