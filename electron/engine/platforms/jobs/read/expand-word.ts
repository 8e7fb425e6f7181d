/** Evaluates the expansions in a script as far as that is possible without running it. */
import { posix } from 'node:path';

/** Stands for a value that is only known when the job runs. */
export const UNKNOWN = '…';
/** Precedes the path of a file whose content is the value. */
export const CONTENT_OF = `${UNKNOWN}< `;
/** Stands for the server's name. It stays unknown in a snapshot, which must read the same on a rebuilt server. */
export const HOST_NAME = `${UNKNOWN}hostname${UNKNOWN}`;

const VARIABLE = /\$(?:([A-Za-z_]\w*|[\d@*])|\{(\w+)((?:[^{}]|\{[^{}]*\})*)\})/gu;
/** `grep` and `xargs` are the usual way to export an environment file. */
const PRINTS_FILE = /^(?:(?:\S*\/)?cat |(?:xargs )?< ?|grep -v \^# )([^\s|]+)(?: ?\| ?xargs)?$/u;
const MAX_LENGTH = 4096;

type Variables = ReadonlyMap<string, string>;

/** @param text One expansion, such as `${NAME:-default}` or `$(dirname "$0")`. */
export function expandWord(text: string, variables: Variables): string {
  if (text.length > MAX_LENGTH) return UNKNOWN;
  const command = /^(?:\$\(|`)(.*)[)`]$/su.exec(text)?.[1];
  const value = command === undefined ? withVariables(text, variables) : outputOf(withVariables(command, variables));
  return value.length > MAX_LENGTH ? UNKNOWN : value;
}

/** Fills in the server's name, and Borg's placeholders. */
export function withNames(address: string, host: string, user = UNKNOWN): string {
  return address
    .replaceAll(HOST_NAME, host)
    .replaceAll('{hostname}', host.replace(/\..*/u, ''))
    .replaceAll('{fqdn}', host.includes('.') ? host : UNKNOWN)
    .replaceAll('{user}', user);
}

function withVariables(text: string, variables: Variables): string {
  return text.replace(VARIABLE, (_, bare?: string, braced?: string, operation: string = '') => {
    const value = variables.get(bare ?? braced ?? '');
    const fallback = /^:?[-=](.*)$/su.exec(operation)?.[1];
    if (fallback !== undefined) return value || withVariables(fallback.replaceAll('"', ''), variables);
    if (value === undefined) return (bare ?? braced) === 'HOSTNAME' && operation === '' ? HOST_NAME : UNKNOWN;
    if (operation.endsWith('%/*')) return posix.dirname(value);
    return /^(?:$|:?\?|\[0\]$|%\/$)/u.test(operation) ? value : UNKNOWN;
  });
}

function outputOf(command: string): string {
  const plain = command.slice(0, MAX_LENGTH).replace(/["']/gu, '').trim();
  if (plain === 'hostname') return HOST_NAME;
  const [, program] = /^(?:which|command -v) (\S+)$/u.exec(plain) ?? [];
  if (program !== undefined) return program;
  const [, file] = PRINTS_FILE.exec(plain) ?? [];
  if (file !== undefined) return CONTENT_OF + file;
  // A script finds its own folder with any nesting of these commands.
  const [, path, suffix = ''] =
    /^(?:cd|dirname|readlink|realpath)\b[^/]* (\/[^\s)]*)\)*(\/[^\s;)]*)?/u.exec(plain) ?? [];
  if (path === undefined) return UNKNOWN;
  const levels = plain.match(/\bdirname /gu) ?? [];
  return posix.join(path, ...levels.map(() => '..'), suffix);
}
