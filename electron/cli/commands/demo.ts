import { join } from 'node:path';
import type { Command } from 'commander';
import {
  DEMO_CARD,
  DEMO_MISTAKE,
  DEMO_OPERATOR,
  DEMO_ID,
  demoIdOf,
  Example,
  BREAKS,
  type ExampleDemo,
} from '../../contract/demo.ts';
import { EngineError } from '../../contract/errors.ts';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import { Prerequisite } from '../../contract/prerequisites.ts';
import { type DataFolder, openDataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import { runReadinessChecks } from '../../engine/data-folder/open/run-readiness-checks.ts';
import { DEMO_ENVIRONMENT, demoFolderOptions, prepareDemo, openDemo } from '../../engine/features/demo/open-demo.ts';
import { exportReport } from '../../engine/features/after-incident/export-report.ts';
import { type Answers, parseAnswers } from '../../engine/recovery/run/manager/answers.ts';
import { CliCommand } from '../cli-command.ts';
import { printCommand } from '../how-to-resume.ts';
import { parseChoice } from '../option-values.ts';
import { runInTerminal } from '../run-in-terminal.ts';
import { Questions, requireAnswer } from '../run-in-terminal/questions.ts';
import type { Session } from '../session.ts';
import { isInteractiveSession } from '../terminal.ts';
import { systemName } from '../../contract/wording.ts';
import { openExample, setBroken } from '../../engine/features/demo/examples/example-demo.ts';
import { printPrerequisites } from '../print-systems.ts';
import { chooseFrom } from '../run-in-terminal/choose-from.ts';
import { Use } from '../../contract/uses.ts';
import { printUses } from '../print-uses.ts';

interface Options {
  fresh?: boolean;
  jsonLines?: boolean;
  verbose?: boolean;
  break?: Prerequisite;
}

interface DemoRequest extends Options {
  /** Without an example, it runs the practice runbook. */
  example?: Example | undefined;
  isInteractive: boolean;
}

export function demoCommand(): CliCommand {
  return withDemoOptions(new CliCommand('demo'))
    .description('back up, destroy and rebuild a sample web shop in 2 minutes, or try an example on sample data')
    .argument('[example]', `example to try: ${Example.options.join(', ')}`)
    .choiceOption(
      '--break <what>',
      'first break this prerequisite of the example, show the failure and repair it',
      Prerequisite.options,
    )
    .addCommand(demoPrepareCommand())
    .example('blackstart demo kravn --break keys')
    .handle(async (session, name: string | undefined, options: Options) => {
      const example =
        name === undefined ? undefined : parseChoice(Example, name.toLowerCase(), `Unknown example "${name}".`);
      if (example === undefined && options.break !== undefined)
        throw new EngineError('usage', '--break requires the name of an example.', {
          hint: `For example, run: blackstart demo kravn --break ${options.break}`,
        });
      const isInteractive = isInteractiveSession(session) && options.jsonLines !== true;
      // Windows has no shell for the shop's restore step.
      if (example === undefined && process.platform !== 'win32') return showShop(session, options, isInteractive);
      return runDemo(session, { ...options, example, isInteractive });
    });
}

export function exercisesFirstCommand(): CliCommand {
  return withDemoOptions(new CliCommand('first'))
    .description('practise a recovery with an approval and a failed step')
    .option('--by-hand', 'fail instead of running unattended if there is no terminal')
    .example('blackstart exercises first')
    .handle(async (session, { byHand = false, ...options }: Options & { byHand?: boolean }) => {
      if (byHand && !isInteractiveSession(session))
        throw new EngineError('usage', '--by-hand requires an interactive terminal.', {
          hint: 'Run the command in a terminal without --json, or omit --by-hand.',
        });
      const isInteractive = byHand || (isInteractiveSession(session) && options.jsonLines !== true);
      return runDemo(session, { ...options, isInteractive });
    });
}

function withDemoOptions(command: CliCommand): CliCommand {
  return command
    .option('--fresh', 'recreate the sample data')
    .option('--verbose', 'show every check, command and command output')
    .option('--json-lines', 'run unattended, and stream events as JSON lines followed by a run summary');
}

async function showShop(session: Session, options: Options, isInteractive: boolean): Promise<ExitStatus> {
  const { jsonLines = false, verbose = false } = options;
  const { runShopDemo } = await import('../shop-demo.ts');
  const folder = openDataFolder(demoFolderOptions(session.folderOptions));
  try {
    const status = await runShopDemo(session, folder, {
      isInteractive,
      startAgain: ['demo'],
      jsonLines,
      isBrief: !verbose,
      verbose,
    });
    if (status === EXIT.good && !session.terminal.json && !jsonLines) printNextSteps(session);
    return status;
  } finally {
    await folder.close();
  }
}

async function runDemo(session: Session, request: DemoRequest): Promise<ExitStatus> {
  const { terminal } = session;
  const { example, isInteractive, jsonLines = false, verbose: isVerbose = false } = request;
  if (!isInteractive)
    terminal.progress('Running the demo unattended. The answers are scripted, and no step fails on purpose.');
  else if (example === undefined) await showOpeningCard(session);
  terminal.progress('Preparing the sample data…');
  const folder = openDataFolder(demoFolderOptions(session.folderOptions));
  try {
    if (example === undefined) await prepareShop(session, folder, request);
    else await introduceExample(session, folder, { ...request, example });
    const id = example === undefined ? DEMO_ID : demoIdOf(example);
    const status = await runInTerminal(
      { ...session, io: { ...session.io, env: { ...session.io.env, ...DEMO_ENVIRONMENT } } },
      folder,
      {
        startAgain: [...(example === undefined ? ['exercises', 'first'] : ['demo', example]), '--fresh'],
        jsonLines,
        isBrief: !isVerbose,
        verbose: isVerbose,
        ...(isInteractive ? {} : { scripted: scriptedAnswers(session, id) }),
      },
      async () =>
        folder.runs.start(
          {
            id,
            mode: 'rehearsal',
            params: isInteractive && id === DEMO_ID ? DEMO_MISTAKE : {},
            operator: DEMO_OPERATOR.id,
          },
          isInteractive ? 'step' : 'auto',
        ),
    );
    const report = join(folder.dataDir, `${example ?? DEMO_ID}-report.html`);
    await exportReport(folder, { run: 'last', format: 'html', path: report });
    terminal.progress(`Report: ${report}`);
    if (status === EXIT.good && !terminal.json && !jsonLines) printNextSteps(session);
    return status;
  } finally {
    await folder.close();
  }
}

/** Nothing is created until the user presses Enter. */
async function showOpeningCard({ io, terminal }: Session): Promise<void> {
  const questions = new Questions(io);
  questions.say(terminal.paint('bold', DEMO_CARD.title));
  for (const { label, text } of DEMO_CARD.facts) questions.say(`  ${terminal.paint('bold', `${label}:`)} ${text}`);
  questions.say('');
  await requireAnswer(questions.line('Press Enter to start the demo (Ctrl-C to cancel): '));
}

function scriptedAnswers(session: Session, id: string): Answers {
  if (id !== DEMO_ID) return {};
  const file = join(session.installation.runbooks, DEMO_ID, 'answers.yaml');
  return parseAnswers(session.readText(file), file);
}

async function prepareShop(
  { terminal }: Session,
  folder: DataFolder,
  { fresh, verbose = false }: DemoRequest,
): Promise<void> {
  await prepareDemo(folder, fresh);
  const { checks, state } = await runReadinessChecks(folder, folder.library.find(DEMO_ID).runbook);
  for (const { outcome, title, summary } of checks)
    if (verbose || outcome !== 'pass') terminal.progress(`  ${outcome === 'pass' ? '✓' : '✕'} ${title}: ${summary}`);
  terminal.progress(`Readiness: ${state.toLowerCase().replaceAll('_', ' ')}`);
}

function printNextSteps(session: Session): void {
  const { terminal, command } = session;
  terminal.progress('', 'Next, start with any of these.');
  // Standard output is reserved for the result of the run.
  printUses({ terminal: { ...terminal, line: terminal.progress }, command }, Use.options);
  printCommand(session, `\nOr try an example (${Example.options.join(', ')}):`, ['demo', 'kravn']);
}

interface ExampleRequest {
  example: Example;
  isInteractive: boolean;
  fresh?: boolean | undefined;
  break?: Prerequisite | undefined;
}

/** The first half of `demo NAME`: shows the prerequisites, and lets the user break and repair them. */
async function introduceExample(session: Session, folder: DataFolder, request: ExampleRequest): Promise<void> {
  const { terminal } = session;
  const { example, isInteractive } = request;
  const questions = new Questions(session.io);
  // Standard output is reserved for the result of the run.
  const show = (heading: string, { prerequisites }: ExampleDemo): void => {
    terminal.progress('', heading);
    printPrerequisites({ ...terminal, line: terminal.progress }, prerequisites);
  };
  const opened = await openExample(folder, example, request.fresh);
  terminal.progress('', terminal.paint('bold', `${systemName(example)}: ${opened.title}`));
  const facts = [{ label: 'Situation', text: opened.scenario }, ...opened.facts];
  for (const { label, text } of facts) terminal.progress(`  ${terminal.paint('bold', `${label}:`)} ${text}`);
  show('Prerequisites:', opened);
  const askNext = async (): Promise<Prerequisite | undefined> =>
    isInteractive ? askWhatToBreak(questions) : undefined;
  for (let next = request.break ?? (await askNext()); next !== undefined; next = await askNext()) {
    show(`${BREAKS[next]}:`, await setBroken(folder, example, next, true));
    if (isInteractive) await requireAnswer(questions.line('Press Enter to repair it: '));
    show('After the repair:', await setBroken(folder, example, next, false));
  }
  terminal.progress('');
}

async function askWhatToBreak(questions: Questions): Promise<Prerequisite | undefined> {
  const choices = Prerequisite.options.map((id) => ({ id, name: BREAKS[id] }));
  questions.say('\nYou can break a prerequisite to see its check fail:');
  const prompt = 'Type a number, or press Enter to start the recovery: ';
  return (await requireAnswer(chooseFrom({ questions, empty: null }, choices, prompt)))?.id;
}

function demoPrepareCommand(): CliCommand {
  return new CliCommand('prepare')
    .description('create the sample data of the practice run (exercises first) without running it')
    .option('--fresh', 'recreate the sample data')
    .example('blackstart demo prepare --fresh')
    .handle(async ({ terminal, folderOptions }, _options: unknown, command: Command) => {
      // `demo` also has --fresh, and commander assigns an option to the parent command first.
      const { folder, made } = await openDemo(folderOptions, command.optsWithGlobals<{ fresh?: boolean }>().fresh);
      await folder.close();
      terminal.document({ made, data_dir: folder.dataDir });
      terminal.line(`${made ? 'Created' : 'Already exists'}: ${folder.dataDir}`);
    });
}
