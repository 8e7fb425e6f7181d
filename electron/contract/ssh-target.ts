/**
 * Prefix of the first option of an `ssh` command that connects to a system's target. It has no effect if the command is
 * run manually.
 */
export const TARGET_OPTION = '-oSetEnv=BLACKSTART_PLACE=';

/** An option whose parameter is empty is not applied. It must not be shown either, because `ssh -p ''` is an error. */
export function withoutUnsetSshOptions(argv: readonly string[]): string[] {
  if (argv[0] !== 'ssh' || argv[1]?.startsWith(TARGET_OPTION) !== true) return [...argv];
  const end = argv.indexOf('--');
  return argv.filter((word, index) => index >= end || (word !== '' && argv[index + 1] !== ''));
}
