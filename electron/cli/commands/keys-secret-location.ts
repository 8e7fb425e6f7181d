/** Shows which systems are recoverable with only this laptop and the printed shares, and where secrets are stored. */
import {
  describeKeepers,
  Keeper,
  onlyOfSystem,
  PAPER_ALONE,
  PAPER_ANSWERS,
  type PaperAlone,
} from '../../contract/paper-alone.ts';
import { setSecretLocation, viewPaperAlone } from '../../engine/features/recovery-plan/paper-alone.ts';
import { CliCommand } from '../cli-command.ts';
import { actorName } from '../keys-input.ts';
import { BY_OPTION, parseValue } from '../option-values.ts';
import type { Session } from '../session.ts';

interface KeptOptions {
  system: string;
  secret: string;
  in: string[];
  with: string[];
  at: string[];
  by?: string;
}

const FLAGS = [
  ['in', 'system'],
  ['with', 'person'],
  ['at', 'place'],
] as const;

export function keysSecretLocationCommand(): CliCommand {
  return new CliCommand('secret-location')
    .description('record where a recovery secret is stored; omit the location to mark it as unknown')
    .requiredOption('--system <id>', 'system that needs the secret for recovery')
    .requiredOption('--secret <name>', 'name of the secret, as in the system’s runbook')
    .repeatableOption('--in <system>', 'system or password manager that stores the secret')
    .repeatableOption('--with <person>', 'person who knows the secret or has a printed copy')
    .repeatableOption('--at <place>', 'location of a printed copy or USB drive')
    .option(...BY_OPTION)
    .example(
      'blackstart keys secret-location --system shop --secret backup_passphrase --in Vaultwarden --at "Safe, room 12"',
    )
    .handle((session, options: KeptOptions) => {
      const { system, secret } = options;
      const kept = FLAGS.flatMap(([flag, kind]) =>
        options[flag].map((name) => ({ kind, name: parseValue(Keeper.shape.name, `--${flag}`, name) })),
      );
      const folder = session.writer();
      setSecretLocation(folder, { system, secret, kept, by: actorName(options.by) });
      const view = onlyOfSystem(viewPaperAlone(folder, folder.options.clock.now()), system);
      session.terminal.document({ system, secret, kept, paper_alone: view });
      printPaperAlone(session, view);
    });
}

export function printPaperAlone(session: Session, { systems, warnings, secrets, escrowed }: PaperAlone): void {
  const { terminal } = session;
  if (systems.length + warnings.length + escrowed.length === 0) return;
  terminal.line(terminal.paint('bold', PAPER_ALONE));
  for (const { system, answer } of systems)
    terminal.line(`  ${system}: ${terminal.paint(answer === 'yes' ? 'green' : 'amber', PAPER_ANSWERS[answer])}`);
  for (const { words } of warnings) terminal.line(`  ${terminal.paint('amber', '!')} ${words}`);
  for (const { system, secret, key } of escrowed)
    terminal.line(`  Secret ${secret} of ${system} is escrowed as key ${key}.`);
  for (const { system, secret, kept } of secrets) {
    if (kept.length > 0) {
      terminal.line(`  Secret ${secret} of ${system} is stored ${describeKeepers(kept)}.`);
      continue;
    }
    terminal.line(
      `  ? Location of secret ${secret} of ${system} is unknown. To set it, add --in SYSTEM, --with PERSON or --at PLACE to:`,
    );
    terminal.line(`      ${session.command(['keys', 'secret-location', '--system', system, '--secret', secret])}`);
  }
}
