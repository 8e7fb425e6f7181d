/** Reads the settings of an rclone remote, and of the remotes that it is built on. */
import { join } from 'node:path';
import { isFile, tryReadText } from '../../../base/files/file-access.ts';
import { parseIniSection } from '../../core/aws-profile.ts';

type Env = Readonly<Record<string, string | undefined>>;
/** Maps the name of each remote to its options. */
export type Remotes = Map<string, Map<string, string>>;

/** These options of `crypt`, `alias`, `union` and similar remotes name other remotes. */
const LINKS = ['remote', 'upstreams', 'remotes'];
const LINKED_NAME = /(?<=^|[\s="])(\w[\w.-]*)(?=:)/gu;

export function findRcloneConfig(env: Env): string {
  const home = env['HOME'] ?? env['USERPROFILE'] ?? '/';
  const usual = join(env['XDG_CONFIG_HOME'] ?? env['APPDATA'] ?? join(home, '.config'), 'rclone', 'rclone.conf');
  return env['RCLONE_CONFIG'] ?? [usual, join(home, '.rclone.conf')].find(isFile) ?? usual;
}

/** The result is empty if the remote is not defined, or the file is encrypted. */
export function readRemotes(name: string, env: Env, text = tryReadText(findRcloneConfig(env)) ?? ''): Remotes {
  const remotes: Remotes = new Map();
  const wanted = new Set([name]);
  for (const remote of wanted) {
    const options = new Map(parseIniSection(text, remote));
    const prefix = `RCLONE_CONFIG_${remote.toUpperCase()}_`;
    for (const [variable, value] of Object.entries(env))
      if (variable.startsWith(prefix) && value !== undefined)
        options.set(variable.slice(prefix.length).toLowerCase(), value);
    if (!options.has('type')) continue;
    remotes.set(remote, options);
    for (const link of LINKS)
      for (const [linked] of (options.get(link) ?? '').matchAll(LINKED_NAME)) wanted.add(linked);
  }
  return remotes;
}

export function formatRemotes(remotes: Remotes): string {
  return [...remotes]
    .map(([name, options]) => `[${name}]\n${[...options].map(([key, value]) => `${key} = ${value}\n`).join('')}`)
    .join('\n');
}

/**
 * Defines the remotes in variables, so that no file is needed. They get names that are valid in a variable.
 * @returns `name` is the new name of the first remote.
 */
export function remotesAsVariables(remotes: Remotes): { name: string; env: Record<string, string> } {
  const names = [...remotes.keys()];
  const rename = (name: string): string => (names.includes(name) ? `blackstartkit${names.indexOf(name)}` : name);
  const variables = [...remotes].flatMap(([name, options]) =>
    [...options].map(([key, value]): [string, string] => [
      `RCLONE_CONFIG_${rename(name)}_${key}`.toUpperCase(),
      LINKS.includes(key) ? value.replace(LINKED_NAME, rename) : value,
    ]),
  );
  return { name: rename(names[0] ?? ''), env: Object.fromEntries(variables) };
}
