import { EngineError } from '../../contract/errors.ts';
import { saveSandbox } from '../add-system/ask-sandbox.ts';
import { contextOf } from '../add-system/context.ts';
import { CliCommand } from '../cli-command.ts';
import { BY_OPTION } from '../option-values.ts';
import { requireSystem } from '../system-argument.ts';

interface Options {
  none?: boolean;
  via?: string;
  identity?: string;
  sudo?: boolean;
  acceptHostKey: string[];
  by?: string;
}

export function systemSandboxCommand(): CliCommand {
  return new CliCommand('sandbox')
    .description('rehearse a system on a sandbox server instead of this laptop')
    .argument('<system>', 'system name; its dependencies and dependents get the same server')
    .argument('[server]', 'ssh://USER@HOST[:PORT] of a Linux server; never production')
    .option('--none', 'rehearse on this laptop again')
    .option('--via <host>', 'SSH jump host')
    .option('--identity <file>', 'SSH private key')
    .option('--sudo', 'use passwordless sudo on the server')
    .repeatableOption('--accept-host-key <fingerprint>', 'trust the host key with this fingerprint')
    .option(...BY_OPTION)
    .example('blackstart system sandbox shop ssh://root@sandbox.example.com')
    .handle(async (session, name: string, typed: string | undefined, options: Options) => {
      const { none = false, via, identity, sudo } = options;
      if ((typed === undefined) !== none)
        throw new EngineError('usage', 'Exactly one of a server and --none is required.', {
          hint: 'Add the address, such as ssh://root@sandbox.example.com.',
        });
      const { id } = requireSystem(session.writer().library, name);
      const address = typed ?? null;
      const choice = { systems: [id], address, via, sudo, identity: identity && session.path(identity) };
      const context = contextOf(session, options, new AbortController().signal);
      const { systems, signed, summary } = await saveSandbox(context, choice);
      session.terminal.document({ systems, sandbox: address, signed });
      session.terminal.line(summary, 'To rehearse now, run:', `  ${session.command(['rehearse', ...systems])}`);
    });
}
