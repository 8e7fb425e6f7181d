/** The namespace, its volumes and all workloads are lost, and are rebuilt from the code, the kit and the dump. */
import { typed, writeAnswers } from '../answers.ts';
import type { Rehearsal } from '../rehearsal.ts';
import { faultsOfRebuild, loseEverything, REBUILD_PROGRAMS } from '../veza/rebuild.ts';
import { endVeza, faults } from '../veza/veza.ts';
import { sandbox } from '../veza/sandbox.ts';

export const rehearsal: Rehearsal = {
  runbook: 'veza-cluster-rebuild',
  units: ['cluster-dns', 'terraform', 'vault', 'second-node-stand-in'],
  programs: REBUILD_PROGRAMS,
  async prepare(place) {
    const { params, outageAt, env } = await loseEverything(place);
    return {
      params,
      outageAt,
      env,
      system: sandbox(place),
      answers: writeAnswers(place, {
        confirmations: { 'backups-run': { note: 'The lab has no backup job.' } },
        point_of_no_return: typed('terraform-apply', 'start-restore'),
      }),
    };
  },
  check: async (place) => [...(await faults(place)), ...faultsOfRebuild(place, 'rehearsal')],
  finish: endVeza,
};
