/** Implements `status` without a run ID, which prints the same summary as the start page. */
import type { HomeView, Recoverable } from '../contract/home.ts';
import { describeLongPause } from '../contract/long-pause.ts';
import { roundedDuration } from '../contract/outage-words.ts';
import { formatDuration, systemName } from '../contract/wording.ts';
import { EXIT, type ExitStatus } from '../contract/exit-codes.ts';
import type { Session } from './session.ts';
import type { Colour } from './terminal.ts';

const COLOURS: Readonly<Record<Recoverable, Colour>> = {
  down: 'red',
  no: 'red',
  unknown: 'amber',
  probably: 'amber',
  yes: 'green',
};

const figure = (seconds: number | null, limit: number | null, word: string): string =>
  `${seconds === null ? 'unknown' : roundedDuration(seconds)}${limit === null ? '' : ` (${word} ${formatDuration(limit)})`}`;

export function printSystems({ terminal, command }: Pick<Session, 'terminal' | 'command'>, home: HomeView): ExitStatus {
  const { headline, detail, systems, incidents = [], open_runs: open } = home;
  terminal.document({ headline, systems, incidents, open_runs: open, last_tested: home.last_tested ?? null });
  const pause = describeLongPause(home, Date.now());
  const alarms = systems.flatMap(({ ransomware }) => ransomware ?? []);
  if (pause !== null && alarms.length === 0)
    terminal.line(
      terminal.paint('amber', pause.headline),
      pause.detail,
      'To test them now, run:',
      `  ${command(['prove', '--all'])}`,
      '',
    );
  terminal.line(terminal.paint('bold', headline));
  if (systems.length === 0 || incidents.length > 0 || alarms.length > 0) terminal.line(detail);
  for (const { system, recoverable, answer, because, takes_s, rto_s, lost_s, rpo_s } of systems) {
    terminal.line(`\n${systemName(system)}: ${terminal.paint(COLOURS[recoverable], answer)}. ${because}`);
    terminal.line(`  Estimated recovery time: ${figure(takes_s, rto_s, 'RTO')}`);
    terminal.line(`  Estimated data loss:     ${figure(lost_s, rpo_s, 'RPO')}`);
  }
  for (const id of alarms.flatMap(({ accept_id }) => accept_id ?? []))
    terminal.line('\nIf the file changes are expected, run:', `  ${command(['prove', '--accept', id])}`);
  for (const { system } of systems.filter(({ is_left_down }) => is_left_down))
    terminal.line(
      `\nIf ${systemName(system)} is working again, run:`,
      `  ${command(['incident', 'mark-up', system, '--by', 'NAME'])}`,
    );
  for (const { id, title } of open)
    terminal.line(`\n“${title}” is not finished. To resume, run:`, `  ${command(['resume', id])}`);
  if (open.length === 0 && incidents.length > 0)
    terminal.line('\nTo close the incident, run:', `  ${command(['incident', 'close', '--by', 'NAME'])}`);
  if (systems.length === 0) terminal.line('\nTo get started, run:', `  ${command(['prove', 'PATH'])}`);
  return alarms.length === 0 ? EXIT.good : EXIT.bad;
}
