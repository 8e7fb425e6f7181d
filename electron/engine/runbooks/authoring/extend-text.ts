/** Adds to a system file or a runbook, and leaves every line as its author wrote it. */
import { isMap, isNode, isScalar, parseDocument } from 'yaml';
import { parseOutline } from '../format/outline.ts';
import { formatYaml } from './runbook-text.ts';

const endOfLine = (text: string, at: number): number => text.indexOf('\n', at - 1) + 1;

/** A field that is a list, or stands on one line, is written again. @param field at the top of the YAML text */
export function withEntries(given: string, field: string, entries: object): string {
  if (Object.keys(entries).length === 0) return given;
  const text = given.endsWith('\n') ? given : `${given}\n`;
  const { contents } = parseDocument(text);
  const pair = isMap(contents) ? contents.items.find(({ key }) => isScalar(key) && key.value === field) : undefined;
  if (pair === undefined || !isNode(pair.value)) return `${text}${formatYaml({ [field]: entries })}\n`;
  const [start, end] = pair.value.range;
  const [before, after] = [text.slice(0, endOfLine(text, end)), text.slice(endOfLine(text, end))];
  if (isMap(pair.value) && pair.value.flow !== true) {
    const indent = ' '.repeat(start - text.lastIndexOf('\n', start) - 1);
    return `${before}${formatYaml(entries).replace(/^/gmu, indent)}\n${after}`;
  }
  const old: unknown = pair.value.toJSON();
  const all = Array.isArray(entries) ? [old, entries].flat() : Object.assign({}, old, entries);
  return `${text.slice(0, pair.key.range[0])}${formatYaml({ [field]: all })}\n${after}`;
}

export function withFrontEntries(runbook: string, field: string, entries: object): string {
  return runbook.replace(/(?<=^\uFEFF?---\r?\n).*?\n(?=---)/su, (front) => withEntries(front, field, entries));
}

/** @param more whole sections @returns null if the step is not in this text, but in one that it includes */
export function withStepsAt(text: string, where: 'before' | 'after', step: string, more: string): string | null {
  const { lines, sections } = parseOutline(text);
  const section = sections.find(({ fences }) =>
    fences.some((fence) => fence.info === 'yaml step' && parseDocument(fence.text).get('id') === step),
  );
  if (section === undefined) return null;
  const at = where === 'before' ? section.line - 1 : section.endLine;
  const pieces = [lines.slice(0, at).join('\n'), more, lines.slice(at).join('\n')].map((piece) => piece.trimEnd());
  return `${pieces.join('\n\n').trimEnd()}\n`;
}
