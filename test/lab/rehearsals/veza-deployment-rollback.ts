/**
 * A broken version is rolled back manually, since the platform has no automatic rollback, and a fix is deployed later.
 */
import { ticked, typed, writeAnswers } from '../answers.ts';
import type { Rehearsal } from '../rehearsal.ts';
import { deployFaulty, endVeza, faults, startVeza } from '../veza/veza.ts';
import { sandbox } from '../veza/sandbox.ts';

export const rehearsal: Rehearsal = {
  runbook: 'veza-deployment-rollback',
  units: ['cluster-dns'],
  programs: { kubectl: 'real' },
  async prepare(place) {
    deployFaulty(await startVeza(place));
    return {
      params: {},
      system: sandbox(place),
      answers: writeAnswers(place, {
        decisions: {
          'went-back': 'us',
          'choose-revision': 'before',
          'fix-now': 'later',
          'longer-than-an-hour': 'no',
        },
        confirmations: { 'root-cause': { note: 'Its image does not exist.', checklist: ticked(3) } },
        point_of_no_return: typed('undo-rollout'),
      }),
    };
  },
  check: (place) => faults(place),
  finish: endVeza,
};
