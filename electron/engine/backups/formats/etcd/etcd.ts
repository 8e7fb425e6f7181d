/** The `etcd` format: the output of `etcdctl snapshot save`, which is a Bolt database followed by its SHA-256. */
import { createHash } from 'node:crypto';
import { createReadStream, openSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { readAt, withFile } from '../../../base/files/file-access.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import { createTemporaryFolder, removeAfter } from '../../../base/tool/temporary-folder.ts';
import type { BackupContext } from '../../core/context.ts';
import { lastErrorLine, runProgram } from '../../core/run-program.ts';
import { countByPrefix, keyContent, type KeyCounts, queryKeyCounts } from '../../contents/keys.ts';
import { asLoss, asWarning, type Caveats, joinCaveats } from '../../core/caveats.ts';
import { countOf } from '../../../../contract/wording.ts';
import { faultTruncated, faultCorrupt, FaultError } from '../../core/fault.ts';
import { type FileFormat, notListed } from '../format.ts';
import { levelFailed, levelVerified, type LevelResult } from '../../core/levels.ts';
import { bytesOfField, integerOfField, readEntryKey, readFields } from '../../../base/files/protobuf.ts';
import { BOLT_MARK, BoltFile } from './bolt-file.ts';
import { withPlainFile } from '../../commands/stock-command.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import { RestoreFailed } from '../../core/restored.ts';

const HASH_BYTES = 32;
/** Each change is keyed by its revision. A tombstone key is one byte longer. */
const REVISION_BYTES = 17;
const RESTORE_MS = 30 * 60_000;

/** See KeyValue and AlarmMember in etcd's API. */
const VALUE_FIELD = 5;
const ALARM_TYPE_FIELD = 2;
const ENCRYPTED_PREFIX = 'k8s:enc:';
const ALARMS = new Map([
  [
    1,
    asWarning(
      'The etcd snapshot has a NOSPACE alarm, so etcd rejects writes, also after a restore. Compact and defragment it, then run: etcdctl alarm disarm',
    ),
  ],
  [
    2,
    asLoss(
      'The etcd snapshot has a CORRUPT alarm: the members had different data. Replace the corrupt member, then take a new snapshot',
    ),
  ],
]);

export const etcd: FileFormat = {
  title: () => 'etcd snapshot',
  marks: { bytes: BOLT_MARK },
  content: keyContent({ group: 'key range', item: 'key' }),
  stockCommands: (places) =>
    withPlainFile(places, (file) => [{ run: ['etcdutl', 'snapshot', 'restore', file, `--data-dir=${places.folder}`] }]),
  needsPlainFile: true,

  async inspect(path, context) {
    try {
      withFile(openSync(path, 'r'), (file) => changesIn(new BoltFile(file)));
    } catch (thrown) {
      if (thrown instanceof FaultError) return notListed(thrown, 'header');
      throw thrown;
    }
    if (/[/\\]snap[/\\]db$/u.test(path))
      throw new InconclusiveError(
        'unsupported',
        'This file is the database from an etcd data directory, not a snapshot. Create the backup with: etcdctl snapshot save',
      );
    return { listed: levelVerified('header', 'etcd buckets found'), intact: await checkHash(path, context) };
  },

  async restore(path, context) {
    const program = findProgramPath('etcdutl', context.env) ?? findProgramPath('etcdctl', context.env);
    if (program === null)
      throw new InconclusiveError(
        'tool-missing',
        'Only the checksum of the etcd snapshot was verified. To restore it, install etcdutl or etcdctl (Debian: etcd-client).',
      );
    return removeAfter(createTemporaryFolder(context.scratchDir), async (folder) => {
      context.progress('restoring into a new data directory');
      // Read the pages first, because the tool exits without an explanation on a corrupt page.
      const { counts, caveats } = readSnapshot(path);
      const outcome = await runProgram(context, {
        argv: [program, 'snapshot', 'restore', path, '--data-dir', join(folder, 'data')],
        cwd: folder,
        env: { ETCDCTL_API: '3' },
        timeoutMs: RESTORE_MS,
      });
      if (!outcome.ok)
        throw new InconclusiveError(
          'unsupported',
          `The etcd snapshot is intact, but ${program} failed to restore it: ${lastErrorLine(outcome)}. Install the etcdutl version that matches your cluster.`,
        );
      return {
        query: queryKeyCounts(counts),
        stop: async () => {},
        detail: 'into a new etcd data directory',
        ...caveats,
      };
    });
  },
};

/** Returns the bucket that contains all uncompacted key revisions. */
function changesIn(bolt: BoltFile): Buffer {
  const buckets = bolt.buckets();
  const changes = buckets.get('key');
  if (changes !== undefined && buckets.has('meta')) return changes;
  throw new InconclusiveError(
    'unsupported',
    'This file is a Bolt database from another application, not an etcd snapshot. Test it with that application.',
  );
}

async function checkHash(path: string, { signal }: BackupContext): Promise<LevelResult> {
  const end = statSync(path).size - HASH_BYTES;
  if (end % 512 !== 0)
    return levelFailed(
      'SHA-256',
      faultTruncated(
        'the trailing checksum is missing, so etcd will not restore the snapshot. The file is truncated or was copied from the data directory. Create the backup with: etcdctl snapshot save',
      ),
    );
  const hash = createHash('sha256');
  await pipeline(createReadStream(path, { end: end - 1 }), hash, { signal });
  return withFile(openSync(path, 'r'), (file) => readAt(file, end, HASH_BYTES)).equals(hash.digest())
    ? levelVerified('SHA-256', 'the trailing checksum matches')
    : levelFailed('SHA-256', faultCorrupt('the etcd snapshot is corrupt: checksum mismatch'));
}

/**
 * Counts the keys that exist at the latest revision. `snapshot status` would also count old revisions and internal
 * entries.
 */
function readSnapshot(path: string): { counts: KeyCounts; caveats: Caveats } {
  const isEncrypted = new Map<string, boolean>();
  const caveats: Caveats[] = [];
  try {
    withFile(openSync(path, 'r'), (file) => {
      const bolt = new BoltFile(file);
      for (const { key: revision, value } of bolt.entries(changesIn(bolt))) {
        const key = readEntryKey(value)?.toString('latin1');
        if (key === undefined) throw new FaultError('the etcd snapshot is corrupt: an entry has no key');
        if (revision.length > REVISION_BYTES) isEncrypted.delete(key);
        else isEncrypted.set(key, hasEncryptedValue(value));
      }
      caveats.push(...listAlarms(bolt));
    });
  } catch (thrown) {
    throw thrown instanceof FaultError ? new RestoreFailed(thrown.detail, thrown.fault) : thrown;
  }
  const counts = new Map<string, number>();
  for (const key of isEncrypted.keys()) countByPrefix(counts, Buffer.from(key, 'latin1').toString('utf8'));
  const encrypted = [...isEncrypted.values()].filter(Boolean).length;
  if (encrypted > 0)
    caveats.push(
      asWarning(
        `${countOf(encrypted, 'value is', 'values are')} encrypted by the Kubernetes API server, and the key was not tested. Back up its encryption configuration or KMS key separately`,
      ),
    );
  return { counts, caveats: joinCaveats(caveats) };
}

function hasEncryptedValue(change: Buffer): boolean {
  const value = bytesOfField(readFields(change) ?? [], VALUE_FIELD);
  return value?.toString('latin1', 0, ENCRYPTED_PREFIX.length) === ENCRYPTED_PREFIX;
}

/** A restored server keeps the alarms. Each is stored as a key, and several members may have the same one. */
function listAlarms(bolt: BoltFile): Caveats[] {
  const bucket = bolt.buckets().get('alarm');
  const alarms = bucket === undefined ? [] : [...bolt.entries(bucket)];
  const types = new Set(alarms.map(({ key }) => integerOfField(readFields(key) ?? [], ALARM_TYPE_FIELD)));
  return [...types].flatMap((type) => ALARMS.get(type) ?? []);
}
