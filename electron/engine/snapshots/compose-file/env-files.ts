/** Resolves the variables of a project's `.env` and of a service's `env_file`, as Compose does. */
import { listAssignments } from '../../base/files/env-file.ts';
import { interpolate } from './variables.ts';

type Variables = ReadonlyMap<string, string>;
type Lookup = (name: string, earlier: Variables) => string | undefined;

/** Each line can double a value, so references beyond this total are treated as unset. */
const MAX_EXPANDED_CHARACTERS = 16 * 1024 ** 2;

function expand(bytes: Uint8Array, lookup: Lookup): Map<string, string> {
  const variables = new Map<string, string>();
  let expanded = 0;
  const get = (name: string): string | undefined => {
    const value = lookup(name, variables);
    expanded += value?.length ?? 0;
    return expanded > MAX_EXPANDED_CHARACTERS ? undefined : value;
  };
  for (const { name, value, template } of listAssignments(bytes)) {
    const resolved = value === undefined ? get(name) : interpolate(template, { get });
    if (resolved !== undefined) variables.set(name, resolved);
  }
  return variables;
}

/** @param known Visible to references, unless the file sets them. */
export const readProjectVariables = (bytes: Uint8Array, known: Variables = new Map()): Map<string, string> =>
  expand(bytes, (name, earlier) => earlier.get(name) ?? known.get(name));

/** With `format: raw`, quotes, comments and dollar signs are part of the value. */
function readRaw(bytes: Uint8Array, project: Variables): [string, string][] {
  return new TextDecoder()
    .decode(bytes)
    .split(/\r?\n/u)
    .flatMap((line): [string, string][] => {
      const [, name = '', value = project.get(name)] = /^\s*([^#=\s][^=\s]*)(?:=(.*))?$/su.exec(line) ?? [];
      return value === undefined ? [] : [[name, value]];
    });
}

/** In a reference, the project's variables take precedence over those of the files. */
export function readServiceVariables(
  files: readonly { bytes: Uint8Array; isRaw?: boolean }[],
  project: Variables,
): Map<string, string> {
  const all = new Map<string, string>();
  const lookup: Lookup = (name, earlier) => project.get(name) ?? earlier.get(name) ?? all.get(name);
  for (const { bytes, isRaw = false } of files)
    for (const [name, value] of isRaw ? readRaw(bytes, project) : expand(bytes, lookup)) all.set(name, value);
  return all;
}
