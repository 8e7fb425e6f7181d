/** `kit pack` writes and signs a complete recovery kit. */
import { isWrittenInKit } from '../../engine/base/files/kit-folder.ts';
import { EngineError } from '../../contract/errors.ts';
import type { PackedKit } from '../../contract/kit.ts';
import { formatBytes, formatUtcDateTime, pluralize } from '../../contract/wording.ts';
import { findWindowContext, findWindowProblem } from '../../engine/data-folder/installation/find-window.ts';
import { packKit } from '../../engine/features/kit/pack-kit.ts';
import { keyFingerprint } from '../../engine/audit-log/journal/hash-to-words.ts';
import { CliCommand } from '../cli-command.ts';
import { agrees } from '../consent.ts';
import { actorName } from '../keys-input.ts';
import { interruptible } from '../interruptible.ts';
import { BY_OPTION } from '../option-values.ts';
import type { Session } from '../session.ts';
import { describeKitKey } from './kit-open.ts';
import { createProgressPrinter } from './kit-refresh.ts';

interface PackOptions {
  program: boolean;
  withBackups?: string[] | true;
  withoutBackups?: string[] | true;
  keptAt?: string;
  by?: string;
  yes?: boolean;
}

const namedOrAll = (systems: string[] | true = []): string[] | 'all' => (systems === true ? 'all' : systems);

export function kitPackCommand(): CliCommand {
  return new CliCommand('pack')
    .description('write and sign a kit with Blackstart, your systems, their snapshots and their encrypted secrets')
    .argument('<folder>', 'kit folder; created if it does not exist')
    .option('--no-program', 'do not include Blackstart itself')
    .option(
      '--with-backups [system...]',
      'include the latest backups, encrypted, in this and later packs (default: of all systems)',
    )
    .option(
      '--without-backups [system...]',
      'stop including the backups, and delete them from the kit (default: of all systems)',
    )
    .option('--kept-at <text>', 'where the drive is kept, for the recovery plan (default: as last time)')
    .option('-y, --yes', 'use a folder that has other files, which become part of the kit without encryption')
    .option(...BY_OPTION)
    .example('blackstart kit pack /media/usb/kit --kept-at "Safe, room 2.14"')
    .example('blackstart kit pack /media/usb/kit --with-backups shop')
    .handle(async (session, named: string, options: PackOptions) => {
      const folder = await session.signing();
      const to = session.path(named);
      const request = { to, by: actorName(options.by), withProgram: options.program, keptAt: options.keptAt };
      const withBackups = { add: namedOrAll(options.withBackups), drop: namedOrAll(options.withoutBackups) };
      const onProgress = createProgressPrinter(session.terminal);
      const pack = (acceptsOtherFiles = options.yes): Promise<PackedKit> =>
        interruptible(['SIGINT', 'SIGTERM'], (signal) =>
          packKit(folder, { ...request, withBackups, acceptsOtherFiles, signal, onProgress }),
        );
      const packed = await pack().catch(async (thrown: unknown) => {
        const isQuestion = thrown instanceof EngineError && thrown.reason === 'other-files';
        if (!isQuestion || !(await agrees(session, {}, `${thrown.message} Use this folder?`))) throw thrown;
        return pack(true);
      });
      session.terminal.document(packed);
      printContents(session, packed);
      printGaps(session, packed);
      printSignature(session, packed, to);
    });
}

function printContents({ terminal, io }: Session, { program, systems, runbooks, people, opened_by }: PackedKit): void {
  if (program !== null) {
    terminal.line(`Blackstart: ${program.archive}. To set up a new laptop, run ${program.script}.`);
    const problem = findWindowProblem(findWindowContext(io.env));
    if (problem !== null) terminal.line(`  ! ${problem}`);
  }
  for (const { system, snapshots, secrets, snapshot_secrets, backups } of systems) {
    terminal.line(
      `System ${system}: ${pluralize(snapshots, 'snapshot', 'snapshots')}, ${pluralize(secrets + snapshot_secrets, 'encrypted secret', 'encrypted secrets')}.`,
    );
    for (const { backup, copy, site } of backups)
      if (copy !== null)
        terminal.line(`  Backup ${backup} of ${formatUtcDateTime(copy.made_at)}, ${formatBytes(copy.bytes)}.`);
      else if (site.kind === 'kit' && isWrittenInKit(site.name))
        terminal.line(`  ! Backup ${backup} is in the kit as it is. Blackstart did not encrypt it.`);
  }
  terminal.line(`People: ${people.join(', ') || 'none'}.`);
  if (opened_by !== null) terminal.line(`Opened by ${describeKitKey(opened_by)}.`);
  terminal.line(
    `Runbooks (in clear; the other files in their folders are encrypted): ${runbooks.packed.join(', ') || 'none'}.`,
  );
}

function printGaps({ terminal, command }: Session, { gaps }: PackedKit): void {
  for (const { kind, text, command: args } of gaps) {
    const line = `! ${text}${args === null ? '' : ` Run: ${command(args)}`}`;
    terminal.line(`  ${kind === 'key-shares' ? terminal.paint('amber', line) : line}`);
  }
}

function printSignature({ terminal, command }: Session, { kit, signer }: PackedKit, folder: string): void {
  if (kit === null) {
    terminal.line(
      'The kit is not signed and has no recovery plan, because the device key is locked. Unlock it and pack again, or run:',
    );
    terminal.line(`  ${command(['kit', 'sign', folder])}`);
    return;
  }
  terminal.line(
    `${terminal.paint('green', 'Signed')} kit ${kit.number} (${pluralize(kit.files, 'file', 'files')}, ${formatBytes(kit.bytes)}).`,
    `Send the device key fingerprint separately from the drive: ${keyFingerprint(signer)}`,
  );
}
