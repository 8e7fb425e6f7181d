/** The first action of a restore that must not overwrite existing data. */
import type { StepAction } from '../../../contract/step.ts';

export const NOTHING_REPLACED = 'Check that no data would be overwritten';

/** @param count A command that prints the number of conflicting objects. */
export const requireEmpty = (title: string, count: string[]): StepAction => ({
  title: NOTHING_REPLACED,
  run: count,
  verify: [{ title, number: { equals: 0 } }],
});
