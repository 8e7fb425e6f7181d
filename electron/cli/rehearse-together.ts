/** Rehearses several systems, or one with its dependencies. */
import { isDeepStrictEqual } from 'node:util';
import { EngineError } from '../contract/errors.ts';
import { EXIT, type ExitStatus } from '../contract/exit-codes.ts';
import { judgeRun } from '../contract/run/outcome.ts';
import type { Runbook } from '../contract/runbook.ts';
import type { SystemRehearsal } from '../contract/system-rehearsal.ts';
import { formatRecoveryTime, recoveryTimeOf } from '../contract/recovery-time.ts';
import { describeComparisons } from '../contract/comparison-view.ts';
import { isOpenDifference } from '../contract/production-comparison.ts';
import { joinWithAnd, systemName } from '../contract/wording.ts';
import type { DataFolder } from '../engine/data-folder/open/open-data-folder.ts';
import {
  abortUnfinished,
  conductRehearsal,
  type Rehearsed,
  selectRehearsed,
} from '../engine/features/rehearsal/conduct-rehearsal.ts';
import { confirmRestores } from '../engine/features/rehearsal/rehearse-systems.ts';
import { type SelectedSystem, selectSystems, hostSpecOf } from '../engine/features/start-incident/select-systems.ts';
import type { Answers } from '../engine/recovery/run/manager/answers.ts';
import { mergeAnswers } from '../engine/recovery/run/manager/pending-inputs.ts';
import type { StartRequest } from '../engine/recovery/run/manager/start.ts';
import { toRunDocument } from '../engine/recovery/run/state/run-document.ts';
import { listSome } from '../engine/comparison/files/labels.ts';
import { printHealthTable } from './health-text.ts';
import { toOneLine } from './printable.ts';
import { printRunComparison } from './comparison-text.ts';
import { toJsonLine } from './printable.ts';
import { groupParams, listNames, type RecoverOptions } from './recover/read-request.ts';
import { readIncidentAnswers, type AnswersOf } from './recover/system-answers.ts';
import { reportRun } from './run-in-terminal.ts';
import { attendRuns } from './run-in-terminal/attend-runs.ts';
import { askBeforeRehearsal } from './run-in-terminal/before-start.ts';
import { readRunParams, readStartFields, type RunOptions } from './run-options.ts';
import type { Session } from './session.ts';
import { isInteractiveSession } from './terminal.ts';
import { selectSandbox } from './select-sandbox.ts';

type Request = Parameters<typeof conductRehearsal>[1];

export async function rehearseSeveral(
  session: Session,
  names: readonly string[],
  options: RecoverOptions,
): Promise<ExitStatus> {
  const folder = await session.signing();
  const systems = listNames(folder, names, options);
  const selected = selectSystems(folder, { systems, mode: 'rehearsal' });
  const hosted = selected.flatMap(({ system, runbook }) => (hostSpecOf(runbook) === undefined ? [] : system));
  await selectSandbox(session, hosted.length > 0 ? hosted : selected.map(({ system }) => system), options);
  const given = groupParams(folder, selected, options.param ?? {});
  const params: Request['params'] = {};
  const isScripted = options.answers !== undefined || options.jsonLines === true;
  for (const { system, runbook, locator: id } of selected) {
    const own = readRunParams(session, runbook, 'rehearsal', { ...options, param: given.get(system) ?? {} });
    const run: StartRequest = { id, mode: 'rehearsal', params: own };
    const complete = isInteractiveSession(session)
      ? await askBeforeRehearsal(session, folder, run, { isScripted })
      : run;
    params[system] = complete.params;
  }
  const request = { ...readStartFields(options), systems, params };
  const { rehearsed } = await attend(session, folder, request, options);
  const results = rehearsed.map(({ result }) => result);
  await abortUnfinished(
    folder,
    results.map(({ run }) => run),
    nameOf(options),
  );
  printAll(session, folder, results, options);
  return exitStatusOf(rehearsed);
}

/** Prints the result of the named system, as for one without dependencies. */
export async function rehearseWithDependencies(
  session: Session,
  folder: DataFolder,
  { id, params, ...fields }: StartRequest,
  options: RunOptions,
): Promise<ExitStatus> {
  const { system } = folder.library.find(id).runbook.front;
  const request = { ...fields, systems: [id], params: { [system]: params } };
  const { rehearsed, answersOf } = await attend(session, folder, request, options);
  const dependencies = rehearsed.map(({ result }) => result).filter((result) => result.is_dependency);
  await abortUnfinished(
    folder,
    dependencies.map(({ run }) => run),
    nameOf(options),
  );
  session.terminal.progress('', ...dependencies.map((result) => formatResult(session, folder, result)), '');
  const named = rehearsed.find(({ result }) => result.system === system);
  if (named === undefined) throw new Error(`${system} has no result`);
  const { result, outcome } = named;
  if (outcome instanceof EngineError) throw outcome;
  const status = await reportRun(session, folder, options, {
    id: result.run ?? '',
    answers: answersOf(system),
    outcome,
  });
  if (outcome.state !== 'succeeded') return status;
  if (!result.ok) session.terminal.progress(formatResult(session, folder, result));
  return exitStatusOf(rehearsed);
}

const nameOf = ({ operator, by }: RunOptions): string => operator ?? by ?? 'Blackstart';

/** A dependency only has to be there for the system that needs it. */
function hasPassed({ result, outcome }: Rehearsed): boolean {
  return result.ok && (result.is_dependency || (!(outcome instanceof EngineError) && outcome.exit === EXIT.good));
}

function exitStatusOf(rehearsed: readonly Rehearsed[]): ExitStatus {
  if (rehearsed.every(hasPassed)) return EXIT.good;
  const exits = rehearsed.map(({ outcome }) => {
    if (outcome instanceof EngineError) return outcome.code === 'waiting' ? EXIT.waiting : EXIT.bad;
    return outcome.exit;
  });
  return exits.includes(EXIT.waiting) && !exits.includes(EXIT.bad) ? EXIT.waiting : EXIT.bad;
}

async function attend(session: Session, folder: DataFolder, request: Request, options: RunOptions) {
  const selected = selectRehearsed(folder, request);
  const answersOf = readAnswers(session, options.answers, selected);
  const dependencies = selected.filter(({ isDependency }) => isDependency).map(({ system }) => system);
  if (dependencies.length > 0)
    session.terminal.progress(`Also starting: ${joinWithAnd(dependencies.map(systemName))}.`);
  if (isInteractiveSession(session)) await folder.credentials.vault.askToUnlock();
  const rehearsed = await attendRuns(session, folder, { ...options, namesSystems: true }, ({ drive, signal }) =>
    conductRehearsal(folder, request, {
      signal,
      answersOf,
      deadOf: (system) => (dependencies.includes(system) ? undefined : options.simulateDown),
      drive: (live) => drive(live, answersOf(live.runState.created.system)),
    }),
  );
  return { rehearsed, answersOf };
}

/** The top level of the file is about the named systems. A dependency only gets the secrets that it shares with them. */
function readAnswers(session: Session, file: string | undefined, selected: readonly SelectedSystem[]): AnswersOf {
  const { shared, own } = readIncidentAnswers(
    session,
    file,
    selected.map(({ system }) => system),
  );
  const named = selected.filter(({ isDependency }) => isDependency !== true);
  const ofDependency = (runbook: Runbook): Answers => {
    const secrets = Object.entries(shared.secrets ?? {}).filter(([name]) => {
      const sources = runbook.front.secrets?.[name]?.sources;
      return (
        sources !== undefined &&
        named.some((one) => isDeepStrictEqual(one.runbook.front.secrets?.[name]?.sources, sources))
      );
    });
    return { ...confirmRestores(runbook), secrets: Object.fromEntries(secrets) };
  };
  return (system) => {
    const dependency = selected.find((one) => one.system === system && one.isDependency === true);
    return mergeAnswers([dependency === undefined ? shared : ofDependency(dependency.runbook), own[system] ?? {}]);
  };
}

function printAll(session: Session, folder: DataFolder, systems: SystemRehearsal[], { jsonLines }: RunOptions): void {
  const { io, terminal } = session;
  const views = systems.flatMap(({ run }) => (run === null ? [] : folder.runs.view(run)));
  const runs = views.map(toRunDocument);
  if (jsonLines === true) {
    for (const run of runs) io.stdout.write(toJsonLine({ type: 'run.summary', run }));
    io.stdout.write(toJsonLine({ type: 'rehearsal.summary', systems }));
    return;
  }
  if (terminal.json) return terminal.document({ systems, runs });
  for (const view of views.filter(({ rebuild }) => rebuild?.comparison?.rows.some(isOpenDifference))) {
    terminal.line('', terminal.paint('bold', systemName(view.system)));
    printRunComparison(session, view);
  }
  printHealthTable(terminal, views);
  terminal.line('', ...systems.map((result) => formatResult(session, folder, result)));
}

function formatResult(
  { terminal }: Session,
  { runs }: DataFolder,
  { system, run, ok, problem }: SystemRehearsal,
): string {
  const name = systemName(system);
  if (!ok || run === null) return terminal.paint('red', `${name}: ${problem ?? ''}`);
  if (problem !== null) return terminal.paint('amber', `${name}: ${problem}`);
  const view = runs.view(run);
  const comparison = view.rebuild?.comparison;
  const compared = comparison === undefined ? '' : ` ${describeComparisons([comparison])}`;
  const gaps = new Set(comparison?.rows.flatMap(({ result, item }) => (result === 'not-compared' ? item : [])));
  const uncompared = gaps.size === 0 ? '' : ` Not compared: ${toOneLine(listSome([...gaps]))}.`;
  const line = `${name}: ${formatRecoveryTime(recoveryTimeOf(view))}.${compared}${uncompared}`;
  const outcome = judgeRun(view);
  return outcome === null || outcome.verdict === 'passed' ? line : terminal.paint('amber', `${line} ${outcome.title}.`);
}
