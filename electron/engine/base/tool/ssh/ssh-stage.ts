/** Parses the SSH command for a remote target: `ssh MARK [-J JUMP] [-p PORT] [-i KEY] -- DESTINATION LINE`. */
import { TARGET_OPTION } from '../../../../contract/ssh-target.ts';

export interface SshStage {
  destination: string;
  options: readonly string[];
  /** POSIX shell command line. If it is empty, only the connection is tested. */
  line: string;
}

/**
 * OpenSSH interpolates addresses into its own shell commands, so they must not look like an option or contain shell
 * metacharacters.
 */
const ADDRESS = String.raw`(?:ssh://)?(?:\w[\w.+-]*@)*[\w:[][\w.:[\]-]*`;
const DESTINATION = new RegExp(`^${ADDRESS}$`, 'u');
const OPTIONS = new Map([
  ['-J', { name: 'jump host', form: new RegExp(`^${ADDRESS}(?:,${ADDRESS})*$`, 'u'), example: 'USER@HOST:PORT' }],
  ['-p', { name: 'port', form: /^\d{1,5}$/u, example: 'a number' }],
  ['-i', { name: 'key file', form: /^[^\0]+$/u, example: 'a path' }],
]);

export function hasSshTarget([program, mark]: readonly string[]): boolean {
  return program === 'ssh' && mark?.startsWith(TARGET_OPTION) === true;
}

export function readSshStage(argv: readonly string[]): SshStage | { problem: string } {
  const [end, destination = '', line = ''] = argv.slice(-3);
  const given = argv.slice(2, -3);
  const misshapen = { problem: `${TARGET_OPTION} is reserved for commands that Blackstart generates for a target.` };
  if (end !== '--' || given.length % 2 !== 0) return misshapen;
  if (!DESTINATION.test(destination))
    return { problem: `${JSON.stringify(destination)} is not a valid host address. Use USER@HOST.` };
  if (line.includes('\0')) return { problem: 'An argument contains a NUL byte, which is not allowed.' };
  const options: string[] = [];
  for (let index = 0; index < given.length; index += 2) {
    const [option = '', value = ''] = given.slice(index);
    const rule = OPTIONS.get(option);
    if (rule === undefined) return misshapen;
    if (value === '') continue;
    if (!rule.form.test(value))
      return { problem: `${JSON.stringify(value)} is not a valid ${rule.name}. Use ${rule.example}.` };
    options.push(option, value);
  }
  return { destination, options, line };
}
