/** Gives the system's `stored_data` to its restore tests and to the steps that check a restored database. */
import type { CheckBlock, ProbeOf } from '../../../contract/check.ts';
import { STORED_DATA_CHECK } from '../../../contract/stored-data.ts';
import type { SystemFile } from '../../../contract/system.ts';
import { databaseOf } from '../../databases/registry.ts';
import type { StepPlacer } from './step-placer.ts';
import { TargetError } from './targets/target-behaviour.ts';

/** A backup of files is not affected, because the rules only apply to SQL. */
export function withStoredData(check: CheckBlock, system: SystemFile | null): CheckBlock {
  const rules = system?.stored_data;
  const isRestoreTest = check.kind === 'backup' && ['restored', 'asserted', 'key-proven'].includes(check.level);
  return rules !== undefined && isRestoreTest ? { ...check, stored_data: rules } : check;
}

/** @throws TargetError */
export function probeOfStoredData(placer: StepPlacer): ProbeOf<'stored-data'> {
  const rules = placer.resolver.system?.stored_data ?? {};
  const place = placer.place();
  const database = databaseOf(place.definition);
  const sql = database?.engine.sql;
  if (database === undefined || sql === undefined)
    throw new TargetError(`The check ${STORED_DATA_CHECK} needs an SQL database.`, 'Name its target with on.', ['on']);
  const client =
    sql.catalog?.rowsCommand(database.target) ?? sql.fileRowsCommand?.(place.behaviour.fields['path'] ?? '');
  const run = placer.at(place, client ?? [], { readsInput: true });
  return { kind: STORED_DATA_CHECK, rules, engine: database.engine.id, run };
}
