/** Names and patterns are never filled. A query holds no template but `{{{{`: the parser sees to that. */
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

/** A mapping with every text in it filled, at any depth. */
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

/** A bound that is no number stays as it is written, and no output meets it. */
function asNumber(filled: string | number, written: string): number | string {
  return /^-?\d+(?:\.\d+)?$/u.test(String(filled)) ? Number(filled) : written;
}
