/** Edits fields of a Compose file. Everything else in the file stays as it was written. No side effects. */
import { type Document, isAlias, isMap, isSeq, parseAllDocuments, type Scalar } from 'yaml';
import type { ConfigFile } from '../../../snapshots/store/source.ts';

export interface Edit {
  start: number;
  end: number;
  text: string;
}

export const replaceScalar = ({ range }: Scalar, value: string): Edit | null =>
  range == null ? null : { start: range[0], end: range[1], text: JSON.stringify(value) };

/** @param fields Paths with dots and asterisks. A list counts as each of its items. */
export function editFields(
  file: ConfigFile,
  fields: readonly string[],
  editOf: (node: unknown, source: string) => Edit | null,
): ConfigFile {
  const source = Buffer.from(file.content).toString();
  const nodes = Array.from(parseAllDocuments(source)).flatMap((document) =>
    fields.flatMap((field) => findNodes(document, field.split('.'))),
  );
  const edits = [...new Set(nodes)].flatMap((node) => editOf(node, source) ?? []);
  let edited = source;
  for (const { start, end, text } of edits.toSorted((a, b) => b.start - a.start)) {
    // The range of a block scalar includes its line break.
    const { length } = source.slice(start, end).trimEnd();
    edited = edited.slice(0, start) + text + edited.slice(start + length);
  }
  return edits.length === 0 ? file : { ...file, content: Buffer.from(edited) };
}

/** Each node is visited once for each key, so aliases cannot cause a loop. */
function findNodes(document: Document, keys: readonly string[]): unknown[] {
  let nodes = flatten(document, [document.contents]);
  for (const wanted of keys) {
    const pairs = nodes.flatMap((node) => (isMap(node) ? node.items : []));
    const values = pairs.filter(({ key }) => wanted === '*' || String(key) === wanted).map(({ value }) => value);
    nodes = flatten(document, values);
  }
  return nodes;
}

/** Adds the items of lists, the targets of aliases, and merged mappings. */
function flatten(document: Document, nodes: readonly unknown[]): unknown[] {
  const all = new Set(nodes);
  for (const node of all) {
    if (isAlias(node)) all.add(node.resolve(document));
    if (isSeq(node)) for (const item of node.items) all.add(item);
    if (isMap(node)) all.add(node.get('<<', true));
  }
  return [...all];
}
