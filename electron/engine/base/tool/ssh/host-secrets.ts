/** Copies the local secret files that a command refers to into private files on the remote host. */
import { readFileSync } from 'node:fs';
import { shellText } from '../../../../contract/quoting.ts';
import { secretPaths } from '../../secrets/secret-paths.ts';
import type { HostCommand } from './host-scripts.ts';

const WORD = /(?:'[^']*'|\\.|[^\s'\\])+/gsu;
/** Arguments cannot contain NUL, so it is a safe placeholder delimiter. */
const PLACEHOLDER = /\0(\d+)\0/gu;

/** @param prefix name prefix for the remote folders, one for each account that reads a secret */
export function withHostSecrets(line: string, prefix: string): Pick<HostCommand, 'line' | 'secrets'> {
  // Replace longer paths first, because the path of `key` is a prefix of the path of `key_old`.
  const paths = [...secretPaths].sort((a, b) => b.length - a.length);
  const marked = paths.reduce((text, path, index) => text.replaceAll(path, `\0${index}\0`), line);
  const words = marked.match(WORD) ?? [];
  const folders = new Map<string | null, string>();
  const writes = new Map<string, string>();
  const filled = words.map((word, position) =>
    word.replace(PLACEHOLDER, (_, index: string) => {
      const account = accountAfter(words.slice(0, position));
      const folder = folders.get(account) ?? `${prefix}.${folders.size}`;
      const file = `${folder}/${index}`;
      const store = `umask 077; ${folders.has(account) ? '' : `mkdir ${folder} && `}cat >${file}`;
      folders.set(account, folder);
      if (!writes.has(file))
        writes.set(file, `printf '${asOctal(paths[Number(index)] ?? '')}' | ${runAs(account, store)} || exit`);
      return file;
    }),
  );
  const removals = [...folders].map(([account, folder]) => runAs(account, `rm -rf ${folder}`));
  return { line: filled.join(' '), secrets: { write: [...writes.values()].join('\n'), remove: removals.join('\n') } };
}

const asOctal = (path: string): string =>
  [...readFileSync(path)].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');

/** Returns the account from the last `sudo -u` or `runuser -u` as a shell word, or null for the login user and root. */
function accountAfter(words: readonly string[]): string | null {
  let account: string | null = null;
  let isInOptions = false;
  for (const [index, word] of words.entries()) {
    if (isInOptions && word === '-u') account = words[index + 1] ?? account;
    isInOptions = word === 'sudo' || word === 'runuser' || (isInOptions && word.startsWith('-') && word !== '--');
  }
  return account === 'root' ? null : account;
}

function runAs(account: string | null, script: string): string {
  const shell = `sh -c ${shellText(script)}`;
  if (account === null) return shell;
  return `if [ "$(id -u)" = 0 ]; then runuser -u ${account} -- ${shell}; else sudo -n -u ${account} -- ${shell}; fi`;
}
