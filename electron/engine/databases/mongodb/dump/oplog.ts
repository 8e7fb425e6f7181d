/**
 * The oplog of `mongodump --oplog` has the writes that were made during the dump. mongorestore cannot replay it together
 * with a selection of databases, so a restore replays the selected entries separately.
 */
import { appendFileSync, existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deserialize } from 'bson';
import { z } from 'zod';
import { EVERY_DATABASE } from '../../../../contract/databases.ts';
import { countOf } from '../../../../contract/wording.ts';
import { SYSTEM_DATABASES } from '../clients.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { readCompressed } from '../../../backups/layers/read-compressed.ts';
import { DocumentStream } from './bson.ts';

/** The name of the oplog among the collections of an archive. */
export const OPLOG = '.oplog';

export const findOplogIn = (folder: string): string | undefined =>
  ['oplog.bson', 'oplog.bson.gz'].map((name) => join(folder, name)).find((path) => existsSync(path));

const Entry = z.object({ op: z.string(), ns: z.string(), o: z.unknown().optional() });
const Command = z.object({ applyOps: z.array(z.unknown()).optional(), to: z.string().optional() });

/** A transaction has its writes in `applyOps`, and a renamed collection has its new name in `to`. */
function databasesOf(given: unknown): string[] {
  const entry = Entry.safeParse(given).data;
  if (entry === undefined || entry.op === 'n') return [];
  const { applyOps, to } = (entry.op === 'c' ? Command.safeParse(entry.o).data : undefined) ?? {};
  return applyOps?.flatMap(databasesOf) ?? [entry.ns, to ?? []].flat().map((name) => name.split('.')[0] ?? '');
}

/**
 * Writes the entries that change only the restored databases.
 * @param database Empty for all databases.
 * @returns notes for the operator
 */
export async function writeSelectedOplog(
  source: string | undefined,
  file: string,
  database: string,
  context: BackupContext,
): Promise<string[]> {
  writeFileSync(file, '');
  if (source === undefined) return [];
  const isAll = database === '' || database === EVERY_DATABASE;
  const isRestored = (name: string): boolean => (isAll ? !SYSTEM_DATABASES.includes(name) : name === database);
  const selected: Buffer[] = [];
  let mixed = 0;
  const stream = new DocumentStream((document) => {
    const names = databasesOf(deserialize(document, { validation: { utf8: false }, bsonRegExp: true }));
    if (!names.some(isRestored)) return;
    if (names.every(isRestored)) selected.push(Buffer.from(document));
    else mixed += 1;
  });
  const take = (chunk: Buffer): void => {
    stream.push(chunk);
    appendFileSync(file, Buffer.concat(selected.splice(0)));
  };
  await readCompressed(source, { take }, context);
  stream.end();
  if (mixed === 0) return [];
  return [
    `${countOf(mixed, 'oplog entry', 'oplog entries')} also changed other databases, and cannot be replayed on this one alone. To include them, restore all databases.`,
  ];
}
