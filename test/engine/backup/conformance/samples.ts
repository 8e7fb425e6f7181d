/** One sample for each format, by the format's name. */
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BackupEngine } from '../../../../electron/contract/check.ts';
import { VAULT_SNAPSHOT, withEtcd, withRedis } from '../../../support/key-stores.ts';
import { writeLitestreamReplica } from '../../../support/litestream-replica.ts';
import { mongoArchive } from '../../../support/mongo-dump.ts';
import { writeVeleroBackup } from '../../../support/velero-backup.ts';
import {
  backUpWithRestic,
  commitDocuments,
  ITEMS,
  LAMPS_SQL,
  noise,
  PASSPHRASE,
  runIn,
  type Sample,
  writeDocuments,
} from './sample.ts';
import { barmanSample, baseBackupSample, fromMariaDb, pgBackRestSample, postgresDump } from './server-samples.ts';

const LAMPS = Array.from({ length: ITEMS }, (_, id) => ({ id, note: noise(id) }));

export const SAMPLES: Partial<Record<BackupEngine, Sample>> = {
  tar: { make: (into, work) => void runIn(writeDocuments(work), ['tar', '-cf', join(into, 'backup.tar'), '.']) },
  zip: { make: (into, work) => void runIn(writeDocuments(work), ['zip', '-r', join(into, 'backup.zip'), '.']) },
  '7z': {
    make: (into, work) => void runIn(writeDocuments(work), ['7zz', 'a', `-p${PASSPHRASE}`, join(into, 'backup.7z')]),
  },
  sqlite: { make: (into) => void runIn(into, ['sqlite3', 'backup.sqlite3', LAMPS_SQL]) },
  'git-bundle': {
    make: (into, work) =>
      void runIn(commitDocuments(work), ['git', 'bundle', 'create', join(into, 'backup.bundle'), '--all']),
  },
  'git-bare': {
    vital: /\.pack$/u,
    make: (into, work) =>
      void runIn(into, ['git', 'clone', '--bare', '--no-local', commitDocuments(work), 'backup.git']),
  },
  folder: { hasNoChecksums: true, make: (into) => void writeDocuments(join(into, 'daily.0/web/srv')) },
  borg: {
    isSlow: true,
    vital: /\/data\//u,
    make(into, work) {
      const env = { BORG_PASSPHRASE: PASSPHRASE, BORG_REPO: join(into, 'backup') };
      runIn(work, ['borg', 'init', '--encryption=repokey'], env);
      runIn(writeDocuments(work), ['borg', 'create', '::files-{now}', '.'], env);
    },
  },
  duplicity: {
    isSlow: true,
    vital: /difftar/u,
    make: (into, work) =>
      void runIn(writeDocuments(work), ['duplicity', '--no-encryption', '.', `file://${into}/backup`]),
  },

  'sqlite-text': {
    isSlow: true,
    make: (into) => writeFileSync(join(into, 'backup.sql'), runIn(into, ['sqlite3', ':memory:', LAMPS_SQL, '.dump'])),
  },
  litestream: {
    isSlow: true,
    vital: /00000001_00000000/u,
    make: (into, work) => void writeLitestreamReplica(join(into, 'backup'), work, ITEMS / 2),
  },
  redis: {
    isSlow: true,
    async make(into, work) {
      await withRedis(work, (ask) => ask(...LAMPS.map(({ id, note }) => `SET ${id} ${note}`), 'SAVE'));
      copyFileSync(join(work, 'dump.rdb'), join(into, 'backup.rdb'));
    },
  },
  etcd: {
    isSlow: true,
    make: (into, work) =>
      withEtcd(work, (ask) => {
        ask(['txn'], `\n${LAMPS.map(({ id, note }) => `put /lamps/${id} ${note}`).join('\n')}\n\n\n`);
        ask(['snapshot', 'save', join(into, 'backup.db')]);
      }),
  },
  vault: { isSlow: true, sound: ['unknown'], make: (into) => copyFileSync(VAULT_SNAPSHOT, join(into, 'backup.snap')) },
  restic: {
    isSlow: true,
    vital: /\/data\//u,
    make: (into, work) => backUpWithRestic(writeDocuments(work), join(into, 'backup')),
  },
  'postgres-custom': postgresDump('backup.dump', 'pg_dump', '-Fc', 'shop'),
  'postgres-plain': postgresDump('backup.sql', 'pg_dump', 'shop'),
  'postgres-dumpall': postgresDump('backup.sql', 'pg_dumpall'),
  pgbackrest: pgBackRestSample,
  'postgres-files': baseBackupSample,
  barman: barmanSample,
  mysqldump: fromMariaDb((into, source) => writeFileSync(join(into, 'backup.sql'), source.dump(['shop']))),
  mariabackup: fromMariaDb((into, { socket }) => {
    const stream = 'mariabackup --no-defaults --backup --stream=xbstream --user=root --socket="$0" --target-dir=..';
    runIn(into, ['sh', '-c', `${stream} | zstd -1 > backup.xb.zst`, socket]);
  }),
  mydumper: fromMariaDb(
    (into, { socket }) => void runIn(into, ['mydumper', '-S', socket, '-u', 'root', '-B', 'shop', '-o', 'backup']),
  ),
  // Debian has neither MongoDB nor Velero, so these two are written by our own code, and are not restored here.
  mongodump: {
    isSlow: true,
    sound: ['pass', 'unknown'],
    make: (into) => writeFileSync(join(into, 'backup.archive'), mongoArchive({ 'shop.lamps': LAMPS })),
  },
  velero: {
    isSlow: true,
    sound: ['unknown'],
    vital: /backup\.tar\.gz$/u,
    async make(into) {
      const objects = LAMPS.map(({ id, note }) => ({
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { name: `lamp-${id}`, namespace: 'shop' },
        data: { note },
      }));
      await writeVeleroBackup(into, { name: 'backup', completed: '2026-04-25T01:04:00Z', objects });
    },
  },
};
