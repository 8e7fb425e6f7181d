/** Prints where the systems of an incident stand when no run can continue, and how to resume. */
import { captureLines, printBriefResult } from './brief-result.ts';
import { stringify } from 'yaml';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import { hasEnded, type IncidentView } from '../../contract/incident-view.ts';
import { judgeIncident } from '../../contract/incident-outcome.ts';
import type { RunView } from '../../contract/run.ts';
import { toRunDocument } from '../../engine/recovery/run/state/run-document.ts';
import { systemName } from '../../contract/wording.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import { listPendingInputs, mergeAnswers } from '../../engine/recovery/run/manager/pending-inputs.ts';
import { printCommand, resumeArgs } from '../how-to-resume.ts';
import { formatMembers, printIncident, printIncidentResult } from '../incident-text.ts';
import { toJsonLine } from '../printable.ts';
import type { DrivenRun } from '../run-in-terminal.ts';
import type { AttendOptions } from '../run-in-terminal/attend-runs.ts';
import { offerToClose } from '../run-in-terminal/closing.ts';
import type { Session } from '../session.ts';
import { isInteractiveSession } from '../terminal.ts';
import { formatHandover } from '../handover-text.ts';
import { findFailedChecks } from '../../contract/failed-checks.ts';
import { printHealthTable } from '../health-text.ts';
import { printRunComparison } from '../comparison-text.ts';

export async function reportIncident(
  session: Session,
  folder: DataFolder,
  options: AttendOptions,
  incident: IncidentView,
  driven: readonly DrivenRun[],
): Promise<ExitStatus> {
  const runs = driven.map(({ id }) => folder.runs.view(id));
  printResults(session, folder, incident, runs, options);
  const status = exitStatusOf(folder, incident, driven);
  const by = incident.operator?.name;
  if (status !== EXIT.good) printHowToContinue(session, folder, incident, runs, options);
  const isAsked = isInteractiveSession(session) && options.answers === undefined;
  const isOver = runs.every(({ state }) => state === 'succeeded') && incident.total.recovered === incident.total.of;
  if (isAsked && isOver && incident.closed === null && by) await offerToClose(session, folder, incident.id, by);
  return status;
}

function printResults(
  session: Session,
  folder: DataFolder,
  incident: IncidentView,
  runs: RunView[],
  { jsonLines, verbose }: AttendOptions,
) {
  const { io, terminal, command } = session;
  if (jsonLines === true) {
    for (const run of runs) io.stdout.write(toJsonLine({ type: 'run.summary', run: toRunDocument(run) }));
    io.stdout.write(toJsonLine({ type: 'incident.summary', incident }));
    return;
  }
  if (verbose !== true && !terminal.json && incident.mode === 'live' && hasEnded(incident)) {
    const summary = folder.reports.summaryOfIncident(incident.id);
    const result = captureLines(terminal, (lines) => printIncidentResult(lines, summary));
    const systems = formatMembers(terminal, incident, summary);
    printBriefResult({ terminal, command }, folder, { incident: incident.id, runs }, { systems, result });
    return;
  }
  for (const run of runs) {
    const handover = formatHandover(folder, run);
    if (handover.length === 0 && run.rebuild?.comparison === undefined) continue;
    terminal.line('', terminal.paint('bold', systemName(run.system)), ...handover);
    printRunComparison({ terminal, command }, run, { isBrief: verbose !== true });
  }
  // An attended run has shown its failed checks at the prompt.
  const isShown = isInteractiveSession(session) && runs.some((run) => findFailedChecks(run) !== undefined);
  if (!isShown) printHealthTable(terminal, runs);
  terminal.line('');
  printIncident({ terminal, command }, folder, incident);
}

function exitStatusOf({ reports }: DataFolder, incident: IncidentView, driven: readonly DrivenRun[]): ExitStatus {
  const { id, members } = incident;
  const hasFailed = members.some(
    ({ state, needs_operator: need }) =>
      state === 'ended' || (need?.kind === 'failed-start' && need.code !== 'waiting'),
  );
  if (hasFailed || driven.some(({ outcome }) => outcome.exit === EXIT.bad)) return EXIT.bad;
  const isWaiting = members.some(({ state }) => state !== 'recovered');
  if (isWaiting || driven.some(({ outcome }) => outcome.exit !== EXIT.good)) return EXIT.waiting;
  // This includes the systems whose runs had ended before this command started.
  return judgeIncident(reports.summaryOfIncident(id)).exit;
}

function printHowToContinue(
  session: Session,
  { people }: DataFolder,
  incident: IncidentView,
  runs: RunView[],
  options: AttendOptions,
): void {
  const { terminal } = session;
  const answering = { by: incident.operator?.name ?? 'operator', people: people.list() };
  const pending = runs.map((run) => ({ system: run.system, needs: listPendingInputs(run, answering) }));
  terminal.progress('');
  for (const { system, needs } of pending)
    for (const { words } of needs) terminal.progress(`${systemName(system)}: ${words}`);
  for (const { system, runbook, needs_operator: need } of incident.members)
    if (need?.kind === 'failed-start' || need?.kind === 'ended-run')
      printCommand(session, `${systemName(system)}: ${need.text} To start it again, run:`, [
        'recover',
        runbook,
        '--incident',
        incident.id,
      ]);
  if (incident.members.every(({ run }) => run?.state === 'succeeded')) return;
  const wanted = pending
    .map(({ system, needs }) => [system, mergeAnswers(needs.flatMap(({ answers }) => answers ?? []))] as const)
    .filter(([, answers]) => Object.keys(answers).length > 0);
  const needsFile = wanted.length > 0 && !isInteractiveSession(session);
  const file = options.answers ?? 'answers.yaml';
  if (needsFile) {
    const lines = stringify({ systems: Object.fromEntries(wanted) }, { lineWidth: 0 })
      .trimEnd()
      .split('\n');
    terminal.progress(`Add these lines to ${file}:`, '', ...lines, '');
  }
  const hasFile = needsFile || options.answers !== undefined;
  printCommand(session, 'To resume all systems, run:', resumeArgs(incident.id, hasFile ? file : null));
}
