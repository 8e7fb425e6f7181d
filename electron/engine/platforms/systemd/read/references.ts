/** Extracts the paths that a unit or a configuration file refers to. No side effects. */
import { posix } from 'node:path';
import type { Service } from './read-service.ts';
import { stemOf } from './units.ts';

/**
 * How a path is used.
 * - `program` is executed, and `library` is loaded.
 * - `config` and `state` are declared as such, and `writable` may be written.
 * - `argument` is in a command or variable, and `mention` in a file. Both are guesses, and often do not exist.
 */
export type Use = 'program' | 'library' | 'config' | 'state' | 'writable' | 'written' | 'argument' | 'mention';

export interface Reference {
  path: string;
  use: Use;
  /** If it is missing, that is a gap. */
  isRequired?: boolean;
}

const PATH_IN_TEXT = /(?<=^|[\s"'=,;(<>[{]|(?:file|sqlite3?|append|truncate):\/{0,3})\/[\w.@+-][\w.@+/*-]*/gmu;
/** A list of redirects has thousands of URL paths. Only those outside the usual top folders are limited. */
const MAX_PER_TEXT = 200;
const IN_USUAL_FOLDER = /^\/(?:etc|home|mnt|opt|root|run|srv|usr|var)\//u;
const SEARCH_PATH = ['/usr/local/bin', '/usr/bin'];

/** A pattern stands for the folder that it searches. */
export function pathsIn(text: string): string[] {
  const found = text.replace(/^[ \t]*(?:[#;]|\/\/).*$/gmu, '').match(PATH_IN_TEXT) ?? [];
  const paths = [...new Set(found.map((path) => posix.resolve(path.replace(/\/[^/]*\*.*/u, '/'))))];
  return paths.filter((path, index) => index < MAX_PER_TEXT || IN_USUAL_FOLDER.test(path));
}

export function workingDirectoryOf({ settings }: Service): string | null {
  const path = settings.text('WorkingDirectory').replace(/^[!-]/u, '');
  return path.startsWith('/') && path !== '/' ? posix.resolve(path) : null;
}

export function environmentFilesOf({ settings }: Service): Reference[] {
  return settings.all('EnvironmentFiles').flatMap((value) => {
    const [, path, isOptional] = /^(\/.*) \(ignore_errors=(\w+)\)$/u.exec(value) ?? [];
    return path === undefined ? [] : [{ path, use: 'config', isRequired: isOptional === 'no' }];
  });
}

/** Returns the values of a directive. An empty one resets the list. */
export function valuesOf({ directives }: Service, name: string): string[] {
  const all = directives.flatMap(([key, value]) => (key === name ? [value] : []));
  return all.slice(all.lastIndexOf('') + 1);
}

/** systemctl does not show credentials, so their specifiers are expanded here. */
export function credentialsOf(service: Service): { name: string; path: string }[] {
  const instance = /@(.*)\.\w+$/u.exec(service.name)?.[1] ?? '';
  const specifiers: Readonly<Record<string, string>> = {
    n: service.name,
    N: service.name.replace(/\.\w+$/u, ''),
    p: stemOf(service.name),
    i: instance,
    I: instance,
    E: '/etc',
    S: '/var/lib',
    t: '/run',
    '%': '%',
  };
  return valuesOf(service, 'LoadCredential').map((value) => {
    const [name = '', path = name] = value
      .replace(/%(.)/gu, (whole, sign: string) => specifiers[sign] ?? whole)
      .split(/:(.*)/u);
    return { name, path: posix.resolve('/etc/credstore', path) };
  });
}

/** @param line A command, or what follows `#!` in a script. */
export function programsOf([program = '', ...rest]: readonly string[]): Reference[] {
  const named = (name: string, isRequired: boolean): Reference[] =>
    name.startsWith('/')
      ? [{ path: name, use: 'program', isRequired }]
      : SEARCH_PATH.map((folder) => ({ path: posix.join(folder, name), use: 'program' }));
  const started = posix.basename(program) === 'env' ? rest.find((word) => !/^-|=/u.test(word)) : undefined;
  return [...named(program, true), ...(started === undefined ? [] : named(started, false))];
}

export function referencesOf(service: Service): Reference[] {
  const { settings, commands, process } = service;
  const as = (use: Use, paths: readonly string[]): Reference[] => paths.map((path) => ({ path, use }));
  const listed = (...names: string[]): string[] =>
    settings.words(...names).map((word) => word.replace(/^[-+]+|:.*/gu, ''));
  const below = (folder: string, name: string): string[] => listed(name).map((one) => posix.join(folder, one));
  const cwd = workingDirectoryOf(service);
  const words = commands.flatMap((command) => command.slice(1));
  const relative = words.map((word) => word.replace(/^-[\w-]*=/u, '')).filter((word) => /^[\w.][\w./-]*$/u.test(word));
  const own = [
    ...(service.package === null ? [service.file] : []),
    ...settings.words('DropInPaths').filter((path) => !/\/(?:service|socket|timer)\.d\//u.test(path)),
    ...credentialsOf(service).map(({ path }) => path),
  ];
  const state = settings.text('DynamicUser') === 'yes' ? '/var/lib/private' : '/var/lib';
  return [
    ...as('state', below(state, 'StateDirectory')),
    ...own.map((path): Reference => ({ path, use: 'config', isRequired: true })),
    ...environmentFilesOf(service),
    ...as('config', [`/etc/systemd/system/${service.name}`, `/etc/tmpfiles.d/${stemOf(service.name)}.conf`]),
    ...as('config', below('/etc', 'ConfigurationDirectory')),
    // A command that starts with "-" may be missing.
    ...commands.flatMap((command, index) =>
      programsOf(command).map((one) => ({ ...one, isRequired: one.isRequired === true && index === 0 })),
    ),
    ...as('program', process === null ? [] : [process.program]),
    ...as('library', process?.libraries ?? []),
    ...as('argument', [
      ...pathsIn(words.join(' ')),
      ...(cwd === null ? [] : relative.map((word) => posix.resolve(cwd, word))),
      ...settings.words('Environment').flatMap((word) => (word.startsWith('PATH=') ? [] : pathsIn(word))),
    ]),
    ...as('writable', listed('ReadWritePaths', 'BindPaths')),
    ...as('written', service.writtenFiles),
    ...as('mention', [
      `/etc/${stemOf(service.name)}`,
      ...(service.package === null ? [] : [`/etc/${service.package}`]),
      ...listed('ReadOnlyPaths', 'BindReadOnlyPaths'),
      ...pathsIn(settings.all('Paths').join(' ')),
      ...['StandardOutput', 'StandardError'].flatMap((name) => valuesOf(service, name).flatMap(pathsIn)),
    ]),
  ].filter(({ path }) => path.startsWith('/'));
}
