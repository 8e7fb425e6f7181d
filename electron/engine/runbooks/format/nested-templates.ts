/** Names and patterns are never expanded. The parser ensures that a query contains no templates other than `{{{{`. */
const NEVER_FILLED: ReadonlySet<string> = new Set([
  'kind',
  'id',
  'json',
  'matches',
  'not_matches',
  'regex',
  'secret',
  'version_match',
]);

/** Recursively expands the templates in every string of a value. */
export function fillNestedTemplates(value: unknown, text: (written: string) => string | number): unknown {
  if (typeof value === 'string') return text(value);
  if (Array.isArray(value)) return value.map((item) => fillNestedTemplates(item, text));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, item]) => [
      name,
      NEVER_FILLED.has(name) || (name === 'query' && !String(item).includes('{{'))
        ? item
        : fillNestedTemplates(item, name === 'number' ? (bound) => asNumber(text(bound), bound) : text),
    ]),
  );
}

/** A bound that does not expand to a number is left as written, so the assertion always fails. */
function asNumber(filled: string | number, written: string): number | string {
  return /^-?\d+(?:\.\d+)?$/u.test(String(filled)) ? Number(filled) : written;
}
