/** Passes a mongodump archive to mongorestore, and verifies every document on the way. */
import { appendFileSync, writeFileSync } from 'node:fs';
import { mongoErrorMessage } from '../clients.ts';
import { DumpedTables } from '../../../backups/core/dumped-tables.ts';
import { UNNAMED } from '../../../backups/core/dump-summary.ts';
import type { BackupInspection } from '../../../backups/core/inspection.ts';
import type { DumpPass } from '../../../backups/formats/dump-pass.ts';
import { MongoArchive, type MongoReading } from './read-mongo-archive.ts';
import { OPLOG } from './oplog.ts';
import { mongoSeries } from './restore-mongodump.ts';
import { describeCollections, isOfApplication } from './write-mongodump.ts';

/**
 * @param judge Throws RestoreFailed unless the dump has documents.
 * @param oplog If set, the entries of the oplog are also written to this new file.
 */
export function mongoPass(
  content: AsyncIterable<Buffer>,
  judge: (reading: MongoReading) => BackupInspection,
  oplog?: string,
): DumpPass {
  const entries: Buffer[] = [];
  const archive = new MongoArchive(oplog === undefined ? undefined : (entry) => void entries.push(Buffer.from(entry)));
  if (oplog !== undefined) writeFileSync(oplog, '');

  async function* data(): AsyncGenerator<Buffer> {
    let held: Buffer = Buffer.alloc(0);
    for await (const chunk of content) {
      archive.push(chunk);
      if (oplog !== undefined && entries.length > 0) appendFileSync(oplog, Buffer.concat(entries.splice(0)));
      yield held;
      held = chunk;
    }
    judge(archive.end());
    yield held;
  }

  return {
    data: data(),
    hasReachedRows: () => archive.soFar.collections.size > 0,
    findings() {
      const { collections, version } = archive.soFar;
      return {
        databases: new Map([[UNNAMED, countDocuments(archive)]]),
        owned: {
          ...describeCollections('archive', [...collections.keys()]),
          oplog: (collections.get(OPLOG)?.documents ?? 0) > 0 ? oplog : undefined,
        },
        dumpedFrom: { name: 'MongoDB', series: mongoSeries(version) },
      };
    },
    inspection: () => judge(archive.end()),
    blame(printed) {
      const error = mongoErrorMessage(printed);
      // A document can also collide with one that an application writes meanwhile, but an index is built afterwards.
      if (/index.*E11000 /iu.test(error)) return 'dump';
      return /corrupt|crc|checksum|bson|E11000/iu.test(error) ? 'unclear' : 'target';
    },
  };
}

function countDocuments(archive: MongoArchive): DumpedTables {
  const tables = new DumpedTables();
  for (const [stored, { documents }] of archive.soFar.collections) {
    const name = stored.replace(/^([^.]+\.)system\.buckets\./u, '$1');
    if (!isOfApplication(name) || /^[^.]+\.system\./u.test(name) || !archive.hasDocuments(stored)) continue;
    // A time series stores many documents in one bucket.
    tables.byReference.set(name, { name, rows: documents, isLowerBound: name !== stored });
  }
  return tables;
}
