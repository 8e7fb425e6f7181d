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
import { QuestionCancelled, Questions } from '../run-in-terminal/questions.ts';
import { newRunbookPath, OUT_OPTION, saveNewRunbook } from '../runbook-file.ts';
import { importDraft } from '../../engine/console/tasks/runbooks.ts';

export function runbookImportCommand(): CliCommand {
  return new CliCommand('import')
    .description('turn a page, script or job into a draft runbook; runs nothing')
    .argument('<file>', 'a Markdown, wiki or HTML page, a Runme notebook, a shell script or a Rundeck job')
    .option(...OUT_OPTION)
    .example('blackstart runbook import restore.sh')
    .handle(async (session, file: string, { out }: { out?: string }) => {
      const { terminal } = session;
      const placed = await importDraft(session.path(file), true);
      const free = findFreeSystemFile(newRunbookPath(session, placed.id, out), placed.id);
      const isTaken = placed.system !== null && free === null;
      const { id, text, system, format, steps, notes, summary } = isTaken
        ? await importDraft(session.path(file))
        : placed;
      const path = saveNewRunbook(
        session,
        { id, text },
        out,
        system === null || free === null ? {} : { [free]: system },
      );
      const system_file = system === null ? null : free;
      const { findings } = checkRunbookText(text, path, new Date());
      terminal.document({ id, path, system_file, format, steps, notes, findings });
      terminal.line(
        `Imported the ${format} as ${path}: ${pluralize(steps.commands, 'command', 'commands')}, ${pluralize(steps.by_hand, 'step', 'steps')} by hand.`,
      );
      if (system_file !== null) terminal.line(`Its hosts are places in ${system_file}.`);
      if (isTaken)
        terminal.line(
          `The system ${id} has a file there, which was not changed. So commands on other hosts are steps by hand.`,
        );
      if (summary.length > 0) terminal.line('\nNot carried over as it was:');
      for (const note of summary) terminal.line(`  ${note}`);
      const errors = findings.filter(({ severity }) => severity === 'error');
      for (const { line, message, fix } of errors)
        terminal.line(`${path}:${line}: ${terminal.paint('red', 'error')} ${message} ${fix}`);
      terminal.line(
        `\nNothing runs until you have reviewed each step: ${session.command(['runbook', 'review', path])}`,
      );
      return errors.length === 0 ? EXIT.good : EXIT.bad;
    });
}

export function runbookReviewCommand(): CliCommand {
  return new CliCommand('review')
    .description('read the imported steps of a runbook, and accept them one by one')
    .argument('<id>', 'its id, or the path of its file')
    .example('blackstart runbook review restore.runbook.md')
    .handle(async (session, id: string) => {
      const { terminal } = session;
      const { runbook, bytes } = session.reader().library.find(id);
      const steps = unreviewedSteps(runbook);
      const left = new Set(steps.map((step) => step.id));
      if (left.size > 0 && !terminal.interactive)
        throw new EngineError('waiting', 'A review needs a person at a terminal.', {
          hint: 'You can also read each step in your editor, and delete its line "unreviewed: true".',
        });
      let [{ text }, digest] = [decodeTextOrThrow(bytes, runbook.path), hash('sha256', bytes)];
      const questions = new Questions(session.io);
      if (left.size > 0) questions.print(text.split('\n', (runbook.steps[0]?.line ?? 1) - 1).join('\n'));
      try {
        for (const [index, step] of steps.entries()) {
          const reviewed = markReviewed(text, step.id);
          questions.print(`\n${reviewed.section}`);
          await questions.discardTypedLines();
          if (
            !/^\s*y(?:es)?\s*$/iu.test(
              await questions.line(`Accept step ${index + 1} of ${steps.length} as it is? [y/N] `),
            )
          )
            continue;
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
          ? `Every step is reviewed. Rehearse it: ${session.command(['run', runbook.path, '--mode', 'rehearsal'])}`
          : `Not accepted: ${[...left].join(', ')}. Correct or delete these steps in ${runbook.path}, then review again.`,
      );
      return left.size === 0 ? EXIT.good : EXIT.waiting;
    });
}
