import type { RunView } from '../../../../../electron/contract/run.ts';
import type { ValueView } from '../../../../../electron/contract/run/unplanned.ts';

/** Those of the step come first. Of them, one that has already worked in other steps is less likely to be wrong. */
export function sortValues(
  { values, steps }: Pick<RunView, 'values' | 'steps'>,
  step: string | undefined,
): ValueView[] {
  const rank = ({ used_by }: ValueView): number =>
    used_by.includes(step ?? '')
      ? Number(steps.some(({ id, state }) => state === 'succeeded' && used_by.includes(id)))
      : 2;
  return values.toSorted((a, b) => rank(a) - rank(b) || a.used_by.length - b.used_by.length);
}
