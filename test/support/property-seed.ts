/**
 * The default test run uses a fixed seed, so property tests only fail after a code change. `test:long` uses random
 * seeds.
 */
import * as fc from 'fast-check';

export const isLongRun = process.env['BLACKSTART_LONG_TESTS'] === '1';

/** A failure prints its seed. Set BLACKSTART_SEED to that value to reproduce it. */
const seed = process.env['BLACKSTART_SEED'] ?? (isLongRun ? undefined : '1');

fc.configureGlobal(seed === undefined ? {} : { seed: Number(seed) });
