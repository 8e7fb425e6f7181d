/** A hash comes from production, so its cost is limited. Servers use 4,096 and 5,000 rounds by default. */
export const MAX_HASH_ROUNDS = 200_000;
export const MAX_HASHED_LENGTH = 1_024;
