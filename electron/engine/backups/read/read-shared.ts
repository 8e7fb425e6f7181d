/** Decides which tests can share one read of a file repository's restore point, or of an archive. */
import { createHmac, randomBytes } from 'node:crypto';
import type { BackupEngine } from '../../../contract/check.ts';
import type { Verdict } from '../core/outcome.ts';
import type { ReadTask } from '../core/reading.ts';
import type { SharedReads } from '../core/shared-reads.ts';
import { BACKUP_SECRET, isListed } from '../core/spec.ts';
import { isFileRepository } from '../formats/formats.ts';
import { type Read, SuspendedRead } from './suspended-read.ts';
import type { CopyLocation } from './taken-copy.ts';

const ARCHIVES: ReadonlySet<BackupEngine> = new Set(['tar', 'zip', '7z']);
const SALT = randomBytes(32);

function findOpen(reads: SharedReads, key: string): SuspendedRead | undefined {
  const kept = reads.find(key);
  return kept instanceof SuspendedRead && !kept.isReleased ? kept : undefined;
}

async function serve(task: ReadTask, reads: SharedReads, key: string, read: Read): Promise<Verdict | null> {
  if (findOpen(reads, key) === undefined) await reads.makeRoom();
  const kept = findOpen(reads, key) ?? new SuspendedRead(task, read);
  reads.keep(key, kept);
  return kept.serve(task);
}

/** Returns a verdict if there is nothing to read, or null otherwise. */
export async function readShared(task: ReadTask, reads: SharedReads, read: Read): Promise<Verdict | null> {
  const { spec, reading } = task;
  const key = JSON.stringify([spec.at, spec.endpoint, spec.restore?.set, spec.full_size]);
  // The listing has shown that this test's own key opens the repository.
  if (isFileRepository(spec.engine) && isListed(spec) && reading.wants('restored'))
    return serve(task, reads, key, read);
  // Which archive of a series is needed is only known in `readSharedArchive`.
  if (!ARCHIVES.has(spec.engine) && reads.find(key) === undefined) await reads.makeRoom();
  return read(task);
}

/** A listing does not test the key of an archive, so only tests with the same key may share it. */
function digestSecrets({ spec: { engine, cipher }, context }: ReadTask): (string | null)[] {
  const names = cipher === undefined ? [] : [cipher.secret, `${cipher.secret}_passphrase`];
  if (engine !== 'tar') names.push(context.passwordSecret ?? BACKUP_SECRET);
  return names.map((name) => {
    const secret = context.secrets.get(name);
    return secret && createHmac('sha256', SALT).update(secret.bytes()).digest('hex');
  });
}

/** Each test lists and dates the series itself. `read` fetches, verifies and opens the file that it has selected. */
export async function readSharedArchive(task: ReadTask, { copy, isPart }: CopyLocation, read: Read): Promise<unknown> {
  const { spec, context, reading } = task;
  const { reads } = context;
  if (reads === undefined || isPart || !ARCHIVES.has(spec.engine) || !reading.wants('restored')) return read(task);
  const extracted = JSON.stringify([
    [copy.at, copy.size, copy.mtimeMs, spec.engine, spec.endpoint, spec.credentials, spec.full_size],
    [spec.sha256, spec.sums && context.resolve(spec.sums), spec.cipher?.answer, digestSecrets(task)],
  ]);
  // A streamed read has no restore time, so it cannot serve a test that needs one.
  const isStreamed = context.streamsFiles === true && findOpen(reads, extracted) === undefined;
  return serve(task, reads, isStreamed ? `${extracted} streamed` : extracted, read);
}
