import type { ExitStatus } from '../../contract/exit-codes.ts';
import type { IncidentView } from '../../contract/incident-view.ts';
import type { RunView } from '../../contract/run.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import { runInTerminal, paceAtTerminal } from '../run-in-terminal.ts';
import { printCommand } from '../how-to-resume.ts';
import { askResumingOperator } from '../recover/ask-operator.ts';
import { conductInTerminal } from '../recover/conduct-in-terminal.ts';
import { readSystemAnswers } from '../recover/system-answers.ts';
import { Questions } from '../run-in-terminal/questions.ts';
import type { Session } from '../session.ts';
import { CliCommand } from '../cli-command.ts';
import { isInteractiveSession } from '../terminal.ts';
import { rehearseWithDependencies } from '../rehearse-together.ts';
import { abortUnfinished } from '../../engine/features/rehearsal/conduct-rehearsal.ts';
import { findIncident } from '../../engine/recovery/incident/incidents.ts';
import { isJointRehearsal } from '../../engine/recovery/incident/read-incidents.ts';
import type { RunbookSnapshot } from '../../contract/run/snapshot.ts';
import { EngineError } from '../../contract/errors.ts';
import { impliedRepeats, optionalRepeats, proposedRepeats } from '../../contract/run/repeated-steps.ts';
import { normaliseValue } from '../../engine/recovery/run/manager/change-in-run.ts';
import type { LiveRun } from '../../engine/recovery/run/manager/live-run.ts';
import { appendParam } from '../option-values.ts';
import { askYesOrNo } from '../run-in-terminal/terminal-prompt.ts';
import { requireResumable } from '../../engine/recovery/run/state/plan-version.ts';
import { CORRECT_DNS, listRunsToAsk } from '../../contract/dns-correction.ts';

interface Options {
  answers?: string;
  operator?: string | undefined;
  jsonLines?: boolean;
  verbose?: boolean;
  retry?: boolean;
  param?: Record<string, string>;
  runbook?: 'old' | 'new';
}

export function resumeCommand(): CliCommand {
  return new CliCommand('resume')
    .description('resume a run or incident that was interrupted, failed or is waiting for input')
    .argument('<run>', 'run ID, ID prefix, incident ID, or "last"')
    .option('--answers <file>', 'read answers from a YAML file instead of prompting')
    .option('--retry', 'retry failed and interrupted steps; always on in a rehearsal')
    .option('--param <name=value>', 'change a parameter of a live run (repeatable)', appendParam)
    .choiceOption(
      '--runbook <text>',
      'if the runbook has been edited: keep the old version, or use the new one for steps that have not run',
      ['old', 'new'],
    )
    .option('--operator <name>', 'operator who resumes the run')
    .option('--json-lines', 'stream events as JSON lines, followed by a run summary')
    .option('--verbose', 'show every command and its output')
    .example('blackstart resume last --retry')
    .handle(async (session, name: string, options: Options) => {
      const folder = await session.signing();
      const incident = findIncidentToResume(folder, name);
      if (incident !== undefined && Object.keys(options.param ?? {}).some((param) => param !== CORRECT_DNS))
        throw new EngineError('usage', '--param changes one run, and this is an incident with several.', {
          hint: "Resume that system's run by its ID, then resume the incident.",
        });
      if (incident !== undefined) return resumeIncident(session, folder, incident, options);
      const run = findRunToResume(session, folder, name);
      const { mode, operator, finished, plan, created } = folder.runs.stateOf(run);
      if (mode !== 'live' && options.param !== undefined)
        throw new EngineError('usage', '--param only changes a live run.', {
          hint: 'Start a new run with that parameter.',
        });
      if (finished === null && (created.rehearsed_with ?? []).length > 0)
        return rehearseAgain(session, folder, run, options);
      requireResumable(folder.runs.stateOf(run));
      warnOfOtherSystems(session, folder, created.incident?.id);
      const named = options.operator ?? operator?.id;
      const who =
        isInteractiveSession(session) && mode === 'live' && finished === null && named !== undefined
          ? await askResumingOperator(session, folder, named)
          : { operator: options.operator };
      const runbook =
        finished === null ? await chooseRunbookVersion(session, folder, [run], options.runbook) : undefined;
      const isTriedAgain = options.retry === true || (mode === 'rehearsal' && !isInteractiveSession(session));
      return runInTerminal(
        session,
        folder,
        { ...options, retry: isTriedAgain ? (options.operator ?? operator?.name ?? 'unattended') : undefined },
        (answers) => {
          const pace = paceAtTerminal(session, mode, plan.snapshot.root.runbook.front, options);
          const prepare = (live: LiveRun) => changeParams(session, folder, live, options.param);
          return folder.runs.resume(run, { ...who, pace, answers, runbook }, prepare);
        },
      );
    });
}

/** Repeats the steps that the prompts would propose. */
async function changeParams(
  { terminal }: Session,
  { runs }: DataFolder,
  live: LiveRun,
  params: Options['param'] = {},
): Promise<void> {
  const reason = 'Set with resume --param';
  const changes = Object.entries(params).map(([name, text]) => ({ name, value: normaliseValue(live, name, text) }));
  for (const change of changes) {
    const view = live.view();
    const current = view.values.find(({ name }) => name === change.name);
    // The command may be repeated after another failure, and the health check address follows a changed host.
    if (current === undefined || current.value === change.value) continue;
    const repeat = proposedRepeats(view, current);
    await runs.executeCommand(live.id, { do: 'change', ...change, reason, step: null, repeat });
    for (const { id, number, title } of optionalRepeats(view, current))
      terminal.progress(
        `Step ${number} (${title}) used the old value, and is ${repeat.includes(id) ? '' : 'not '}repeated.`,
      );
    for (const { number, title } of impliedRepeats(view, current, repeat))
      terminal.progress(`Step ${number} (${title}) will be repeated.`);
  }
}

/** A resumed rebuild starts on an empty host anyway, and this one also needs its dependencies there. */
async function rehearseAgain(session: Session, folder: DataFolder, run: string, options: Options): Promise<ExitStatus> {
  const { id, created, plan } = folder.runs.stateOf(run);
  const incident = created.incident && findIncident(folder.journal, created.incident.id);
  const { path = created.runbook.id, params = chosenParams(plan.snapshot.root) } =
    incident?.plans.get(created.runbook.id) ?? {};
  const joined = incident?.closed === null && !isJointRehearsal(incident) ? created.incident : undefined;
  const joining = { incident: joined?.id, by: joined?.despite?.by, despite_dependencies: joined?.despite?.reason };
  const operator = options.operator ?? created.operator?.name;
  session.terminal.progress(`The hosts of run ${id} were removed, so the rehearsal starts again as a new run.`);
  await abortUnfinished(folder, [id], operator ?? 'Blackstart');
  const request = { ...joining, id: path, mode: 'rehearsal', params, operator } as const;
  return rehearseWithDependencies(session, folder, request, { ...options, simulateDown: created.dead ?? [] });
}

/** Leaves out the defaults, and the values that a rehearsal sets by itself. */
function chosenParams({ runbook, params }: RunbookSnapshot): Record<string, string> {
  const chosen = Object.entries(params).filter(([name, value]) => {
    const spec = runbook.front.params?.[name];
    return spec?.rehearsal === undefined && value !== spec?.default;
  });
  return Object.fromEntries(chosen);
}

/** `last` stands for an unfinished live recovery of several systems, if there is one. */
function findIncidentToResume({ incidents }: DataFolder, name: string): IncidentView | undefined {
  return incidents.list().find(({ id, mode, state, is_joint, members, total }) => {
    const isUnfinished = total.recovered < total.of || members.some(({ run }) => run?.finished_at === null);
    const isMeant = name === 'last' ? is_joint === true && isUnfinished : name === id;
    return isMeant && mode === 'live' && state === 'open';
  });
}

/** `last` stands for the latest run that has not ended, because no other run can be resumed. */
function findRunToResume({ terminal }: Session, { runs }: DataFolder, name: string): string {
  if (name !== 'last' || runs.stateOf(name).finished === null) return name;
  const open = runs.summaries().find(({ finished_at }) => finished_at === null);
  if (open === undefined) return name;
  terminal.progress(`The latest run has ended. Resuming the unfinished run ${open.id} (${open.mode}): ${open.title}`);
  return open.id;
}

/** Resuming one run starts none of the systems that wait for it. */
function warnOfOtherSystems(session: Session, { incidents }: DataFolder, id: string | undefined): void {
  const incident = id === undefined ? undefined : incidents.show(id);
  if (incident?.is_joint === true && incident.state === 'open' && incident.total.of - incident.total.recovered > 1)
    printCommand(session, 'This resumes only one system of its incident. For the others, run:', [
      'resume',
      incident.id,
    ]);
}

export async function resumeIncident(
  session: Session,
  folder: DataFolder,
  { id, operator, members }: IncidentView,
  options: Options,
): Promise<ExitStatus> {
  const open = members.flatMap(({ run }) => (run?.finished_at === null ? [run.id] : []));
  for (const run of open) requireResumable(folder.runs.stateOf(run));
  const systems = members.map(({ system }) => system);
  const { answersOf } = readSystemAnswers(session, options.answers, systems);
  const named = options.operator ?? operator?.id;
  const who = isInteractiveSession(session) ? await askResumingOperator(session, folder, named) : { operator: named };
  const retry = options.retry === true ? (options.operator ?? operator?.name ?? 'unattended') : undefined;
  const runbook = await chooseRunbookVersion(session, folder, open, options.runbook);
  const prepare = async (live: LiveRun): Promise<void> => {
    if (listRunsToAsk([live.view()]).length > 0) await changeParams(session, folder, live, options.param);
  };
  return conductInTerminal(session, folder, { ...options, retry, namesSystems: true, answersOf }, (conductor) =>
    conductor.resume({ id, ...who, runbook }, prepare),
  );
}

/** Reports any edits to the runbooks and prompts for the version to use. Without a terminal, the old version is kept. */
async function chooseRunbookVersion(
  session: Session,
  { runs }: DataFolder,
  ids: readonly string[],
  wanted: Options['runbook'],
): Promise<'old' | 'new' | undefined> {
  const edits = ids
    .map((id) => runs.view(id))
    .flatMap(({ runbook, edited }) => (edited === undefined ? [] : [{ runbook, edited }]));
  if (edits.length === 0 || wanted !== undefined) return wanted;
  const { terminal } = session;
  for (const { runbook, edited } of edits) for (const line of describeEdit(runbook.id, edited)) terminal.progress(line);
  const isUsable = edits.every(({ edited }) => edited.problem === null);
  if (!isUsable || !isInteractiveSession(session)) {
    terminal.progress(
      `Continuing with the old version.${isUsable ? ' To use the new version for steps that have not run, add --runbook new.' : ''}`,
    );
    return 'old';
  }
  const questions = new Questions(session.io);
  return (await askYesOrNo({ questions }, 'Use the new version for steps that have not run?')) ? 'new' : 'old';
}

function describeEdit(id: string, edited: NonNullable<RunView['edited']>): string[] {
  const steps = [
    ['changed', edited.changed],
    ['new', edited.added],
    ['removed', edited.removed],
    ['changed, but already done', edited.done],
  ] as const;
  return [
    `The runbook ${id} was edited after its run started.${edited.problem === null ? '' : ` The new version cannot be applied: ${edited.problem}`}`,
    ...steps.flatMap(([what, paths]) => (paths.length === 0 ? [] : [`  ${what}: ${paths.join(', ')}`])),
  ];
}
