/** Reads what the verdict needs besides check results and runs. `status` loads this, so it must not import escrow code. */
import type { Runbook } from '../../../contract/runbook.ts';
import { readCredentialsState } from '../../record/credentials/credentials-state.ts';
import { readWhereabouts } from '../../record/credentials/whereabouts.ts';
import type { JournalReader } from '../../record/journal/journal.ts';
import { SnapshotCatalog } from '../snapshot/catalog.ts';
import { listRecoveryNeeds, THIS_LAPTOP } from './recovery-needs.ts';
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
  laptopOnlySecrets(runbooks: readonly Runbook[]): string[];
}

export function readLaptopFacts(journal: Pick<JournalReader, 'events'>, dataDir: string): LaptopFacts {
  const catalog = new SnapshotCatalog(dataDir);
  const rehearsals = readNightlyRehearsals(journal);
  const missed = readMissedRehearsals(journal);
  const { credentials } = readCredentialsState(journal);
  const escrowed = new Set([...journal.events({ types: ['escrow.enrolled'] })].map(({ data }) => data['key']));
  const known = {
    dataDir,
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
    laptopOnlySecrets: (runbooks) =>
      listRecoveryNeeds(runbooks, known)
        .flatMap(({ needs }) => needs)
        .filter(({ ways }) => ways.length > 0 && ways.every((way) => way === THIS_LAPTOP))
        .map(({ what }) => what),
  };
}
