/** Command wrappers shared by several target types. */
import { quoteTemplate, shellCommand } from '../../../../contract/quoting.ts';
import { type PlacedCommand, withPlainSettings, asAccount, programOf } from '../../../base/shell/placed-command.ts';
import { secretFilesIn } from '../../format/template.ts';
import { TargetError } from './target-behaviour.ts';
import { ENTER_ROOTLESS } from '../../../base/shell/enter-rootless.ts';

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

/** sudo logs the value of each variable that it is told to keep, so root loads the secrets itself. */
const withLoadedSecrets = (command: PlacedCommand): PlacedCommand => ({
  ...withPlainSettings(command),
  argv: toArgv(command),
  env: {},
});

export const withSudo = (command: PlacedCommand): PlacedCommand => asAccount(withLoadedSecrets(command), 'root', false);

/** Uses sudo only if the login is not root. */
export function asRoot(command: PlacedCommand): PlacedCommand {
  const inner = withLoadedSecrets(command);
  const sudo = withSudo({ argv: [], env: {} }).argv.join(' ');
  return { ...inner, argv: ['sh', '-c', `[ "$(id -u)" = 0 ] || exec ${sudo} "$@"; exec "$@"`, 'sh', ...inner.argv] };
}

/** Returns the argv prefix for the host of a rootless Docker project. Its other accounts only exist outside the namespace. */
export const rootlessPrefix = ({ argv }: PlacedCommand): string[] =>
  ['sudo', 'runuser'].includes(programOf(argv)) ? [] : ENTER_ROOTLESS;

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
