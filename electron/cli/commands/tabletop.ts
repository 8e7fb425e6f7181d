import { existsSync } from 'node:fs';
import { describeError, EngineError, fromEnvelope } from '../../contract/errors.ts';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import { AskedFact, GivenFacts } from '../../contract/scenario/facts.ts';
import { listUsedFacts } from '../../contract/scenario/fill-scenario.ts';
import { fillText } from '../../contract/scenario/fill-text.ts';
import { SCENARIO_SUFFIX } from '../../contract/scenario/scenario.ts';
import { createUnattendedTabletop, planTabletop } from '../../engine/features/plan-tabletop/start-tabletop.ts';
import { toPaperSource } from '../../engine/recovery/tabletop/scenario/scenario-exercise.ts';
import {
  findScenario,
  listScenarios,
  readScenarioFile,
  type ScenarioFile,
} from '../../engine/recovery/tabletop/scenario/scenario-files.ts';
import { writeReport } from '../../engine/reports/run-report/write-report.ts';
import { CliCommand, givenFlags } from '../cli-command.ts';
import { appendParam, parseChoice, parseValue } from '../option-values.ts';
import { printScenario } from '../print-scenario.ts';
import { runInTerminal } from '../run-in-terminal.ts';
import type { Session } from '../session.ts';
import { HANDOUT_OPTION, type PaperFiles, SHEET_OPTION, writePapers } from '../write-handouts.ts';
import { requireTabletopAnswers } from '../../engine/recovery/run/manager/answers.ts';
import { findSystem, listSystems } from '../../engine/data-folder/open/find-system.ts';
import { RUNBOOK_SUFFIX, runbooksIn } from '../../engine/runbooks/format/library.ts';
import { readRunParams, type RunOptions, withRunOptions } from '../run-options.ts';
import { startExercise } from '../start-exercise.ts';
import { chooseRunbook } from '../system-argument.ts';
import type { ActionItem } from '../../contract/after-action.ts';

const SCENARIO_ARGUMENT = ['<scenario>', 'scenario ID or path'] as const;
const FACT_OPTION = [
  '--fact <name=value>',
  `provide a fact that is not available on this laptop: ${AskedFact.options.join(', ')} (repeatable)`,
  appendParam,
] as const;

const RUNBOOK_OPTION = ['--runbook <name>', 'walk through this system or runbook during the scenario'] as const;

interface FactOptions {
  fact?: Record<string, string>;
  runbook?: string;
}

export function tabletopCommand(): CliCommand {
  return new CliCommand('tabletop')
    .description('run a tabletop exercise from a scenario or a runbook, and manage scenarios')
    .addCommand(runCommand(), { isDefault: true })
    .addCommand(listCommand())
    .addCommand(showCommand())
    .addCommand(copyCommand());
}

const isPath = (name: string): boolean => /[/\\.]/u.test(name);

function openScenario({ dataDir, path }: Session, named: string): ScenarioFile {
  return isPath(named) ? readScenarioFile(path(named)) : findScenario(dataDir, named);
}

async function findWalked(session: Session, { runbook: name }: FactOptions) {
  if (name === undefined) return undefined;
  const { library } = session.reader();
  const id = await chooseRunbook(session, library, name);
  return { id, runbook: library.find(id).runbook };
}

function readGivenFacts({ fact = {} }: FactOptions): GivenFacts {
  const given: GivenFacts = {};
  for (const [name, value] of Object.entries(fact))
    given[parseChoice(AskedFact, name, `--fact: "${name}" is not a supported fact.`)] = parseValue(
      GivenFacts.valueType,
      '--fact',
      value,
    );
  return given;
}

function listCommand(): CliCommand {
  return new CliCommand('list')
    .description('list built-in and custom scenarios')
    .example('blackstart tabletop list')
    .handle(({ terminal, dataDir }) => {
      const scenarios = listScenarios(dataDir).map(({ scenario, ...entry }) => ({
        ...entry,
        title: scenario === null ? null : fillText(scenario.title, {}),
        minutes: scenario?.minutes ?? null,
      }));
      terminal.document({ scenarios });
      const width = Math.max(...scenarios.map(({ id }) => id.length));
      for (const { id, source, path, title, minutes, error } of scenarios) {
        const about =
          error === null
            ? `${title ?? ''}, ${minutes ?? 0} min`
            : terminal.paint('red', `${path}:${error.at?.line ?? 1}: ${describeError(fromEnvelope(error))}`);
        terminal.line(`${id.padEnd(width)}  ${source.padEnd(6)}  ${about}`);
      }
      return scenarios.some(({ error }) => error !== null) ? EXIT.bad : EXIT.good;
    });
}

function showCommand(): CliCommand {
  return new CliCommand('show')
    .description('validate a scenario and preview it with facts from this laptop; no exercise is started')
    .argument(...SCENARIO_ARGUMENT)
    .option(...FACT_OPTION)
    .option(...RUNBOOK_OPTION)
    .option(...SHEET_OPTION)
    .option(...HANDOUT_OPTION)
    .example('blackstart tabletop show ransomware --fact insurer="Example Mutual"')
    .handle(async (session, named: string, options: FactOptions & PaperFiles) => {
      const { terminal, folderOptions } = session;
      const file = openScenario(session, named);
      const walked = await findWalked(session, options);
      const exercise = await planTabletop(
        folderOptions,
        file,
        {},
        { given: readGivenFacts(options), runbook: walked?.runbook },
      );
      const { facts } = exercise;
      const source = toPaperSource(exercise, []);
      const { plan, injects } = source;
      const unknown = listUsedFacts(file.scenario).filter((name) => facts[name] === undefined);
      const isOnPaper = (options.sheet ?? options.handout) !== undefined;
      const files = isOnPaper ? await writePapers(session, options, source) : {};
      terminal.document({ id: file.id, plan, injects, facts, unknown, ...files });
      if (!isOnPaper) printScenario(session, { plan, injects, unknown });
    });
}

function copyCommand(): CliCommand {
  return new CliCommand('copy')
    .description('export a scenario as Markdown for editing or sharing; your facts are not included')
    .argument(...SCENARIO_ARGUMENT)
    .argument('[file]', `output file (default: ID${SCENARIO_SUFFIX})`)
    .example('blackstart tabletop copy ransomware ours.scenario.md')
    .handle((session, named: string, target: string | undefined) => {
      const { id, text } = openScenario(session, named);
      const path = session.path(target ?? `${id}${SCENARIO_SUFFIX}`);
      if (existsSync(path))
        throw new EngineError('refused', `${path} already exists.`, { hint: 'Specify a different file name.' });
      writeReport(path, text);
      session.terminal.document({ id, path });
      session.terminal.line(`Wrote ${path}`);
      session.terminal.line(`To validate it after editing, run: ${session.command(['tabletop', 'show', path])}`);
    });
}

type ExerciseOptions = FactOptions & RunOptions & { facilitator?: string };

const SCENARIO_FLAGS = ['--fact', '--facilitator', '--runbook'];
const SHARED_FLAGS = ['--answers', '--json-lines'];

function runCommand(): CliCommand {
  const command = new CliCommand('run')
    .description(
      'record a tabletop exercise from an answers file; for a timed exercise, use the window (default command)',
    )
    .argument('<name>', 'scenario, system or runbook')
    .option(...FACT_OPTION)
    .option(...RUNBOOK_OPTION)
    .option('--facilitator <name>', 'name of the facilitator');
  return withRunOptions(command, 'tabletop')
    .note(
      'A scenario takes --answers, --fact, --facilitator and --runbook with --param. The other options are for a system or runbook.',
    )
    .example('blackstart tabletop ransomware --answers table.yaml --facilitator "Kim Lee"')
    .example('blackstart tabletop region-lost --runbook shop --answers table.yaml --facilitator "Kim Lee"')
    .handle(async (session, name: string, options: ExerciseOptions) => {
      const isScenario = namesScenario(session, name);
      const shared = options.runbook === undefined ? SHARED_FLAGS : [...SHARED_FLAGS, '--param'];
      const stray = givenFlags(command).find(
        (flag) => !shared.includes(flag) && SCENARIO_FLAGS.includes(flag) !== isScenario,
      );
      if (stray !== undefined)
        throw new EngineError('usage', `${stray} cannot be used with a ${isScenario ? 'scenario' : 'runbook'}.`, {
          hint: `Omit ${stray}.`,
        });
      const before = session.reader().improvementPlan().findings;
      const status = isScenario
        ? await runScenario(session, name, options)
        : await startExercise(session, name, 'tabletop', options);
      await printNewItems(session, before);
      return status;
    });
}

/** Shows the owners and dates, because an answers file may have left them to the defaults. */
async function printNewItems({ terminal, command, signing }: Session, before: readonly ActionItem[]): Promise<void> {
  const known = new Set(before.map(({ run }) => run));
  const items = (await signing()).actionItems.plan().findings.filter(({ run }) => run !== null && !known.has(run));
  if (items.length === 0) return;
  terminal.progress('Improvement plan:');
  for (const { id, title, owner, due } of items)
    terminal.progress(`  ${id}: ${title} (${owner ?? 'no owner'}, due ${due ?? 'unset'})`);
  const change = [
    'action-items',
    'change',
    'ID',
    '--owner',
    'NAME',
    '--due',
    'DATE',
    '--by',
    'NAME',
    '--reason',
    'TEXT',
  ];
  terminal.progress(`To change an item before you sign the report, run: ${command(change)}`);
}

/** A name that matches nothing also counts as a scenario, so the error lists the available ones. */
function namesScenario({ dataDir, reader }: Session, name: string): boolean {
  if (isPath(name)) return !name.endsWith(RUNBOOK_SUFFIX);
  if (listScenarios(dataDir).some(({ id }) => id === name)) return true;
  const entries = reader().library.list();
  const isRunbook = entries.some(
    (entry) => entry.id === name || runbooksIn(entry).some(({ front }) => front.id === name),
  );
  return !isRunbook && findSystem(listSystems(entries), name) === undefined;
}

async function runScenario(session: Session, name: string, options: ExerciseOptions): Promise<ExitStatus> {
  const file = openScenario(session, name);
  const { answers: answersFile } = options;
  if (answersFile === undefined)
    throw new EngineError('usage', 'Option --answers is required for a scenario.', {
      hint: 'Provide a YAML file with participants, scores, ratings and notes, or run the exercise in the window.',
    });
  const found = await findWalked(session, options);
  const walked = found && { id: found.id, params: readRunParams(session, found.runbook, 'tabletop', options) };
  const exercise = await planTabletop(session.folderOptions, file, options, {
    given: readGivenFacts(options),
    runbook: found?.runbook,
  });
  const folder = await session.signing();
  return runInTerminal(session, folder, options, (answers) => {
    requireTabletopAnswers(answers, answersFile);
    return createUnattendedTabletop(folder, exercise, walked, answers);
  });
}
