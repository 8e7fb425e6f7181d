/** Commands that turn a team's own document into runbooks, and accept a draft that was imported without a terminal. */
import { hash } from 'node:crypto';
import { dirname, join } from 'node:path';
import { EngineError } from '../../contract/errors.ts';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import { type ImportChoices, type ImportedDocument, NO_CHOICES } from '../../contract/plan-import.ts';
import { SIZE_LIMITS } from '../../contract/limits.ts';
import { pluralize } from '../../contract/wording.ts';
import { decodeTextOrThrow, readTextFile } from '../../engine/base/files/read-text-file.ts';
import { accountName } from '../../engine/base/platform/account-name.ts';
import {
  addImport,
  findFolderOf,
  openDocument,
  type Proposer,
  reviewedSetting,
  saveImport,
} from '../../engine/features/import-plan/import-plan.ts';
import { summarise } from '../../engine/runbooks/authoring/proposal/format-draft.ts';
import {
  checkRunbookText,
  findFreeSystemFile,
  markReviewed,
  saveRunbook,
} from '../../engine/runbooks/authoring/save-runbook.ts';
import { unreviewedSteps } from '../../engine/runbooks/format/unreviewed.ts';
import { SYSTEM_FILE } from '../../engine/runbooks/system-file/read-system.ts';
import { askImport } from '../ask-import.ts';
import { CliCommand } from '../cli-command.ts';
import { Questions } from '../run-in-terminal/questions.ts';
import { askYesOrNo } from '../run-in-terminal/terminal-prompt.ts';
import { newRunbookPath, OUT_OPTION } from '../runbook-file.ts';
import type { Session } from '../session.ts';
import { isInteractiveSession } from '../terminal.ts';

export function runbookImportCommand(): CliCommand {
  return new CliCommand('import')
    .description('turn a recovery plan, script or job into runbooks without running anything')
    .argument(
      '<file>',
      'Word file, text, Markdown, wiki or HTML page, Runme notebook, shell script or Rundeck job; - for stdin',
    )
    .option(...OUT_OPTION)
    .example('blackstart runbook import disaster-recovery.docx')
    .handle(async (session, file: string, { output }: { output?: string }) => {
      const propose = await openDocument(documentOf(session, file));
      const canAsk = isInteractiveSession(session) && file !== '-';
      return canAsk ? importWithReview(session, propose, output) : importDraft(session, propose, output);
    });
}

function documentOf(session: Session, file: string): ImportedDocument {
  if (file !== '-') return { path: session.path(file) };
  return {
    text: readTextFile('/dev/stdin', { largest: SIZE_LIMITS.document, name: 'Standard input', pipes: true }).text,
  };
}

async function importWithReview(session: Session, propose: Proposer, output: string | undefined): Promise<ExitStatus> {
  const entries = session.reader().library.list();
  const planOf = (choices: ImportChoices) => propose(choices, reviewedSetting(entries, choices));
  const choices = await askImport(session.io, (chosen) => planOf(chosen).proposal);
  const plan = planOf(choices);
  const folder = session.writer();
  const isNew = choices.facts.attach_to == null;
  const id = plan.runbooks[0]?.id ?? plan.system;
  const path = newRunbookPath(session, id, isNew ? output : findFolderOf(folder, plan.system));
  const saved = saveImport(plan, path, isNew ? join(dirname(path), `${plan.system}.${SYSTEM_FILE}`) : null);
  await addImport(folder, plan, saved, accountName());
  for (const file of saved.runbooks) session.terminal.line(`Saved ${file}.`);
  session.terminal.line(`To rehearse, run: ${session.command(['rehearse', id])}`);
  return EXIT.good;
}

/** Nobody has seen the proposal, so its steps stay unreviewed. A system file is only written for its hosts. */
function importDraft(session: Session, propose: Proposer, output: string | undefined): ExitStatus {
  const { terminal } = session;
  const setting = { isReviewed: false, hasSystemFile: false, taken: [] };
  const placed = propose(NO_CHOICES, { ...setting, withPlaces: true });
  const id = placed.runbooks[0]?.id ?? placed.system;
  const path = newRunbookPath(session, id, output);
  const hasHosts = placed.runbooks.some(({ places }) => Object.keys(places).length > 0);
  const system_file = hasHosts ? findFreeSystemFile(path, placed.system) : null;
  const isTaken = hasHosts && system_file === null;
  const plan = isTaken ? propose(NO_CHOICES, { ...setting, withPlaces: false }) : placed;
  const { runbooks } = saveImport(plan, path, system_file);

  const { format, rows } = plan.proposal;
  const all = plan.runbooks.flatMap((runbook) => runbook.steps);
  const commands = all.filter(({ fields }) => fields !== null).length;
  const doubts = rows.flatMap(({ line, question }) =>
    question === null ? [] : { kind: 'changed' as const, line, message: question },
  );
  const notes = [...new Set([...plan.runbooks.flatMap((runbook) => runbook.notes), ...doubts])];
  const linted = runbooks.map((file, index) => ({
    file,
    ...checkRunbookText(plan.runbooks[index]?.text ?? '', file, new Date()),
  }));
  const steps = { commands, by_hand: all.length - commands };
  terminal.document({ id, path, system_file, format, steps, notes, findings: linted[0]?.findings ?? [], runbooks });
  terminal.line(
    `Imported the ${format} as ${runbooks.join(', ')}: ${pluralize(commands, 'command', 'commands')}, ${pluralize(steps.by_hand, 'manual step', 'manual steps')}.`,
  );
  if (system_file !== null) terminal.line(`Its hosts are defined as targets in ${system_file}.`);
  if (isTaken)
    terminal.line(
      `A system file for ${plan.system} already exists and was not changed. Commands on other hosts were imported as manual steps.`,
    );
  if (notes.length > 0) terminal.line('\nChanged or omitted during import:');
  for (const note of summarise(notes)) terminal.line(`  ${note}`);
  const errors = linted.flatMap(({ file, findings }) =>
    findings.filter(({ severity }) => severity === 'error').map((finding) => ({ ...finding, file })),
  );
  for (const { file, line, message, fix } of errors)
    terminal.line(`${file}:${line}: ${terminal.paint('red', 'error')} ${message} ${fix}`);
  terminal.line(`\nReview the steps before running this runbook: ${session.command(['runbook', 'review', path])}`);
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
          : 'The steps were not accepted. To correct them, import the document again in a terminal or in the window.',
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
