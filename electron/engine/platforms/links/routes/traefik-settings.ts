/** Traefik takes the same settings as options, variables, labels, YAML and TOML. All are read into dotted keys. */

import { parseDocuments } from '../../../base/files/foreign-yaml.ts';
import { isRecord } from '../../../base/files/plain-data.ts';
import { CONFIG_LIMITS, type ProxyFile } from './route.ts';

type Entry = readonly [key: string, value: string];

export class TraefikSettings {
  readonly #entries: readonly Entry[];

  /** A key is repeated for each item of a list. */
  constructor(entries: Iterable<Entry>) {
    this.#entries = [...entries].slice(0, CONFIG_LIMITS.directives).map(([key, value]) => [key.toLowerCase(), value]);
  }

  value(key: string): string | undefined {
    return this.#entries.find(([name]) => name === key)?.[1];
  }

  list(key: string): string[] {
    const values = this.#entries.flatMap(([name, value]) => (name === key ? value.split(',') : []));
    return values.map((value) => value.trim().toLowerCase()).filter((value) => value !== '');
  }

  /** Returns the names directly below a key. */
  names(key: string): string[] {
    const below = this.#entries.filter(([name]) => name.startsWith(`${key}.`));
    return [...new Set(below.flatMap(([name]) => name.slice(key.length + 1).split('.', 1)))];
  }

  isEnabled(key: string): boolean {
    const value = this.value(key);
    return value === undefined ? this.names(key).length > 0 : value !== 'false';
  }
}

function flatten(value: unknown, path: readonly string[], depth = 0): Entry[] {
  if (depth > CONFIG_LIMITS.depth) return [];
  if (Array.isArray(value)) return value.flatMap((item) => flatten(item, path, depth + 1));
  const inner = isRecord(value) ? Object.entries(value) : [];
  if (inner.length > 0) return inner.flatMap(([key, item]) => flatten(item, [...path, key], depth + 1));
  const isScalar = typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean';
  return [[path.join('.'), isScalar ? String(value) : '']];
}

/** Reads tables, and keys with a string, a word or a list of strings. */
function parseToml(text: string): Entry[] {
  const entries: Entry[] = [];
  let prefix = '';
  const statement =
    /^[ \t]*(?:\[{1,2}([\w."-]+)\]|([\w.-]+)[ \t]*=[ \t]*(\[[^\]]{0,4000}\]|"(?:[^"\\\n]|\\.){0,4000}"|'[^'\n]*'|\S+))/gmu;
  for (const [, table, key = '', value = ''] of text.matchAll(statement)) {
    if (table === undefined) {
      const strings = [...value.matchAll(/"((?:[^"\\]|\\.)*)"|'([^']*)'/gu)].map(
        ([, double, single]) => double ?? single,
      );
      entries.push([prefix + key, strings.length === 0 ? value : strings.join(',')]);
    } else {
      prefix = `${table.replaceAll('"', '')}.`;
      entries.push([prefix.slice(0, -1), '']);
    }
  }
  return entries;
}

/** Returns null if the file is invalid. */
export function parseTraefikFile({ path, text }: ProxyFile): TraefikSettings | null {
  if (path.endsWith('.toml')) return new TraefikSettings(parseToml(text));
  // Traefik renders the file as a Go template first.
  const { documents, fault } = parseDocuments(text.replace(/\{\{.{0,200}?\}\}/gu, '$$'));
  return fault === null ? new TraefikSettings(flatten(documents, [])) : null;
}
