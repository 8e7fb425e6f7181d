import { HOT_WASH_PARTS, HOT_WASH_QUESTIONS, type RecordedHotWash, HotWash } from '../../contract/after-action.ts';
import { EngineError } from '../../contract/errors.ts';
import { type ReportStatus, type ReportVerification, summariseVerification } from '../../contract/report-signature.ts';
import { formatUtcDateTime } from '../../contract/wording.ts';
import { isPack, requireFingerprint, verifyPack } from '../../engine/features/audit-pack/verify-pack.ts';
import { exportReport } from '../../engine/features/after-incident/export-report.ts';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import { SIZE_LIMITS } from '../../contract/limits.ts';
import { readOwnOrImported } from '../../engine/features/after-incident/own-or-imported.ts';
import { newReportFile } from '../new-report-file.ts';
import { readPassphrase } from '../passphrase.ts';
import type { Terminal } from '../terminal.ts';
import { ReportFacts } from '../../contract/report-facts.ts';
import { parseYamlOrThrow } from '../../engine/base/files/read-yaml.ts';
import { CliCommand } from '../cli-command.ts';
import { readVerifierKey } from '../signing-keys.ts';
import type { ReportFormat } from '../../engine/reports/run-report/render-report.ts';
import { printPackVerification, reportPackCommand } from './report-pack.ts';
import { reportYearCommand } from './report-year.ts';
import { wholeNumber } from '../option-values.ts';
import { notEndedRefusal } from '../../engine/reports/run-report/reports.ts';
import { refuseUnassigned } from '../../engine/reports/run-report/unassigned-items.ts';
import { writePage } from '../prove/write-page.ts';

interface Options {
  format: ReportFormat | 'pdf';
  output?: string;
  revision?: number;
}

const UNSIGNED_NOTICES = {
  draft: 'This report is a draft that no person has signed. To sign it, run: blackstart report sign RUN --as PERSON',
  'file-missing':
    'This file will fail verification because the signed original cannot be read from the audit log. For details, run: blackstart audit-log verify',
};

export function reportCommand(): CliCommand {
  return new CliCommand('report')
    .description('export, complete, sign and verify reports')
    .runArgument()
    .choiceOption(
      '--format <format>',
      'output format; pdf is only available in the window',
      ['html', 'pdf', 'json', 'csv', 'md'],
      'html',
    )
    .option('-o, --output <file>', 'output file (default: report-RUN.html; for json, csv and md, standard output)')
    .option('--revision <number>', 'signed revision to export (default: the latest content)', wholeNumber(1))
    .example('blackstart report last')
    .handle(async ({ io, terminal, reader, path, exportPaper }, run: string, { format, output, revision }: Options) => {
      if (format === 'pdf')
        throw new EngineError('not-found', 'PDF export is not supported on the command line.', {
          hint: 'Export the PDF from the window, or use --format html and print that file.',
        });
      const folder = reader();
      let file = output === undefined ? undefined : path(output);
      if (file === undefined && (format === 'html' || terminal.json)) {
        const { id } = await readOwnOrImported(
          () => folder.runs.view(run),
          () => folder.imported.view(run),
        );
        file = newReportFile(path(`report-${id}`), format);
      }
      const { text, unsigned } = await exportReport({ ...folder, exportPaper }, { run, format, revision, path: file });
      // Bypass `terminal`, which rewrites commands in the text and would invalidate the signature.
      if (file === undefined) io.stdout.write(text);
      else terminal.line(`Wrote ${file}`);
      terminal.document({ path: file, signed: unsigned === null });
      if (unsigned !== null && !terminal.json) terminal.progress(UNSIGNED_NOTICES[unsigned]);
      return EXIT.good;
    })
    .addCommand(completeCommand())
    .addCommand(debriefCommand())
    .addCommand(reportPackCommand())
    .addCommand(reportRestoreTestCommand())
    .addCommand(reportYearCommand())
    .addCommand(signCommand())
    .addCommand(verifyCommand());
}

function completeCommand(): CliCommand {
  return new CliCommand('complete')
    .description('add details that must be entered manually to a report; without --answers, list what is missing')
    .runArgument()
    .option(
      '--answers <file>',
      'YAML file with fields such as trigger, third_parties, criterion_met, deactivated_by, regulator, reviewer and retention',
    )
    .option('--by <name>', 'your name, recorded in the audit log')
    .option('--reason <text>', 'reason for correcting an earlier answer')
    .example('blackstart report complete last --by "Ruth Adeyemi" --answers facts.yaml')
    .handle(
      (
        { terminal, reader, writer, readText },
        run: string,
        options: { answers?: string; by?: string; reason?: string },
      ) => {
        if (options.answers === undefined) return printStatus(terminal, reader().reports.statusOfRun(run), true);
        if (options.by === undefined)
          throw new EngineError('usage', '--answers requires --by.', {
            hint: 'Add --by NAME. The name is shown in the report.',
          });
        const { reports, runs } = writer();
        const view = runs.view(runs.resolveId(run));
        const facts = parseYamlOrThrow(ReportFacts, readText(options.answers), options.answers);
        return printStatus(terminal, reports.complete(view, { by: options.by, facts, reason: options.reason }), false);
      },
    );
}

function debriefCommand(): CliCommand {
  return new CliCommand('debrief')
    .description('record the debrief of a run; without --answers, show it')
    .runArgument()
    .option('--answers <file>', 'YAML file with the fields planned, happened, went_well, went_badly and why')
    .option('--by <name>', 'your name, recorded in the audit log')
    .note(
      'A new debrief supersedes the previous one; the audit log keeps both. To add action items, use "action-items add --run".',
    )
    .example('blackstart report debrief last --by "Ruth Adeyemi" --answers hot-wash.yaml')
    .handle(
      ({ terminal, reader, writer, readText }, run: string, { answers, by }: { answers?: string; by?: string }) => {
        if (answers === undefined) return printHotWash(terminal, reader().reports.ofRun(run).hot_wash ?? null);
        if (by === undefined)
          throw new EngineError('usage', '--answers requires --by.', {
            hint: 'Add --by NAME. The name is shown in the report.',
          });
        const said = parseYamlOrThrow(HotWash, readText(answers), answers);
        return printHotWash(terminal, writer().actionItems.recordHotWash(run, by, said));
      },
    );
}

function printHotWash(terminal: Terminal, wash: RecordedHotWash | null): ExitStatus {
  terminal.document({ hot_wash: wash });
  if (wash === null) terminal.line('No debrief has been recorded.');
  else
    for (const part of HOT_WASH_PARTS)
      if (wash.said[part] !== undefined) terminal.line(`${HOT_WASH_QUESTIONS[part]}: ${wash.said[part]}`);
  return wash === null ? EXIT.waiting : EXIT.good;
}

/** @param asked true if the user asked for the missing fields; any missing field then results in `EXIT.waiting` */
function printStatus(terminal: Terminal, status: ReportStatus, asked: boolean): ExitStatus {
  terminal.document(status);
  const { issued, roles, open } = status;
  terminal.line(
    issued === null
      ? 'The report is not signed.'
      : `Revision ${issued.number}${issued.current ? '' : ' (outdated: entries have been recorded since)'}, SHA-256 ${issued.sha256}`,
  );
  for (const { role, signed, may } of roles)
    terminal.line(
      `  ${signed === null ? '○' : '✓'} ${role}: ${signed ?? (may.length === 0 ? 'no eligible signer is registered' : `eligible signers: ${may.map(({ id }) => id).join(', ')}`)}`,
    );
  if (open.length > 0) {
    terminal.line(`Not recorded: ${open.join(', ')}`);
    terminal.line('  To add these details, run: blackstart report complete RUN --answers FILE --by NAME');
  }
  return asked && open.length > 0 ? EXIT.waiting : EXIT.good;
}

function signCommand(): CliCommand {
  return new CliCommand('sign')
    .description('sign the report of a finished run with your passphrase')
    .runArgument()
    .requiredOption('--as <person>', 'ID of the signer, from "people list"')
    .option(
      '--role <role>',
      'operator, witness, compliance-officer, or another role allowed by the runbook (default: the signer’s role)',
    )
    .option('--passphrase-env <variable>', 'read the passphrase from an environment variable')
    .example('blackstart report sign last --as ruth-adeyemi --role witness')
    .handle(async (session, run: string, options: { as: string; role?: string; passphraseEnv?: string }) => {
      const { reports, runs, people } = await session.signing();
      const view = runs.view(runs.resolveId(run));
      if (view.finished_at === null) throw notEndedRefusal(view);
      if (options.role === undefined && people.find(options.as) === null)
        throw new EngineError('refused', `"${options.as}" is not registered.`, {
          hint: 'To list registered people and their IDs, run: blackstart people list',
        });
      const status = reports.status(view);
      const role = options.role ?? onlyRole(status, options.as);
      refuseUnassigned(status.unassigned);
      return printStatus(
        session.terminal,
        await reports.sign(view, {
          person: options.as,
          role,
          passphrase: await readPassphrase(session, options.passphraseEnv),
        }),
        false,
      );
    });
}

function onlyRole({ roles }: ReportStatus, person: string): string {
  const open = roles.filter(({ may }) => may.some(({ id }) => id === person));
  const [only] = open;
  if (open.length === 1 && only !== undefined) return only.role;
  throw new EngineError(
    open.length === 0 ? 'refused' : 'usage',
    open.length === 0
      ? `${person} is not allowed to sign this report.`
      : `${person} can sign as ${open.map(({ role }) => role).join(' or ')}.`,
    {
      hint:
        open.length === 0
          ? `For details, add --role with one of: ${roles.map(({ role }) => role).join(', ')}.`
          : 'Select a role with --role ROLE.',
    },
  );
}

function verifyCommand(): CliCommand {
  return new CliCommand('verify')
    .description('verify the signatures and integrity of a saved report or audit pack')
    .argument(
      '<file>',
      'audit pack (zip or folder), exported HTML page or JSON report; Markdown and CSV reports are compared with the local audit log',
    )
    .repeatableOption(
      '--trust <vkey>',
      'signer’s public key, key file or device key fingerprint, obtained separately from the report',
    )
    .example('blackstart report verify report.html')
    .handle(async (session, file: string, { trust }: { trust: string[] }) => {
      const keys = trust.map((given) => readVerifierKey(session, given));
      if (await isPack(session.path(file)))
        return printPackVerification(session.terminal, await verifyPack(session.dataDir, session.path(file), keys));
      const bytes = session.read(file, SIZE_LIMITS.report);
      return printVerification(session.terminal, session.reader().reports.verify(bytes, keys.map(requireFingerprint)));
    });
}

function printVerification(terminal: Terminal, verification: ReportVerification): ExitStatus {
  terminal.document(verification);
  const { ok, sha256, signatures, device, problems } = verification;
  const { tone, headline } = summariseVerification(verification);
  terminal.line(terminal.paint(tone, headline));
  if (sha256 !== '') terminal.line(`SHA-256 ${sha256}`);
  for (const { name, role, at, holds, known } of signatures)
    terminal.line(
      `  ${holds ? '✓' : '×'} ${name}, ${role}, ${formatUtcDateTime(at)}${known ? '' : ': unknown key; verify it against an independent source'}`,
    );
  if (device !== null) terminal.line(`  generated by ${device.name}${device.known ? '' : ' (unknown device key)'}`);
  if (device?.fingerprint !== undefined) terminal.line(`  device key fingerprint: ${device.fingerprint}`);
  for (const { kind, message } of problems) terminal.line(`  ${kind}: ${message}`);
  return ok ? EXIT.good : EXIT.bad;
}

function reportRestoreTestCommand(): CliCommand {
  return new CliCommand('restore-test')
    .description('export a restore test as a signed HTML test report')
    .argument('[test]', 'ID from "prove --list", or an ID prefix', 'last')
    .example('blackstart report restore-test last -o test-report.html')
    .handle(async (session, id: string, _options: unknown, command: CliCommand) => {
      const { output, format } = command.optsWithGlobals<{ output?: string; format: string }>();
      if (format !== 'html' || (output !== undefined && !/\.html$/iu.test(output)))
        throw new EngineError('usage', 'Test reports are only available as HTML.', {
          hint: 'Use -o FILE.html. To get a PDF, print that file.',
        });
      const folder = await session.signing();
      session.terminal.document({ path: writePage(session, folder, folder.proofs.get(id), output) });
    });
}
