/**
 * Compares strings by UTF-16 code unit, so the order does not depend on the locale. Use it for timestamps, ids and
 * paths. Lowercase display text before comparing it.
 */
export function compareCodeUnits(a: string, b: string): number {
  return a < b ? -1 : Number(a > b);
}
