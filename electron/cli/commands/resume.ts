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
  verbose?: boolean;
  retry?: boolean;
  runbook?: 'old' | 'new';
}

export function resumeCommand(): CliCommand {
  return new CliCommand('resume')
    .description('resume a run that was interrupted, failed or is waiting for input')
    .runArgument()
    .option('--answers <file>', 'read answers from a YAML file instead of prompting')
    .option('--retry', 'retry failed and interrupted steps; always on in a rehearsal')
    .choiceOption(
      '--runbook <text>',
      'if the runbook has been edited: keep the old version, or use the new one for steps that have not run',
      ['old', 'new'],
    )
    .option('--operator <name>', 'operator who resumes the run')
    .option('--json-lines', 'stream events as JSON lines, followed by a run summary')
    .option('--verbose', 'show every command and its output')
    .example('blackstart resume last --retry')
    .handle(async (session, run: string, options: Options) => {
      const folder = await session.signing();
      const { mode, operator, finished, plan } = folder.runs.stateOf(run);
      const named = options.operator ?? operator?.id;
      const who =
        isInteractiveSession(session) && mode === 'live' && finished === null && named !== undefined
          ? await askResumingOperator(session, folder, named)
          : { operator: options.operator };
      const runbook = finished === null ? await chooseRunbookVersion(session, folder, run, options.runbook) : undefined;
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
async function chooseRunbookVersion(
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
    ['changed, but already done', edited.done],
  ] as const;
  terminal.progress(
    `The runbook was edited after this run started.${edited.problem === null ? '' : ` The new version cannot be applied: ${edited.problem}`}`,
  );
  for (const [what, paths] of steps) if (paths.length > 0) terminal.progress(`  ${what}: ${paths.join(', ')}`);
  if (edited.problem !== null || !isInteractiveSession(session)) {
    terminal.progress(
      `Continuing with the old version.${edited.problem === null ? ' To use the new version for steps that have not run, add --runbook new.' : ''}`,
    );
    return 'old';
  }
  const said = await new Questions(session.io).line('Use the new version for steps that have not run? [y/N] ');
  return /^y(?:es)?$/iu.test(said.trim()) ? 'new' : 'old';
}
