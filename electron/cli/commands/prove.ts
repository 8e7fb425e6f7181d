import { InvalidArgumentError } from 'commander';
import { EngineError } from '../../contract/errors.ts';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import { Size } from '../../contract/scalars.ts';
import { CliCommand } from '../cli-command.ts';
import { interruptible, STOP_SIGNALS } from '../interruptible.ts';
import { withSourceOptions, HOST_KEY_OPTION } from '../prove/open-backup.ts';
import { checkKeepOptions, withKeepOptions } from '../prove/keep-options.ts';
import {
  type RepeatedTestOptions,
  runNightlyTests,
  searchSinceWhen,
  withRepeatedTestOptions,
} from '../prove/repeated-tests.ts';
import { printRestoreTestList } from '../prove/print-restore-test.ts';
import { parsePageFile, writePages } from '../prove/write-page.ts';
import type { Session } from '../session.ts';
import { accountName } from '../../engine/base/platform/account-name.ts';
import { acceptChanges, compareInTerminal, type CompareOptions, withCompareOptions } from '../prove/compare.ts';
import { parseTimeOption, TIME_OPTION } from '../option-values.ts';
import { printSummary, type ProveOptions, testPaths } from '../prove/test-paths.ts';

type Options = ProveOptions & RepeatedTestOptions & CompareOptions & { list?: boolean };

export function proveCommand(): CliCommand {
  const command: CliCommand = withKeepOptions(withSourceOptions(new CliCommand('prove')))
    .description('test a backup by restoring it on this laptop; no runbook required')
    .argument('[path...]', 'backup file, folder of dated backups, URL, or restic or Borg repository address')
    .option('--restore-point <name>', 'file or restore point to test (default: the latest)')
    .timeOption(...TIME_OPTION)
    .repeatableOption(...HOST_KEY_OPTION)
    .option('--full-size <size>', 'size of the production backup when testing a sample, such as 300GB', parseSize)
    .option(
      '--report <file>',
      'write the signed HTML test report to this file (default: pages/ in the data folder)',
      parsePageFile,
    )
    .option('--by <name>', 'your name, recorded in the audit log (default: your username)')
    .option('--list', 'list the restore tests run on this laptop')
    .example('blackstart prove /mnt/nas/backups')
    .handle(async (session, paths: string[], options: Options) => {
      if (options.list === true) return listRecordedTests(session);
      if (options.accept !== undefined) return acceptChanges(session, options.accept, options.by ?? accountName());
      const backupPaths = typeof options.compare === 'string' ? [options.compare, ...paths] : paths;
      if ((backupPaths.length === 0 && options.all !== true) || paths.includes(''))
        throw new EngineError('usage', 'No backup specified.', {
          hint: 'Specify a file or folder, for example: blackstart prove /mnt/nas/backups',
        });
      if (options.report !== undefined && (options.all === true || options.bisect === true))
        throw new EngineError('usage', '--report cannot be used with --all or --bisect.', {
          hint: 'Omit --report. To export a test report afterwards, run: blackstart report restore-test ID -o FILE.html',
        });
      session.shareFolder();
      return interruptible(STOP_SIGNALS, async (signal) => {
        const named = { ...options, by: options.by ?? accountName() };
        if (options.all === true) return runNightlyTests(session, named, signal);
        if (options.bisect === true) return searchSinceWhen(session, paths[0] ?? '', named, signal);
        if (options.compare === undefined) {
          checkKeepOptions(options);
          const time = parseTimeOption('--time', options.time);
          return testPaths(session, paths, { ...command.optsWithGlobals<Options>(), time }, signal);
        }
        const proofs = await compareInTerminal(session, backupPaths, named, signal);
        const pages = await writePages(session, proofs.slice(1), options.report);
        return printSummary(session, { proofs, runbooks: [], errors: [], unsaved: [] }, pages);
      });
    });
  return withCompareOptions(withRepeatedTestOptions(command));
}

function parseSize(text: string): string {
  const size = Size.safeParse(text.replace(' ', ''));
  if (!size.success) throw new InvalidArgumentError('Expected a size such as 300GB or 200MiB.');
  return size.data;
}

function listRecordedTests(session: Session): ExitStatus {
  const proofs = session.reader().proofs.list();
  session.terminal.document({ proofs });
  printRestoreTestList(session.terminal, proofs);
  return EXIT.good;
}
