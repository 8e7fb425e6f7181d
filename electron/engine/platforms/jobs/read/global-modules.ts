/** Finds the modules that pip or npm has installed for the whole host or an account. Neither a package nor a snapshot has them. */
import { posix } from 'node:path';
import { entryOf, type JobHost } from './job-host.ts';
import type { ScriptWalk } from './script-walk.ts';

const NODE_FOLDERS = ['/usr/local/lib/node_modules', '/usr/lib/node_modules'];
const MAX_NAMES = 200;

/** Returns the name of the module at a path that `findGlobalModules` has returned. */
export const moduleAt = (path: string): string | undefined =>
  /\/(?:(?:site|dist)-packages|node_modules)\/(.+?)(?:\.py)?$/u.exec(path)?.[1];

export function pythonImportsOf(script: string): string[] {
  const lists = [...script.matchAll(/^[ \t]*(?:import ([\w., ]+)|from (\w+))/gmu)].map(
    ([, all, one]) => all ?? one ?? '',
  );
  return lists.flatMap((list) => list.split(',')).flatMap((name) => /\w+/u.exec(name)?.[0] ?? []);
}

const nodeImportsOf = (script: string): string[] => script.match(/(?<=require\(['"])(?:@[\w.-]+\/)?\w[\w.-]*/gu) ?? [];

/** @param stored The job's files and library folders. */
export async function findGlobalModules(on: JobHost, walk: ScriptWalk, stored: readonly string[]): Promise<string[]> {
  const importsOf = async (
    language: string,
    ending: RegExp,
    parse: (script: string) => string[],
  ): Promise<string[]> => {
    const scripts = stored.filter(
      (path) => ending.test(path) || walk.foreignScripts.get(path)?.language.startsWith(language),
    );
    const texts = await Promise.all(scripts.map((path) => on.text(path)));
    return [...new Set(texts.flatMap((text) => parse(text ?? '')))].slice(0, MAX_NAMES);
  };
  const started = [...walk.modules].map((name) => name.replace(/\..*/su, ''));
  const ofPython = [...started, ...(await importsOf('python', /\.py$/u, pythonImportsOf))];
  const hasOwnModules = stored.some((path) => path.endsWith('/node_modules'));
  const ofNode = hasOwnModules ? [] : await importsOf('node', /\.c?js$/u, nodeImportsOf);
  const folders = await listPythonFolders(on, walk, stored);
  const paths = [
    ...folders.flatMap((folder) => ofPython.flatMap((name) => [`${folder}/${name}`, `${folder}/${name}.py`])),
    ...NODE_FOLDERS.flatMap((folder) => ofNode.map((name) => `${folder}/${name}`)),
    ...[...walk.foreignScripts.keys()].flatMap(
      (path) => /^.*?\/lib\/node_modules\/(?:@[^/]+\/)?[^/]+/u.exec(path)?.[0] ?? [],
    ),
  ];
  const traceOf = await on.tracer.trace(paths);
  return paths.filter((path) => entryOf(traceOf(path)) !== null && traceOf(path).package === null).slice(0, MAX_NAMES);
}

async function listPythonFolders(on: JobHost, walk: ScriptWalk, stored: readonly string[]): Promise<string[]> {
  // The interpreter of a stored virtual environment has its own modules.
  const programs = walk.pathsUsedAs('program').filter((path) => !stored.includes(posix.resolve(path, '../..')));
  const traceOf = await on.tracer.trace(programs);
  const versions = programs.flatMap((path) => /python\d\.\d+$/u.exec(entryOf(traceOf(path))?.path ?? '')?.[0] ?? []);
  const roots = [
    '/usr/local/lib',
    '/usr/local/lib64',
    ...[...walk.homes].map((home) => posix.join(home, '.local/lib')),
  ];
  const folders = [...new Set(versions)].flatMap((version) =>
    roots.flatMap((root) => [`${root}/${version}/dist-packages`, `${root}/${version}/site-packages`]),
  );
  const traceOfFolder = await on.tracer.trace(folders);
  return folders.filter((folder) => entryOf(traceOfFolder(folder)) !== null);
}
