/** What of a night a runbook could keep for the next time: changed values, and commands that worked. Pure. */
import type { RunView } from './run.ts';
import type { ChangedValue, UnplannedCommand } from './run/unplanned.ts';

export type KeepOffer = { id: string; runbook: string; words: string } & (
  { value: ChangedValue } | { command: UnplannedCommand }
);

/** The changed values that hold for another run of the same runbook: no chosen copy, and none of a called runbook. */
export function lastingChanges({ changed_values, copies }: RunView): ChangedValue[] {
  return changed_values.filter(({ name }) => !/^copy_of_|\//u.test(name) && !copies.some(({ slot }) => slot === name));
}

/** @param runs oldest first */
export function listKeepOffers(runs: readonly RunView[]): KeepOffer[] {
  const offers = runs.flatMap((view): KeepOffer[] => {
    const {
      id: run,
      runbook: { id: runbook },
      commands,
    } = view;
    return [
      ...lastingChanges(view)
        .filter(({ now }) => now !== '')
        .map((value) => ({
          id: `${runbook}/${value.name}`,
          runbook,
          value,
          words: `${value.label}: ${value.now}${value.was === '' ? '' : `, in place of ${value.was}`}`,
        })),
      // A password is not in the record, and a masked secret cannot be run again.
      ...commands
        .filter(({ state, with_password, text }) => state === 'succeeded' && !with_password && !text.includes('‹'))
        .map((command) => ({
          id: `${run}/${command.number}`,
          runbook,
          command,
          words: `A new step: ${command.text.replace(/\s+/gu, ' ')}`.slice(0, 280),
        })),
    ];
  });
  return [...new Map(offers.map((offer) => [offer.id, offer])).values()];
}
