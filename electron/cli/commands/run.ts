import { devNull } from 'node:os';
import { Option } from 'commander';
import type { Mode } from '../../contract/vocabulary.ts';
import type { DataFolder } from '../../engine/console/data-folder/open-data-folder.ts';
import { paramsOfScope, type StartRequest } from '../../engine/recovery/run/manager/start.ts';
import { runInTerminal, isInteractiveSession, paceAtTerminal } from '../run-in-terminal.ts';
import { askBeforeStart } from '../run-in-terminal/before-start.ts';
import type { Session } from '../session.ts';
import { CliCommand } from '../cli-command.ts';
import { appendParam } from '../option-values.ts';
import { readGivenParams } from '../given-params.ts';
import { requireTabletopAnswers } from '../../engine/recovery/run/manager/answers.ts';
import { isBlankYaml } from '../../engine/base/files/read-yaml.ts';

export interface RunOptions {
  mode: Mode;
  param?: Record<string, string>;
  outageAt?: string;
  declaredAt?: string;
  what?: string;
  operator?: string;
  dead?: string[];
  answers?: string;
  jsonLines?: boolean;
  acknowledgeUnsigned?: string;
  proceedNotReady?: string;
  incident?: string;
  despiteDependencies?: string;
  by?: string;
}

export function runCommand(): CliCommand {
  return new CliCommand('run')
    .description('start a runbook: a live recovery, a rehearsal or a tabletop exercise')
    .argument('<runbook>', 'its id, or the path of its file')
    .addOption(
      new Option('--mode <mode>', 'live, rehearsal or tabletop')
        .choices(['live', 'rehearsal', 'tabletop'])
        .makeOptionMandatory(),
    )
    .option('--param <name=value>', 'set a parameter (repeatable)', appendParam)
    .option('--outage-at <time>', 'when the outage began; the recovery time counts from then')
    .option('--what <text>', 'what has happened, for the first page of the report')
    .option('--declared-at <time>', 'when the disaster was declared')
    .option('--operator <name>', 'name of the operator; must be enrolled for a live run')
    .option('--dead <name...>', 'services to simulate as down in this drill')
    .option('--answers <file>', 'YAML file with answers, so that nobody is asked')
    .option('--json-lines', 'print each event as one line of JSON, and the run at the end')
    .option(
      '--acknowledge-unsigned <reason>',
      'start although no trusted person has signed the runbook; the reason is recorded',
    )
    .option(
      '--proceed-not-ready <reason>',
      'start although not every readiness check has passed; the reason is recorded',
    )
    .option('--incident <id>', 'the incident that this run belongs to; the run takes its outage time')
    .option(
      '--despite-dependencies <reason>',
      'start although systems that this one depends on are not back yet; the reason is recorded',
    )
    .option('--by <name>', 'your name, if --operator is not given')
    .example('blackstart run ampora-total-loss --mode rehearsal --answers answers.yaml --json')
    .handle(async (session, id: string, options: RunOptions) => {
      const { param, mode, incident } = options;
      const folder = await session.signing();
      const { runbook } = folder.library.find(id);
      warnOfOpenIncident(session, folder, runbook.front.id, mode, incident);
      const request: StartRequest = {
        id,
        mode,
        params: { ...param, ...readGivenParams(session, runbook, mode, paramsOfScope(param ?? {}, '')) },
        outage_at: options.outageAt,
        declared_at: options.declaredAt,
        what: options.what,
        operator: options.operator,
        acknowledge_unsigned: options.acknowledgeUnsigned,
        proceed_not_ready: options.proceedNotReady,
        dead: options.dead,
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
        return folder.runs.start(complete, paceAtTerminal(session, mode, runbook.front, options), answers);
      });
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
      `This run does not belong to the open incident ${open.id}, although ${runbook} is in it. To include a run, start it with --incident ${open.id}.`,
    );
}
