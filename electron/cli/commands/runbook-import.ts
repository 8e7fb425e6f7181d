/** Commands that convert a page, script or job into a draft runbook, and let the user review its steps. */
import { hash } from 'node:crypto';
import { EngineError } from '../../contract/errors.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import { pluralize } from '../../contract/wording.ts';
import {
  checkRunbookText,
  findFreeSystemFile,
  markReviewed,
  saveRunbook,
} from '../../engine/runbooks/authoring/save-runbook.ts';
import { decodeTextOrThrow } from '../../engine/base/files/read-text-file.ts';
import { unreviewedSteps } from '../../engine/runbooks/format/unreviewed.ts';
import { CliCommand } from '../cli-command.ts';
import { QuestionCancelled } from '../question-cancelled.ts';
import { Questions } from '../run-in-terminal/questions.ts';
import { newRunbookPath, OUT_OPTION } from '../runbook-file.ts';
import { currentAuthor, importDraft } from '../../engine/features/editing/runbooks.ts';
import { planImport } from '../../engine/features/system-plan/plan-import.ts';
import { savePlan } from '../../engine/features/system-plan/save-plan.ts';
import { askYesOrNo } from '../run-in-terminal/terminal-prompt.ts';

export function runbookImportCommand(): CliCommand {
  return new CliCommand('import')
    .description('convert a page, script or job into a draft runbook without running anything')
    .argument('<file>', 'Markdown, wiki or HTML page, Runme notebook, shell script or Rundeck job')
    .option(...OUT_OPTION)
    .example('blackstart runbook import restore.sh')
    .handle(async (session, file: string, { output }: { output?: string }) => {
      const { terminal } = session;
      const placed = await importDraft(session.path(file), true);
      const path = newRunbookPath(session, placed.id, output);
      const hasHosts = Object.keys(placed.places).length > 0;
      const system_file = hasHosts ? findFreeSystemFile(path, placed.id) : null;
      const isTaken = hasHosts && system_file === null;
      const draft = isTaken ? await importDraft(session.path(file)) : placed;
      const { id, text, format, steps, notes, summary } = draft;
      savePlan(planImport(draft, currentAuthor(), path, system_file));
      const { findings } = checkRunbookText(text, path, new Date());
      terminal.document({ id, path, system_file, format, steps, notes, findings });
      terminal.line(
        `Imported the ${format} as ${path}: ${pluralize(steps.commands, 'command', 'commands')}, ${pluralize(steps.by_hand, 'manual step', 'manual steps')}.`,
      );
      if (system_file !== null) terminal.line(`Its hosts are defined as targets in ${system_file}.`);
      if (isTaken)
        terminal.line(
          `A system file for ${id} already exists and was not changed. Commands on other hosts were imported as manual steps.`,
        );
      if (summary.length > 0) terminal.line('\nChanged or omitted during import:');
      for (const note of summary) terminal.line(`  ${note}`);
      const errors = findings.filter(({ severity }) => severity === 'error');
      for (const { line, message, fix } of errors)
        terminal.line(`${path}:${line}: ${terminal.paint('red', 'error')} ${message} ${fix}`);
      terminal.line(`\nReview every step before running this runbook: ${session.command(['runbook', 'review', path])}`);
      return errors.length === 0 ? EXIT.good : EXIT.bad;
    });
}

export function runbookReviewCommand(): CliCommand {
  return new CliCommand('review')
    .description('review and accept imported steps one by one')
    .argument('<id>', 'runbook ID or path')
    .example('blackstart runbook review restore.runbook.md')
    .handle(async (session, id: string) => {
      const { terminal } = session;
      const { runbook, bytes } = session.reader().library.find(id);
      const steps = unreviewedSteps(runbook);
      const left = new Set(steps.map((step) => step.id));
      if (left.size > 0 && !terminal.interactive)
        throw new EngineError('waiting', 'Reviewing steps requires an interactive terminal.', {
          hint: 'Alternatively, review each step in an editor and delete its "unreviewed: true" line.',
        });
      let text = decodeTextOrThrow(bytes, runbook.path);
      let digest = hash('sha256', bytes);
      const questions = new Questions(session.io);
      if (left.size > 0) questions.print(text.split('\n', (runbook.steps[0]?.line ?? 1) - 1).join('\n'));
      try {
        for (const [index, step] of steps.entries()) {
          const reviewed = markReviewed(text, step.id);
          questions.print(`\n${reviewed.section}`);
          await questions.discardTypedLines();
          if (!(await askYesOrNo({ questions }, `Accept step ${index + 1} of ${steps.length}?`))) continue;
          text = reviewed.text;
          digest = saveRunbook(runbook.path, text, digest);
          left.delete(step.id);
        }
      } catch (thrown) {
        if (!(thrown instanceof QuestionCancelled)) throw thrown;
      }
      terminal.document({ path: runbook.path, unreviewed: [...left] });
      terminal.line(
        left.size === 0
          ? `All steps are reviewed. To rehearse the runbook, run: ${session.command(['rehearse', runbook.path])}`
          : `Not accepted: ${[...left].join(', ')}. Fix or delete these steps in ${runbook.path}, then review again.`,
      );
      return left.size === 0 ? EXIT.good : EXIT.waiting;
    });
}
