/** A command of ours as the caller can type it: from a checkout through npm, from a package by its name or path. */
import { accessSync, constants, existsSync } from 'node:fs';
import { basename, delimiter, dirname, join, relative } from 'node:path';
import { findInstallation, kindOfInstallation } from '../engine/base/tool/installation.ts';
import { attempt } from '../engine/base/platform/attempt.ts';
import { replaceInvisible } from '../contract/escape-invisible.ts';

/** Where a command was called. */
interface CallerPlace {
  env: Readonly<Record<string, string | undefined>>;
  cwd: string;
}

/** A word for the shell of this system. Invisible characters are written as bytes, so that the printed command still works. */
export function quoteForShell(text: string): string {
  const word = quoteWord(text, process.platform);
  return process.platform === 'win32' ? word : replaceInvisible(word, asShellBytes);
}

/** The same for a whole command whose words are in single quotes already. It stays on one line. */
export function toPasteable(command: string): string {
  return process.platform === 'win32'
    ? command
    : replaceInvisible(command, asShellBytes).replace(/\r?\n/gu, asShellBytes);
}

/** Ends the single quotes, and begins them again after the character. */
function asShellBytes(character: string): string {
  return `'$'${Buffer.from(character).toString('hex').replace(/../gu, '\\x$&')}''`;
}

/** @param launcher the program that `blackstart` names */
export function formatOwnCommand({ env, cwd }: CallerPlace, launcher: string, args: readonly string[]): string {
  return toPasteable([...programWords(env, cwd, launcher), ...args].map(quoteForShell).join(' '));
}

/** Texts name our commands as `blackstart runs`; the usage line of a help is a definition, not a command to type. */
export function withOwnCommands(text: string, place: CallerPlace): string {
  return text.replace(
    /(?<![\w/\\-]|Usage: )blackstart (?=[a-z]|--\w)/gu,
    () => `${formatOwnCommand(place, findInstallation().launcher, [])} `,
  );
}

/** A command that a text suggests must work on the data folder of the command that said it. */
export function withDataFolder(text: string, dataDir: string | undefined): string {
  if (dataDir === undefined) return text;
  return text.replace(
    /(?<=: |")blackstart (?=[a-z])(?!.*--(?:data-dir|help))/gu,
    () => `blackstart --data-dir ${quoteForShell(dataDir)} `,
  );
}

function programWords(env: CallerPlace['env'], cwd: string, launcher: string): string[] {
  const root = dirname(dirname(dirname(launcher)));
  if (kindOfInstallation(root) === 'checkout')
    return ['npm', ...(packageAbove(cwd) === root ? [] : ['--prefix', root]), 'run', '-s', 'blackstart', '--'];
  return isOnPath(basename(launcher), env) ? ['blackstart'] : [launcher];
}

/** The folder whose package npm takes when it is called in `folder`. */
function packageAbove(folder: string): string | null {
  if (existsSync(join(folder, 'package.json'))) return folder;
  const above = dirname(folder);
  return relative(above, folder) === '' ? null : packageAbove(above);
}

function isOnPath(name: string, env: CallerPlace['env']): boolean {
  return (env['PATH'] ?? '')
    .split(delimiter)
    .some((folder) => folder !== '' && attempt(() => accessSync(join(folder, name), constants.X_OK)) !== null);
}

/** A word of a command that people type: for cmd.exe on Windows, else for a POSIX shell. */
export function quoteWord(text: string, platform: NodeJS.Platform): string {
  if (platform !== 'win32') return /^[\w@%+=:,./-]+$/u.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
  if (/^[\w+=:./\\-]+$/u.test(text)) return text;
  // cmd.exe replaces %NAME% also between quotes, so a percent sign stands outside them.
  return text === '' ? '""' : text.replace(/%|[^%]+/gu, (part) => (part === '%' ? '^%' : inDoubleQuotes(part)));
}

/** A Windows program reads backslashes as escapes only before a quote. A doubled quote keeps cmd.exe inside the quotes. */
function inDoubleQuotes(text: string): string {
  return `"${text.replace(/\\+(?="|$)/gu, '$&$&').replaceAll('"', '""')}"`;
}
