import { devNull } from 'node:os';
import { Option } from 'commander';
import type { Mode } from '../../contract/vocabulary.ts';
import type { DataFolder } from '../../engine/console/data-folder/open-data-folder.ts';
import { paramsOfScope, type StartRequest } from '../../engine/recovery/run/manager/start.ts';
import { runInTerminal, isInteractiveSession, paceAtTerminal } from '../run-in-terminal.ts';
import { askBeforeStart } from '../run-in-terminal/before-start.ts';
import type { Session } from '../session.ts';
import { CliCommand } from '../cli-command.ts';
import { appendParam, TIME_OPTION } from '../option-values.ts';
import { readGivenParams, readTimeParam } from '../given-params.ts';
import { requireTabletopAnswers } from '../../engine/recovery/run/manager/answers.ts';
import { isBlankYaml } from '../../engine/base/files/read-yaml.ts';
import type { ExitStatus } from '../../contract/exit-codes.ts';
import { prefersRebuild, readRebuildParams, type RebuildOptions } from '../rebuild-options.ts';
import { chooseRunbook, SYSTEM_OR_RUNBOOK } from '../system-argument.ts';

export interface RunOptions extends RebuildOptions {
  param?: Record<string, string>;
  time?: string;
  incidentStart?: string;
  declaredAt?: string;
  description?: string;
  operator?: string;
  simulateDown?: string[];
  answers?: string;
  jsonLines?: boolean;
  verbose?: boolean;
  acknowledgeUnsigned?: string;
  proceedNotReady?: string;
  incident?: string;
  despiteDependencies?: string;
  by?: string;
}

const ALL_MODES: readonly Mode[] = ['live', 'rehearsal', 'tabletop'];

export function recoverCommand(): CliCommand {
  return withRunOptions(new CliCommand('recover'), ['live'])
    .description('start a live recovery, which changes the real targets')
    .argument(...SYSTEM_OR_RUNBOOK)
    .example('blackstart recover shop --incident-start "20 min ago"')
    .example('blackstart recover shop --to ssh://root@new.example.com')
    .handle((session, name: string, options: RunOptions) => startRun(session, name, 'live', options));
}

export function rehearseCommand(): CliCommand {
  return withRunOptions(new CliCommand('rehearse'), ['rehearsal'])
    .description('rehearse a recovery in a sandbox, and measure the recovery time')
    .argument(...SYSTEM_OR_RUNBOOK)
    .example('blackstart rehearse shop')
    .handle((session, name: string, options: RunOptions) => startRun(session, name, 'rehearsal', options));
}

export function runCommand(): CliCommand {
  const command = new CliCommand('run')
    .description('start a run in any mode; the same as "recover", "rehearse" or "tabletop"')
    .argument(...SYSTEM_OR_RUNBOOK)
    .addOption(
      new Option('--mode <mode>', 'run mode: live, rehearsal or tabletop').choices(ALL_MODES).makeOptionMandatory(),
    );
  return withRunOptions(command, ALL_MODES)
    .example('blackstart rehearse shop --answers answers.yaml --json')
    .handle((session, name: string, options: RunOptions & { mode: Mode }) =>
      startRun(session, name, options.mode, options),
    );
}

/** Adds the options that apply to at least one of the modes. */
export function withRunOptions(command: CliCommand, modes: readonly Mode[]): CliCommand {
  command
    .option('--param <name=value>', 'set a parameter (repeatable)', appendParam)
    .option('--incident-start <time>', 'incident start time, from which recovery time is measured')
    .option('--description <text>', 'incident description for the first page of the report')
    .option('--declared-at <time>', 'time the disaster was declared')
    .option('--operator <name>', 'operator name; must be enrolled for a live run');
  if (modes.includes('live'))
    command
      .option('--to <address>', 'rebuild the system on ssh://USER@HOST[:PORT] or kubernetes://CONTEXT/NAMESPACE')
      .option('--registry <address>', "push a cluster's images to HOST[:PORT][/PREFIX], or http://… for plain HTTP")
      .option('--kubeconfig <file>', 'kubeconfig of the new cluster (default: the one in the system file)');
  if (modes.some((mode) => mode !== 'tabletop'))
    command
      .option(...TIME_OPTION)
      .option('--snapshot <id>', 'rebuild from this snapshot, or "latest" (default: the one for the restore point)')
      .option('--verbose', 'show every command and its output');
  if (modes.some((mode) => mode !== 'live'))
    command.option('--simulate-down <name...>', 'services to simulate as down in this exercise');
  return command
    .option('--answers <file>', 'read answers from a YAML file instead of prompting')
    .option('--json-lines', 'stream events as JSON lines, followed by a run summary')
    .option(
      '--acknowledge-unsigned <reason>',
      'start even if the runbook has no trusted signature; the reason is recorded',
    )
    .option(
      '--proceed-not-ready <reason>',
      'start even if some readiness checks have not passed; the reason is recorded',
    )
    .option('--incident <id>', 'attach the run to this incident and use its start time')
    .option(
      '--despite-dependencies <reason>',
      'start even if systems this one depends on are not recovered yet; the reason is recorded',
    )
    .option('--by <name>', 'your name, if --operator is not set');
}

export async function startRun(session: Session, name: string, mode: Mode, options: RunOptions): Promise<ExitStatus> {
  const { param, incident } = options;
  const folder = await session.signing();
  const id = await chooseRunbook(session, folder.library, name, prefersRebuild(mode, options));
  const { runbook } = folder.library.find(id);
  warnOfOpenIncident(session, folder, runbook.front.id, mode, incident);
  const request: StartRequest = {
    id,
    mode,
    params: {
      ...param,
      ...readGivenParams(session, runbook, mode, paramsOfScope(param ?? {}, '')),
      ...readTimeParam(runbook, mode, options.time),
      ...readRebuildParams(runbook, mode, options),
    },
    outage_at: options.incidentStart,
    declared_at: options.declaredAt,
    what: options.description,
    operator: options.operator,
    acknowledge_unsigned: options.acknowledgeUnsigned,
    proceed_not_ready: options.proceedNotReady,
    dead: options.simulateDown,
    incident,
    despite_dependencies: options.despiteDependencies,
    by: options.by,
  };
  const isAsked = isInteractiveSession(session) && mode !== 'tabletop';
  const isScripted = options.answers !== undefined || options.jsonLines === true;
  const complete = isAsked ? await askBeforeStart(session, folder, request, { isScripted }) : request;
  return runInTerminal(session, folder, options, async (answers, text) => {
    // Scripts pass `{}` or the null device to state explicitly that there are no answers.
    if (mode === 'tabletop' && options.answers !== undefined && options.answers !== devNull && isBlankYaml(text))
      requireTabletopAnswers(answers, options.answers);
    const live = await folder.runs.start(complete, paceAtTerminal(session, mode, runbook.front, options), answers);
    for (const { newer_match, suspect } of live.runState.chosenCopies.values())
      for (const warning of [suspect, newer_match]) if (warning !== undefined) session.terminal.progress(warning);
    return live;
  });
}

/**
 * A live run joins its incident automatically. A rehearsal does not, and leaving it out of an open incident is usually
 * a mistake.
 */
function warnOfOpenIncident(
  { terminal }: Session,
  { incidents }: DataFolder,
  runbook: string,
  mode: Mode,
  named: string | undefined,
): void {
  const open = incidents
    .list()
    .find(
      (one) => one.state === 'open' && one.mode === mode && one.members.some((member) => member.runbook === runbook),
    );
  if (named === undefined && open !== undefined && mode !== 'live')
    terminal.progress(
      `${runbook} is part of open incident ${open.id}, but this run is not attached to it. To attach a run, start it with --incident ${open.id}.`,
    );
}
