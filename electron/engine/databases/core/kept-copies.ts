/** A restore keeps the database that it replaces under another name. That copy is no data of the system. */

/** The time and the random part tell it from a user's name such as sales_before_2020. */
const KEPT_NAME = /(?:^|_)(?:before|undone)_\d{8}_\d{6}_[\da-f]{1,5}(?:_|$)/u;

export const isKeptCopy = (name: string): boolean => KEPT_NAME.test(name);

/**
 * A backup of nothing but such a copy stays as it is.
 * @param wanted The database that the user has named.
 */
export function withoutKeptCopies<T extends { name: string; role?: string }>(all: readonly T[], wanted?: string): T[] {
  const others = all.filter(({ name }) => name === wanted || !isKeptCopy(name));
  return others.some(({ role }) => role !== 'maintenance') ? others : [...all];
}
