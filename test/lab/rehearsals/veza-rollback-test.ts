/** The runbook itself deploys a version whose image does not exist, detects the failure, and rolls back. */
import { ticked, typed, writeAnswers } from '../answers.ts';
import type { Rehearsal } from '../rehearsal.ts';
import { endVeza, faults, FAULTY_IMAGE, startVeza } from '../veza/veza.ts';
import { sandbox } from '../veza/sandbox.ts';

export const rehearsal: Rehearsal = {
  runbook: 'veza-rollback-test',
  units: ['cluster-dns'],
  programs: { kubectl: 'real' },
  async prepare(place) {
    await startVeza(place);
    return {
      params: { faulty_image: FAULTY_IMAGE },
      system: sandbox(place),
      answers: writeAnswers(place, {
        decisions: { 'roll-back/choose-revision': 'before' },
        confirmations: {
          'users-notice': { note: 'The lab has no users; the old pod served on.' },
          'rollback-time': { note: 'See the report.', checklist: ticked(4) },
        },
        point_of_no_return: typed('deploy-faulty', 'roll-back/undo-rollout'),
      }),
    };
  },
  check: (place) => faults(place),
  finish: endVeza,
};
