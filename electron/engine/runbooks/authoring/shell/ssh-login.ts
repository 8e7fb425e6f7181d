/** Converts a plain `ssh HOST` command to a target for the system file. */
import type { Statement } from 'unbash';
import type { TargetOf } from '../../../../contract/system.ts';
import { argvOf } from './effects.ts';

export type SshTarget = TargetOf<'ssh'>;

const VALUED = new Set(['-p', '-i', '-J', '-l']);

/**
 * Returns null if the login has a remote command, a variable, a placeholder or an option that targets do not support.
 */
export function readSshLogin(node: Statement | Statement['command']): SshTarget | null {
  if (node.type !== 'Command' || node.prefix.length + node.redirects.length > 0) return null;
  const [program, ...rest] = argvOf(node);
  if (program !== 'ssh' || rest.some((word) => /[$`‹{*]/u.test(word))) return null;
  const options = new Map<string, string>();
  const operands: string[] = [];
  for (let word = rest.shift(); word !== undefined; word = rest.shift())
    if (VALUED.has(word)) options.set(word, rest.shift() ?? '');
    else if (!/^-tt?$/u.test(word)) operands.push(word);
  const [host = ''] = operands;
  const user = options.get('-l');
  const port = options.get('-p') ?? '22';
  const ssh = user === undefined ? host : `${user}@${host}`;
  if (operands.length > 1 || !/^(?:\w[\w.-]*@)?\w[\w.-]*$/u.test(ssh) || !/^[1-9]\d{0,3}$/u.test(port)) return null;
  return { ssh, via: options.get('-J'), port: port === '22' ? undefined : Number(port), identity: options.get('-i') };
}

/** Returns `db1` for `root@db1.example.com`. An IP address is not shortened. */
export function shortHostName({ ssh }: SshTarget): string {
  const host = ssh.replace(/^.*@/u, '');
  return /^[\d.]+$/u.test(host) ? host : host.replace(/\..*$/u, '');
}
