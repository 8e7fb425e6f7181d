/**
 * Recovers variables that came from the shell in which Compose was started. They are in no file, but their values can
 * be read from the containers.
 */
import { posix } from 'node:path';
import { compareCodeUnits } from '../../../../contract/compare-code-units.ts';
import { lastList, lastText, portsOf, settingsOf } from '../../../snapshots/compose-file/compose-model.ts';
import { interpolate, VARIABLE } from '../../../snapshots/compose-file/variables.ts';
import type { ConfigFile } from '../../../snapshots/store/source.ts';
import type { ConfigFiles } from '../../../snapshots/sources/config-files.ts';
import { isSameImageName } from './inspect.ts';
import type { ProjectFiles } from './project-files.ts';
import type { Service } from './services.ts';
import { VARIABLES_FILE } from '../own-files.ts';
import { attempt } from '../../../base/platform/attempt.ts';

/** A text from a Compose file, and what it became in the container. */
type Pair = readonly [written: string | undefined, actual: string | undefined];

const MAX_UNKNOWNS = 3;
const MAX_AMBIGUOUS_LENGTH = 500;

export function findShellVariables(
  files: ProjectFiles,
  config: ConfigFiles,
  services: readonly Service[],
): Map<string, string> {
  const pairs = services
    .flatMap((service) => pairsOf(files, config, service))
    .flatMap(([written, actual]) =>
      written?.includes('$') === true && actual !== undefined ? [{ written, actual }] : [],
    )
    // A text that is only a variable gives its value for certain, so it goes first.
    .sort((a, b) => a.written.replace(VARIABLE, '$').length - b.written.replace(VARIABLE, '$').length);
  const known = new Map(files.variables);
  for (const { written, actual } of pairs)
    if (interpolate(written, known) !== actual)
      for (const [name, value] of solve(written, actual, known)) known.set(name, value);
  return new Map([...known].filter(([name]) => !files.variables.has(name)).sort(([a], [b]) => compareCodeUnits(a, b)));
}

function pairsOf({ model, variables }: ProjectFiles, config: ConfigFiles, service: Service): Pair[] {
  if (service.container === null) return [];
  const { Config } = service.container;
  const parts = model.services.get(service.name) ?? [];
  const image = lastText(parts, 'image');
  const command = lastList(parts, 'command');
  const written = settingsOf(parts, 'environment');
  // A line with only a name passes that variable on.
  const passed = model
    .envFilesOf(parts)
    .flatMap(({ path }) => [...(config.text(path) ?? '').matchAll(/^(\w+)(?:=(\$\{\w+\}))?$/gmu)])
    .filter(([, key = '']) => !written.has(key));
  const isOtherImage = image !== undefined && !isSameImageName(interpolate(image, variables), Config.Image);
  const hasRegistry = /^(?:docker\.io|localhost)\//u.test(image ?? '');
  return [
    ...[...written].map(([key, { text }]): Pair => [text, Config.Env.get(key)]),
    ...passed.map(([, key = '', text = `\${${key}}`]): Pair => [text, service.environment.get(key)]),
    ...[...settingsOf(parts, 'labels')].map(([key, { text }]): Pair => [text, Config.Labels[key]]),
    [
      isOtherImage ? image : undefined,
      hasRegistry ? Config.Image : Config.Image.replace(/^(?:docker\.io\/(?:library\/)?|localhost\/)/u, ''),
    ],
    [lastText(parts, 'user'), Config.User],
    ...(command.length === 1
      ? [[command[0], Config.Cmd.join(' ')] as const]
      : command.map((word, index): Pair => [word, Config.Cmd[index]])),
    ...portsOf(parts).map(({ published, target, protocol }): Pair => {
      const same = service.ports.filter(
        (port) => String(port.inner_port) === model.expand(target) && port.protocol === protocol,
      );
      return [published, same.length === 1 && same[0]?.port !== 0 ? same[0]?.port.toString() : undefined];
    }),
    ...[...model.mountsOf(parts)].map(([target, { source, written: from }]): Pair => {
      const actual = service.mounts.find((mount) => mount.target === posix.resolve('/', target))?.source;
      const text = from.text.startsWith('.') ? posix.resolve(from.folder, from.text) : from.text;
      return [text, actual === source || actual === '' ? undefined : actual];
    }),
  ];
}

/** Returns the values of the unknown variables with which `written` expands to `actual`. */
export function solve(written: string, actual: string, known: ReadonlyMap<string, string>): [string, string][] {
  const names: string[] = [];
  const escape = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|/]/gu, '\\$&');
  let pattern = '';
  let end = 0;
  for (const { 0: whole, 1: bare, 2: braced, 3: rest = '', index } of written.matchAll(VARIABLE)) {
    const name = bare ?? braced;
    const isUnknown = name !== undefined && !known.has(name) && !/^:?\+/u.test(rest);
    if (isUnknown) names.push(name);
    pattern += escape(written.slice(end, index)) + (isUnknown ? '(.*)' : escape(interpolate(whole, known)));
    end = index + whole.length;
  }
  if (
    names.length > MAX_UNKNOWNS ||
    pattern.length > 10_000 ||
    (names.length > 1 && actual.length > MAX_AMBIGUOUS_LENGTH)
  )
    return [];
  const values = new RegExp(`^${pattern}${escape(written.slice(end))}$`, 'su').exec(actual);
  const solved = values === null ? [] : names.map((name, index): [string, string] => [name, values[index + 1] ?? '']);
  return interpolate(written, new Map([...known, ...solved])) === actual ? solved : [];
}

/** Returns one file with all of the project's variables, because some versions of Compose accept only one. */
export function completeEnvFile(
  files: ProjectFiles,
  config: ConfigFiles,
  shell: ReadonlyMap<string, string>,
): ConfigFile {
  const own = files.envFiles.length > 0 ? files.envFiles : [`${files.folder}/.env`];
  const quoted = (value: string): string =>
    /['\n]|\\$/u.test(value) ? `"${value.replace(/["\\$]/gu, '\\$&').replaceAll('\n', '\\n')}"` : `'${value}'`;
  const lines = [
    '# Written by Blackstart. On the old host, these variables came from the shell.',
    ...[...shell].map(([name, value]) => `${name}=${quoted(value)}`),
    ...own.flatMap((path) =>
      config.get(path) === null ? [] : ['', `# From ${JSON.stringify(path)}`, config.text(path)],
    ),
  ];
  const { uid = 0, gid = 0 } = config.get(files.files[0] ?? '') ?? {};
  return {
    path: `${files.folder}/${VARIABLES_FILE}`,
    kind: 'file',
    uid,
    gid,
    mode: 0o600,
    content: Buffer.from(`${lines.join('\n')}\n`),
  };
}

/** Returns the files that `completeEnvFile` has copied into this text. */
export const listMergedEnvFiles = (text: string): string[] =>
  [...text.matchAll(/^# From ("\/.*")$/gmu)].flatMap(
    ([, quoted = '']) => attempt(() => String(JSON.parse(quoted))) ?? [],
  );
