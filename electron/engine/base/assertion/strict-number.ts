/** Parses numbers in tool output. `Number()` is too lenient: it parses an empty string as 0 and `0x10` as 16. */
const DECIMAL = /^[+-]?\d+(?:\.\d+)?(?:[eE][+-]?\d{1,3})?$/u;

/** Parses a single decimal number with optional surrounding whitespace. Returns null for anything else. */
export function parseStrictNumber(text: string): number | null {
  const trimmed = text.trim();
  if (!DECIMAL.test(trimmed)) return null;
  const value = Number(trimmed);
  return Number.isFinite(value) ? value : null;
}

/** Parses a safe integer. Returns null for anything else. */
export function parseStrictInteger(text: string): number | null {
  const value = /^[+-]?\d+$/u.test(text.trim()) ? Number(text.trim()) : Number.NaN;
  return Number.isSafeInteger(value) ? value : null;
}
