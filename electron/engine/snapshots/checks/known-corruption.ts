/** Finds the corruption of a system's latest snapshot that can be told without hashing its images. */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import type { Prerequisite } from '../../../contract/prerequisites.ts';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { MANIFEST_FILE, SEALED_FILES } from '../store/paths.ts';
import type { SnapshotStore } from '../store/store.ts';

interface Inspection {
  stamp: string;
  snapshot: Snapshot | null;
  sealedProblems: string[];
}

/** Keyed by data folder and system. The start page asks on every refresh, so unchanged files are not read again. */
const INSPECTIONS = new Map<string, Inspection>();

function inspect(store: SnapshotStore, system: string, id: string): Inspection {
  const folder = store.folderOf({ system, id });
  const times = [MANIFEST_FILE, ...Object.values(SEALED_FILES)].map((name) =>
    attempt(() => statSync(join(folder, name)).ctimeMs),
  );
  const stamp = [id, ...times].join();
  const key = join(store.dataDir, system);
  const known = INSPECTIONS.get(key);
  if (known?.stamp === stamp) return known;
  const snapshot = store.find(system, id);
  const inspection = { stamp, snapshot, sealedProblems: snapshot === null ? [] : store.verifySealed(snapshot) };
  INSPECTIONS.set(key, inspection);
  return inspection;
}

/** Returns full sentences. */
export function findKnownCorruption(
  store: SnapshotStore,
  system: string,
  id: string,
  prerequisite: Prerequisite,
): string[] {
  if (prerequisite !== 'images' && prerequisite !== 'config') return [];
  const { snapshot, sealedProblems } = inspect(store, system, id);
  if (prerequisite === 'config') return snapshot === null ? [`Snapshot ${id} is corrupt.`] : sealedProblems;
  return snapshot === null
    ? []
    : store.images.findKnownProblems(snapshot).flatMap(({ text, isEncrypted }) => (isEncrypted ? [] : text));
}
