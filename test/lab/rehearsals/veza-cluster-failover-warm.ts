/** The DR cluster is already running and has its own data that must be preserved, and Vault is down. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeAnswers } from '../answers.ts';
import { ensurePackages } from '../packages.ts';
import type { Rehearsal } from '../rehearsal.ts';
import { failoverAnswers } from '../veza/failover-answers.ts';
import { faultsOfKeptCopy, writeLateRow } from '../veza/late-row.ts';
import { endRebuilt, faultsOfRegion, prepareZone, REBUILD_PROGRAMS } from '../veza/rebuild.ts';
import { dumpVeza, faults, newestDump, startVeza, USERS } from '../veza/veza.ts';
import { sandbox } from '../veza/sandbox.ts';

export const rehearsal: Rehearsal = {
  runbook: 'veza-cluster-failover',
  variant: 'running cluster, Vault down',
  units: ['cluster-dns', 'second-node-stand-in', 'knot'],
  programs: REBUILD_PROGRAMS,
  async prepare(place) {
    ensurePackages(['jq']);
    const veza = await startVeza(place);
    dumpVeza(veza);
    writeLateRow(veza);
    // The latest dump is corrupt, so the selected dump must be tested instead.
    const chosen = newestDump(veza);
    writeFileSync(join(veza.kit, 'backups', 'veza_db_29990101_000000.dump'), 'PGDMP');
    prepareZone(veza);
    const answers = failoverAnswers('');
    return {
      params: { dump_file: chosen, users_min: String(USERS) },
      options: ['--simulate-down', 'vault'],
      system: sandbox(place),
      answers: writeAnswers(place, { ...answers, decisions: { ...answers.decisions, 'begin-activation': 'full' } }),
    };
  },
  check: async (place) => [...(await faults(place)), ...faultsOfRegion(place), ...faultsOfKeptCopy(place)],
  finish: endRebuilt,
};
