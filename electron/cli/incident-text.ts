/** Prints the systems of an incident with their state, and its result once it has ended. */
import { hasEnded, type IncidentMember, type IncidentView } from '../contract/incident-view.ts';
import { formatDuration, formatUtcDateTime, formatUtcTime, pluralize } from '../contract/wording.ts';
import type { Colour, Terminal } from './terminal.ts';
import { judgeIncident } from '../contract/incident-outcome.ts';
import type { Assessment, IncidentSummary } from '../contract/incident-summary.ts';
import { describeFigures, describeIncidentPage } from '../contract/incident-page.ts';
import type { ReportReader } from '../engine/data-folder/open/read-reports.ts';
import type { ListSource } from '../engine/features/return-to-normal/list-preparation.ts';
import { printRemainingWork } from './normal-text.ts';
import { printOutcome } from './run-text.ts';
import type { Session } from './session.ts';

export function printIncident(
  output: Pick<Session, 'terminal' | 'command'>,
  { reports, journal, dataDir }: ListSource & { reports: Pick<ReportReader, 'summaryOfIncident'> },
  incident: IncidentView,
): void {
  const { terminal } = output;
  const { title, id, mode, state, outage_at, members, total, critical } = incident;
  const summary = reports.summaryOfIncident(id);
  const outcome = hasEnded(incident) ? judgeIncident(summary) : undefined;
  terminal.document({ incident, outcome });
  terminal.line(terminal.paint('bold', title));
  terminal.line(`${id}, ${mode}, ${state}, started ${formatUtcDateTime(outage_at)}`);
  terminal.line(...formatMembers(terminal, incident, summary));
  if (members.length === 0) terminal.line('This incident has no systems yet. To add one, run: blackstart incident add');
  else if (outcome === undefined) terminal.line(totalLine(total));
  for (const { system, from, to, measured, why } of critical)
    terminal.line(
      `  ${system}: recovery ${measured ? 'ran' : 'expected'} from ${formatUtcTime(from)} to ${formatUtcTime(to)} UTC. ${why}`,
    );
  if (outcome !== undefined) {
    terminal.line('');
    printIncidentResult(terminal, summary);
  }
  printRemainingWork(output, { journal, dataDir }, incident);
}

export function formatMembers(terminal: Terminal, { members }: IncidentView, { systems }: IncidentSummary): string[] {
  return members.map((member) =>
    memberLine(terminal, member, systems.find(({ system }) => system === member.system)?.assessment),
  );
}

export function printIncidentResult(terminal: Terminal, summary: IncidentSummary): void {
  printOutcome(terminal, judgeIncident(summary));
  terminal.line(...describeFigures({ figures: describeIncidentPage(summary).figures, systems: [] }));
}

const STATE_STYLES: Readonly<
  Record<IncidentMember['state'] | Assessment['result'] | 'warning', { sign: string; colour: Colour; word: string }>
> = {
  recovered: { sign: '●', colour: 'green', word: 'recovered' },
  warning: { sign: '!', colour: 'amber', word: 'recovered with warnings' },
  unverified: { sign: '?', colour: 'amber', word: 'not verified' },
  failed: { sign: '✕', colour: 'red', word: 'failed' },
  down: { sign: '✕', colour: 'red', word: 'not recovered' },
  open: { sign: '▶', colour: 'blue', word: 'in progress' },
  ready: { sign: '○', colour: 'amber', word: 'ready' },
  blocked: { sign: '‖', colour: 'dim', word: 'waiting' },
  ended: { sign: '✕', colour: 'red', word: 'ended, not recovered' },
};

function styleOf(state: IncidentMember['state'], assessment: Assessment | undefined): keyof typeof STATE_STYLES {
  if (state !== 'recovered' || assessment === undefined) return state;
  return assessment.result === 'recovered' && assessment.warnings.length > 0 ? 'warning' : assessment.result;
}

function memberLine(
  terminal: Terminal,
  { system, runbook, state, lacking, achieved_s, met, target_s, forecast_at, run }: IncidentMember,
  assessment: Assessment | undefined,
): string {
  const { sign, colour, word } = STATE_STYLES[styleOf(state, assessment)];
  const target =
    target_s === null ? '' : `, RTO ${formatDuration(target_s)}${met === null ? '' : met ? ' met' : ' missed'}`;
  const when =
    achieved_s !== null
      ? ` after ${formatDuration(achieved_s)}`
      : forecast_at === null
        ? ''
        : `, ETA ${formatUtcTime(forecast_at)}`;
  const step = run?.current == null ? '' : `, step ${run.current.number} ${run.current.title} (${run.current.state})`;
  return `${terminal.paint(colour, `${sign} ${word}`)} ${system}: ${runbook}${when}${target}${lacking.length === 0 || state === 'recovered' ? '' : `, waiting for ${lacking.join(', ')}`}${run === null ? '' : `, run ${run.id}`}${step}`;
}

function totalLine({ forecast_s, recovered, of }: IncidentView['total']): string {
  return `${recovered} of ${pluralize(of, 'system', 'systems')} recovered${forecast_s === null ? '' : `; full recovery expected ${formatDuration(forecast_s)} after the incident start`}.`;
}
