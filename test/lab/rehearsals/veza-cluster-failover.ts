/** The region is lost. The platform is rebuilt from the kit, and a real name server directs users to it. */
import { writeAnswers } from '../answers.ts';
import type { Rehearsal } from '../rehearsal.ts';
import { failoverAnswers } from '../veza/failover-answers.ts';
import {
  endRebuilt,
  faultsOfRebuild,
  faultsOfRegion,
  loseEverything,
  prepareZone,
  REBUILD_PROGRAMS,
} from '../veza/rebuild.ts';
import { faults } from '../veza/veza.ts';
import { sandbox } from '../veza/sandbox.ts';

export const rehearsal: Rehearsal = {
  runbook: 'veza-cluster-failover',
  units: ['cluster-dns', 'terraform', 'vault', 'second-node-stand-in', 'knot'],
  programs: REBUILD_PROGRAMS,
  async prepare(place) {
    const { veza, params, outageAt, env } = await loseEverything(place);
    prepareZone(veza);
    return { params, outageAt, env, system: sandbox(place), answers: writeAnswers(place, failoverAnswers('')) };
  },
  check: async (place) => [...(await faults(place)), ...faultsOfRegion(place), ...faultsOfRebuild(place, 'rehearsal')],
  finish: endRebuilt,
};
