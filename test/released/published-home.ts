/**
 * The home folder of a release with a laptop, its nightly server and their kit repository. Its files contain absolute
 * paths, so its location is fixed.
 */
import { join } from 'node:path';
import { callCommand, type CommandOutput } from '../support/call-command.ts';

export const PUBLISHED_HOME = '/tmp/blackstart-released-published';
export const inPublished = (...names: string[]): string => join(PUBLISHED_HOME, ...names);

/** The secret `shop/token` was replaced on the server after it had joined. */
export const SERVER_TOKEN = 'the second made-up token';
/** The server's runbook of `shop` has this paragraph, and the laptop's lacks it. */
export const SERVER_PARAGRAPH = 'Call the shop manager first.';

export interface Machine {
  data: string;
  call(...argv: string[]): Promise<CommandOutput>;
  /** Returns stdout. Throws unless the exit status is 0. */
  good(...argv: string[]): Promise<string>;
}

function machine(name: string, variables: Readonly<Record<string, string>>, ...options: string[]): Machine {
  const data = inPublished(name);
  const env = { HOME: PUBLISHED_HOME, PATH: process.env['PATH'] ?? '', BLACKSTART_DATA: data, ...variables };
  const call: Machine['call'] = (...argv) => callCommand({ env, cwd: PUBLISHED_HOME }, ...argv, ...options);
  return {
    data,
    call,
    async good(...argv) {
      const { status, stdout, stderr } = await call(...argv);
      if (status !== 0) throw new Error(`${argv.join(' ')} ended with ${status}:\n${stdout}${stderr}`);
      return stdout;
    },
  };
}

const CREDENTIALS = { BLACKSTART_CREDENTIALS: 'vault', KIM: 'kim runs the shop' };

export const laptop = machine('laptop', CREDENTIALS, '--vault-passphrase-env', 'KIM');
export const server = machine('server', {});
