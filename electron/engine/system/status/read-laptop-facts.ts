/** Reads what the verdict needs besides check results and runs. `status` loads this, so it must not import escrow code. */
import type { Runbook } from '../../../contract/runbook.ts';
import type { SinglePoint } from '../../../contract/single-points.ts';
import { readMountTable } from '../../base/files/mount-table.ts';
import { readCredentialsState } from '../../record/credentials/credentials-state.ts';
import { readWhereabouts } from '../../record/credentials/whereabouts.ts';
import type { JournalReader } from '../../record/journal/journal.ts';
import { SnapshotCatalog } from '../snapshot/catalog.ts';
import { fillRunbook } from './filled-runbook.ts';
import { findSinglePoints } from './find-single-points.ts';
import { type NightlyRehearsal, readMissedRehearsals, readNightlyRehearsals } from './rehearsals.ts';

export interface SnapshotFacts {
  latest: string | null;
  /** The last refresh failed, or found changes that it did not store. */
  isBehind: boolean;
  /** Why the last nightly run could not rehearse the latest snapshot. */
  whyUnrehearsed?: string | undefined;
}

export interface LaptopFacts {
  snapshotOf(system: string): SnapshotFacts;
  nightlyRehearsals(system: string): NightlyRehearsal[];
  /** @param runbooks The runbooks of one system. */
  singlePoints(runbooks: readonly Runbook[]): SinglePoint[];
}

export function readLaptopFacts(journal: Pick<JournalReader, 'events'>, dataDir: string): LaptopFacts {
  const catalog = new SnapshotCatalog(dataDir);
  const rehearsals = readNightlyRehearsals(journal);
  const missed = readMissedRehearsals(journal);
  const { credentials } = readCredentialsState(journal);
  const escrowed = new Set([...journal.events({ types: ['escrow.enrolled'] })].map(({ data }) => data['key']));
  const known = {
    mounts: readMountTable(),
    // Whether an escrowed key is intact is the subject of its own check.
    isEscrowed: (key: string) => escrowed.has(key),
    isInKeychain: (name: string) => credentials.some((one) => one.name === name),
    keptOf: readWhereabouts(journal),
  };
  return {
    snapshotOf(system) {
      const [latest, last] = [catalog.ids(system).at(-1) ?? null, missed.get(system)];
      return {
        latest,
        isBehind: ['drifted', 'failed'].includes(catalog.history(system).last?.outcome ?? ''),
        whyUnrehearsed: last?.snapshot === latest ? last.reason : undefined,
      };
    },
    nightlyRehearsals: (system) => rehearsals.filter((one) => one.system === system),
    singlePoints: (runbooks) =>
      findSinglePoints(
        runbooks.map((runbook) => fillRunbook(runbook, dataDir)),
        known,
      ),
  };
}
