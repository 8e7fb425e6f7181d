/** Users were deleted. A pod in the cluster restores the latest dump from the backup volume. */
import { typed, writeAnswers } from '../answers.ts';
import type { Rehearsal } from '../rehearsal.ts';
import { deleteUsers, dumpVeza, endVeza, faults, startVeza, USERS } from '../veza/veza.ts';
import { sandbox } from '../veza/sandbox.ts';

export const rehearsal: Rehearsal = {
  runbook: 'veza-database-restore',
  units: ['cluster-dns', 'second-node-stand-in'],
  programs: { kubectl: 'real', jq: 'real' },
  async prepare(place) {
    const veza = await startVeza(place);
    dumpVeza(veza);
    return {
      outageAt: deleteUsers(veza),
      params: { users_min: String(USERS) },
      system: sandbox(place),
      answers: writeAnswers(place, {
        decisions: { 'choose-dump': 'newest' },
        point_of_no_return: typed('start-restore'),
      }),
    };
  },
  check: (place) => faults(place),
  finish: endVeza,
};
