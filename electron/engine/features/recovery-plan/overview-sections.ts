/** The sections of the plan that cover all systems. */
import type { Element } from 'hast';
import { h } from 'hastscript';
import type { PlanGap } from '../../../contract/recovery-plan.ts';
import { SNAPSHOT_ESCROW } from '../../../contract/snapshot.ts';
import type { SourceKind } from '../../../contract/system.ts';
import { capitalize, joinWithAnd, SPELLED_OUT } from '../../../contract/wording.ts';
import { renderTable } from '../../base/document/render-part.ts';
import { firstSteps, lastSteps } from '../printed-steps/shared-steps.ts';
import type { PlannedPerson } from './plan-contacts.ts';
import type { PlanFacts } from './plan-facts.ts';
import { HOW_TO_TYPE, renderSteps } from './render-steps.ts';
import {
  describeDataLoss,
  describeKit,
  describeRecoveryTime,
  formatObjective,
  LAST_SECTION,
  OVERVIEW,
  renderGap,
  renderKey,
  sectionNumber,
  sectionOfSystem,
  titleOf,
} from './shared-parts.ts';

const RECOVERIES: Readonly<Record<SourceKind, string>> = {
  compose: 'Rebuild the Compose project on an empty host',
  systemd: 'Rebuild the systemd service on an empty host',
  jobs: 'Install the jobs on an empty host, paused',
  kubernetes: 'Rebuild the namespace on an empty cluster',
};

function renderScope({ systems }: PlanFacts): Element[] {
  const rows = systems.map(({ title, owner, site, source }) => [
    title,
    owner || 'Not recorded',
    site ?? 'Not recorded',
    source === null ? 'Follow its runbook; no snapshot of its server exists' : RECOVERIES[source],
  ]);
  return [
    h('p', 'This plan covers only the systems below. You provide the replacement hosts, the network and DNS.'),
    renderTable(['System', 'Owner', 'Production host', 'Recovery'], rows),
  ];
}

function renderObjectives({ systems, rows }: PlanFacts): Element[] {
  const cells = systems.map(({ id, title }) => {
    const row = rows.get(id);
    const rto = formatObjective(row?.rto_s);
    const rpo = formatObjective(row?.rpo_s);
    return [title, row?.answer ?? 'Not checked', rto, describeRecoveryTime(row), rpo, describeDataLoss(row)];
  });
  return [
    h(
      'p',
      `The ${SPELLED_OUT.RTO} limits the downtime, and the ${SPELLED_OUT.RPO} limits the data loss. The results are those of the day on which this plan was created.`,
    ),
    renderTable(['System', 'Status', 'RTO', 'Measured recovery time', 'RPO', 'Data loss'], cells),
    h(
      'p',
      'Data loss is the age of the latest verified backup. A rehearsal does not include getting a host or the key shares, and typing the commands in this plan takes longer.',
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

function renderOrder(facts: PlanFacts): Element[] {
  const rows = facts.systems.map(({ id, title, dependsOn }, index) => [
    index + 1,
    title,
    joinWithAnd(dependsOn.map((other) => titleOf(facts, other))) || 'Nothing',
    `Section ${sectionOfSystem(facts, id)}`,
  ]);
  return [
    h('p', 'Start a system only when the systems that it depends on are working. Others can be recovered in parallel.'),
    renderTable(['Order', 'System', 'Depends on', 'Steps'], rows, 'ordered'),
  ];
}

function renderKeys({ kit, keys }: PlanFacts): Element[] {
  return [
    h('h3', 'Recovery kit'),
    h('p', describeKit(kit)),
    h('h3', 'Key shares'),
    ...(keys.length === 0 ? [h('p', 'No key is split into shares.')] : keys.flatMap(renderKey)),
  ];
}

function renderPreparation({ keys, kit }: PlanFacts): Element[] {
  const threshold = keys.find(({ key }) => key === (kit?.key ?? SNAPSHOT_ESCROW))?.versions[0]?.threshold ?? null;
  return [
    h('p', `Do this once, before the steps of any system. ${HOW_TO_TYPE}`),
    ...renderSteps(firstSteps({ threshold }), sectionNumber('prepare')),
  ];
}

export function renderLastSection({ systems }: PlanFacts): Element {
  const number = Object.keys(OVERVIEW).length + systems.length + 1;
  return h('section', { id: `section-${number}` }, [
    h('h2', `${number}. ${LAST_SECTION}`),
    ...renderSteps(lastSteps(), number),
  ]);
}

export function renderOverview(facts: PlanFacts, gaps: readonly PlanGap[]): Element[] {
  const section = (name: keyof typeof OVERVIEW, content: Element[]): Element => {
    const number = sectionNumber(name);
    return h('section', { id: `section-${number}` }, [h('h2', `${number}. ${OVERVIEW[name]}`), ...content]);
  };
  return [
    section('scope', renderScope(facts)),
    section('objectives', renderObjectives(facts)),
    section('contacts', renderContacts(facts)),
    section('order', renderOrder(facts)),
    section('keys', renderKeys(facts)),
    section('gaps', gaps.length === 0 ? [h('p', 'Blackstart knows of no gaps.')] : gaps.map(renderGap)),
    section('prepare', renderPreparation(facts)),
  ];
}
