/** Labels that e2e tests use to locate elements on the key escrow screen. */
import type { CeremonyGoal, GOALS } from '../../renderer/src/screens/escrow/dialogs/texts.ts';
import { coverageLabel } from '../../renderer/src/screens/escrow/texts.ts';

/** Matches the start of the cell for a backup set that the key decrypts. */
export const KEY_OPENS = new RegExp(`^${coverageLabel({ level: 'L4', state: 'good', samples: [] }).word}`, 'u');

export function goalLabel(goals: typeof GOALS, goal: CeremonyGoal): string {
  return goals.find(({ value }) => value === goal)?.label ?? goal;
}
