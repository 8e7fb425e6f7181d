/**
 * Replicates the audit log to a bucket with Object Lock. Uploads only missing objects, in COMPLIANCE mode, and then
 * verifies all objects. An interrupted replication resumes where it stopped. The start and the outcome are journaled.
 */
import { Probe } from '../../../contract/check.ts';
import { EngineError, describeError } from '../../../contract/errors.ts';
import type { Replication, ReplicationProgress, ReplicationRequest } from '../../../contract/replication.ts';
import { addPeriod } from '../../../contract/scalars.ts';
import { errorMessage } from '../../../contract/error-message.ts';
import type { Clock } from '../../base/platform/clock.ts';
import { toDiskError } from '../../base/files/durable-file.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import { toActorId } from '../../audit-log/people/people.ts';
import { readS3Address } from '../../backups/sources/s3/s3-address.ts';
import { NoSuchBucket } from '../../backups/sources/s3/s3-faults.ts';
import type { S3Context } from '../../backups/sources/s3/s3-store.ts';
import { withStoredCredentials } from '../../backups/sources/s3/stored-credentials.ts';
import type { Keychain } from '../../base/secrets/keychain.ts';
import { createSecretStore } from '../../base/secrets/secret-store.ts';
import { createRedactor } from '../../base/secrets/create-redactor.ts';
import { deviceFolder, prefixFolder } from './layout.ts';
import { CorruptLocalBlob, openLockedBucket, type LockedBucket } from './locked-bucket.ts';
import { planCopy, type PlannedObject } from './plan.ts';
import { readReplications, REPLICATION_DONE, REPLICATION_FAILED, REPLICATION_STARTED } from './replications.ts';
import { mapInParallel, verifyCopy } from './verify-copy.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';

/** The default retention is kept short, because a COMPLIANCE lock cannot be removed. */
const DEFAULT_RETENTION = '1y';
/** Maximum number of problems to record, because events are limited to 16 KiB. */
const PROBLEMS = 40;

export interface ReplicateHost {
  journal: Journal;
  dataDir: string;
  clock: Clock;
  /** This laptop's keyring and credential file. */
  keychain: Keychain;
  /** The engine's environment, which may contain object store credentials. */
  env: Readonly<Record<string, string | undefined>>;
  /** Resolves a `credentials` file to an absolute path. */
  resolve(path: string): string;
}

export interface ReplicateOptions {
  signal?: AbortSignal | undefined;
  onProgress?: ((progress: ReplicationProgress) => void) | undefined;
}

interface Destination {
  bucket: string;
  folder: string;
  endpoint: string | undefined;
  credentials: string | undefined;
}
interface Tally {
  created: number;
  bytes: number;
}

/**
 * @throws EngineError `usage` for an invalid address, `not-found` if the store or bucket is unreachable, `waiting` if
 * credentials are missing, `refused` if the store rejects the request or has no Object Lock, `bad` if the replica
 * conflicts with the audit log, or `disk`.
 */
export async function replicate(
  host: ReplicateHost,
  request: ReplicationRequest,
  watch: ReplicateOptions = {},
): Promise<Replication> {
  const { journal, clock } = host;
  const target = targetOf(request, journal.device.vkey);
  const until = addPeriod(new Date(clock.now()), request.retain ?? DEFAULT_RETENTION);
  const signed = signedUpTo(journal);
  const entries = journal.head.size;
  const started = journal.append({
    type: REPLICATION_STARTED,
    run: null,
    actor: toActorId(request.by),
    data: {
      to: request.to,
      folder: `s3://${target.bucket}/${target.folder}`,
      endpoint: target.endpoint ?? null,
      by: request.by ?? null,
      entries,
      signed: signed ?? latestSigned(journal),
      retain: request.retain ?? DEFAULT_RETENTION,
    },
  });
  const tally = { created: 0, bytes: 0 };
  try {
    const done = await withBucket(host, target, watch.signal, (bucket) =>
      copy({ host, bucket, target, entries, until, tally, watch }),
    );
    journal.append({ type: REPLICATION_DONE, run: null, actor: 'engine', data: { id: started.id, ...done } });
  } catch (thrown) {
    const fault = faultOf(thrown, watch.signal);
    journal.append({
      type: REPLICATION_FAILED,
      run: null,
      actor: 'engine',
      data: { id: started.id, code: fault.code, reason: describeError(fault).slice(0, 2_000), ...tally },
    });
    throw fault;
  }
  const found = readReplications(journal).find(({ id }) => id === started.id);
  if (found === undefined) throw new Error('the replication is missing from the journal after being appended');
  return found;
}

function targetOf({ to, endpoint, credentials }: ReplicationRequest, vkey: string): Destination {
  try {
    const { bucket, key } = readS3Address(to);
    if (/[\p{Cc}\\]/u.test(key) || key.split('/').some((part) => part === '..' || part === '.'))
      throw new InconclusiveError('refused', `${to} is not a valid bucket path.`);
    if (endpoint !== undefined && !/^https?:\/\/[^@\s]+$/u.test(endpoint))
      throw new InconclusiveError('refused', 'The endpoint must be an HTTP or HTTPS URL without credentials.');
    return { bucket, folder: prefixFolder(key) + deviceFolder(vkey), endpoint, credentials };
  } catch (thrown) {
    if (thrown instanceof InconclusiveError)
      throw new EngineError('usage', thrown.message, {
        hint: 'For example: --to s3://records/laptops --endpoint https://s3.example.org',
      });
    throw thrown;
  }
}

/** Returns null if the device key is locked. Unsigned entries are still replicated and reported as unsigned. */
function signedUpTo(journal: Journal): number | null {
  try {
    return journal.checkpoint('replication').size;
  } catch (thrown) {
    if (thrown instanceof EngineError && thrown.code === 'waiting') return null;
    throw thrown;
  }
}

function latestSigned(journal: Journal): number {
  return Math.max(0, ...[...journal.events({ types: ['record.checkpoint'] })].map(({ seq }) => seq));
}

/** Resolves credentials like an S3 check. They stay in memory until `work` completes and are masked in its errors. */
async function withBucket<T>(
  { keychain, env, resolve }: ReplicateHost,
  { bucket, endpoint, credentials, folder }: Destination,
  signal = new AbortController().signal,
  work: (bucket: LockedBucket) => Promise<T>,
): Promise<T> {
  const secrets = createSecretStore();
  const probe = Probe.parse({
    kind: 's3-object',
    url: `s3://${bucket}/${folder}`,
    ...(endpoint === undefined ? {} : { endpoint }),
    ...(credentials === undefined ? {} : { credentials }),
  });
  const context = { secrets, keychain, env: {}, credentialsEnv: env, resolve, signal, redactor: createRedactor([]) };
  try {
    return await withStoredCredentials(probe, context, async (found: S3Context) => {
      const opened = await openLockedBucket({ bucket, endpoint, credentials }, found);
      try {
        return await work(opened);
      } finally {
        opened.close();
      }
    });
  } finally {
    secrets.forgetAll();
  }
}

interface Copying {
  host: ReplicateHost;
  bucket: LockedBucket;
  target: Destination;
  entries: number;
  until: Date;
  tally: Tally;
  watch: ReplicateOptions;
}

async function copy({
  host,
  bucket,
  target,
  entries,
  until,
  tally,
  watch,
}: Copying): Promise<
  Pick<Replication, 'credentials' | 'locked_until' | 'problems'> & { objects: number; created: number; bytes: number }
> {
  const { facts } = bucket;
  const lock = await bucket.objectLock();
  if (lock === null)
    throw new EngineError(
      'refused',
      `Object Lock is not enabled on bucket ${facts.bucket}, so the copy could be deleted. Nothing was written.`,
      { hint: 'Create a new bucket with Object Lock enabled.' },
    );
  watch.onProgress?.({ doing: 'listing objects', done: 0, total: 0 });
  const versions = await bucket.versions(target.folder);
  const present = new Set(versions.filter(({ marker }) => !marker).map(({ key }) => key.slice(target.folder.length)));
  const plan = planCopy(host.journal, host.dataDir, entries, present);
  if (plan.conflicts.length > 0)
    throw new EngineError('bad', `${plan.conflicts.slice(0, 3).join(' ')} Nothing was written.`, {
      hint: 'The copy in the bucket is immutable. Compare the local audit log with a saved checkpoint ("blackstart audit-log match"). To keep both, copy to a different prefix.',
    });
  const all = plan.groups.flat();
  const locked = new Date(Math.max(until.getTime(), host.clock.now() + lock.days * 86_400_000));
  const damaged = await send({ bucket, folder: target.folder, until: locked, tally, watch }, plan.groups, present);
  let checked = 0;
  const verdict = await verifyCopy(
    bucket,
    target.folder,
    all.filter(({ key }) => !damaged.includes(key)),
    host.clock.now(),
    () => watch.onProgress?.({ doing: 'verifying', done: ++checked, total: all.length }),
  );
  const here = [
    ...plan.missing.map((sha256) => `Output ${sha256} is missing on this laptop and was not copied.`),
    ...damaged.map((key) => `${key} is corrupt on this laptop and was not copied.`),
  ];
  return {
    objects: all.length,
    ...tally,
    locked_until: verdict.lockedUntil === null ? null : new Date(verdict.lockedUntil).toISOString(),
    credentials: facts.source,
    problems: shortened([...here, ...verdict.problems]),
  };
}

function shortened(problems: string[]): string[] {
  return problems.length <= PROBLEMS
    ? problems
    : [...problems.slice(0, PROBLEMS), `… and ${problems.length - PROBLEMS} more.`];
}

interface Sending {
  bucket: LockedBucket;
  folder: string;
  until: Date;
  tally: Tally;
  watch: ReplicateOptions;
}

/** Returns the keys of objects that are corrupt locally. */
async function send(
  { bucket, folder, until, tally, watch }: Sending,
  groups: readonly PlannedObject[][],
  present: ReadonlySet<string>,
): Promise<string[]> {
  const total = groups.flat().filter(({ key }) => !present.has(key)).length;
  const damaged: string[] = [];
  let done = 0;
  for (const group of groups) {
    await mapInParallel(
      group.filter(({ key }) => !present.has(key)),
      async (object) => {
        watch.signal?.throwIfAborted();
        try {
          if ((await bucket.create(folder + object.key, object, until)) === 'created') {
            tally.created += 1;
            tally.bytes += object.size;
          }
        } catch (thrown) {
          if (!(thrown instanceof CorruptLocalBlob)) throw thrown;
          damaged.push(object.key);
        }
        done += 1;
        watch.onProgress?.({ doing: 'copying', done, total });
      },
    );
  }
  return damaged;
}

const CODES: Readonly<Record<string, EngineError['code']>> = {
  unreachable: 'not-found',
  'server-error': 'not-found',
  'credentials-missing': 'waiting',
  unsupported: 'usage',
  refused: 'usage',
};

function faultOf(thrown: unknown, signal: AbortSignal | undefined): EngineError {
  if (thrown instanceof EngineError) return thrown;
  if (signal?.aborted === true) return new EngineError('waiting', 'The copy was interrupted. Run it again to resume.');
  if (thrown instanceof NoSuchBucket)
    return new EngineError('not-found', 'The bucket does not exist.', {
      hint: 'Check the address and endpoint, or create the bucket with Object Lock enabled.',
      cause: thrown,
    });
  if (thrown instanceof InconclusiveError) {
    const away = thrown.reason === 'unreachable' || thrown.reason === 'server-error';
    return new EngineError(CODES[thrown.reason] ?? 'refused', thrown.message, {
      cause: thrown,
      hint: away
        ? 'Check the endpoint and the network, then try again. The copy resumes where it stopped.'
        : 'Fix the problem, then try again.',
    });
  }
  const disk = toDiskError(thrown, 'reading the audit log');
  if (disk instanceof EngineError) return disk;
  return new EngineError('internal', `The copy failed unexpectedly (${errorMessage(thrown)}).`, { cause: thrown });
}
