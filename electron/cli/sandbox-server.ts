import { saveSandbox } from './add-system/ask-sandbox.ts';
import { contextOf } from './add-system/context.ts';
import type { CliCommand } from './cli-command.ts';
import type { Session } from './session.ts';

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
