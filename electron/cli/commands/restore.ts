import { EngineError } from '../../contract/errors.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import { isVerified } from '../../contract/nightly.ts';
import type { BackupRestore } from '../../contract/restore.ts';
import { accountName } from '../../engine/base/platform/account-name.ts';
import { restoreBackup } from '../../engine/features/test-and-restore/restore.ts';
import { requireOneBackup, requireOneSeries } from '../../engine/detection/recognise/require-one.ts';
import { parseTarget } from '../../engine/restore/staging/restore-target.ts';
import type { RestoreRequest } from '../../engine/checks/restore-test/restore-to-target.ts';
import { CliCommand } from '../cli-command.ts';
import { interruptible, STOP_SIGNALS } from '../interruptible.ts';
import { openBackup, sourceOf, type SourceOptions, withSourceOptions, HOST_KEY_OPTION } from '../prove/open-backup.ts';
import { withProgressLine } from '../prove/print-restore-test.ts';
import { askSecret } from '../secret-input.ts';
import type { Session } from '../session.ts';
import { Questions, requireAnswer } from '../run-in-terminal/questions.ts';
import { askYesOrNo } from '../run-in-terminal/terminal-prompt.ts';
import { isInteractiveSession } from '../terminal.ts';
import { toPasteable } from '../own-command.ts';
import { parseTimeOption, TIME_OPTION } from '../option-values.ts';
import { withHostKeys } from '../add-system/ask-host-keys.ts';
import { contextOf } from '../add-system/context.ts';

const PASSWORD_TRIES = 3;

interface Options extends SourceOptions {
  to: string;
  only?: string;
  restorePoint?: string;
  time?: string;
  by?: string;
}

export function restoreCommand(): CliCommand {
  const command = new CliCommand('restore')
    .description('restore a backup to a folder or database; never overwrites existing data')
    .argument('<backup>', 'backup file, folder of dated backups, repository or URL, as for `prove`')
    .requiredOption(
      '--to <folder-or-database>',
      'restore target: a new or empty folder, postgres://USER@HOST/NAME, mysql://USER@HOST/NAME, or a new NAME.sqlite file',
    )
    .option('--only <table-or-path>', 'restore only this table, or the files matching this path or pattern')
    .option('--restore-point <name>', 'file or restore point to restore (default: the latest)')
    .timeOption(...TIME_OPTION)
    .repeatableOption(...HOST_KEY_OPTION)
    .option('--by <name>', 'your name, recorded in the audit log (default: your username)');
  return withSourceOptions(command)
    .example('blackstart restore /mnt/nas/backups --to postgres://postgres@localhost/shop --only orders')
    .handle(async (session, path: string, options: Options) => {
      const { restorePoint: copy, only, by = accountName() } = options;
      if (path === '' || only?.trim() === '')
        throw new EngineError('usage', path === '' ? 'No backup specified.' : '--only must not be empty.', {
          hint: 'Check that the shell variables in your command are set.',
        });
      const time = parseTimeOption('--time', options.time);
      const target = parseTarget(options.to, session.path);
      session.shareFolder();
      return interruptible(STOP_SIGNALS, async (signal) => {
        const open = () => openBackup(session, sourceOf(session, path, options), signal);
        const opened = await withHostKeys(contextOf(session, options, signal), open);
        try {
          requireOneBackup(opened.backup);
          if (copy === undefined) requireOneSeries(opened.backup);
          session.terminal.line(`${session.terminal.paint('bold', opened.backup.name)}: ${opened.backup.summary}`);
          const restore = await restoreWithPassword(session, { ...opened, target, only, copy, time, by, signal });
          printRestore(session, restore);
          return isVerified(restore.outcome) ? EXIT.good : EXIT.bad;
        } finally {
          opened.passphrase?.fill(0);
        }
      });
    });
}

/** The restore connects to the server before it reads the backup, so a wrong password fails fast. */
async function restoreWithPassword(session: Session, request: RestoreRequest, tries = 0): Promise<BackupRestore> {
  try {
    return await withProgressLine(session, (onProgress, pause) => {
      const confirmBrokenKeys = (problems: readonly string[]): Promise<boolean> => {
        pause();
        return askAboutKeys(session, problems, request.signal);
      };
      return restoreBackup(session.writer(), { ...request, onProgress, confirmBrokenKeys });
    });
  } catch (thrown) {
    const mayAsk = session.terminal.interactive && tries < PASSWORD_TRIES;
    if (!(thrown instanceof EngineError) || thrown.reason !== 'password-needed' || !mayAsk) throw thrown;
    if (tries > 0) session.terminal.progress(thrown.message);
    const password = await askSecret(session.io, `Password for ${request.target.at}: `);
    if (password === null) throw thrown;
    return await restoreWithPassword(session, { ...request, password }, tries + 1).finally(() => password.fill(0));
  }
}

/** A script continues, because the restore only adds a table, and its result repeats the warning. */
async function askAboutKeys(session: Session, problems: readonly string[], signal?: AbortSignal): Promise<boolean> {
  session.terminal.progress(...problems);
  if (!isInteractiveSession(session)) return true;
  const prompt = { questions: new Questions(session.io), ...(signal && { signal }) };
  return requireAnswer(askYesOrNo(prompt, 'Restore the table anyway?'));
}

function printRestore({ terminal }: Session, restore: BackupRestore): void {
  const { outcome, written, summary, copy, parts, notes, commands } = restore;
  terminal.document(restore);
  const verdict = {
    pass: terminal.paint('green', '✓'),
    warn: terminal.paint('amber', '! Warning:'),
    fail: terminal.paint('red', '✕ Failed:'),
    unknown: terminal.paint('amber', written === 'nothing' ? '? Not restored:' : '? Not fully restored:'),
  }[outcome];
  terminal.line(`${verdict} ${summary}`);
  if (written !== 'nothing')
    terminal.line(`  Source: ${copy.name}${parts.length === 0 ? '' : ` (${parts.join(', ')})`}`);
  for (const note of notes) terminal.line(`  ${note}`);
  if (outcome === 'fail') terminal.line('  To find the last good restore point, run: blackstart prove BACKUP --bisect');
  if (commands.length === 0) return;
  terminal.line();
  terminal.line(written === 'nothing' ? 'To open the backup manually:' : 'Equivalent commands using standard tools:');
  for (const command of commands) terminal.line(`  ${toPasteable(command)}`);
}
