/**
 * Runs the checklist with a real dump restore. The incident started two hours ago, and no WAL has been archived since.
 */
import { ticked, writeAnswers } from '../answers.ts';
import type { Rehearsal } from '../rehearsal.ts';
import { ageRepository, makeHistory } from '../veza/history.ts';
import { dumpVeza, endVeza, startVeza } from '../veza/veza.ts';
import { sandbox } from '../veza/sandbox.ts';

export const rehearsal: Rehearsal = {
  runbook: 'veza-pre-recovery',
  units: ['cluster-dns'],
  programs: { kubectl: 'real' },
  async prepare(place) {
    const veza = await startVeza(place);
    dumpVeza(veza);
    makeHistory(veza);
    return {
      outageAt: ageRepository(veza),
      params: { restore_from: 'repository' },
      system: sandbox(place),
      answers: writeAnswers(place, {
        confirmations: {
          'incident-details': { note: 'A rehearsal: nothing happened.', checklist: ticked(4) },
          'right-runbook': { note: 'It fits.', checklist: ticked(3) },
        },
      }),
    };
  },
  finish: endVeza,
};
