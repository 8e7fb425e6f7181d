/** Commands that turn a team's own document into a runbook, and accept a draft that was imported without a terminal. */
import { hash } from 'node:crypto';
import type { Draft } from '../../contract/editor/draft.ts';
import { isStep } from '../../contract/editor/edits.ts';
import { EngineError } from '../../contract/errors.ts';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import { SIZE_LIMITS } from '../../contract/limits.ts';
import { pluralize } from '../../contract/wording.ts';
import { decodeTextOrThrow, readTextFile } from '../../engine/base/files/read-text-file.ts';
import { accountName } from '../../engine/base/platform/account-name.ts';
import { currentAuthor } from '../../engine/features/editing/runbooks.ts';
import { planSaving, type SavingPlan, type SavingSetting } from '../../engine/features/editor/plan-saving.ts';
import { reviewedSetting, saveDraft, writePlannedFiles } from '../../engine/features/editor/save-draft.ts';
import type { ImportedDraft } from '../../engine/runbooks/authoring/import/import-document.ts';
import type { ImportedDocument } from '../../engine/runbooks/authoring/import/read-source.ts';
import { checkRunbookText, markReviewed, saveRunbook } from '../../engine/runbooks/authoring/save-runbook.ts';
import { unreviewedSteps } from '../../engine/runbooks/format/unreviewed.ts';
import { CliCommand } from '../cli-command.ts';
import { describeChecklist, describeFacts, listNotes, summariseNotes } from '../import-text.ts';
import { Questions } from '../run-in-terminal/questions.ts';
import { askYesOrNo } from '../run-in-terminal/terminal-prompt.ts';
import { newRunbookPath, OUT_OPTION } from '../runbook-file.ts';
import type { Session } from '../session.ts';
import { isInteractiveSession } from '../terminal.ts';

const CORRECTIONS = "To correct the steps, open the runbook in the window's editor.";

export function runbookImportCommand(): CliCommand {
  return new CliCommand('import')
    .description('turn a recovery plan, script or job into a runbook without running anything')
    .argument(
      '<file>',
      'Word file, text, Markdown, wiki or HTML page, Runme notebook, shell script or Rundeck job; - for stdin',
    )
    .option(...OUT_OPTION)
    .example('blackstart runbook import disaster-recovery.docx')
    .handle(async (session, file: string, { output }: { output?: string }) => {
      // The parsers would slow down every start.
      const { importDocument } = await import('../../engine/runbooks/authoring/import/import-document.ts');
      const imported = await importDocument(documentOf(session, file));
      if (!imported.draft.items.some(isStep))
        throw new EngineError('refused', 'No steps were found in this document.', {
          hint: 'Import it in the window and select them there, or put the instructions in a numbered list.',
        });
      const into: SavingSetting['into'] = ({ runbook }) => newRunbookPath(session, runbook, output);
      const canAsk = isInteractiveSession(session) && file !== '-';
      return canAsk ? importWithReview(session, imported, into) : importDraft(session, imported, into);
    });
}

function documentOf(session: Session, file: string): ImportedDocument {
  if (file !== '-') return { path: session.path(file) };
  return {
    text: readTextFile('/dev/stdin', { largest: SIZE_LIMITS.document, name: 'Standard input', pipes: true }).text,
  };
}

async function importWithReview(
  session: Session,
  imported: ImportedDraft,
  into: SavingSetting['into'],
): Promise<ExitStatus> {
  const { terminal } = session;
  const folder = session.writer();
  const setting = { ...reviewedSetting(folder, imported.draft), into };
  const { secrets } = planSaving(imported.draft, setting);
  const questions = new Questions(session.io);
  const notes = listNotes(imported, secrets).filter(({ kind }) => kind !== 'text' && kind !== 'secret');
  const overview = [
    ...describeChecklist(imported.draft, secrets),
    '',
    describeFacts(imported.draft),
    ...summariseNotes(notes),
  ];
  questions.print(overview.join('\n'));
  await questions.discardTypedLines();
  const harmless: string[] = [];
  for (const { before, value, after } of secrets) {
    questions.print(`\n  ${before}${value}${after}`);
    if (!(await askYesOrNo({ questions }, `Remove "${value}" as a secret?`, 'yes'))) harmless.push(value);
  }
  questions.print(`\nNothing has run. ${CORRECTIONS}`);
  if (!(await askYesOrNo({ questions }, 'Save and sign this runbook?'))) {
    terminal.line('Nothing was saved.');
    return EXIT.waiting;
  }
  const { path, runbooks } = await saveDraft(folder, { ...imported.draft, harmless }, accountName(), setting);
  terminal.line(`Saved ${path}.`);
  terminal.line(`To rehearse, run: ${session.command(['rehearse', runbooks[0] ?? path])}`);
  return EXIT.good;
}

/** Nobody has seen the draft, so an existing system file must not get its hosts. */
function planUnreviewed(draft: Draft, into: SavingSetting['into']): { plan: SavingPlan; isTaken: boolean } {
  const setting = { author: currentAuthor(), taken: [], isReviewed: false, into };
  const plan = planSaving(draft, setting);
  if (plan.systemFile === null || plan.created.includes(plan.systemFile)) return { plan, isTaken: false };
  const items = draft.items.map((item) =>
    isStep(item) && item.host !== '' ? { ...item, kind: 'manual' as const } : item,
  );
  return { plan: planSaving({ ...draft, items }, setting), isTaken: true };
}

function importDraft(session: Session, imported: ImportedDraft, into: SavingSetting['into']): ExitStatus {
  const { terminal } = session;
  const { draft, format } = imported;
  const { plan, isTaken } = planUnreviewed(draft, into);
  writePlannedFiles(plan);

  const { id = plan.system, path = '', text = '' } = plan.runbooks[0] ?? {};
  const { runbook, findings } = checkRunbookText(text, path, { at: new Date() });
  const commands = runbook?.steps.filter(({ block }) => block.kind === 'run').length ?? 0;
  const steps = { commands, by_hand: draft.items.filter(isStep).length - commands };
  const notes = listNotes(imported, plan.secrets, plan.problems);
  terminal.document({ id, path, system_file: plan.systemFile, format, steps, notes, findings, runbooks: [path] });
  terminal.line(
    `Imported the ${format} as ${path}: ${pluralize(commands, 'command', 'commands')}, ${pluralize(steps.by_hand, 'manual step', 'manual steps')}.`,
  );
  if (plan.systemFile !== null) terminal.line(`Its hosts are defined as targets in ${plan.systemFile}.`);
  if (isTaken)
    terminal.line(
      `A system file for ${plan.system} already exists and was not changed. Commands on other hosts were imported as manual steps.`,
    );
  for (const line of summariseNotes(notes)) terminal.line(line);
  const errors = findings.filter(({ severity }) => severity === 'error');
  for (const { line, message, fix } of errors)
    terminal.line(`${path}:${line}: ${terminal.paint('red', 'error')} ${message} ${fix}`);
  terminal.line(`\n${CORRECTIONS}`);
  terminal.line(`Review the steps before running this runbook: ${session.command(['runbook', 'review', path])}`);
  return errors.length === 0 ? EXIT.good : EXIT.bad;
}

export function runbookReviewCommand(): CliCommand {
  return new CliCommand('review')
    .description('show a draft that was imported without a terminal, and accept its steps')
    .argument('<id>', 'runbook ID or path')
    .example('blackstart runbook review restore.runbook.md')
    .handle(async (session, id: string) => {
      const { terminal } = session;
      const { runbook, bytes } = session.reader().library.find(id);
      const { path } = runbook;
      const open = unreviewedSteps(runbook).map((step) => step.id);
      const text = decodeTextOrThrow(bytes, path);
      const isAccepted = open.length === 0 || (await askToAccept(session, text, open.length));
      if (isAccepted && open.length > 0) saveRunbook(path, markReviewed(text), hash('sha256', bytes));
      terminal.document({ path, unreviewed: isAccepted ? [] : open });
      terminal.line(
        isAccepted
          ? `All steps are reviewed. To rehearse the runbook, run: ${session.command(['rehearse', path])}`
          : `The steps were not accepted. ${CORRECTIONS}`,
      );
      return isAccepted ? EXIT.good : EXIT.waiting;
    });
}

async function askToAccept({ terminal, io }: Session, text: string, count: number): Promise<boolean> {
  if (!terminal.interactive)
    throw new EngineError('waiting', 'Reviewing steps requires an interactive terminal.', {
      hint: 'Alternatively, review each step in an editor and delete its "unreviewed: true" line.',
    });
  const questions = new Questions(io);
  questions.print(text);
  await questions.discardTypedLines();
  return askYesOrNo({ questions }, `Accept ${pluralize(count, 'step', 'steps')}?`);
}
