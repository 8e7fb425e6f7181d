import { saveSandbox } from './add-system/ask-sandbox.ts';
import { contextOf } from './add-system/context.ts';
import type { CliCommand } from './cli-command.ts';
import type { Session } from './session.ts';
import { type LoginContext, withHostKeys } from './add-system/ask-host-keys.ts';
import { chooseStandby } from '../engine/features/editing/choose-standby.ts';
import { STANDBY_EFFECTS } from '../contract/standby.ts';
import { joinWithAnd, systemName } from '../contract/wording.ts';
import type { SandboxChoice } from '../contract/sandbox-choice.ts';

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
  options: SandboxLoginOptions & { standby?: string },
) {
  const { via, identity, sudo } = options;
  const choice = { systems: [system], address, via, sudo, identity: identity && session.path(identity) };
  const context = contextOf(session, options, new AbortController().signal);
  if (options.standby !== undefined) return setStandby(context, choice);
  const { systems, signed, summary } = await saveSandbox(context, choice);
  session.terminal.line(summary, 'To rehearse now, run:', `  ${session.command(['rehearse', ...systems])}`);
  return { systems, signed };
}

async function setStandby(context: LoginContext, choice: Omit<SandboxChoice, 'by'>) {
  const { session, options } = context;
  const folder = await session.signing();
  if (choice.address !== null) session.terminal.progress(STANDBY_EFFECTS, 'Testing the standby…');
  const saved = await withHostKeys(context, () => chooseStandby(folder, { ...choice, by: options.by }));
  const names = joinWithAnd(saved.systems.map(systemName));
  const rehearse = session.command(['rehearse', ...saved.systems]);
  if (choice.address === null) session.terminal.line(`The standby of ${names} was removed, with its data.`);
  else session.terminal.line(`${choice.address} is the standby of ${names}. To fill it now, run:`, `  ${rehearse}`);
  return saved;
}
