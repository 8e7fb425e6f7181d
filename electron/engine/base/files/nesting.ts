/** Guards against deeply nested data. Parsers and serialisers recurse once per level and would overflow the stack. */
import { DEPTH_LIMITS } from '../../../contract/limits.ts';

function membersOf(value: unknown): unknown[] | null {
  return typeof value === 'object' && value !== null ? Object.values(value) : null;
}

/** @param childrenOf returns null for a leaf; by default, arrays and objects count as levels */
export function isNestedTooDeeply(
  root: unknown,
  childrenOf: (value: unknown) => readonly unknown[] | null = membersOf,
): boolean {
  let level: readonly unknown[] = [root];
  for (let depth = 0; depth < DEPTH_LIMITS.foreign && level.length > 0; depth += 1)
    level = level.flatMap((value) => childrenOf(value) ?? []);
  return level.some((value) => childrenOf(value) !== null);
}

export const NESTED_TOO_DEEPLY = `nested more than ${DEPTH_LIMITS.foreign} levels deep`;

/** Returns null if `parse` overflows the stack. Use it for third-party parsers that have no depth limit. */
export function nullIfTooDeep<T>(parse: () => T): T | null {
  try {
    return parse();
  } catch (thrown) {
    if (isStackOverflow(thrown)) return null;
    throw thrown;
  }
}

/** Also checks `cause`, because some parsers wrap the overflow in their own error. */
export function isStackOverflow(thrown: unknown): boolean {
  return thrown instanceof Error && (thrown.message.startsWith('Maximum call stack') || isStackOverflow(thrown.cause));
}
