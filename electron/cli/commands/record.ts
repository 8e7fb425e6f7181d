import encodeQR from 'qr';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../contract/errors.ts';
import { pluralize, formatUtcDateTime } from '../../contract/wording.ts';
import { readPrintedCheckpoint } from '../../engine/record/witnesses/read-paper.ts';
import { systemClock } from '../../engine/base/platform/clock.ts';
import { acceptDamage } from '../../engine/record/journal/accept-damage.ts';
import { readDeviceVkey, readTrustedKeys } from '../../engine/console/data-folder/trusted-keys.ts';
import { writeReport } from '../../engine/reports/run-report/write-report.ts';
import { verifyBundle } from '../../engine/record/verify/verify-bundle.ts';
import { withIndexChecked } from '../../engine/console/data-folder/check-index.ts';
import { verifyRecordInChild } from '../../engine/record/verify/verify-in-child.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import { SIZE_LIMITS } from '../../contract/limits.ts';
import { readPassphrase } from '../passphrase.ts';
import { recordKeyCommand, recordProtectKeyCommand } from './record-key.ts';
import type { Session } from '../session.ts';
import type { Terminal } from '../terminal.ts';
import type { RecordMatch, RecordVerification } from '../../contract/record.ts';
import { CliCommand } from '../cli-command.ts';
import { readVerifierKey } from '../signing-keys.ts';
import { openDeviceKey } from '../../engine/record/journal/inspect-device-key.ts';
import { createSystemKeychain } from '../../engine/base/secrets/keychain.ts';
import { personId } from '../../engine/record/people/person-name.ts';

export function recordCommand(): CliCommand {
  return new CliCommand('record')
    .description('verify, sign and export the record: the signed log of all runs and checks on this laptop')
    .addCommand(verifyCommand())
    .addCommand(checkpointCommand())
    .addCommand(matchCommand())
    .addCommand(cosignCommand())
    .addCommand(witnessedCommand())
    .addCommand(importCommand())
    .addCommand(recordKeyCommand())
    .addCommand(recordProtectKeyCommand())
    .addCommand(exportCommand())
    .addCommand(verifyBundleCommand());
}

/** Prints the verification result and returns the matching exit code. */
function printVerification(terminal: Terminal, verification: RecordVerification, what = 'The record') {
  terminal.document(verification);
  const { ok, entries, checkpoints, head, problems } = verification;
  terminal.line(
    ok
      ? terminal.paint('green', `${what} is valid.`)
      : terminal.paint(
          'red',
          problems.every(({ kind }) => kind === 'anchor.unreadable')
            ? 'The record could not be compared with the checkpoint that you gave.'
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
    .description('check that no entry, output or checkpoint of the record was changed')
    .repeatableOption('--anchor <file>', 'a checkpoint that was kept outside this laptop')
    .option(
      '--accept-damage <reason>',
      'continue to use a damaged record; the reason is recorded, and every verification reports the damage',
    )
    .option('--by <name>', 'your name, for the record')
    .example('blackstart record verify --anchor /media/witness/checkpoint.note')
    .handle(
      async (
        session,
        { anchor, acceptDamage: reason, by }: { anchor: string[]; acceptDamage?: string; by?: string },
      ) => {
        const { terminal, installation, path, dataDir } = session;
        if (reason !== undefined) await recordAcceptedDamage(session, reason, by);
        else if (by !== undefined)
          throw new EngineError('usage', '--by is only used together with --accept-damage.', {
            hint: 'Add --accept-damage REASON.',
          });
        // Do not open the data folder first: this command must also work on a database that is unsafe to use.
        const found = await verifyRecordInChild(dataDir, { anchors: anchor.map(path) }, installation.node);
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
    throw new EngineError('usage', '--by is missing: say who accepts the damage.', {
      hint: 'Add --by NAME. The record keeps the name and the reason.',
    });
  if (!existsSync(join(dataDir, 'journal.sqlite')) && !existsSync(join(dataDir, 'checkpoints')))
    throw new EngineError('not-found', `There is no record in ${dataDir}.`, {
      hint: 'Name the right data folder with --data-dir.',
    });
  const found = acceptDamage({
    dataDir,
    clock: systemClock(),
    actor: `person/${personId(by)}`,
    reason,
    openedKey: await openDeviceKey(join(dataDir, 'keys'), createSystemKeychain(), session.devicePassphrase),
  });
  terminal.progress(`The damage is accepted and recorded: ${found}. You can use the record again.`);
}

function checkpointCommand(): CliCommand {
  return new CliCommand('checkpoint')
    .description('sign the record and print the checkpoint; keep the checkpoint outside this laptop')
    .example('blackstart record checkpoint > /media/witness/checkpoint.note')
    .handle(async ({ terminal, signing, io }) => {
      const folder = await signing();
      const checkpoint = folder.journal.checkpoint('asked for on the command line');
      const device_key = folder.deviceKey.view();
      if (terminal.json) terminal.document({ checkpoint, device_key });
      else io.stdout.write(checkpoint.note);
      terminal.progress(`In words: ${checkpoint.words}`);
      terminal.progress(`The key that signed it: ${device_key.words}`);
      if (terminal.interactive) terminal.progress(...encodeQR(checkpoint.note, 'ascii').split('\n'));
    });
}

function matchCommand(): CliCommand {
  return new CliCommand('match')
    .description('compare a printed or saved checkpoint with the record of this laptop')
    .argument('[words...]', 'the number of entries and the twelve words')
    .option('--file <file>', 'a checkpoint file, a text with the words, or a PNG of the QR code')
    .example(
      'blackstart record match 83 wreck romance can forward dilemma economy discover normal notable frequent chase object',
    )
    .handle(async ({ terminal, reader, read }, words: string[], { file }: { file?: string }) => {
      if ((file === undefined) === (words.length === 0))
        throw new EngineError('usage', 'Give either the words of the checkpoint or a file.', {
          hint: 'Type the line from the paper, or add for example: --file checkpoint.note',
        });
      return printMatch(
        terminal,
        await reader().record.match(
          file === undefined ? words.join(' ') : readPrintedCheckpoint(read(file, SIZE_LIMITS.picture)),
        ),
      );
    });
}

function printMatch(terminal: Terminal, match: RecordMatch) {
  const fits = match.answer === 'matches';
  terminal.document(match);
  terminal.line(terminal.paint(fits ? 'green' : 'red', match.message));
  for (const { name, kind, holds, time } of match.signatures)
    terminal.line(
      `  ${holds === null ? '?' : holds ? '✓' : '×'} ${name} (${kind})${time === null ? '' : `, seen ${formatUtcDateTime(time)}`}${holds === null ? ': its key is not known here' : ''}`,
    );
  return fits ? EXIT.good : EXIT.bad;
}

function cosignCommand(): CliCommand {
  return new CliCommand('cosign')
    .description('sign a checkpoint of another laptop as a witness')
    .argument('<file>', 'checkpoint file of the other laptop')
    .requiredOption('-o, --output <file>', 'file to write the signed checkpoint to')
    .option('--as <person>', 'id of the enrolled person who signs; default: this laptop signs')
    .option('--passphrase-env <variable>', 'environment variable with their passphrase')
    .repeatableOption(
      '--trust <vkey>',
      'public key of the other laptop, or its file: keys/device.vkey in its data folder',
    )
    .example('blackstart record cosign checkpoint.note --trust device.vkey -o witnessed.note')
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
          `${cosigned.by} has seen ${pluralize(cosigned.size, 'entry', 'entries')} of ${cosigned.origin}. Written: ${path(options.output)}`,
        );
        terminal.line(
          `Key of this witness. Save it as trust/NAME.vkey in the data folder of the other laptop: ${cosigned.vkey}`,
        );
      },
    );
}

function witnessedCommand(): CliCommand {
  return new CliCommand('witnessed')
    .description('store a checkpoint of this laptop that a witness has signed; reports then name the witness')
    .argument('<file>', 'checkpoint file with the signature of the witness')
    .example('blackstart record witnessed witnessed.note')
    .handle(async ({ terminal, writer, read }, file: string) =>
      printMatch(terminal, await writer().record.keepWitnessed(readPrintedCheckpoint(read(file, SIZE_LIMITS.picture)))),
    );
}

function importCommand(): CliCommand {
  return new CliCommand('import')
    .description('import an evidence bundle from another laptop (read-only)')
    .argument('<file>', 'the evidence bundle')
    .example('blackstart record import evidence.zip')
    .handle(async ({ terminal, writer, path }, file: string) => {
      const imported = await writer().imported.add(path(file));
      terminal.document({ imported });
      terminal.line(
        `Imported (read-only): run ${imported.run} of ${imported.device}.${imported.known ? '' : ' The key of that laptop is not known here: compare it with a copy from another source.'}`,
      );
    });
}

function exportCommand(): CliCommand {
  return new CliCommand('export')
    .description('export a run as an evidence bundle')
    .runArgument()
    .requiredOption('-o, --output <file>', 'file to write, for example evidence.zip')
    .example('blackstart record export last -o evidence.zip')
    .handle(async ({ terminal, signing, path }, run: string, { output }: { output: string }) => {
      const written = await (await signing()).record.exportRun(run, path(output));
      terminal.document(written);
      terminal.line(`Written: ${written.path}`);
      terminal.line(`SHA-256: ${written.sha256}`);
    });
}

function verifyBundleCommand(): CliCommand {
  return new CliCommand('verify-bundle')
    .description('check that an evidence bundle is unchanged')
    .argument('<file>', 'the evidence bundle')
    .example('blackstart record verify-bundle evidence.zip')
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
