/** Derives the list "Return to normal" from the audit log. It does not depend on whether the incident is closed. */
import type { NormalProgress } from '../../../contract/home.ts';
import { nameSystems } from '../../../contract/incident-open-items.ts';
import type { PausedJob } from '../../../contract/rebuild.ts';
import type { NormalItem, ReturnToNormal } from '../../../contract/return-to-normal.ts';
import { ROTATION_TEXTS } from '../../../contract/secret-rotation.ts';
import { formatUtcDateTime, joinWithAnd, pluralize, systemName, toSentence } from '../../../contract/wording.ts';
import { readActionItems } from '../../audit-log/action-items/action-items.ts';
import { readSecretLists } from '../../audit-log/action-items/listed-secrets.ts';
import { actionItemKey, listActionItems } from '../../audit-log/action-items/reduce-action-items.ts';
import { listFailbackItems, readFailovers } from './failovers.ts';
import {
  type ItemResult,
  KEY_ITEM,
  listPausedJobs,
  type NewSite,
  readNewSites,
  type SiteJournal,
} from './new-sites.ts';
import { readIncidents } from './read-incidents.ts';
import { countFindings, type Finding, findingsFor, mergeFindings } from '../../../contract/findings.ts';
import { FINDINGS_ITEM, findingsOfSite, needsOldBackups } from './carried-findings.ts';
import { mergeRecords } from '../../../contract/handover-lists.ts';

export const open = (text: string): ItemResult => ({ state: 'open', text, is_manual: false });
export const done = (text: string): ItemResult => ({ state: 'done', text, is_manual: false });

export const formatMinute = (instant: string): string => `${formatUtcDateTime(instant).slice(0, 16)} UTC`;

/** Returns null if the recovery left nothing to do. */
export function readNormalList(
  journal: SiteJournal,
  incident: string,
  allSites = readNewSites(journal),
  allFailovers = readFailovers(journal),
): ReturnToNormal | null {
  const sites = allSites.filter((site) => site.incident === incident);
  const findings = sites.flatMap((site) => findingsOfSite(journal, site));
  const failovers = allFailovers.filter((failover) => failover.incident === incident);
  const items = [
    ...listFindings(sites, findings),
    ...listDns(sites),
    ...listRotation(journal, incident),
    ...listJobs(sites, findingsFor('return-to-normal', findings).filter(needsOldBackups)),
    ...listImages(sites),
    ...listRefresh(sites),
    ...listBackup(sites),
    ...failovers.flatMap((failover) => listFailbackItems(failover)),
  ];
  if (items.length === 0) return null;
  return { incident, done: items.filter(({ state }) => state === 'done').length, total: items.length, items };
}

/** Returns the lists of all incidents, latest first. */
export function readNormalLists(journal: SiteJournal): ReturnToNormal[] {
  const sites = readNewSites(journal);
  const failovers = readFailovers(journal);
  return readIncidents(journal)
    .toReversed()
    .flatMap(({ id }) => readNormalList(journal, id, sites, failovers) ?? []);
}

export const isUnfinished = (list: NormalProgress): boolean => list.done < list.total;

/** One item stands for all systems. While it is open, it names only those that lack something. */
export function combine(
  head: Pick<
    NormalItem,
    'kind' | 'title' | 'dns' | 'dns_commands' | 'is_switched' | 'needs_key' | 'findings' | 'server'
  > & {
    id?: string;
  },
  sites: readonly NewSite[],
  judge: (site: NewSite) => ItemResult,
): NormalItem[] {
  if (sites.length === 0) return [];
  const all = sites.map((site) => ({
    ...(site.results.get(head.id ?? head.kind) ?? judge(site)),
    system: site.system,
  }));
  const lacking = all.filter(({ state }) => state !== 'done');
  const shown = lacking.length > 0 ? lacking : all;
  const sentences = [...Map.groupBy(shown, ({ text }) => text)].map(([text, same]) =>
    same.length === all.length ? text : `${nameSystems(same.map(({ system }) => system))}: ${text}`,
  );
  const worst = lacking.find(({ state }) => state === 'failed') ?? lacking[0];
  return [
    {
      id: head.kind,
      ...head,
      systems: shown.map(({ system }) => system),
      detail: sentences.join(' '),
      state: worst?.state ?? 'done',
      is_manual: shown.some(({ is_manual }) => is_manual),
    },
  ];
}

function listFindings(sites: readonly NewSite[], all: readonly Finding[]): NormalItem[] {
  if (sites.every(({ comparison, findings }) => comparison === null && findings.length === 0)) return [];
  const head = { kind: FINDINGS_ITEM, title: 'Review the findings', findings: mergeFindings(all) } as const;
  return combine(head, sites, ({ system, comparison }) => {
    const own = findingsFor(
      'return-to-normal',
      all.filter(({ systems }) => systems.includes(system)),
    );
    if (own.length > 0) return open(`${countFindings(own)}.`);
    // Without a baseline, the health check or the operator has checked the data during the run.
    if (comparison === null) return done('Not compared.');
    if (!comparison.is_complete) return open('Not everything was compared. Log in and check the data.');
    return done('No open findings.');
  });
}

function latestOf(instants: readonly string[]): string | undefined {
  return instants.toSorted((a, b) => Date.parse(b) - Date.parse(a))[0];
}

export const DNS_ITEM = 'dns';
const NOT_RESOLVED = 'It is not known yet whether the names resolve to the new site.';

function listDns(all: readonly NewSite[]): NormalItem[] {
  const sites = all.filter(({ dns, served_dns: served = [] }) => dns.length + served.length > 0);
  const dns = mergeRecords(sites.flatMap((site) => site.dns));
  const unfinished = sites.filter(({ results }) => results.get(DNS_ITEM)?.state !== 'done');
  const commands = unfinished.flatMap(({ dns_commands = [] }) => dns_commands);
  const isSwitched = sites.every(({ moved }) => moved?.has_switched_dns === true);
  const head = {
    kind: DNS_ITEM,
    title: 'Switch DNS',
    dns,
    is_switched: isSwitched,
    ...(commands.length > 0 && { dns_commands: commands }),
  } as const;
  return combine(head, sites, ({ moved }) => {
    if (moved?.cutover_at == null) return open('The cutover has not been confirmed.');
    if (moved.has_switched_dns === true) return open(`The recovery has switched DNS. ${NOT_RESOLVED}`);
    if (moved.awaits_dns === true) return open(NOT_RESOLVED);
    return { ...done(`Confirmed at the cutover on ${formatMinute(moved.cutover_at)}, not verified.`), is_manual: true };
  });
}

function listRotation(journal: SiteJournal, incident: string): NormalItem[] {
  const lists = readSecretLists(journal, incident);
  const raised = new Set(lists.flatMap(({ items }) => items));
  if (raised.size === 0) return [];
  const left = listActionItems(readActionItems(journal), [], 0)
    .filter(({ closed }) => !closed)
    .map(({ runbook, id }) => actionItemKey(runbook, id))
    .filter((key) => raised.has(key));
  const isDone = left.length === 0;
  const count = pluralize(left.length, 'action item is', 'action items are');
  return [
    {
      id: 'rotation',
      kind: 'rotation',
      systems: [...new Set(lists.map(({ system }) => system))],
      title: 'Rotate the secrets',
      detail: isDone ? 'All of their action items are closed.' : `${ROTATION_TEXTS.intro} ${count} open.`,
      state: isDone ? 'done' : 'open',
      is_manual: isDone,
      action_items: left,
    },
  ];
}

const EFFECTS: Readonly<Record<NonNullable<PausedJob['effect']>, string>> = {
  mail: 'The mail server then sends its queue, which may have mail that the old server has already sent.',
  accounts: "Production's passwords and SSH keys then work again. First replace those that may be stolen.",
  login: "Your login then follows production's SSH policy. The release is refused if that would lock you out.",
  monitoring: 'It only configures monitoring. Install its CRD before you release it.',
  object: 'Its CRD and controller must exist. The controller may then act outside the cluster, also on old backups.',
  certificate: 'cert-manager may then request a new certificate, and replace the restored one.',
  tunnel: "It takes over production's identity and traffic. Confirming the cutover starts it.",
  dns: 'If the cluster runs external-dns, it may then change the DNS records of these host names.',
};

function describeCaution({ schedule, backup, effect, is_routine, units = [] }: PausedJob): string {
  if (effect !== undefined && backup === undefined) return EFFECTS[effect];
  const when = schedule === undefined ? '' : `${toSentence(`Runs ${schedule}`)} `;
  const starts = units.length === 0 ? '' : `It starts ${joinWithAnd(units)}. `;
  const repeats = `${starts}${when}It may repeat work that was done after the backup, such as sending mail.`;
  if (is_routine === true) return repeats;
  if (backup === undefined) return `${repeats} Its code was not read, so check that it prunes no backups.`;
  const where = backup.destination ?? 'the same location as on the old site';
  if (backup.is_wal === true) return `New commits are not archived until you release it. It writes to ${where}.`;
  if (backup.may_prune === false) return `${when}It writes to ${where}. No command that prunes was found in it.`;
  return `${when}It writes to ${where}, and may prune the old restore points.`;
}

function describeHold({ backup }: PausedJob, undecided: readonly Finding[]): string | undefined {
  if (backup === undefined || backup.is_wal === true || backup.may_prune === false || undecided.length === 0)
    return undefined;
  return `It stays paused, because the old restore points may have the only copy of data that was not restored. First decide ${countFindings(undecided)}.`;
}

/** The backup jobs come last, because releasing them can remove the way back. Only the login that they need is later. */
function listJobs(sites: readonly NewSite[], undecided: readonly Finding[]): NormalItem[] {
  const jobs = sites.flatMap((site) =>
    listPausedJobs(site).map(({ id, job }): NormalItem => {
      const { system, address, results } = site;
      const hold = describeHold(job, undecided);
      const caution = `${job.caution ?? describeCaution(job)} ${hold ?? ''}`.trim();
      const { state, text, is_manual } = results.get(id) ?? open(caution);
      return {
        id,
        kind: 'job',
        systems: [system],
        title: `Release ${job.name}${sites.length === 1 ? '' : ` (${systemName(system)})`}`,
        detail: text,
        state,
        is_manual,
        job: { ...job, site: address, caution, ...(hold !== undefined && { hold }) },
      };
    }),
  );
  const rank = ({ job }: NormalItem): number => (job?.effect === 'login' ? 2 : Number(job?.backup !== undefined));
  return jobs.toSorted((a, b) => rank(a) - rank(b));
}

function listImages(sites: readonly NewSite[]): NormalItem[] {
  return combine(
    { kind: 'images', title: 'Move the images to a registry' },
    sites.filter(({ is_served }) => is_served),
    () => open('The cluster pulls them from this laptop, which must stay on and connected until then.'),
  );
}

export const lacksKey = ({ moved, results }: NewSite): boolean =>
  moved?.needs_key === true && results.get(KEY_ITEM)?.state !== 'done';

function listRefresh(sites: readonly NewSite[]): NormalItem[] {
  const needs_key = sites.filter(lacksKey).map(({ system }) => system);
  const latest = latestOf(sites.flatMap(({ refresh }) => refresh?.at ?? []));
  return combine({ kind: 'refresh', title: 'Refresh from the new site', needs_key }, sites, (site) => {
    const { moved, refresh, results } = site;
    if (moved === null) return open('The run has not pointed the system file at the new site.');
    if (lacksKey(site)) return results.get(KEY_ITEM) ?? open('Its read-only key is not installed there yet.');
    if (refresh === null) return open('No snapshot has its current state.');
    if (refresh.error !== null) return { state: 'failed', text: refresh.error, is_manual: false };
    return done(`Refreshed on ${formatMinute(latest ?? refresh.at)}.`);
  });
}

function listBackup(sites: readonly NewSite[]): NormalItem[] {
  return combine(
    { kind: 'backup', title: 'Verify the first new backup' },
    sites.filter(({ has_backups }) => has_backups),
    () => open('Verify it once the new site has made a backup.'),
  );
}

export const rebootItem = (server: string): string => `reboot:${server}`;

export function listReboots(sites: readonly NewSite[]): NormalItem[] {
  const onServers = sites.filter(({ is_server }) => is_server);
  return [...Map.groupBy(onServers, ({ address }) => address)].flatMap(([server, own]) =>
    combine({ id: rebootItem(server), kind: 'reboot', title: `Test a reboot of ${server}`, server }, own, () =>
      open('It is not known whether its services start by themselves. The test causes a short outage.'),
    ),
  );
}
