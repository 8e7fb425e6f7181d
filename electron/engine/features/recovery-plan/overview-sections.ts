/** The sections of the plan that cover all systems. */
import type { Element } from 'hast';
import { h, s } from 'hastscript';
import type { SystemRow } from '../../../contract/home.ts';
import { roundedDuration } from '../../../contract/incident-times.ts';
import type { PlanGap } from '../../../contract/recovery-plan.ts';
import { formatRecoveryTime, isWithinRto, describeLinkCondition } from '../../../contract/recovery-time.ts';
import type { SourceKind } from '../../../contract/system.ts';
import {
  capitalize,
  formatDuration,
  joinWithAnd,
  SPELLED_OUT,
  formatBytes,
  truncate,
  formatUtcDateTime,
} from '../../../contract/wording.ts';
import { renderTable } from '../../base/document/render-part.ts';
import type { PlannedPerson } from './plan-contacts.ts';
import type { PlanFacts } from './plan-facts.ts';
import type { PlannedKey, PlannedShare } from './plan-keys.ts';
import { describeQuorum, SECTIONS, sectionNumber, titleOf, isBackupInKit, listKitFiles } from './shared-parts.ts';
import { viewFindings } from './plan-findings.ts';
import { listReplacements, groupByServer, MAP_STATE_LABELS, type MapItem } from '../../../contract/recovery-map.ts';
import { renderScripts } from './scripts-section.ts';
import { describeRehearsals } from '../../../contract/plan-only.ts';
import { ITEM_SIZE, layOutMap, type MapLayout } from '../../../contract/map-layout.ts';
import { describeKeepers } from '../../../contract/paper-alone.ts';
import { describeAddress } from './plan-backups.ts';
import type { PlannedSecret, PlannedSystem } from './plan-content.ts';
import { describeTransfer } from '../../../contract/transfer-forecast.ts';

const RECOVERIES: Readonly<Record<SourceKind, string>> = {
  compose: 'Rebuild the Compose project on an empty host',
  systemd: 'Rebuild the systemd service on an empty host',
  jobs: 'Install the jobs on an empty host, paused',
  server: 'Rebuild the whole server on a bare host',
  kubernetes: 'Rebuild the namespace on an empty cluster',
};

function renderSiteNames({ systems, siteNames }: PlanFacts): Element[] {
  const rows = systems.flatMap(({ id, title }) => {
    const names = siteNames.get(id) ?? [];
    return names.length === 0 ? [] : [[title, names.join(', ')]];
  });
  return rows.length === 0 ? [] : [renderTable(['System', 'Site names, whose DNS records must follow it'], rows)];
}

/** Systems with the same check, such as a script of their site, share a row. */
function renderChecks({ systems }: PlanFacts): Element[] {
  const all = systems.flatMap(({ title, checks }) => checks.map((check) => ({ title, check })));
  const byCheck = Array.from(
    Map.groupBy(all, ({ check }) => check),
    ([check, same]) => ({ check, owners: [...new Set(same.map(({ title }) => title))].join(', ') }),
  );
  const rows = Array.from(
    Map.groupBy(byCheck, ({ owners }) => owners),
    ([owners, same]) => [owners, same.map(({ check }) => check).join('; ')],
  );
  return rows.length === 0 ? [] : [renderTable(['System', 'Health checks, which must pass before the cutover'], rows)];
}

function renderScope(facts: PlanFacts): Element[] {
  const rows = facts.systems.map(({ title, owner, site, source, dependsOn }) => [
    title,
    owner || 'Not recorded',
    site ?? 'Not recorded',
    joinWithAnd(dependsOn.map((other) => titleOf(facts, other))) || 'Nothing',
    source === null ? 'Follow its runbook; no snapshot of its server exists' : RECOVERIES[source],
  ]);
  const order =
    'Recover them in this order. A system can start as soon as the systems that it depends on are working. ';
  return [
    h(
      'p',
      `This plan covers only the systems below. ${rows.length > 1 ? order : ''}You provide the replacement hosts, the network and DNS.`,
    ),
    renderTable(['System', 'Owner', 'Production host', 'Depends on', 'Recovery'], rows, 'scope'),
    ...renderSiteNames(facts),
    ...renderChecks(facts),
    ...listReplacements(facts.map.items).map((text) => h('p', text)),
    ...renderMap(facts),
  ];
}

const formatObjective = (seconds: number | null | undefined): string =>
  seconds == null ? 'Not set' : formatDuration(seconds);

function describeRecoveryTime(row: SystemRow | undefined): string {
  const time = row?.recovery_time ?? null;
  if (time === null) return 'Not measured';
  const isWithin = isWithinRto(time);
  const condition = time.transfer?.speed === null ? describeLinkCondition(time) : '';
  const verdict = isWithin === null ? '' : isWithin ? ` Within the RTO${condition}.` : ' Exceeds the RTO.';
  const { address, data_at: heldAt } = row?.standby ?? {};
  const held = heldAt == null ? '' : `, with the data of ${formatUtcDateTime(heldAt)}`;
  const standby = address === undefined ? '' : ` Standby: ${address}${held}. Recover with --to standby.`;
  return `${formatRecoveryTime(time)}.${verdict}${standby}`;
}

function describeDataLoss(row: SystemRow | undefined): string {
  if (row?.prerequisites.backups.state === 'not-needed') return 'None: no data to back up';
  if (row?.lost_s == null)
    return row?.prerequisites.backups.state === 'ok' ? 'Not measured' : 'Unknown: no verified backup';
  const verdict = row.rpo_s === null ? '' : row.lost_s > row.rpo_s ? ' Exceeds the RPO.' : ' Within the RPO.';
  return `${roundedDuration(row.lost_s)}.${verdict}`;
}

function renderObjectives({ systems, rows }: PlanFacts): Element[] {
  const cells = systems.map(({ id, title }) => {
    const row = rows.get(id);
    const rto = formatObjective(row?.rto_s);
    const rpo = formatObjective(row?.rpo_s);
    const status = row?.plan_only === undefined ? row?.answer : `${row.answer}. ${describeRehearsals(row.plan_only)}`;
    return [title, status ?? 'Not checked', rto, describeRecoveryTime(row), rpo, describeDataLoss(row)];
  });
  return [
    h(
      'p',
      `The ${SPELLED_OUT.RTO} limits the downtime, and the ${SPELLED_OUT.RPO} limits the data loss. The results are those of the day on which this plan was created.`,
    ),
    renderTable(['System', 'Status', 'RTO', 'Measured recovery time', 'RPO', 'Data loss'], cells),
    h(
      'p',
      'Data loss is the age of the latest verified backup. A rehearsal does not include getting a host or the key shares.',
    ),
  ];
}

function personCells({ name, role, organisation, phone, sms, email }: PlannedPerson): (string | Element)[] {
  const about = [role, organisation].filter((part) => part !== null).join(', ');
  const numbers = [...(phone === null ? [] : [phone]), ...(sms === null || sms === phone ? [] : [`SMS ${sms}`])];
  return [h('span', [h('b', name), about === '' ? '' : `, ${about}`]), numbers.join(', ') || 'None', email ?? 'None'];
}

function renderContacts({ systems }: PlanFacts): Element[] {
  const audiences = systems.flatMap(({ title, audiences: own }) => own.map((one) => ({ system: title, ...one })));
  const people = Map.groupBy(
    audiences.flatMap(({ system, people: own }) => own.map((person) => ({ system, person }))),
    ({ person }) => JSON.stringify(person),
  );
  const systemsOf = (all: readonly { system: string }[]): string =>
    joinWithAnd([...new Set(all.map((one) => one.system))]);
  const peopleRows = [...people.values()].flatMap((same) =>
    same.slice(0, 1).map(({ person }) => [...personCells(person), systemsOf(same)]),
  );
  const rules = Map.groupBy(audiences, ({ title, cadence, addresses, people: own }) =>
    JSON.stringify([title, cadence, addresses, own]),
  );
  const ruleRows = [...rules.values()].flatMap((same) =>
    same.slice(0, 1).map(({ title, cadence, addresses, people: own }) => {
      const recipients = [...own.map(({ name }) => name), ...addresses].join(', ') || 'Not recorded';
      return [title, recipients, capitalize(cadence), systemsOf(same)];
    }),
  );
  return [
    peopleRows.length === 0
      ? h('p', `No contact list is recorded. The owners of the systems are in section ${sectionNumber('scope')}.`)
      : renderTable(['Name', 'Phone', 'Email', 'Systems'], peopleRows),
    ...(ruleRows.length === 0
      ? []
      : [h('h3', 'Notifications'), renderTable(['Audience', 'Recipients', 'Frequency', 'Systems'], ruleRows)]),
  ];
}

const UNUSABLE: Readonly<Record<NonNullable<PlannedShare['unusable']>, string>> = {
  lost: 'Do not use: lost',
  revoked: 'Do not use: the custodian was revoked',
  failed: 'Do not use: failed its last verification',
};

function shareRow({ slot, custodian, deputy, place, unusable }: PlannedShare): (string | Element)[] {
  const holder = `${custodian ?? 'Not recorded'}${deputy === null ? '' : ` (deputy: ${deputy})`}`;
  return [capitalize(slot), holder, unusable === null ? (place ?? 'Not recorded') : h('b', UNUSABLE[unusable])];
}

function renderKey({ key, title, versions }: PlannedKey): Element[] {
  return versions.flatMap((one) => {
    const older = one.until === null ? '' : `, replaced on ${one.until}; use it only if the later one fails`;
    const version = versions.length === 1 && one.version === 1 ? '' : `, version ${one.version}${older}`;
    return [
      h('p.lead', [h('b', title), ` (key ${key}${version}): ${describeQuorum(one)}.`]),
      ...(one.shares.length === 0 ? [] : [renderTable(['Share', 'Custodian', 'Location'], one.shares.map(shareRow))]),
    ];
  });
}

function renderGaps(gaps: readonly PlanGap[]): Element {
  if (gaps.length === 0) return h('p', 'Blackstart knows of no gaps.');
  const rows = gaps.map(({ text, fix }, index) => [index + 1, text, fix]);
  return renderTable(['No.', 'Gap', 'Fix'], rows, 'gaps');
}

function renderSettled(facts: PlanFacts): Element[] {
  const paragraphs = viewFindings(facts).settled.map(({ text }) => h('p', text));
  return paragraphs.length === 0 ? [] : [h('h3', 'Exclusions, notes and accepted risks'), ...paragraphs];
}

export function renderOverview(facts: PlanFacts, gaps: readonly PlanGap[]): Element[] {
  const section = (name: keyof typeof SECTIONS, content: Element[]): Element => {
    const number = sectionNumber(name);
    return h('section', { id: `section-${number}` }, [h('h2', `${number}. ${SECTIONS[name]}`), ...content]);
  };
  return [
    section('scripts', renderScripts(facts)),
    section('scope', renderScope(facts)),
    section('objectives', renderObjectives(facts)),
    section('contacts', renderContacts(facts)),
    section('keys', facts.keys.length === 0 ? [h('p', 'No key is split into shares.')] : facts.keys.flatMap(renderKey)),
    section('backups', renderBackups(facts)),
    section('gaps', [renderGaps(gaps), ...renderSettled(facts)]),
  ];
}

/** More characters do not fit in a box. */
const MAX_NAME = 22;

function renderItem({ x, y, name, state, kind, summary }: MapLayout['items'][number]): Element {
  const isSystem = kind === 'system' || kind === 'server';
  return s('g', { transform: `translate(${x} ${y})`, className: state }, [
    s('rect', { ...ITEM_SIZE, rx: 4 }),
    s('text.name', { x: 8, y: 20 }, truncate(name, MAX_NAME)),
    s('text', { x: 8, y: 38 }, isSystem ? truncate(summary, MAX_NAME) : MAP_STATE_LABELS[state]),
  ]);
}

/** Draws the recovery map for the printed plan. Words and line styles carry the states, because paper has no colour. */
function renderMap(facts: PlanFacts): Element[] {
  if (facts.map.links.length === 0) return [];
  const withTitle = (item: MapItem): MapItem =>
    item.kind === 'system' ? { ...item, name: titleOf(facts, item.systems[0] ?? '') } : item;
  const { width, height, items, links } = layOutMap(
    groupByServer({ ...facts.map, items: facts.map.items.map(withTitle) }),
  );
  const drawing = s('svg', { viewBox: `0 0 ${width} ${height}`, width, role: 'img', ariaLabel: 'Recovery map' }, [
    ...links.map(({ path, state }) => s('path', { d: path, className: state })),
    ...items.map(renderItem),
  ]);
  const caption =
    'Each item needs those that are linked to its left side. A solid line is verified, and a dashed one is not.';
  return [h('figure.map', [drawing, h('figcaption', caption)])];
}

function describeSizes({ id }: PlannedSystem, { rows }: PlanFacts): string[][] {
  const { transfer, disk_space: disk } = rows.get(id) ?? {};
  if (transfer === undefined && disk === undefined) return [];
  const space =
    disk &&
    `${disk.is_lower_bound ? 'At least' : 'About'} ${formatBytes(disk.target_bytes)} on the target, and ${formatBytes(disk.recovery_bytes)} on the laptop`;
  return [[transfer === undefined ? 'Not measured' : describeTransfer(transfer), space ?? 'Not measured']];
}

const IMPORT_SIZE = 'On another laptop, importing the kit takes up to twice its size, plus 34 MB.';

function describeBackups({ id, backups, secrets }: PlannedSystem, facts: PlanFacts): string[][] {
  return backups.flatMap(({ name, addresses, secret }) => {
    const locations = addresses.map((address) => describeAddress(address, facts.laptop));
    if (isBackupInKit(facts, id, name)) locations.push('In the kit, as of the day on which it was packed');
    const key = secret === null ? 'None recorded' : (secrets.find((one) => one.name === secret)?.title ?? secret);
    return locations.map((location) => [name, location, key]);
  });
}

function describeSecret(
  system: string,
  { name, escrowed, kept, hasOutdatedShares }: PlannedSecret,
  facts: PlanFacts,
): string {
  const places = [
    ...escrowed.map(
      (key) =>
        `In the key shares of “${facts.keys.find((one) => one.key === key)?.title ?? key}” (section ${sectionNumber('keys')}).`,
    ),
    ...listKitFiles(facts, system, name).map((file) => `In the kit (${file}), encrypted with the snapshot key.`),
    ...(kept.length === 0 ? [] : [`Stored ${describeKeepers(kept)}.`]),
  ];
  const doubt = hasOutdatedShares ? ' Its key shares may no longer decrypt the backups.' : '';
  return `${places.join(' ') || 'No location outside this laptop is recorded.'}${doubt}`;
}

/** The plan's section on where the backups and their keys are, and how much a recovery transfers. */
function renderBackups(facts: PlanFacts): Element[] {
  // Systems with the same cells share a row.
  const table = (
    head: readonly string[],
    rowsOf: (system: PlannedSystem, facts: PlanFacts) => string[][],
  ): Element[] => {
    const all = facts.systems.flatMap((system) =>
      rowsOf(system, facts).map((cells) => ({ cells, title: system.title })),
    );
    const groups = [...Map.groupBy(all, ({ cells }) => JSON.stringify(cells)).values()];
    const rows = groups.map((same) => [same.map(({ title }) => title).join(', '), ...(same[0]?.cells ?? [])]);
    return rows.length === 0 ? [] : [renderTable(['System', ...head], rows)];
  };
  const backups = table(['Backup', 'Location', 'Key'], describeBackups);
  return [
    ...(backups.length === 0 ? [h('p', 'No backup is recorded.')] : backups),
    ...facts.jumpHosts.map((text) => h('p', text)),
    ...table(['Key or password', 'Location'], ({ id, secrets }) =>
      secrets.map((secret) => [secret.title, describeSecret(id, secret, facts)]),
    ),
    ...table(['Transfer', 'Free disk space'], describeSizes),
    h('p', IMPORT_SIZE),
  ];
}
