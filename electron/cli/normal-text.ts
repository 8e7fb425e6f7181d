/** Prints the list "Return to normal", with the command for each open item. */
import { escapeInvisible } from '../contract/escape-invisible.ts';
import { describeProgress } from '../contract/home.ts';
import type { NormalItem, NormalState, ReturnToNormal } from '../contract/return-to-normal.ts';
import { formatStolenSecrets } from './secrets-text.ts';
import { listStolenSecrets } from '../engine/audit-log/action-items/listed-secrets.ts';
import { findNormalList } from '../engine/features/return-to-normal/find-item.ts';
import { describeDnsChanges } from '../engine/rebuild/describe-handover.ts';
import type { SiteJournal } from '../engine/recovery/incident/new-sites.ts';
import type { Session } from './session.ts';
import type { Colour } from './terminal.ts';
import { findingsFor } from '../contract/findings.ts';
import { printFindings } from './print-findings.ts';

type Output = Pick<Session, 'terminal' | 'command'>;

const SIGNS: Readonly<Record<NormalState | 'manual', readonly [Colour, string]>> = {
  open: ['amber', '○'],
  failed: ['red', '✕'],
  done: ['green', '✓'],
  manual: ['dim', '◇'],
};

function argsOf({ id, kind }: NormalItem): string[] {
  switch (kind) {
    case 'job':
      return ['release', id];
    case 'images':
      return ['move-images', '--registry', 'REGISTRY'];
    case 'refresh':
      return ['refresh'];
    case 'backup':
      return ['verify'];
    default:
      return ['confirm', id, '--reason', 'REASON'];
  }
}

/** Adds the command of each open item. It names the incident, because another one may be the latest when it is run. */
export function withCommands({ command }: Output, list: ReturnToNormal) {
  const items = list.items.map((item) => ({
    ...item,
    command: item.state === 'done' ? null : command(['normal', ...argsOf(item), '--incident', list.incident]),
  }));
  return { ...list, items };
}

function listDetails(journal: SiteJournal, incident: string, item: NormalItem): string[] {
  // An answers file confirms the cutover before anybody has seen the records.
  if (item.dns !== undefined) return describeDnsChanges({ dns: item.dns });
  if (item.state === 'done' || item.kind !== 'rotation') return [];
  return formatStolenSecrets(listStolenSecrets({ journal }, incident));
}

/** Prints nothing if the incident has no list. */
export function printNormalList(output: Output, journal: SiteJournal, incident: string): void {
  const { terminal } = output;
  const list = findNormalList(journal, incident);
  if (list === null) return;
  terminal.line('', terminal.paint('bold', describeProgress(list)));
  for (const item of withCommands(output, list).items) {
    const sign = terminal.paint(...SIGNS[item.is_manual ? 'manual' : item.state]);
    const lines = [item.detail, ...listDetails(journal, incident, item)];
    if (item.command !== null) lines.push(item.command);
    terminal.line(`${sign} ${escapeInvisible(item.title)}`, ...lines.map((line) => `    ${escapeInvisible(line)}`));
  }
  const findings = list.items.flatMap((item) => item.findings ?? []);
  printFindings(output, findingsFor('return-to-normal', findings));
}
