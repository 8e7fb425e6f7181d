/**
 * Parses third-party YAML. Any structure is accepted, and errors never quote the file because it may contain secrets.
 */
import { type Document, isCollection, isPair, isScalar, parseAllDocuments, visit, type YAMLError } from 'yaml';
import { EngineError } from '../../../contract/errors.ts';
import { formatSizeLimit, SIZE_LIMITS } from '../../../contract/limits.ts';
import { isRecord } from './plain-data.ts';
import { readTextFile, TooLargeError } from './read-text-file.ts';
import { attempt, errorCode } from '../platform/attempt.ts';
import { normalizeSpaces } from './plain-characters.ts';
import { isNestedTooDeeply, NESTED_TOO_DEEPLY } from './nesting.ts';

/** Returns the file contents, or the reason why the file cannot be read. */
export function readDeploymentFile(path: string): { text: string } | { fault: string } {
  try {
    return readTextFile(path, { largest: SIZE_LIMITS.document, pipes: /^\/(?:dev|proc)\//u.test(path) });
  } catch (thrown) {
    if (thrown instanceof TooLargeError)
      return { fault: `the file is larger than ${formatSizeLimit(SIZE_LIMITS.document)}` };
    if (!(thrown instanceof EngineError)) throw thrown;
    if (thrown.at?.line !== undefined)
      return { fault: `line ${thrown.at.line} is not valid text. Save the file as UTF-8` };
    const isDenied = ['EACCES', 'EPERM'].includes(errorCode(thrown.cause));
    return { fault: isDenied ? 'permission denied' : 'the file cannot be read as text' };
  }
}

export function tryReadDeploymentFile(path: string): string | null {
  const read = readDeploymentFile(path);
  return 'text' in read ? read.text : null;
}

function valueOf(document: { toJS(options: { maxAliasCount: number }): unknown }): unknown {
  return document.toJS({ maxAliasCount: 5000 });
}

function childrenOf(node: unknown): unknown[] | null {
  return isCollection(node) ? node.items.flatMap((item) => (isPair(item) ? [item.key, item.value] : [item])) : null;
}

/** Matches the start of UTF-16 text that was decoded as UTF-8. */
const UTF_16 = /^(?:\ufffd{2}.?\0|\0?[^\0]\0[^\0]\0)/su;
const TOO_DEEP = { documents: [], fault: `the file is ${NESTED_TOO_DEEPLY}` };

const withNoBreakSpace = (line: number): string =>
  `line ${line} contains a no-break space. Replace it with a regular space`;

/**
 * Indenting with no-break spaces can still be valid YAML. They become part of the key, so the service would be missed.
 */
function findNoBreakSpace(text: string, documents: readonly Document[]): string | null {
  if (normalizeSpaces(text) === text) return null;
  const starts: number[] = [];
  for (const document of documents)
    visit(document, {
      Pair(_index, { key }) {
        if (isScalar(key) && key.type === 'PLAIN' && /^[^\S ]/u.test(String(key.value)))
          starts.push(key.range?.[0] ?? 0);
      },
    });
  return starts.length === 0 ? null : withNoBreakSpace(text.slice(0, starts[0]).split('\n').length);
}

/** The parser may report bad whitespace one line too early or too late. */
function describeSyntaxError(text: string, { linePos }: YAMLError): string {
  const reported = linePos?.[0].line ?? 1;
  const lines = text.split('\n', reported + 1);
  for (const number of [reported, reported + 1, reported - 1]) {
    const line = lines[number - 1] ?? '';
    if (/^ *\t/u.test(line)) return `line ${number} is indented with a tab. Use spaces instead`;
    const start = /^[\s-]*(?:[\w.-]+:\s)?/u.exec(line)?.[0] ?? '';
    if (normalizeSpaces(start) !== start) return withNoBreakSpace(number);
  }
  return `line ${reported} is not valid YAML`;
}

export function parseDocuments(source: string): { documents: unknown[]; fault: string | null } {
  if (UTF_16.test(source)) return { documents: [], fault: 'the file is encoded as UTF-16. Save it as UTF-8' };
  // In YAML a lone carriage return ends a line, but the library does not implement that.
  const text = source.replace(/\r(?!\n)/gu, '\n');
  const parsed = attempt(() => parseAllDocuments(text, { merge: true, uniqueKeys: false, logLevel: 'silent' }));
  const errors = (parsed ?? []).flatMap((document) => document.errors);
  // The parser only throws on stack overflow.
  if (parsed === null || errors.some(({ code }) => code === 'RESOURCE_EXHAUSTION')) return TOO_DEEP;
  if (parsed.some(({ contents }) => isNestedTooDeeply(contents, childrenOf))) return TOO_DEEP;
  const fault =
    findNoBreakSpace(text, parsed) ?? (errors[0] === undefined ? null : describeSyntaxError(text, errors[0]));
  if (fault !== null) return { documents: [], fault };
  const documents = attempt(() => parsed.map(valueOf));
  // An alias inside its own anchor creates a circular reference.
  if (documents === null || attempt(() => JSON.stringify(documents)) === null)
    return { documents: [], fault: 'the YAML aliases cannot be resolved' };
  // Expanding aliases can increase the nesting depth.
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

/** Treats a single value as a one-element list. */
export function listAt(value: unknown, ...path: string[]): unknown[] {
  return [valueAt(value, ...path) ?? []].flat();
}

export function entriesAt(value: unknown, ...path: string[]): [string, unknown][] {
  const found = valueAt(value, ...path);
  return isRecord(found) ? Object.entries(found) : [];
}
