/**
 * Formats Blackstart commands the way the user must invoke them: through npm in a checkout, otherwise by name or path.
 */
import { accessSync, constants, existsSync } from 'node:fs';
import { basename, delimiter, dirname, join, relative } from 'node:path';
import { quoteArgument } from '../contract/quoting.ts';
import { findInstallation, kindOfInstallation } from '../engine/base/tool/installation.ts';
import { attempt } from '../engine/base/platform/attempt.ts';
import { replaceInvisible } from '../contract/escape-invisible.ts';

/** The environment in which the command was invoked. */
interface CallerContext {
  env: Readonly<Record<string, string | undefined>>;
  cwd: string;
  dataDirOption?: string;
}

/**
 * Quotes an argument for this platform's shell. Invisible characters become byte escapes, so the printed command still
 * works.
 */
export function quoteForShell(text: string): string {
  const word = quoteArgument(text, process.platform);
  return process.platform === 'win32' ? word : replaceInvisible(word, asShellBytes);
}

export const formatForShell = (argv: readonly string[]): string => argv.map(quoteForShell).join(' ');

/** Escapes invisible characters and newlines in a command that is already single-quoted, so it stays on one line. */
export function toPasteable(command: string): string {
  return process.platform === 'win32'
    ? command
    : replaceInvisible(command, asShellBytes).replace(/\r?\n/gu, asShellBytes);
}

/** Closes the single quotes, emits the character as `$'\xNN'` escapes, and reopens the quotes. */
function asShellBytes(character: string): string {
  return `'$'${Buffer.from(character).toString('hex').replace(/../gu, '\\x$&')}''`;
}

/** @param launcher path of the `blackstart` executable */
export function formatOwnCommand({ env, cwd }: CallerContext, launcher: string, args: readonly string[]): string {
  return toPasteable(formatForShell([...invocationArgs(env, cwd, launcher), ...args]));
}

/**
 * Rewrites commands such as `blackstart runs` to the user's actual invocation. The "Usage:" line is left alone, because
 * it is a synopsis.
 */
export function rewriteCommandHints(text: string, place: CallerContext): string {
  return text.replace(
    /(?<![\w/\\-]|Usage: |--[\w-]+=)blackstart (?=[a-z]|--\w)/gu,
    () => `${formatOwnCommand(place, findInstallation().launcher, [])} `,
  );
}

/** Adds `--data-dir` to suggested commands, so they use the same data folder as the command that printed them. */
export function withDataFolder(text: string, dataDir: string | undefined): string {
  if (dataDir === undefined) return text;
  return text.replace(
    /(?<=: |")blackstart (?=[a-z])(?!help )(?!.*--(?:data-dir|help))/gu,
    () => `blackstart --data-dir ${quoteForShell(dataDir)} `,
  );
}

/** A suggested command also names a folder from BLACKSTART_DATA, because it may be pasted into another shell. */
export function findNamedDataFolder({ env, dataDirOption }: CallerContext): string | undefined {
  return dataDirOption ?? (env['BLACKSTART_DATA'] || undefined);
}

/** Gives each command that a text suggests the user's invocation and data folder. */
export function completeCommandHints(text: string, place: CallerContext): string {
  return rewriteCommandHints(withDataFolder(text, findNamedDataFolder(place)), place);
}

function invocationArgs(env: CallerContext['env'], cwd: string, launcher: string): string[] {
  const root = dirname(dirname(dirname(launcher)));
  if (kindOfInstallation(root) === 'checkout')
    return ['npm', ...(findPackageRoot(cwd) === root ? [] : ['--prefix', root]), 'run', '-s', 'blackstart', '--'];
  return isOnPath(basename(launcher), env) ? ['blackstart'] : [launcher];
}

/** Returns the package root that npm would use when run in `folder`. */
function findPackageRoot(folder: string): string | null {
  if (existsSync(join(folder, 'package.json'))) return folder;
  const above = dirname(folder);
  return relative(above, folder) === '' ? null : findPackageRoot(above);
}

function isOnPath(name: string, env: CallerContext['env']): boolean {
  return (env['PATH'] ?? '')
    .split(delimiter)
    .some((folder) => folder !== '' && attempt(() => accessSync(join(folder, name), constants.X_OK)) !== null);
}
