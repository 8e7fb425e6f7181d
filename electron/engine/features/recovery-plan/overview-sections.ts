/** The sections of the plan that cover all systems. */
import type { Element } from 'hast';
import { h } from 'hastscript';
import type { SystemRow } from '../../../contract/home.ts';
import { roundedDuration } from '../../../contract/incident-times.ts';
import type { PlanGap } from '../../../contract/recovery-plan.ts';
import { formatRecoveryTime, isWithinRto, describeLinkCondition } from '../../../contract/recovery-time.ts';
import type { SourceKind } from '../../../contract/system.ts';
import { capitalize, formatDuration, joinWithAnd, SPELLED_OUT } from '../../../contract/wording.ts';
import { renderTable } from '../../base/document/render-part.ts';
import type { PlannedPerson } from './plan-contacts.ts';
import type { PlanFacts } from './plan-facts.ts';
import type { PlannedKey, PlannedShare } from './plan-keys.ts';
import { describeQuorum, SECTIONS, sectionNumber, titleOf } from './shared-parts.ts';
import { viewFindings } from './plan-findings.ts';
import { renderBackups } from './backups-section.ts';
import { renderMap } from './map-drawing.ts';
import { listReplacements } from '../../../contract/recovery-map.ts';
import { renderScripts } from './scripts-section.ts';
import { describeRehearsals } from '../../../contract/plan-only.ts';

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
  return `${formatRecoveryTime(time)}.${verdict}`;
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
      'Data loss is the age of the latest verified backup. A rehearsal does not include getting a host or the key shares, and the kit’s script takes longer.',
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
