/** Converts `mariadb --xml` output to LF-separated rows with TAB-separated columns and `\N` for NULL. */

const ENTITIES: Readonly<Record<string, string>> = { '&lt;': '<', '&gt;': '>', '&quot;': '"', '&amp;': '&' };
const FIELD = /<field name="[^"]*"(?: xsi:nil="true" \/>|>([^<]*)<\/field>)/gu;

/** Only the last result set is used, because a script's query is its last statement. */
export function parseXmlRows(xml: string): string {
  const last = xml.slice(Math.max(0, xml.lastIndexOf('<resultset ')));
  return last
    .split('<row>')
    .slice(1)
    .map((row) => [...row.matchAll(FIELD)].map(([, value]) => (value === undefined ? '\\N' : plain(value))).join('\t'))
    .join('\n');
}

function plain(value: string): string {
  return value.replace(/&(?:lt|gt|quot|amp);/gu, (entity) => ENTITIES[entity] ?? entity);
}
