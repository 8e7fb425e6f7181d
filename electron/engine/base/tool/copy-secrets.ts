/**
 * Hands secret files to another host or account. sudo logs its arguments and each variable that it keeps, so a secret
 * only passes through it on stdin, into a private file.
 */
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { shellCommand, shellText } from '../../../contract/quoting.ts';
import { secretPaths } from '../secrets/secret-paths.ts';

export interface CopiedSecrets {
  line: string;
  /** Shell commands that write and remove the copies. */
  secrets: { write: string; remove: string };
}

const WORD = /(?:'[^']*'|\\.|[^\s'\\])+/gsu;
/** Arguments cannot contain NUL, so it is a safe placeholder delimiter. */
const PLACEHOLDER = /\0(\d+)\0/gu;

/**
 * Points a command at copies of its secret files, each owned by the account that reads it.
 * @param prefix name prefix for the folders, one for each account
 * @param print returns the shell command that prints a secret file where the command runs
 */
export function withCopiedSecrets(line: string, prefix: string, print: (path: string) => string): CopiedSecrets {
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
        writes.set(file, `${print(paths[Number(index)] ?? '')} | ${runAs(account, store)} || exit`);
      return file;
    }),
  );
  const removals = [...folders].map(([account, folder]) => runAs(account, `rm -rf ${folder}`));
  return { line: filled.join(' '), secrets: { write: [...writes.values()].join('\n'), remove: removals.join('\n') } };
}

/** On this laptop, only another account needs copies. The shell also removes them if this process is killed. */
export function withLocalCopies(argv: readonly string[]): readonly string[] {
  const position = argv.findLastIndex((word) => [...secretPaths].some((path) => word.includes(path)));
  if (position < 0 || accountAfter(argv.slice(0, position)) === null) return argv;
  const prefix = `${existsSync('/dev/shm') ? '/dev/shm' : '/tmp'}/blackstart-${randomUUID()}`;
  const { line, secrets } = withCopiedSecrets(shellCommand(argv), prefix, (path) => `cat ${shellText(path)}`);
  return ['sh', '-c', `trap : HUP INT TERM; trap ${shellText(secrets.remove)} EXIT\n${secrets.write}\n${line}`];
}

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
