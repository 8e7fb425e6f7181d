/** The plan's first page: what to do first, and the contents. */
import type { Element } from 'hast';
import { h } from 'hastscript';
import type { PlanGap } from '../../../contract/recovery-plan.ts';
import { formatUtcDateTime, joinWithAnd, pluralize } from '../../../contract/wording.ts';
import { sheetHeader } from '../../base/document/sheet.ts';
import type { PlanFacts } from './plan-facts.ts';
import {
  describeKit,
  describeQuorum,
  LAST_SECTION,
  listKeysOf,
  OVERVIEW,
  sectionNumber,
  sectionOfSystem,
} from './shared-parts.ts';

/** A longer list would push the signature off the page. */
const MAX_NAMED = 3;

const item = (command: string, ...rest: (string | Element)[]): Element => h('li', [h('b', command), ' ', ...rest]);

/** Unless it is isolated, a name in a right-to-left script reverses the groups of the number after it. */
function describeCall({ systems }: PlanFacts): (string | Element)[] {
  const people = systems.flatMap(({ audiences }) => audiences.flatMap((one) => one.people));
  const phones = new Map(people.flatMap(({ name, phone }) => (phone === null ? [] : [[name, phone] as const])));
  const first = [...phones]
    .slice(0, MAX_NAMED)
    .flatMap(([name, phone], index) => [index === 0 ? 'Start with ' : ', ', h('bdi', name), ` (${phone})`]);
  return [...first, `${first.length === 0 ? '' : '. '}The contacts are in section ${sectionNumber('contacts')}.`];
}

function describeShares(facts: PlanFacts): string {
  const used = [...new Set(facts.systems.flatMap((system) => listKeysOf(system, facts)))];
  const named = used.slice(0, MAX_NAMED).flatMap(({ title, versions }) =>
    versions.slice(0, 1).map((version) => {
      const holders = version.shares.flatMap(({ custodian, unusable }) => (unusable === null ? (custodian ?? []) : []));
      return `${title}: ${describeQuorum(version)}${holders.length === 0 ? '' : `, from ${joinWithAnd(holders)}`}.`;
    }),
  );
  return used.length === 0
    ? `${facts.keys.length === 0 ? 'There are no key shares' : `No system is known to need those in section ${sectionNumber('keys')}`}. The section of each system says where its keys are.`
    : `${named.join(' ')} Section ${sectionNumber('keys')} lists every share and its location.`;
}

function describeOrder(facts: PlanFacts): string {
  const [first] = facts.systems;
  if (first === undefined) return 'This plan has no systems.';
  const start = `${first.title} in section ${sectionOfSystem(facts, first.id)}`;
  const prepare = `Prepare a computer with section ${sectionNumber('prepare')}.`;
  return facts.systems.length === 1
    ? `${prepare} Then follow the steps for ${start}.`
    : `${prepare} Then follow the order in section ${sectionNumber('order')}, and skip what still works. It starts with ${start}.`;
}

function listFirstActions(facts: PlanFacts): Element[] {
  return [
    item('Note the time, and call for help.', 'Agree on who leads the recovery. ', ...describeCall(facts)),
    item(
      'If an attack is possible, disconnect the affected hosts.',
      'Do not wipe them. Recover onto a new host, from a backup that is older than the first sign of the attack.',
    ),
    item('Get the recovery kit.', describeKit(facts.kit)),
    item('Collect the key shares.', describeShares(facts)),
    item(
      'If you have Blackstart, let it run the recovery:',
      h('code', 'blackstart recover'),
      '. On another laptop, first run ',
      h('code', 'blackstart kit setup'),
      ' with the kit’s folder, or the kit’s install-linux.sh. Continue only if it shows the device key fingerprint at the bottom of this page.',
    ),
    item('Otherwise, recover with standard commands.', describeOrder(facts)),
  ];
}

export function renderFirstPage(facts: PlanFacts, title: string, id: string, gaps: readonly PlanGap[]): Element[] {
  const titles = [...Object.values(OVERVIEW), ...facts.systems.map((system) => system.title), LAST_SECTION];
  const warning = `This plan has ${pluralize(gaps.length, 'known gap', 'known gaps')}.`;
  return [
    sheetHeader(
      title,
      `Created ${formatUtcDateTime(facts.at)} on ${facts.hostname} (“this laptop”). Plan ID ${id}. It names people and hosts, so store it securely.`,
    ),
    h('div.plan', [
      h('h2', 'What to do first'),
      h('ol.first', listFirstActions(facts)),
      ...(gaps.length === 0
        ? []
        : [h('p.gap', [h('b', warning), ` Read section ${sectionNumber('gaps')} before you rely on it.`])]),
      h('h2', 'Contents'),
      h(
        'ol.contents',
        titles.map((text, index) => h('li', h('a', { href: `#section-${index + 1}` }, `${index + 1}. ${text}`))),
      ),
    ]),
  ];
}
