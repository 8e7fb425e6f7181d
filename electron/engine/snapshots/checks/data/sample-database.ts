/** Reads what is needed to compare a restored database with the software. A sample stays in memory. */
import type { RestoredTarget } from '../../../../contract/check.ts';
import type { MasterKey } from '../../../../contract/system.ts';
import { type DatabaseId, isDatabaseId, ADDRESSING } from '../../../../contract/databases.ts';
import type { RestoredQuery } from '../../../backups/contents/count-tables.ts';
import type { DumpToLoad } from '../../../backups/core/context.ts';
import { FORMATS } from '../../../detection/formats/registry.ts';
import { engineOfFormat } from '../../../databases/registry.ts';
import { type EncryptedValues, findEncryptedValues } from '../master-key/find-values.ts';

export interface DatabaseSample {
  engine: DatabaseId;
  /** The file in the backup. */
  part: string;
  /** Null unless the backup has several databases. */
  name: string | null;
  /** Server name and version, such as "PostgreSQL 16". */
  dumpedFrom: string | undefined;
  extensions: readonly string[];
  /** Password hashes by account, if the data has them. */
  hashes: ReadonlyMap<string, readonly string[]>;
  encrypted: EncryptedValues;
}

export type RestoredSample = DatabaseSample & { into: RestoredTarget };

/** Returns nothing for a backup that is not a database. */
export async function sampleBackup(
  content: DumpToLoad,
  masterKey: MasterKey | undefined | null,
): Promise<DatabaseSample[]> {
  const { restored, dumpedFrom, name: part } = content;
  const { id: engine, sql } = engineOfFormat(content.engine) ?? {};
  const { dialect } = FORMATS[content.engine].content;
  if (engine === undefined) return [];
  if (dialect === undefined)
    return [{ engine, part, name: null, dumpedFrom, extensions: [], hashes: new Map(), encrypted: { columns: [] } }];
  const needs = content.dump?.needs ?? restored?.needs;
  const hashes = new Map([...(needs?.hashes ?? [])].map(([role, hash]) => [role, [hash]]));
  // Without a temporary server, a dump still says what it needs.
  if (restored === null) {
    const extensions = (needs?.extensions ?? []).flatMap(({ name, database }) => (database === null ? name : []));
    const encrypted = { columns: [], error: 'the backup was not restored into a database server' };
    return [{ engine, part, name: null, dumpedFrom, extensions, hashes, encrypted }];
  }
  const named = restored.databases ?? [];
  const samples: DatabaseSample[] = [];
  for (const { name, query } of named.length > 1 ? named : [{ name: null, query: restored.query }]) {
    const ofDump = needs?.extensions.filter(({ database }) => name === null || (database ?? name) === name);
    const extensions = ofDump?.map((one) => one.name) ?? (await askExtensions(query, sql?.catalog?.extensions));
    const encrypted = await findEncryptedValues(dialect, query, masterKey);
    samples.push({ engine, part, name, dumpedFrom, extensions, hashes, encrypted });
  }
  return samples;
}

const askExtensions = async (query: RestoredQuery, statement: string | undefined): Promise<string[]> =>
  statement === undefined ? [] : (await query(statement)).split('\n').filter((name) => name !== '');

/** Selects the databases that a step restores from all that its backup contains. */
export function samplesFor(into: RestoredTarget, samples: readonly DatabaseSample[]): RestoredSample[] {
  // A database file comes back with the folder around it.
  const fitting = samples.filter(({ engine }) =>
    isDatabaseId(into.kind) ? engine === into.kind : ADDRESSING[engine].by === 'path',
  );
  const named = into.all_databases === true ? [] : fitting.filter(({ name }) => name === into.name);
  return (named.length > 0 ? named : fitting).map((sample) => ({ ...sample, into }));
}
