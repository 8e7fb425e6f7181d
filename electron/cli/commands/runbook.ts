import { compareCodeUnits } from '../../contract/compare-code-units.ts';
import { compareTitles } from '../../engine/runbooks/format/compare-titles.ts';
import type { LintReport } from '../../contract/runbook.ts';
import { pluralize } from '../../contract/wording.ts';
import { lintPaths } from '../../engine/runbooks/format/lint.ts';
import { existingManifestVersion, signRunbooks, verifyRunbooks } from '../../engine/runbooks/format/manifest.ts';
import { formatRunbookSchema } from '../../engine/runbooks/format/schema.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import type { Terminal } from '../terminal.ts';
import { wholeNumber, requireFolder, TRUST_OPTION } from '../option-values.ts';
import { CliCommand } from '../cli-command.ts';
import { readSigner, readVerifiers, printRefusal } from '../signing-keys.ts';
import { runbookAddCommand, runbookRemoveCommand } from './runbook-add.ts';
import { runbookNewCommand } from './runbook-new.ts';
import { runbookImportCommand, runbookReviewCommand } from './runbook-import.ts';
import { summariseRunbook } from '../../engine/features/editing/runbooks.ts';
import { printFindings } from '../runbook-file.ts';
import { printCommands } from '../print-commands.ts';
import type { Dependencies } from '../../contract/recovery-order.ts';
import { attempt } from '../../engine/base/platform/attempt.ts';
import { readDependencies } from '../../engine/data-folder/open/system-dependencies.ts';
import { acceptedVersion } from '../../engine/data-folder/open/runbook-library.ts';
import { listAdditionsOfFolder, signAddedRunbooks } from '../../engine/features/editing/sign-added.ts';
import { accountName } from '../../engine/base/platform/account-name.ts';
import { requireDay } from '../../contract/typed-time.ts';

export function runbookCommand(): CliCommand {
  return new CliCommand('runbook')
    .description('create, import, list, lint and sign runbooks')
    .addCommand(listCommand())
    .addCommand(runbookNewCommand())
    .addCommand(runbookImportCommand())
    .addCommand(runbookReviewCommand())
    .addCommand(runbookAddCommand())
    .addCommand(runbookRemoveCommand())
    .addCommand(showCommand())
    .addCommand(lintCommand())
    .addCommand(schemaCommand())
    .addCommand(signCommand())
    .addCommand(verifyCommand());
}

type Row = ReturnType<typeof summariseRunbook>;

const bySystemAndTitle = (a: Row, b: Row): number =>
  compareCodeUnits(a.system ?? '', b.system ?? '') || compareTitles({ title: a.title ?? '' }, { title: b.title ?? '' });

function listCommand(): CliCommand {
  return new CliCommand('list')
    .description('list available runbooks')
    .example('blackstart runbook list --json')
    .handle(({ terminal, reader }) => {
      const runbooks = reader().library.list().map(summariseRunbook);
      terminal.document({ runbooks });
      for (const row of runbooks.toSorted(bySystemAndTitle)) {
        const title = `${row.title ?? ''}${row.draft === true ? ' (draft)' : ''}`;
        terminal.line(
          `${(row.id ?? '?').padEnd(24)} ${row.signature.state.padEnd(10)} ${row.error === null ? title : terminal.paint('red', `invalid: ${row.error}`)}`,
        );
        for (const { id, title } of row.parts) terminal.line(`  ${id.padEnd(22)} ${'(part)'.padEnd(10)} ${title}`);
      }
    });
}

function showCommand(): CliCommand {
  return new CliCommand('show')
    .description('print a runbook’s source, or its parsed content with --json')
    .argument('<id>', 'runbook ID or path')
    .option('--commands', 'print the commands of each step, using default parameter values')
    .example('blackstart runbook show first-drill')
    .handle(({ terminal, reader, io }, id: string, { commands }: { commands?: true }) => {
      const { runbook, signature, bytes } = reader().library.find(id);
      if (terminal.json) terminal.document({ runbook, signature });
      else if (commands === true) printCommands(terminal, runbook, reader().dataDir);
      else io.stdout.write(bytes);
    });
}

function lintCommand(): CliCommand {
  return new CliCommand('lint')
    .description('check runbooks for errors')
    .argument('<path...>', 'runbook files or folders')
    .option('--at <date>', 'check due dates as of this date (default: today)')
    .example('blackstart runbook lint runbooks --at 2026-12-01')
    .handle(({ terminal, path, reader }, paths: string[], { at }: { at?: string }) => {
      const day = at === undefined ? new Date() : new Date(requireDay('--at', at));
      // Linting must also work where the data folder cannot be read.
      const installed = (): Dependencies => attempt(() => readDependencies(reader().library)) ?? new Map();
      const report = lintPaths(paths.map(path), { at: day, installed });
      if (terminal.json) terminal.document(report);
      else printLint(terminal, report, path);
      return report.errors === 0 ? EXIT.good : EXIT.bad;
    });
}

function printLint(terminal: Terminal, { files, errors, warnings }: LintReport, path: (named: string) => string): void {
  for (const file of files) printFindings(terminal, path(file.path), file.findings);
  if (files.length === 0) terminal.line('No runbooks found. Runbook file names must end in .runbook.md.');
  terminal.line(
    `${pluralize(files.length, 'file', 'files')}, ${pluralize(errors, 'error', 'errors')}, ${pluralize(warnings, 'warning', 'warnings')}`,
  );
}

function schemaCommand(): CliCommand {
  return new CliCommand('schema')
    .description('print the JSON Schema of the runbook format')
    .example('blackstart runbook schema > runbook-v1.schema.json')
    .handle(({ io }) => {
      io.stdout.write(formatRunbookSchema());
    });
}

function signCommand(): CliCommand {
  return new CliCommand('sign')
    .description('sign a folder of runbooks (writes DIR/MANIFEST)')
    .argument('<dir>', 'runbook folder')
    .option('--key <file>', 'signing key file (default: the device key)')
    .example('blackstart runbook sign runbooks')
    .handle(async (session, dir: string, { key }: { key?: string }) => {
      const path = session.path(dir);
      const folder = requireFolder(
        path,
        `To sign a single runbook, run: ${session.command(['runbook', 'add', path, '--sign'])}`,
      );
      const signer = await readSigner(session, key);
      const { terminal } = session;
      const { journal } = session.reader();
      // This laptop rejects a lower version than it has accepted, also that of another folder.
      const version = Math.max((existingManifestVersion(folder) ?? 0) + 1, acceptedVersion(journal));
      const signed = { ...signRunbooks(folder, [signer], version), version, signer: signer.vkey };
      const isAdded = listAdditionsOfFolder(journal, folder).length > 0;
      const added = isAdded
        ? await signAddedRunbooks(session.writer(), { path: folder, signer, by: accountName() })
        : [];
      terminal.document({ ...signed, added });
      terminal.line(`Signed ${pluralize(signed.files, 'file', 'files')} (version ${version}) as ${signer.name}.`);
      for (const { from, problem } of added)
        terminal.line(
          problem === null
            ? `  Trusted on this laptop: ${from}`
            : terminal.paint('amber', `  Not updated on this laptop: ${from}. ${problem}`),
        );
    });
}

function verifyCommand(): CliCommand {
  return new CliCommand('verify')
    .description('verify that a folder of runbooks has not changed since it was signed')
    .argument('<dir>', 'runbook folder')
    .repeatableOption(...TRUST_OPTION)
    .option('--require <n>', 'number of trusted signatures required', wholeNumber(1, 99), 1)
    .example('blackstart runbook verify runbooks --require 2')
    .handle((session, dir: string, { trust, require }: { trust: string[]; require: number }) => {
      const verifiers = readVerifiers(session, trust);
      try {
        const { version, signers, files } = verifyRunbooks(session.path(dir), verifiers, { require });
        session.terminal.document({ ok: true, version, signers, files: files.size });
        session.terminal.line(
          `The runbooks are valid: version ${version}, ${pluralize(files.size, 'file', 'files')}, signed by ${signers.join(', ')}.`,
        );
        return EXIT.good;
      } catch (thrown) {
        return printRefusal(session.terminal, 'The runbooks are NOT valid', thrown);
      }
    });
}
