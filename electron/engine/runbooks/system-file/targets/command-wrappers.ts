/** Command wrappers shared by several target types. */
import { quoteTemplate, shellCommand } from '../../../../contract/quoting.ts';
import { type PlacedCommand, asAccount, programOf, withLoadedSecrets } from '../../../base/shell/placed-command.ts';
import { secretFilesIn } from '../../../base/shell/template.ts';
import { TargetError } from './target-behaviour.ts';
import { ENTER_ROOTLESS } from '../../../base/shell/enter-rootless.ts';

export const withSudo = (command: PlacedCommand): PlacedCommand => asAccount(command, 'root', false);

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
