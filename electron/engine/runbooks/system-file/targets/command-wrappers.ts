/** Command wrappers shared by several target types. */
import { quoteTemplate, shellCommand } from '../../../../contract/quoting.ts';
import { programBaseName } from '../../format/commands.ts';
import { secretFilesIn } from '../../format/template.ts';
import { type PlacedCommand, TargetError } from './target-behaviour.ts';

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
 * Moves the working directory and non-secret variables into an `env` prefix. Secrets must still be passed separately.
 */
export function withPlainSettings({ argv, env, cwd, ...rest }: PlacedCommand): PlacedCommand {
  const entries = Object.entries(env);
  const words = [
    ...(cwd === undefined ? [] : ['-C', cwd]),
    ...entries.flatMap(([name, value]) => (typeof value === 'string' ? [`${name}=${value}`] : [])),
  ];
  return {
    ...rest,
    argv: words.length === 0 ? argv : ['env', ...words, ...argv],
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

/** Runs the command as another user on the same host. */
export function asAccount(command: PlacedCommand, account: string, isRoot: boolean): PlacedCommand {
  const inner = withPlainSettings(command);
  const kept = Object.keys(inner.env);
  const words = isRoot
    ? ['runuser', '-u', account, '--']
    : ['sudo', '-n', ...(kept.length === 0 ? [] : [`--preserve-env=${kept.join(',')}`]), '-u', account, '--'];
  return { ...inner, argv: [...words, ...inner.argv] };
}

/** Uses sudo only if the login is not root. */
export function asRoot(command: PlacedCommand): PlacedCommand {
  const inner = withPlainSettings(command);
  const sudo = asAccount({ ...inner, argv: [] }, 'root', false).argv.join(' ');
  return { ...inner, argv: ['sh', '-c', `[ "$(id -u)" = 0 ] || exec ${sudo} "$@"; exec "$@"`, 'sh', ...inner.argv] };
}

/** Quotes an argv for a POSIX shell, so the program receives exactly these arguments regardless of their values. */
export function asShellLine(argv: readonly string[]): string {
  return shellCommand(argv, (word) => `'${quoteTemplate(word, '|sh')}'`);
}

export function refuseSecretFiles({ argv }: PlacedCommand, where: string): void {
  const [secret] = argv.flatMap(secretFilesIn);
  if (secret !== undefined) throw secretCannotEnter(secret, where);
}

export function secretCannotEnter(secret: string, where: string): TargetError {
  return new TargetError(
    `The secret ${secret} cannot be passed to ${where} this way.`,
    `Pass it with stdin: {secret: ${secret}}.`,
  );
}

/** Escapes template values that appear inside quotes in SQL. */
export function withQuotedValues(sql: string, marks: Readonly<Record<string, string>>): string {
  return sql.replace(/--.*|'[^']*'|"[^"]*"|`[^`]*`/gu, (quoted) => {
    const mark = marks[quoted.charAt(0)];
    return mark === undefined ? quoted : quoted.replace(/(?<!\{)\{\{([\w.-]+)\}\}/gu, `{{$1|${mark}}}`);
  });
}
