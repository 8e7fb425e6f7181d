/** Prints the list "Return to normal", with the command for each open item. */
import { joinWithAnd, systemName } from '../contract/wording.ts';
import { escapeInvisible } from '../contract/escape-invisible.ts';
import { describeProgress } from '../contract/home.ts';
import { formatStolenSecrets } from './secrets-text.ts';
import { listStolenSecrets } from '../engine/audit-log/action-items/listed-secrets.ts';
import {
  describePreparation,
  findNextItem,
  isRoutineJob,
  listBackupJobs,
  type NormalItem,
  type NormalState,
  type ReturnToNormal,
} from '../contract/return-to-normal.ts';
import { viewNormalList } from '../engine/features/return-to-normal/find-item.ts';
import { describeDnsChanges } from '../engine/rebuild/describe-handover.ts';
import type { SiteJournal } from '../engine/recovery/incident/new-sites.ts';
import type { Session } from './session.ts';
import type { Colour } from './terminal.ts';
import { findingsFor } from '../contract/findings.ts';
import { printFindings } from './print-findings.ts';
import type { IncidentView } from '../contract/incident-view.ts';
import type { ListSource } from '../engine/features/return-to-normal/list-preparation.ts';

type Output = Pick<Session, 'terminal' | 'command'>;

const SIGNS: Readonly<Record<NormalState | 'manual', readonly [Colour, string]>> = {
  open: ['amber', '○'],
  failed: ['red', '✕'],
  done: ['green', '✓'],
  manual: ['dim', '◇'],
};

function argsOf({ id, kind, systems, server = '' }: NormalItem): string[] {
  switch (kind) {
    case 'dns':
      return ['verify-dns'];
    case 'job':
      return ['release', id];
    case 'images':
      return ['move-images', '--registry', 'REGISTRY'];
    case 'refresh':
      return ['refresh'];
    case 'backup':
      return ['verify'];
    case 'reboot':
      return ['reboot', server];
    case 'standby':
      return ['seed-standby', ...systems];
    case 'failback':
      return ['fail-back', ...systems];
    default:
      return ['confirm', id, '--reason', 'REASON'];
  }
}

/** It names the incident, because another one may be the latest when it is run. */
function commandOf(item: NormalItem, incident: string): string[] {
  if (item.kind === 'nightly') return ['timer', 'set'];
  if (item.kind === 'new-standby') return ['system', 'set', item.systems[0] ?? 'NAME', '--standby', 'ADDRESS'];
  if (item.kind === 'kit') return ['kit', 'pack', 'FOLDER'];
  // A system has one failback, whatever the incident.
  if (item.kind === 'standby' || item.kind === 'failback') return ['normal', ...argsOf(item)];
  return ['normal', ...argsOf(item), '--incident', incident];
}

/** Adds the command of each open item. */
export function withCommands({ command }: Output, list: ReturnToNormal) {
  const add = (item: NormalItem) => ({
    ...item,
    command: item.state === 'done' ? null : command(commandOf(item, list.incident)),
  });
  return { ...list, items: list.items.map(add), preparation: (list.preparation ?? []).map(add) };
}

function listDetails(journal: SiteJournal, incident: string, item: NormalItem): string[] {
  // An answers file confirms the cutover before anybody has seen the records.
  if (item.dns !== undefined) return describeDnsChanges({ ...item, dns: item.dns }, item.is_switched);
  if (item.state === 'done' || item.kind !== 'rotation') return [];
  return formatStolenSecrets(listStolenSecrets({ journal }, incident));
}

/** Returns the items as the terminal lists them: the routine jobs as one, and the first backup with its job. */
function listShownItems(output: Output, list: ReturnToNormal) {
  const { items } = withCommands(output, list);
  const normal = (...args: string[]): string => output.command(['normal', ...args, '--incident', list.incident]);
  const routine = items.filter((item) => isRoutineJob(item) && item.state === 'open');
  return items.flatMap((item) => {
    if (item.kind === 'backup' && item.state === 'open' && listBackupJobs(list).length > 0)
      return { ...item, command: normal('verify', '--back-up') };
    if (routine.length < 2 || !routine.includes(item)) return item;
    if (item !== routine[0]) return [];
    const detail = `${joinWithAnd(routine.map(({ id }) => id))}. They may repeat work that was done after the backup.`;
    return {
      ...item,
      title: `Release ${routine.length} routine jobs`,
      detail,
      command: normal('release', '--routine'),
    };
  });
}

export function printNormalList(output: Output, journal: SiteJournal, list: ReturnToNormal): void {
  const { terminal } = output;
  const { preparation } = withCommands(output, list);
  const items = listShownItems(output, list);
  const print = (heading: string, part: typeof items): void => {
    if (part.length > 0) terminal.line('', terminal.paint('bold', heading));
    for (const item of part) {
      const sign = terminal.paint(...SIGNS[item.is_manual ? 'manual' : item.state]);
      const lines = [item.detail, ...listDetails(journal, list.incident, item)];
      if (item.command !== null) lines.push(item.command);
      terminal.line(`${sign} ${escapeInvisible(item.title)}`, ...lines.map((line) => `    ${escapeInvisible(line)}`));
    }
  };
  print(describeProgress(list), items);
  const findings = items.flatMap((item) => item.findings ?? []);
  printFindings(output, findingsFor('return-to-normal', findings));
  print(describePreparation(preparation), preparation);
}

/** Each commit on the new site can be lost until the archive is released, so this must not wait for its turn in the list. */
export function formatPausedArchiving({ terminal, command }: Output, list: ReturnToNormal): string[] {
  const paused = list.items.filter(({ job, state }) => job?.backup?.is_wal === true && state !== 'done');
  if (paused.length === 0) return [];
  const names = joinWithAnd([...new Set(paused.flatMap(({ systems }) => systems))].map(systemName));
  const warning = `WAL archiving of ${names} is paused, so new commits have no backup. Check the data, and then run:`;
  const release = command(['normal', 'release', ...paused.map(({ id }) => id), '--incident', list.incident]);
  return [terminal.paint('amber', warning), `  ${escapeInvisible(release)}`];
}

export function formatNextStep(output: Output, list: ReturnToNormal): string[] {
  const next = listShownItems(output, list).find(({ id }) => id === findNextItem(list)?.id);
  if (next?.command == null) return [`${describeProgress(list)}.`];
  const heading = `${describeProgress(list)}; “${output.command(['normal'])}” lists the rest. Next: ${next.title}`;
  return [escapeInvisible(heading), `  ${escapeInvisible(next.command)}`];
}

export const describeOpenRecords = (list: ReturnToNormal | null): string[] =>
  (list?.items ?? []).flatMap(({ state, dns = [], dns_commands, is_switched }) =>
    state === 'done' ? [] : describeDnsChanges({ dns, dns_commands }, is_switched),
  );

/** Until the cutover, it prints only the DNS records to change instead of the list. */
export function printRemainingWork(output: Output, source: ListSource, { id, closed, members }: IncidentView): void {
  const list = viewNormalList(source, id);
  if (list === null) return;
  const states = new Set(members.map(({ state }) => state));
  if (closed !== null || (states.has('recovered') && !states.has('open')))
    return printNormalList(output, source.journal, list);
  const changes = describeOpenRecords(list);
  if (states.has('open') && changes.length > 0)
    output.terminal.line('', ...changes.map((line) => escapeInvisible(line)));
}
