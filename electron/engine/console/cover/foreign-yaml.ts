/** YAML of other programs: any shape is accepted, and no message quotes the file, because it may hold secrets. */
import { isCollection, isPair, parseAllDocuments } from 'yaml';
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import { isNestedTooDeeply, NESTED_TOO_DEEPLY } from '../../../contract/nesting.ts';
import { isRecord } from '../../base/files/plain-data.ts';
import { readTextFile } from '../../base/files/read-text-file.ts';
import { attempt } from '../../base/platform/attempt.ts';

export function tryReadDeploymentFile(path: string): string | null {
  return attempt(
    () => readTextFile(path, { largest: SIZE_LIMITS.document, pipes: /^\/(?:dev|proc)\//u.test(path) }).text,
  );
}

function valueOf(document: { toJS(options: { maxAliasCount: number }): unknown }): unknown {
  return document.toJS({ maxAliasCount: 5000 });
}

function childrenOf(node: unknown): unknown[] | null {
  return isCollection(node) ? node.items.flatMap((item) => (isPair(item) ? [item.key, item.value] : [item])) : null;
}

const TOO_DEEP = { documents: [], fault: `it is ${NESTED_TOO_DEEPLY}` };

export function parseDocuments(text: string): { documents: unknown[]; fault: string | null } {
  const parsed = attempt(() => parseAllDocuments(text, { merge: true, uniqueKeys: false, logLevel: 'silent' }));
  const errors = (parsed ?? []).flatMap((document) => document.errors);
  // The parser throws only when it runs out of stack.
  if (parsed === null || errors.some(({ code }) => code === 'RESOURCE_EXHAUSTION')) return TOO_DEEP;
  if (parsed.some(({ contents }) => isNestedTooDeeply(contents, childrenOf))) return TOO_DEEP;
  const [error] = errors;
  if (error !== undefined) return { documents: [], fault: `line ${error.linePos?.[0].line ?? 1} is not valid YAML` };
  const documents = attempt(() => parsed.map(valueOf));
  // An alias inside its own anchor makes a value without an end.
  if (documents === null || attempt(() => JSON.stringify(documents)) === null)
    return { documents: [], fault: 'its aliases cannot be resolved' };
  // Aliases can make it deeper than it is written.
  return documents.some((document) => isNestedTooDeeply(document)) ? TOO_DEEP : { documents, fault: null };
}

export function valueAt(value: unknown, ...path: string[]): unknown {
  return path.reduce((inner, key) => (isRecord(inner) ? inner[key] : undefined), value);
}

export function textAt(value: unknown, ...path: string[]): string | undefined {
  const found = valueAt(value, ...path);
  return typeof found === 'string' || typeof found === 'number' || typeof found === 'boolean'
    ? String(found)
    : undefined;
}

/** A single value counts as a list of one. */
export function listAt(value: unknown, ...path: string[]): unknown[] {
  return [valueAt(value, ...path) ?? []].flat();
}

export function entriesAt(value: unknown, ...path: string[]): [string, unknown][] {
  const found = valueAt(value, ...path);
  return isRecord(found) ? Object.entries(found) : [];
}
