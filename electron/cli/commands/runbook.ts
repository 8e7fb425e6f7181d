import type { LintReport } from '../../contract/runbook.ts';
import { pluralize } from '../../contract/wording.ts';
import { lintPaths } from '../../engine/runbooks/format/lint.ts';
import { existingManifestVersion, signRunbooks, verifyRunbooks } from '../../engine/runbooks/format/manifest.ts';
import { formatRunbookSchema } from '../../engine/runbooks/format/schema.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import type { Terminal } from '../terminal.ts';
import { wholeNumber, parseTimeOption, requireFolder, TRUST_OPTION } from '../option-values.ts';
import { CliCommand } from '../cli-command.ts';
import { readSigner, readVerifiers, printRefusal } from '../signing-keys.ts';
import { runbookAddCommand, runbookRemoveCommand } from './runbook-add.ts';
import { runbookNewCommand } from './runbook-new.ts';
import { runbookImportCommand, runbookReviewCommand } from './runbook-import.ts';
import { summariseRunbook } from '../../engine/console/tasks/runbooks.ts';
import { printFindings } from '../runbook-file.ts';
import { printCommands } from '../print-commands.ts';

export function runbookCommand(): CliCommand {
  return new CliCommand('runbook')
    .description('write, import, add, list, lint and sign runbooks')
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

function listCommand(): CliCommand {
  return new CliCommand('list')
    .description('list the available runbooks')
    .example('blackstart runbook list --json')
    .handle(({ terminal, reader }) => {
      const runbooks = reader().library.list().map(summariseRunbook);
      terminal.document({ runbooks });
      for (const row of runbooks) {
        const title = `${row.title ?? ''}${row.draft === true ? ' (draft)' : ''}`;
        terminal.line(
          `${(row.id ?? '?').padEnd(24)} ${row.signature.state.padEnd(10)} ${row.error === null ? title : terminal.paint('red', `broken: ${row.error}`)}`,
        );
        for (const { id, title } of row.parts) terminal.line(`  ${id.padEnd(22)} ${'(part)'.padEnd(10)} ${title}`);
      }
    });
}

function showCommand(): CliCommand {
  return new CliCommand('show')
    .description('print the text of a runbook, or its content with --json')
    .argument('<id>', 'its id, or the path of its file')
    .option('--commands', 'print each step with its commands, filled with the usual values')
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
    .description('check runbooks for mistakes')
    .argument('<path...>', 'runbook files or folders')
    .option('--at <date>', 'the day for which due dates are checked; default: today')
    .example('blackstart runbook lint runbooks --at 2026-12-01')
    .handle(({ terminal, path }, paths: string[], { at }: { at?: string }) => {
      const day = at === undefined ? new Date() : new Date(parseTimeOption('--at', at));
      const report = lintPaths(paths.map(path), { at: day });
      if (terminal.json) terminal.document(report);
      else printLint(terminal, report, path);
      return report.errors === 0 ? EXIT.good : EXIT.bad;
    });
}

function printLint(terminal: Terminal, { files, errors, warnings }: LintReport, path: (named: string) => string): void {
  for (const file of files) printFindings(terminal, path(file.path), file.findings);
  if (files.length === 0) terminal.line('No runbook was found. The name of a runbook ends in .runbook.md.');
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
    .argument('<dir>', 'the folder of runbooks')
    .option('--key <file>', 'file with the signing key; default: the key of this laptop')
    .example('blackstart runbook sign runbooks')
    .handle(async (session, dir: string, { key }: { key?: string }) => {
      const path = session.path(dir);
      const folder = requireFolder(
        path,
        `To sign one runbook, run: ${session.command(['runbook', 'add', path, '--sign'])}`,
      );
      const signer = await readSigner(session, key);
      const version = (existingManifestVersion(folder) ?? 0) + 1;
      const signed = { ...signRunbooks(folder, [signer], version), version, signer: signer.vkey };
      session.terminal.document(signed);
      session.terminal.line(
        `Signed ${pluralize(signed.files, 'file', 'files')} as version ${version} by ${signer.name}.`,
      );
    });
}

function verifyCommand(): CliCommand {
  return new CliCommand('verify')
    .description('check that a folder of runbooks is unchanged since it was signed')
    .argument('<dir>', 'the folder of runbooks')
    .repeatableOption(...TRUST_OPTION)
    .option('--require <n>', 'how many of these keys must have signed', wholeNumber(1, 99), 1)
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
