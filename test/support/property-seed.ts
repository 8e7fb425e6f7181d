/** Property tests get the same input in every usual run, so that they fail only after a change. The long run looks for new input. */
import fc from 'fast-check';

export const isLongRun = process.env['BLACKSTART_LONG_TESTS'] === '1';

/** A failure prints its seed; BLACKSTART_SEED brings it back. */
const seed = process.env['BLACKSTART_SEED'] ?? (isLongRun ? undefined : '1');

fc.configureGlobal(seed === undefined ? {} : { seed: Number(seed) });
