/** Words of the Escrow screen by which window tests find things. */
import type { CeremonyGoal, GOALS } from '../../renderer/src/screens/escrow/dialogs/texts.ts';
import { coverageLabel } from '../../renderer/src/screens/escrow/texts.ts';

/** Begins the cell of a backup set that the key opens. */
export const KEY_OPENS = new RegExp(`^${coverageLabel({ level: 'L4', state: 'good', samples: [] }).word}`, 'u');

export function goalLabel(goals: typeof GOALS, goal: CeremonyGoal): string {
  return goals.find(({ value }) => value === goal)?.label ?? goal;
}
