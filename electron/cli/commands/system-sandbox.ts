import { EngineError } from '../../contract/errors.ts';
import { saveSandbox } from '../add-system/ask-sandbox.ts';
import { contextOf } from '../add-system/context.ts';
import { CliCommand } from '../cli-command.ts';
import { BY_OPTION } from '../option-values.ts';
import type { Session } from '../session.ts';
import { requireSystem } from '../system-argument.ts';

export interface SandboxLoginOptions {
  via?: string;
  identity?: string;
  sudo?: boolean;
  acceptHostKey?: string[];
  by?: string;
}

export const SANDBOX_LOGIN_FLAGS = ['--via', '--identity', '--sudo'];

export function withSandboxLoginOptions(command: CliCommand): CliCommand {
  return command
    .option('--via <host>', 'SSH jump host of the sandbox server')
    .option('--identity <file>', 'SSH private key for the sandbox server')
    .option('--sudo', 'use passwordless sudo on the sandbox server')
    .repeatableOption('--accept-host-key <fingerprint>', 'trust the host key with this fingerprint');
}

/** @param address Null selects this laptop. */
export async function setSandboxServer(
  session: Session,
  system: string,
  address: string | null,
  options: SandboxLoginOptions,
) {
  const { via, identity, sudo } = options;
  const choice = { systems: [system], address, via, sudo, identity: identity && session.path(identity) };
  const context = contextOf(session, options, new AbortController().signal);
  const { systems, signed, summary } = await saveSandbox(context, choice);
  session.terminal.line(summary, 'To rehearse now, run:', `  ${session.command(['rehearse', ...systems])}`);
  return { systems, signed };
}

export function systemSandboxCommand(): CliCommand {
  return withSandboxLoginOptions(new CliCommand('sandbox'))
    .description('rehearse a system on a sandbox server instead of this laptop')
    .argument('<system>', 'system name; its dependencies and dependents get the same server')
    .argument('[server]', 'ssh://USER@HOST[:PORT] of a Linux server; never production')
    .option('--none', 'rehearse on this laptop again')
    .option(...BY_OPTION)
    .example('blackstart system sandbox shop ssh://root@sandbox.example.com')
    .handle(
      async (session, name: string, typed: string | undefined, options: SandboxLoginOptions & { none?: boolean }) => {
        if ((typed === undefined) !== (options.none === true))
          throw new EngineError('usage', 'Exactly one of a server and --none is required.', {
            hint: 'Add the address, such as ssh://root@sandbox.example.com.',
          });
        const { id } = requireSystem(session.writer().library, name);
        const address = typed ?? null;
        const { systems, signed } = await setSandboxServer(session, id, address, options);
        session.terminal.document({ systems, sandbox: address, signed });
      },
    );
}
