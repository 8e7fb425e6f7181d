/**
 * Recovers the variables of the account that started a project, such as HOME, from the paths that it mounts. Compose
 * takes them from the current account, and no environment file can override them.
 */
import { posix } from 'node:path';
import type { Workload } from '../../../../contract/snapshot.ts';
import { entriesAt, parseDocuments, textAt } from '../../../base/files/foreign-yaml.ts';
import { ComposeModel } from '../../../snapshots/compose-file/compose-model.ts';
import { readServiceVariables } from '../../../snapshots/compose-file/env-files.ts';
import { interpolate } from '../../../snapshots/compose-file/variables.ts';
import { bytesOf, type FileContents, type ProjectLocation } from './project-files.ts';
import { solve } from './shell-variables.ts';

const NAMES = ['HOME', 'PWD', 'USER', 'LOGNAME', 'SUDO_USER', 'XDG_CONFIG_HOME', 'XDG_DATA_HOME'];
const REFERENCE = new RegExp(String.raw`\$\{(${NAMES.join('|')})\}`, 'gu');

export interface RunningProject extends ProjectLocation {
  contents: FileContents;
  services: readonly Pick<Workload, 'name' | 'mounts'>[];
  /** The folders that its volumes are bound to. */
  devices: readonly string[];
}

export interface AccountVariables {
  /** Only those that a path needs. PWD is left out if it is the project's folder. */
  values: ReadonlyMap<string, string>;
  /** Includes the files that these include or extend. */
  composeFiles: ReadonlySet<string>;
  /** Fills in the project's variables. */
  expand: (written: string) => string;
  /** Returns a path as production resolved it, or null if it does not depend on `values`. */
  resolve: (written: string) => string | null;
}

const withHome = (path: string): string => path.replace(/^~(?=[/:]|$)/u, '${HOME}');
const namesIn = (template: string): string[] => Array.from(template.matchAll(REFERENCE), ([, name = '']) => name);
const fill = (template: string, values: ReadonlyMap<string, string>): string =>
  template.replace(REFERENCE, (whole, name: string) => values.get(name) ?? whole);

export function findAccountVariables(project: RunningProject): AccountVariables {
  const { folder, contents } = project;
  const envPaths = project.envFiles.length > 0 ? project.envFiles : [`${folder}/.env`];
  const envFiles = envPaths.map((path) => ({ bytes: bytesOf(contents, path) }));
  // Each of them expands to itself, so a path shows which ones it needs, also through other variables.
  const unresolved = new Map(NAMES.map((name) => [name, `\${${name}}`]));
  unresolved.set('COMPOSE_PROJECT_NAME', project.project);
  const stated = readServiceVariables(envFiles, unresolved);
  const variables = new Map([...stated, ...unresolved]);
  const expand = (text: string): string => withHome(interpolate(text, variables));
  const parse = (known: ReadonlyMap<string, string>) => parseProject(project, expand, known);

  const assumed = new Map([...homeAround(folder), ...stated, ['PWD', folder]]);
  const solved = solveMounts(parse(assumed).model, project);
  const known = new Map([...assumed, ...solved]);
  const { model, paths } = parse(known);
  const serviceEnvFiles = [...model.services.values()].flatMap((parts) => model.envFilesOf(parts));
  const needed = [...paths, ...serviceEnvFiles.map(({ path }) => path)].flatMap(namesIn);
  const values = new Map([...known].filter(([name]) => solved.has(name) || needed.includes(name)));
  if (values.get('PWD') === folder) values.delete('PWD');
  return {
    values,
    composeFiles: new Set(paths.map((path) => posix.normalize(fill(path, known)))),
    expand,
    resolve(written) {
      const template = expand(written);
      const path = fill(template, known);
      const isDependent = namesIn(template).some((name) => values.has(name));
      return isDependent && namesIn(path).length === 0 ? path : null;
    },
  };
}

/** If this guess is wrong, the files that it leads to are reported as missing. */
function homeAround(folder: string): [string, string][] {
  const [home] = /^\/(?:root|home\/[^/]+)(?=\/|$)/u.exec(folder) ?? [];
  return home === undefined ? [] : [['HOME', home]];
}

function parseProject(
  { files, folder, contents }: RunningProject,
  expand: (text: string) => string,
  known: ReadonlyMap<string, string>,
): { model: ComposeModel; paths: string[] } {
  const read = (path: string): string => Buffer.from(bytesOf(contents, posix.normalize(fill(path, known)))).toString();
  const parts = files.flatMap((file) => parseDocuments(read(file)).documents.map((value) => ({ file, value, folder })));
  const paths: string[] = [];
  const model = new ComposeModel(parts, { paths: posix, expand, read, onFile: (file) => void paths.push(file) });
  return { model, paths };
}

function solveMounts(model: ComposeModel, { services, devices }: RunningProject): Map<string, string> {
  const solved = new Map<string, string>();
  const match = (template: string, candidates: readonly string[]): void => {
    if (namesIn(template).length === 0) return;
    const [solution = [], other] = [...new Set(candidates)]
      .filter((actual) => actual.startsWith('/'))
      .map((actual) => solve(template.replace(/\/+(?=[:/]|$)/gu, ''), actual, solved))
      .filter((pairs) => pairs.length > 0);
    if (other === undefined) for (const [name, value] of solution) solved.set(name, value);
  };
  for (const { name, mounts } of services) {
    const actual = mounts.map(({ source, target }) => `${source}:${target}`);
    for (const [target, { source }] of model.mountsOf(model.services.get(name) ?? []))
      match(`${source}:${target}`, actual);
  }
  const sources = services.flatMap(({ mounts }) => mounts.map(({ source }) => source));
  for (const part of model.files) {
    for (const [key] of entriesAt(part.value, 'volumes')) match(model.deviceOf(key) ?? '', devices);
    for (const [, spec] of [...entriesAt(part.value, 'secrets'), ...entriesAt(part.value, 'configs')])
      match(model.path(part, textAt(spec, 'file') ?? ''), sources);
  }
  return solved;
}
