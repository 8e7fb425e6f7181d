import encodeQR from 'qr';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../contract/errors.ts';
import { pluralize, formatUtcDateTime } from '../../contract/wording.ts';
import { readPrintedCheckpoint } from '../../engine/audit-log/witnesses/read-paper.ts';
import { systemClock } from '../../engine/base/platform/clock.ts';
import { acceptDamage } from '../../engine/audit-log/journal/accept-damage.ts';
import { readDeviceVkey, readTrustedKeys } from '../../engine/data-folder/open/trusted-keys.ts';
import { writeReport } from '../../engine/reports/run-report/write-report.ts';
import { verifyBundle } from '../../engine/audit-log/verify/verify-bundle.ts';
import { withIndexChecked } from '../../engine/data-folder/open/check-index.ts';
import { verifyAuditLogInChild } from '../../engine/audit-log/verify/verify-in-child.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import { SIZE_LIMITS } from '../../contract/limits.ts';
import { readPassphrase } from '../passphrase.ts';
import { auditLogKeyCommand, auditLogProtectKeyCommand } from './audit-log-key.ts';
import type { Session } from '../session.ts';
import type { Terminal } from '../terminal.ts';
import type { AuditLogMatch, AuditLogVerification } from '../../contract/audit-log.ts';
import { CliCommand } from '../cli-command.ts';
import { readVerifierKey } from '../signing-keys.ts';
import { openDeviceKey } from '../../engine/audit-log/journal/inspect-device-key.ts';
import { createSystemKeychain } from '../../engine/base/secrets/keychain.ts';
import { personId } from '../../engine/audit-log/people/person-name.ts';

export function auditLogCommand(): CliCommand {
  return new CliCommand('audit-log')
    .description('verify, sign and export the audit log of all runs and checks')
    .addCommand(verifyCommand())
    .addCommand(checkpointCommand())
    .addCommand(matchCommand())
    .addCommand(cosignCommand())
    .addCommand(witnessedCommand())
    .addCommand(importCommand())
    .addCommand(auditLogKeyCommand())
    .addCommand(auditLogProtectKeyCommand())
    .addCommand(exportCommand())
    .addCommand(verifyBundleCommand());
}

/** Prints the verification result and returns the matching exit code. */
function printVerification(terminal: Terminal, verification: AuditLogVerification, what = 'The audit log') {
  terminal.document(verification);
  const { ok, entries, checkpoints, head, problems } = verification;
  terminal.line(
    ok
      ? terminal.paint('green', `${what} is valid.`)
      : terminal.paint(
          'red',
          problems.every(({ kind }) => kind === 'anchor.unreadable')
            ? 'The audit log could not be compared with the specified checkpoint.'
            : `${what} is NOT valid.`,
        ),
  );
  if (head.hash !== '')
    terminal.line(
      `${pluralize(entries, 'entry', 'entries')}, ${pluralize(checkpoints, 'checkpoint', 'checkpoints')}, root ${head.hash}`,
    );
  for (const { seq, kind, message } of problems)
    terminal.line(`  ${seq === null ? '' : `entry ${seq}: `}${kind}: ${message}`);
  return ok ? EXIT.good : EXIT.bad;
}

function verifyCommand(): CliCommand {
  return new CliCommand('verify')
    .description('verify that no audit log entry, output or checkpoint has been modified')
    .repeatableOption('--anchor <file>', 'also verify against a checkpoint stored outside this laptop')
    .option(
      '--accept-damage <reason>',
      'keep using a corrupt audit log; the reason is recorded, and every verification still reports the corruption',
    )
    .option('--by <name>', 'your name, recorded in the audit log')
    .example('blackstart audit-log verify --anchor /media/witness/checkpoint.note')
    .handle(
      async (
        session,
        { anchor, acceptDamage: reason, by }: { anchor: string[]; acceptDamage?: string; by?: string },
      ) => {
        const { terminal, installation, path, dataDir } = session;
        if (reason !== undefined) await recordAcceptedDamage(session, reason, by);
        else if (by !== undefined)
          throw new EngineError('usage', '--by requires --accept-damage.', {
            hint: 'Add --accept-damage REASON.',
          });
        // Do not open the data folder first: this command must also work on a database that is unsafe to use.
        const found = await verifyAuditLogInChild(dataDir, { anchors: anchor.map(path) }, installation.node);
        return printVerification(
          terminal,
          withIndexChecked(found, dataDir, () => session.reader().journal),
        );
      },
    );
}

/** Takes the data folder lock, because it writes to the audit log. */
async function recordAcceptedDamage(session: Session, reason: string, by: string | undefined): Promise<void> {
  const { terminal, dataDir } = session;
  if (by === undefined)
    throw new EngineError('usage', '--accept-damage requires --by.', {
      hint: 'Add --by NAME. The name and reason are recorded in the audit log.',
    });
  if (!existsSync(join(dataDir, 'journal.sqlite')) && !existsSync(join(dataDir, 'checkpoints')))
    throw new EngineError('not-found', `No audit log found in ${dataDir}.`, {
      hint: 'Specify the correct data folder with --data-dir.',
    });
  const found = acceptDamage({
    dataDir,
    clock: systemClock(),
    actor: `person/${personId(by)}`,
    reason,
    openedKey: await openDeviceKey(join(dataDir, 'keys'), createSystemKeychain(), session.devicePassphrase),
  });
  terminal.progress(`Accepted and recorded the corruption: ${found}. The audit log can be used again.`);
}

function checkpointCommand(): CliCommand {
  return new CliCommand('checkpoint')
    .description('sign the audit log and print a checkpoint to store outside this laptop')
    .example('blackstart audit-log checkpoint > /media/witness/checkpoint.note')
    .handle(async ({ terminal, signing, io }) => {
      const folder = await signing();
      const checkpoint = folder.journal.checkpoint('requested from the command line');
      const device_key = folder.deviceKey.view();
      if (terminal.json) terminal.document({ checkpoint, device_key });
      else io.stdout.write(checkpoint.note);
      terminal.progress(`Checkpoint words: ${checkpoint.words}`);
      terminal.progress(`Signing key: ${device_key.words}`);
      if (terminal.interactive) terminal.progress(...encodeQR(checkpoint.note, 'ascii').split('\n'));
    });
}

function matchCommand(): CliCommand {
  return new CliCommand('match')
    .description('compare a printed or saved checkpoint with the audit log')
    .argument('[words...]', 'entry count followed by the twelve checkpoint words')
    .option('--file <file>', 'checkpoint file, text file containing the words, or PNG of the QR code')
    .example(
      'blackstart audit-log match 83 wreck romance can forward dilemma economy discover normal notable frequent chase object',
    )
    .handle(async ({ terminal, reader, read }, words: string[], { file }: { file?: string }) => {
      if ((file === undefined) === (words.length === 0))
        throw new EngineError('usage', 'Either the checkpoint words or --file is required, but not both.', {
          hint: 'Enter the line from the printout, or specify a file, for example --file checkpoint.note.',
        });
      return printMatch(
        terminal,
        await reader().record.match(
          file === undefined ? words.join(' ') : readPrintedCheckpoint(read(file, SIZE_LIMITS.picture)),
        ),
      );
    });
}

function printMatch(terminal: Terminal, match: AuditLogMatch) {
  const fits = match.answer === 'matches';
  terminal.document(match);
  terminal.line(terminal.paint(fits ? 'green' : 'red', match.message));
  for (const { name, kind, holds, time } of match.signatures)
    terminal.line(
      `  ${holds === null ? '?' : holds ? '✓' : '×'} ${name} (${kind})${time === null ? '' : `, seen ${formatUtcDateTime(time)}`}${holds === null ? ': unknown key' : ''}`,
    );
  return fits ? EXIT.good : EXIT.bad;
}

function cosignCommand(): CliCommand {
  return new CliCommand('cosign')
    .description('cosign another laptop’s checkpoint as a witness')
    .argument('<file>', 'checkpoint file from the other laptop')
    .requiredOption('-o, --output <file>', 'output file for the cosigned checkpoint')
    .option('--as <person>', 'ID of the registered person to sign as (default: sign with the device key)')
    .option('--passphrase-env <variable>', 'read the signer’s passphrase from an environment variable')
    .repeatableOption(
      '--trust <vkey>',
      'public key or key file of the other laptop (keys/device.vkey in its data folder)',
    )
    .example('blackstart audit-log cosign checkpoint.note --trust device.vkey -o witnessed.note')
    .handle(
      async (
        session,
        file: string,
        options: { output: string; as?: string; passphraseEnv?: string; trust: string[] },
      ) => {
        const { terminal, signing, read, path } = session;
        const note = readPrintedCheckpoint(read(file, SIZE_LIMITS.picture));
        const person =
          options.as === undefined
            ? undefined
            : { id: options.as, passphrase: await readPassphrase(session, options.passphraseEnv) };
        const trust = options.trust.map((given) => readVerifierKey(session, given));
        const cosigned = await (await signing()).record.cosign(note, { trust, person });
        writeReport(path(options.output), cosigned.note);
        terminal.document({ cosigned, path: path(options.output) });
        terminal.line(
          `${cosigned.by} witnessed ${pluralize(cosigned.size, 'entry', 'entries')} of ${cosigned.origin}. Wrote ${path(options.output)}`,
        );
        terminal.line(`Save this witness key as trust/NAME.vkey in the other laptop’s data folder: ${cosigned.vkey}`);
      },
    );
}

function witnessedCommand(): CliCommand {
  return new CliCommand('witnessed')
    .description('store a checkpoint cosigned by a witness, so reports name the witness')
    .argument('<file>', 'cosigned checkpoint file')
    .example('blackstart audit-log witnessed witnessed.note')
    .handle(async ({ terminal, writer, read }, file: string) =>
      printMatch(terminal, await writer().record.keepWitnessed(readPrintedCheckpoint(read(file, SIZE_LIMITS.picture)))),
    );
}

function importCommand(): CliCommand {
  return new CliCommand('import')
    .description('import an evidence bundle from another laptop (read-only)')
    .argument('<file>', 'evidence bundle')
    .example('blackstart audit-log import evidence.zip')
    .handle(async ({ terminal, writer, path }, file: string) => {
      const imported = await writer().imported.add(path(file));
      terminal.document({ imported });
      terminal.line(
        `Imported run ${imported.run} from ${imported.device} (read-only).${imported.known ? '' : ' Its device key is unknown. Verify the key against an independent source.'}`,
      );
    });
}

function exportCommand(): CliCommand {
  return new CliCommand('export')
    .description('export a run as an evidence bundle')
    .runArgument()
    .requiredOption('-o, --output <file>', 'output file, such as evidence.zip')
    .example('blackstart audit-log export last -o evidence.zip')
    .handle(async ({ terminal, signing, path }, run: string, { output }: { output: string }) => {
      const written = await (await signing()).record.exportRun(run, path(output));
      terminal.document(written);
      terminal.line(`Wrote ${written.path}`);
      terminal.line(`SHA-256: ${written.sha256}`);
    });
}

function verifyBundleCommand(): CliCommand {
  return new CliCommand('verify-bundle')
    .description('verify that an evidence bundle has not been modified')
    .argument('<file>', 'evidence bundle')
    .example('blackstart audit-log verify-bundle evidence.zip')
    .handle(async ({ terminal, path, dataDir }, file: string) => {
      const device = readDeviceVkey(dataDir);
      const verification = await verifyBundle(path(file), {
        trusted: readTrustedKeys(dataDir, device).map(({ vkey }) => vkey),
      });
      const status = printVerification(terminal, verification, 'The evidence bundle');
      // A file that is not a bundle at all is invalid input, not a sign of tampering.
      return verification.problems.some(({ kind }) => kind === 'bundle.other') ? EXIT.refused : status;
    });
}
