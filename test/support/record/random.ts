/** Reproducible random numbers. To reproduce a failure, set BLACKSTART_SEED to the printed seed. */

export interface Random {
  readonly seed: number;
  /** Returns an integer from 0 (inclusive) to `limit` (exclusive). */
  below(limit: number): number;
  chance(probability: number): boolean;
}

/** Uses Mulberry32, which is small, portable and good enough for picking crash points. */
export function seededRandom(defaultSeed = Math.floor(Math.random() * 2 ** 32)): Random {
  const seed = Number(process.env['BLACKSTART_SEED'] ?? defaultSeed);
  let state = seed;
  const next = (): number => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
  return { seed, below: (limit) => Math.floor(next() * limit), chance: (probability) => next() < probability };
}
