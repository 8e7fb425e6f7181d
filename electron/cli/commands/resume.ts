import type { DataFolder } from '../../engine/console/data-folder/open-data-folder.ts';
import { runInTerminal, isInteractiveSession, paceAtTerminal } from '../run-in-terminal.ts';
import { askResumingOperator } from '../run-in-terminal/before-start.ts';
import { Questions } from '../run-in-terminal/questions.ts';
import type { Session } from '../session.ts';
import { CliCommand } from '../cli-command.ts';

interface Options {
  answers?: string;
  operator?: string;
  jsonLines?: boolean;
  retry?: boolean;
  runbook?: 'old' | 'new';
}

export function resumeCommand(): CliCommand {
  return new CliCommand('resume')
    .description('continue a run that was interrupted, failed, or waits for a person')
    .runArgument()
    .option('--answers <file>', 'YAML file with answers, so that nobody is asked')
    .option('--retry', 'try failed and interrupted steps again; a rehearsal always does this')
    .choiceOption(
      '--runbook <text>',
      'if the runbook was edited since: keep the old text, or use the new text for the steps that have not run',
      ['old', 'new'],
    )
    .option('--operator <name>', 'name of the operator who continues the run')
    .option('--json-lines', 'print each event as one line of JSON, and the run at the end')
    .example('blackstart resume last --retry')
    .handle(async (session, run: string, options: Options) => {
      const folder = await session.signing();
      const { mode, operator, finished, plan } = folder.runs.stateOf(run);
      const named = options.operator ?? operator?.id;
      const who =
        isInteractiveSession(session) && mode === 'live' && finished === null && named !== undefined
          ? await askResumingOperator(session, folder, named)
          : { operator: options.operator };
      const runbook = finished === null ? await chooseText(session, folder, run, options.runbook) : undefined;
      const isTriedAgain = options.retry === true || (mode === 'rehearsal' && !isInteractiveSession(session));
      return runInTerminal(
        session,
        folder,
        { ...options, retry: isTriedAgain ? (options.operator ?? operator?.name ?? 'unattended') : undefined },
        async (answers) =>
          folder.runs.resume(run, {
            ...who,
            pace: paceAtTerminal(session, mode, plan.snapshot.root.runbook.front, options),
            answers,
            runbook,
          }),
      );
    });
}

/** Reports any edits to the runbook and prompts for the version to use. Without a terminal, the old version is kept. */
async function chooseText(
  session: Session,
  { runs }: DataFolder,
  run: string,
  wanted: Options['runbook'],
): Promise<'old' | 'new' | undefined> {
  const { edited } = runs.view(run);
  if (edited === undefined || wanted !== undefined) return wanted;
  const { terminal } = session;
  const steps = [
    ['changed', edited.changed],
    ['new', edited.added],
    ['removed', edited.removed],
    ['changed, but done already', edited.done],
  ] as const;
  terminal.progress(
    `The runbook was edited after this run began.${edited.problem === null ? '' : ` The new text cannot be used: ${edited.problem}`}`,
  );
  for (const [what, paths] of steps) if (paths.length > 0) terminal.progress(`  ${what}: ${paths.join(', ')}`);
  if (edited.problem !== null || !isInteractiveSession(session)) {
    terminal.progress(
      `The run continues with the old text.${edited.problem === null ? ' To use the new text for the steps that have not run, add --runbook new.' : ''}`,
    );
    return 'old';
  }
  const said = await new Questions(session.io).line(
    'Use the new text for the steps that have not run? Type yes, or Enter for the old text: ',
  );
  return /^y(?:es)?$/iu.test(said.trim()) ? 'new' : 'old';
}
