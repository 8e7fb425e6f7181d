/** Answers for a failover to the DR region. The full exercise uses the same answers. */
import { ticked, typed, type Answers } from '../answers.ts';

const FOLLOW_UP = {
  'uploads-there': { note: 'The lab has no uploads.' },
  'backups-run': { note: 'The lab has no backup job.' },
  'primary-region': { note: 'Owner: the lab.', checklist: ticked(2) },
};

/** @param call empty for the runbook itself, or `fail-over/` when another runbook calls it */
export function failoverAnswers(
  call: '' | 'fail-over/',
): Required<Pick<Answers, 'decisions' | 'confirmations' | 'point_of_no_return'>> {
  const under = <T>(answers: Readonly<Record<string, T>>): Record<string, T> =>
    Object.fromEntries(Object.entries(answers).map(([step, answer]) => [`${call}${step}`, answer]));
  // The exercise leaves out the follow-up.
  const hasFollowUp = call === '';
  return {
    decisions: under({ 'begin-activation': 'small', ...(hasFollowUp && { 'longer-than-an-hour': 'no' }) }),
    confirmations: under({
      'really-gone': { note: 'Asked from two places.', checklist: ticked(3) },
      'incident-details': { note: 'A rehearsal: the namespace was removed.', checklist: ticked(4) },
      'right-runbook': { note: 'It fits.', checklist: ticked(3) },
      'user-logs-in': { note: 'The lab has no users; the health endpoint counts them.' },
      ...(hasFollowUp && FOLLOW_UP),
    }),
    point_of_no_return: typed(`${call}terraform-apply`, `${call}start-restore`, `${call}point-dns`),
  };
}
