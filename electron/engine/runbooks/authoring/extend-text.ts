/** Edits a system file or runbook while preserving the formatting of existing lines. */
import { isDeepStrictEqual } from 'node:util';
import { isMap, isNode, isScalar, isSeq, parseDocument, stringify } from 'yaml';
import { ListedStep } from '../../../contract/listed-step.ts';
import { isRecord } from '../../base/files/plain-data.ts';
import { expandListed } from '../system-file/rebuild/listed-steps.ts';
import { type Outline, parseOutline } from '../format/outline.ts';
import { splitSshPort } from '../system-file/ssh-ports.ts';
import { formatFence, formatYaml } from './runbook-text.ts';

const endOfLine = (text: string, at: number): number => text.indexOf('\n', at - 1) + 1;

/**
 * Appends entries to a field. A list or an inline map is reformatted.
 * @param field A top-level YAML key.
 */
export function withEntries(given: string, field: string, entries: object): string {
  if (Object.keys(entries).length === 0) return given;
  const text = given.endsWith('\n') ? given : `${given}\n`;
  const { contents } = parseDocument(text);
  const pair = isMap(contents) ? contents.items.find(({ key }) => isScalar(key) && key.value === field) : undefined;
  if (pair === undefined || !isNode(pair.value)) return `${text}${formatYaml({ [field]: entries })}\n`;
  const [start, end] = pair.value.range;
  const before = text.slice(0, endOfLine(text, end));
  const after = text.slice(endOfLine(text, end));
  if (isMap(pair.value) && pair.value.flow !== true) {
    const indent = ' '.repeat(start - text.lastIndexOf('\n', start) - 1);
    return `${before}${formatYaml(entries).replace(/^/gmu, indent)}\n${after}`;
  }
  const old: unknown = pair.value.toJSON();
  const all = Array.isArray(entries) ? [old, entries].flat() : Object.assign({}, old, entries);
  return withTopField(text, field, all);
}

/** Appends a top-level field, or replaces its value. An undefined value changes nothing. */
export function withTopField(text: string, field: string, value: unknown): string {
  return value === undefined ? text : replaceField(text, field, () => value);
}

/** Gives a YAML text new content, and keeps the comments of every entry that remains. */
export function withCommentsOf(old: string, next: string): string {
  const document = parseDocument(old);
  merge(document.contents, parseDocument(next).contents);
  return document.toString({ lineWidth: 0, flowCollectionPadding: /\{ /u.test(old) });
}

const isSame = (a: unknown, b: unknown): boolean => isNode(a) && isNode(b) && isDeepStrictEqual(a.toJSON(), b.toJSON());

/** Changes a collection in place. Returns the node that takes the place of `old`. */
function merge(old: unknown, next: unknown): unknown {
  if (isSame(old, next)) return old;
  if (isMap(old) && isMap(next)) {
    const added = next.items.filter(({ key }) => !old.has(key));
    old.items = old.items.filter(({ key }) => next.has(key));
    for (const pair of old.items) pair.value = merge(pair.value, next.get(pair.key, true));
    old.items.push(...added);
    return old;
  }
  if (isSeq(old) && isSeq(next)) {
    old.items = next.items.map((item) => old.items.find((other) => isSame(other, item)) ?? item);
    return old;
  }
  return isNode(old) && isNode(next)
    ? Object.assign(next, { comment: old.comment, commentBefore: old.commentBefore })
    : next;
}

/** @param change Receives the current value. If it returns undefined, the field is removed. */
function replaceField(given: string, field: string, change: (present: unknown) => unknown): string {
  const text = given.endsWith('\n') ? given : `${given}\n`;
  const { contents } = parseDocument(text);
  const pair = isMap(contents) ? contents.items.find(({ key }) => isScalar(key) && key.value === field) : undefined;
  const value = change(pair?.value?.toJSON());
  const written = value === undefined ? '' : `${formatYaml({ [field]: value })}\n`;
  if (pair === undefined || !isNode(pair.value)) return `${text}${written}`;
  const [start] = pair.key.range;
  const end = endOfLine(text, pair.value.range[1]);
  const old = text.slice(start, end);
  const merged = written !== '' && /\s#/u.test(old) ? withCommentsOf(old, written) : written;
  return `${text.slice(0, start)}${merged}${text.slice(end)}`;
}

/** Sets a top-level list, or removes the field if the list is empty. */
export function withList(text: string, field: string, items: readonly unknown[]): string {
  return items.length === 0 ? withMap(text, field, () => ({})) : withTopField(text, field, items);
}

/**
 * Rewrites a top-level field, and preserves its comments and all other lines.
 * @param change Receives the current entries. If it returns none, the field is removed.
 */
export function withMap(text: string, field: string, change: (entries: Record<string, unknown>) => object): string {
  return replaceField(text, field, (present) => {
    const entries = change(isRecord(present) ? present : {});
    return Object.keys(entries).length === 0 ? undefined : entries;
  });
}

/** Sets one field at any depth. Surrounding lines are preserved unless a parent map has to be created. */
export function withField(text: string, path: readonly string[], value: string | number | boolean): string {
  const document = parseDocument(text);
  const node = document.getIn(path, true);
  const parent = document.getIn(path.slice(0, -1), true);
  const written =
    typeof value === 'string' && !/^[a-z/][\w./@-]*$|^\d+[a-z]\w*$/u.test(value)
      ? JSON.stringify(value)
      : stringify(value).trim();
  if (isScalar(node) && node.range != null)
    return `${text.slice(0, node.range[0])}${written}${text.slice(node.range[1])}`;
  const last = isMap(parent) && parent.flow === true ? parent.items.at(-1)?.value : undefined;
  if (isNode(last) && last.range != null)
    return `${text.slice(0, last.range[1])}, ${path.at(-1) ?? ''}: ${written}${text.slice(last.range[1])}`;
  if (path.length === 2) return withEntries(text, path[0] ?? '', { [path[1] ?? '']: value });
  document.setIn(path, value);
  return document.toString({ lineWidth: 0 });
}

/** Splits a target's `ssh: HOST:PORT` first, so that a change to one of the two keeps the other. */
export function withSystemField(text: string, path: readonly string[], value: string | number | boolean): string {
  const target = path.slice(0, -1);
  const address = target.includes('places') ? parseDocument(text).getIn([...target, 'ssh']) : null;
  const split = typeof address === 'string' ? splitSshPort(address) : null;
  if (split === null) return withField(text, path, value);
  const withHost = withField(text, [...target, 'ssh'], split.ssh);
  const withPort = withField(withHost, [...target, 'port'], split.port);
  return withField(withPort, path, value);
}

export function withFrontMatter(runbook: string, change: (front: string) => string): string {
  return runbook.replace(/(?<=^\uFEFF?---\r?\n).*?\n(?=---)/su, change);
}

/**
 * @param more Complete Markdown sections.
 * @returns The new text, or null if the step is defined in an included file.
 */
export function withStepsAt(text: string, where: 'before' | 'after', step: string, more: string): string | null {
  const { lines, sections } = parseOutline(text);
  const section = sections.find(({ fences }) =>
    fences.some((fence) => fence.info === 'yaml step' && parseDocument(fence.text).get('id') === step),
  );
  if (section === undefined) return withStepsInList({ lines, sections }, where, step, more);
  const at = where === 'before' ? section.line - 1 : section.endLine;
  return joinParagraphs([lines.slice(0, at).join('\n'), more, lines.slice(at).join('\n')]);
}

/** Splits the `yaml rebuild` block that lists the step, and puts the sections between its halves. */
function withStepsInList(
  { lines, sections }: Pick<Outline, 'lines' | 'sections'>,
  where: 'before' | 'after',
  step: string,
  more: string,
): string | null {
  for (const { info, text, line, endLine } of sections.flatMap(({ fences }) => fences)) {
    const list = info === 'yaml rebuild' ? parseDocument(text).contents : null;
    if (!isSeq(list) || list.flow === true) continue;
    const index = list.items.findIndex((item) => idOfItem(item.toJSON()) === step);
    if (index < 0) continue;
    const next = list.items[where === 'before' ? index : index + 1];
    const at = next === undefined ? text.length : text.lastIndexOf('\n', next.range[0]) + 1;
    const fenced = (half: string): string => (half === '' ? '' : formatFence(info, half.trimEnd()));
    const above = lines.slice(0, line - 1).join('\n');
    const below = lines.slice(endLine).join('\n').trimStart();
    return joinParagraphs([above, fenced(text.slice(0, at)), more, fenced(text.slice(at)), below]);
  }
  return null;
}

function idOfItem(item: unknown): string | undefined {
  const { data } = ListedStep.safeParse(item);
  return data && expandListed(data).id;
}

function joinParagraphs(pieces: readonly string[]): string {
  const kept = pieces.map((piece) => piece.trimEnd()).filter((piece) => piece !== '');
  return `${kept.join('\n\n')}\n`;
}
