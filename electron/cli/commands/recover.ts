import { CliCommand } from '../cli-command.ts';
import type { RecoverOptions } from '../recover/read-request.ts';
import { recoverSystems } from '../recover/recover-systems.ts';
import { withRunOptions } from '../run-options.ts';

export function withRecoverOptions(command: CliCommand): CliCommand {
  command
    .option('--provision', 'first run the provisioning scripts of the systems, which give the targets')
    .option('--identity <file>', 'SSH key file, if the new server refuses your keys')
    .option('--ssh-password-env <name>', 'variable with its password, used once to install a key');
  return withRunOptions(command, 'live');
}

export function recoverCommand(): CliCommand {
  const command = new CliCommand('recover')
    .description('start a live recovery, which changes the real targets')
    .argument('[system...]', 'system names, runbook IDs or runbook paths')
    .option('--all', 'recover all your systems, in dependency order');
  return withRecoverOptions(command)
    .example('blackstart recover shop --incident-start "20 min ago"')
    .example('blackstart recover --all --to ssh://root@new.example.com')
    .handle((session, names: string[], options: RecoverOptions) => recoverSystems(session, names, options));
}
