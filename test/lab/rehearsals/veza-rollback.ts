/**
 * A version whose image does not exist was deployed. It is rolled back while the previous version's pods are still
 * serving.
 */
import { typed, writeAnswers } from '../answers.ts';
import type { Rehearsal } from '../rehearsal.ts';
import { deployFaulty, endVeza, faults, startVeza } from '../veza/veza.ts';
import { sandbox } from '../veza/sandbox.ts';

export const rehearsal: Rehearsal = {
  runbook: 'veza-rollback',
  units: ['cluster-dns'],
  programs: { kubectl: 'real' },
  async prepare(place) {
    deployFaulty(await startVeza(place));
    return {
      params: {},
      system: sandbox(place),
      answers: writeAnswers(place, {
        decisions: { 'choose-revision': 'before' },
        point_of_no_return: typed('undo-rollout'),
      }),
    };
  },
  check: (place) => faults(place),
  finish: endVeza,
};
