/** Prints the systems of an incident with their state. */
import type { IncidentMember, IncidentView } from '../contract/incident-view.ts';
import { formatDuration, formatUtcDateTime, formatUtcTime, pluralize } from '../contract/wording.ts';
import type { Colour, Terminal } from './terminal.ts';

export function printIncident(terminal: Terminal, incident: IncidentView): void {
  terminal.document({ incident });
  const { title, id, mode, state, outage_at, members, total, critical } = incident;
  terminal.line(terminal.paint('bold', `${title}${state === 'closed' ? ' (closed)' : ''}`));
  terminal.line(`${id}, ${mode}, started ${formatUtcDateTime(outage_at)}`);
  for (const member of members) terminal.line(memberLine(terminal, member));
  if (members.length === 0) terminal.line('This incident has no systems yet. To add one, run: blackstart incident add');
  else terminal.line(totalLine(total));
  for (const { system, from, to, measured, why } of critical)
    terminal.line(
      `  ${system}: recovery ${measured ? 'ran' : 'expected'} from ${formatUtcTime(from)} to ${formatUtcTime(to)} UTC. ${why}`,
    );
}

const STATE_STYLES: Readonly<Record<IncidentMember['state'], { sign: string; colour: Colour; word: string }>> = {
  recovered: { sign: '●', colour: 'green', word: 'recovered' },
  open: { sign: '▶', colour: 'blue', word: 'in progress' },
  ready: { sign: '○', colour: 'amber', word: 'ready' },
  blocked: { sign: '‖', colour: 'dim', word: 'waiting' },
  ended: { sign: '✕', colour: 'red', word: 'ended, not recovered' },
};

function memberLine(
  terminal: Terminal,
  { system, runbook, state, lacking, achieved_s, met, target_s, forecast_at, run }: IncidentMember,
): string {
  const { sign, colour, word } = STATE_STYLES[state];
  const target =
    target_s === null ? '' : `, RTO ${formatDuration(target_s)}${met === null ? '' : met ? ' met' : ' missed'}`;
  const when =
    achieved_s !== null
      ? ` after ${formatDuration(achieved_s)}`
      : forecast_at === null
        ? ''
        : `, ETA ${formatUtcTime(forecast_at)}`;
  const step = run?.current == null ? '' : `, step ${run.current.number} ${run.current.title} (${run.current.state})`;
  return `${terminal.paint(colour, `${sign} ${word}`)} ${system}: ${runbook}${when}${target}${lacking.length === 0 ? '' : `, waiting for ${lacking.join(', ')}`}${run === null ? '' : `, run ${run.id}`}${step}`;
}

function totalLine({ achieved_s, forecast_s, recovered, of, met }: IncidentView['total']): string {
  if (achieved_s !== null)
    return `${pluralize(of, 'system', 'systems')} recovered in ${formatDuration(achieved_s)}${met === null ? '' : met ? '; all RTOs were met' : '; not all RTOs were met'}.`;
  return `${recovered} of ${pluralize(of, 'system', 'systems')} recovered${forecast_s === null ? '' : `; full recovery expected ${formatDuration(forecast_s)} after the incident start`}.`;
}
