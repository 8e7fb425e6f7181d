/** Declares the databases that a server in a cluster was measured to have, so that a role without exec keeps them. */
import type { SnapshotSettings } from '../../../contract/system.ts';
import type { MeasuredProduction } from '../../comparison/baseline.ts';
import { findUndeclared } from '../../snapshots/checks/unrestored/undeclared-databases.ts';
import { withDeclaredDatabases, type DeclaredDatabases } from '../../snapshots/store/declared-databases.ts';
import type { Reading } from '../../snapshots/store/source.ts';

interface Measured {
  source: { settings: SnapshotSettings };
  reading: Reading;
  measured: MeasuredProduction | null;
}

export function withMeasuredDatabases<T extends Measured>(scan: T): T {
  const { source, reading, measured } = scan;
  const found = findUndeclared(reading.deployment, measured?.measurement.databases ?? []);
  if (found.length === 0) return scan;
  const databases = { ...('databases' in source.settings ? source.settings.databases : {}) };
  for (const { item, tables } of found) databases[item] = tables.length === 0 ? 'empty' : 'data';
  return withDatabases(scan, databases);
}

/** Declares the databases both in the settings and in the reading. */
export function withDatabases<T extends Pick<Measured, 'source' | 'reading'>>(
  scan: T,
  databases: DeclaredDatabases,
): T {
  const { source, reading } = scan;
  return {
    ...scan,
    source: { ...source, settings: { ...source.settings, databases } },
    reading: { ...reading, deployment: withDeclaredDatabases(reading.deployment, databases) },
  };
}
