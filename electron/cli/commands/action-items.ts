import type { z } from 'zod';
import { Option } from 'commander';
import { describeDueDate, ActionItemPatch, NewActionItem, type ActionItem } from '../../contract/after-action.ts';
import { EngineError } from '../../contract/errors.ts';
import { Severity } from '../../contract/report-facts.ts';
import { formatUtcDateTime } from '../../contract/wording.ts';
import { ActionItemStatus, ACTION_ITEM_STATUS_LABELS } from '../../contract/vocabulary.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import type { Terminal } from '../terminal.ts';
import { CliCommand } from '../cli-command.ts';
import { findActionItem, readActionItems } from '../../engine/audit-log/action-items/action-items.ts';
import { requireDay } from '../../contract/typed-time.ts';

export function actionItemsCommand(): CliCommand {
  return new CliCommand('action-items')
    .description('manage action items from runs and exercises')
    .addCommand(listCommand())
    .addCommand(showCommand())
    .addCommand(addCommand())
    .addCommand(changeCommand());
}

function listCommand(): CliCommand {
  return new CliCommand('list')
    .description('list open action items by date; exits with 1 if any is overdue')
    .option('--runbook <id>', 'only list action items for this runbook')
    .option('--all', 'include closed action items')
    .example('blackstart action-items list --json')
    .handle((session, { runbook, all = false }: { runbook?: string; all?: boolean }) => {
      const { terminal } = session;
      const findings = session
        .reader()
        .improvementPlan()
        .findings.filter((one) => (all || !one.closed) && (runbook === undefined || one.runbook === runbook));
      terminal.document({ findings });
      for (const finding of findings) terminal.line(lineOf(terminal, finding));
      if (findings.length === 0)
        terminal.line(
          runbook === undefined
            ? 'No open action items.'
            : `No open action items for runbook "${runbook}". To list runbook IDs, run: blackstart runbook list`,
        );
      return findings.some(({ overdue_days }) => overdue_days > 0) ? EXIT.bad : EXIT.good;
    });
}

function lineOf(terminal: Terminal, finding: ActionItem): string {
  const { runbook, id, title, severity, status, owner, overdue_days } = finding;
  const due = describeDueDate(finding);
  return `${overdue_days > 0 ? terminal.paint('red', due.padEnd(18)) : due.padEnd(18)} ${(severity ?? '–').padEnd(8)} ${ACTION_ITEM_STATUS_LABELS[status].padEnd(11)} ${runbook}/${id}: ${title}${owner === null ? ', unassigned' : `, ${owner}`}`;
}

function showCommand(): CliCommand {
  return new CliCommand('show')
    .description('show an action item and its history')
    .argument('<id>', 'ID from "action-items list", or RUNBOOK/ID if the ID is ambiguous')
    .example('blackstart action-items show slow-key-retrieval')
    .handle(({ terminal, reader }, id: string) => {
      const { journal, library } = reader();
      printActionItem(terminal, findActionItem(readActionItems(journal), library.runbooks(), id, Date.now()));
    });
}

function printActionItem(terminal: Terminal, finding: ActionItem): void {
  terminal.document({ finding });
  terminal.line(lineOf(terminal, finding));
  for (const [name, text] of [
    ['Description', finding.description],
    ['Root cause', finding.root_cause],
    ['Action', finding.action],
    ['Retested in', finding.retest_run],
    ['Retest planned in', finding.retest_drill],
  ] as const)
    if (text !== null) terminal.line(`  ${name}: ${text}`);
  for (const { at, by, reason, fields, without_retest } of finding.history) {
    terminal.line(
      `  ${formatUtcDateTime(at)}  ${by}: ${fields.map(({ field, was, now }) => `${field} ${was === null ? '' : `${was} → `}${now ?? 'none'}`).join(', ')}${reason === null ? '' : ` (“${reason}”)`}${without_retest === null ? '' : `, closed without a retest: “${without_retest}”`}`,
    );
  }
}

type Given = Partial<
  Record<
    | 'title'
    | 'description'
    | 'severity'
    | 'rootCause'
    | 'action'
    | 'owner'
    | 'due'
    | 'status'
    | 'exercise'
    | 'retest'
    | 'runbook'
    | 'run'
    | 'id'
    | 'by'
    | 'reason'
    | 'withoutRetest',
    string
  >
>;

function withFields(command: CliCommand): CliCommand {
  return command
    .option('--description <text>', 'what you observed')
    .option('--root-cause <text>', 'why the problem occurred')
    .option('--action <text>', 'what the owner must do to fix it')
    .option('--owner <name>', 'owner; "-" to unassign')
    .option('--due <date>', 'due date, such as 2026-12-01; "-" to clear')
    .option('--exercise <title>', 'runbook exercise that will retest the item');
}

/** A value of `-` clears the field. */
function patchOf(given: Given): ActionItemPatch {
  const { title, description, severity, rootCause, action, owner, due: typed, status, exercise, retest } = given;
  const due = typed === undefined || typed === '-' ? typed : requireDay('--due', typed);
  const said = {
    title,
    description,
    severity,
    root_cause: rootCause,
    action,
    owner,
    due,
    status,
    retest_drill: exercise,
    retest_run: retest,
  };
  const set = Object.fromEntries(
    Object.entries(said).flatMap(([name, text]) => (text === undefined ? [] : [[name, text === '-' ? null : text]])),
  );
  return parseOptions(ActionItemPatch, set);
}

function parseOptions<T>(schema: z.ZodType<T>, given: unknown): T {
  const read = schema.safeParse(given);
  if (read.success) return read.data;
  const [issue] = read.error.issues;
  throw new EngineError(
    'usage',
    `--${String(issue?.path[0] ?? '').replaceAll('_', '-')} is invalid: ${issue?.message ?? ''}.`,
    { hint: 'Correct the value and run the command again.' },
  );
}

function addCommand(): CliCommand {
  return withFields(new CliCommand('add'))
    .description('add an action item to a run or a runbook')
    .option('--run <run>', 'run that raised the item: ID, ID prefix, or "last"')
    .option('--runbook <id>', 'affected runbook, if the item did not come from a run')
    .option('--id <id>', 'short ID (default: derived from the title)')
    .requiredOption('--title <text>', 'one-line title')
    .addOption(
      new Option('--severity <severity>', 'how serious it is; a high or critical item needs a retest')
        .choices(Severity.options)
        .makeOptionMandatory(),
    )
    .requiredOption('--by <name>', 'your name, recorded in the audit log')
    .example(
      'blackstart action-items add --run last --title "Slow key retrieval" --severity high --owner "Priya Raman" --due 2026-12-01 --by "Ruth Adeyemi"',
    )
    .handle(({ terminal, writer }, given: Given) => {
      const { run, runbook, id, by } = given;
      const item = parseOptions(NewActionItem, { ...patchOf(given), by, run, runbook, id });
      printActionItem(terminal, writer().actionItems.raise(item));
    });
}

function changeCommand(): CliCommand {
  return withFields(new CliCommand('change'))
    .description('update an action item; previous values remain in the audit log')
    .argument('<id>', 'ID from "action-items list", or RUNBOOK/ID if the ID is ambiguous')
    .option('--title <text>', 'one-line title')
    .choiceOption(
      '--severity <severity>',
      'how serious it is; a high or critical item needs a retest',
      Severity.options,
    )
    .choiceOption(
      '--status <status>',
      'new status; "accepted" means that you accept the risk and no action is taken',
      ActionItemStatus.options,
    )
    .option('--retest <run>', 'run in which the item was retested')
    .option('--without-retest <reason>', 'reason for closing a high or critical item without a retest')
    .requiredOption('--by <name>', 'your name, recorded in the audit log')
    .requiredOption('--reason <text>', 'reason for the change')
    .example(
      'blackstart action-items change slow-key-retrieval --status done --retest last --by "Ruth Adeyemi" --reason "Used the key register in the rehearsal"',
    )
    .handle(({ terminal, writer }, id: string, given: Given) => {
      const { by = '', reason = '', withoutRetest } = given;
      const { actionItems } = writer();
      printActionItem(
        terminal,
        actionItems.change({ id, by, reason, set: patchOf(given), without_retest: withoutRetest }),
      );
    });
}
