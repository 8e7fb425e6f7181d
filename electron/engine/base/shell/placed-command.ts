/** Adapts a command to the target that it runs on. */
import type { EnvValue } from '../../../contract/step.ts';

/** A command that is being wrapped, layer by layer, to run on its target from this laptop. */
export interface PlacedCommand {
  argv: readonly string[];
  env: Readonly<Record<string, EnvValue>>;
  cwd?: string | undefined;
  readsInput?: boolean | undefined;
  /** Whether the command is interactive. */
  hasTerminal?: boolean | undefined;
  /** A container then passes its own arguments, one a line, in `$BLACKSTART_COMMAND`. They can contain a password. */
  needsContainerCommand?: boolean | undefined;
}

export function programBaseName(word: string): string {
  return (word.split(/[/\\]/u).at(-1) ?? word).replace(/\.exe$/iu, '').toLowerCase();
}

export const programOf = (argv: readonly string[]): string => programBaseName(argv[0] ?? '');

/** Inserts options after the program name. An option that the command already has, in any form, is left unchanged. */
export function withOptions(
  argv: readonly string[],
  options: readonly (readonly [spellings: string, value: string | number | undefined])[],
): string[] {
  const end = argv.indexOf('--');
  const own = (end < 0 ? argv : argv.slice(0, end)).map((word) => word.split('=')[0]);
  const added = options.flatMap(([spellings, value]) => {
    const names = spellings.split(' ');
    if (value === undefined || value === '' || names.some((name) => own.includes(name))) return [];
    return [`${names[0] ?? ''}=${String(value).replace(/^\{\{([\w.-]+)\}\}$/u, '{{$1|optional}}')}`];
  });
  return [...argv.slice(0, 1), ...added, ...argv.slice(1)];
}

/**
 * BusyBox has no `env -C`. This still starts with `env`, which existing sudoers rules permit. It also fails with the
 * status of `env`, so that a step does not take that for its program's.
 */
const IN_FOLDER = ['env', 'sh', '-c', 'cd -P -- "$0" && [ "$0" ] || exit 125; exec "$@"'];

/** Returns the index after the prefix that sets the working directory, or null if none starts at `index`. */
export function skipFolderPrefix(argv: readonly string[], index: number): number | null {
  return IN_FOLDER.every((word, offset) => argv[index + offset] === word) ? index + IN_FOLDER.length + 1 : null;
}

/** Moves the working directory and non-secret variables into a prefix. Secrets must still be passed separately. */
export function withPlainSettings({ argv, env, cwd, ...rest }: PlacedCommand): PlacedCommand {
  const entries = Object.entries(env);
  const variables = entries.flatMap(([name, value]) => (typeof value === 'string' ? [`${name}=${value}`] : []));
  const withVariables = variables.length === 0 ? argv : ['env', ...variables, ...argv];
  return {
    ...rest,
    argv: cwd === undefined ? withVariables : [...IN_FOLDER, cwd, ...withVariables],
    env: Object.fromEntries(entries.filter(([, value]) => typeof value !== 'string')),
  };
}

/**
 * Returns the complete command as an argv. Secrets are loaded into variables from files, so they never appear in an
 * argument.
 */
export function toArgv(command: PlacedCommand): string[] {
  const { argv, env } = withPlainSettings(command);
  return Object.entries(env).reduce<string[]>(
    (inner, [name, value]) =>
      typeof value === 'string' ? inner : ['sh', '-c', secretLoader(name), `{{secret_file:${value.secret}}}`, ...inner],
    [...argv],
  );
}

const secretLoader = (name: string): string => `${name}=$(cat "$0") && export ${name} && exec "$@"`;

/** Strips the prefix added by `toArgv`, so the linter only sees the author's command. */
export function withoutSecretLoader(argv: readonly string[]): readonly string[] {
  const [shell, option, script = ''] = argv;
  const isLoader = shell === 'sh' && option === '-c' && script === secretLoader(/^\w+/u.exec(script)?.[0] ?? '');
  return isLoader && argv.length > 4 ? withoutSecretLoader(argv.slice(4)) : argv;
}

/** sudo logs the value of each variable that it is told to keep, so the other account must load the secrets itself. */
export const withLoadedSecrets = (command: PlacedCommand): PlacedCommand => ({
  ...withPlainSettings(command),
  argv: toArgv(command),
  env: {},
});

/** Runs the command as another user on the same host. Root needs no sudo, and `runuser` keeps its variables unlogged. */
export function asAccount(command: PlacedCommand, account: string, isRoot: boolean): PlacedCommand {
  const inner = isRoot ? withPlainSettings(command) : withLoadedSecrets(command);
  return { ...inner, argv: [...(isRoot ? ['runuser'] : ['sudo', '-n']), '-u', account, '--', ...inner.argv] };
}

/** Escapes template values that appear inside quotes in SQL. */
export function withQuotedValues(sql: string, marks: Readonly<Record<string, string>>): string {
  return sql.replace(/--.*|'[^']*'|"[^"]*"|`[^`]*`/gu, (quoted) => {
    const mark = marks[quoted.charAt(0)];
    return mark === undefined ? quoted : quoted.replace(/(?<!\{)\{\{([\w.-]+)\}\}/gu, `{{$1|${mark}}}`);
  });
}
