import type { Target } from '../../../../contract/system.ts';

/** Returns the name of the target that hosts this one. */
export const parentNameOf = (place: Target): string | undefined =>
  typeof place === 'object' && 'on' in place ? place.on : undefined;
