/** The plan's first page: what to do first, and the contents. */
import type { Element } from 'hast';
import { h } from 'hastscript';
import { listReplacements } from '../../../contract/recovery-map.ts';
import type { PlanGap } from '../../../contract/recovery-plan.ts';
import { formatUtcDateTime, pluralize } from '../../../contract/wording.ts';
import { sheetHeader } from '../../base/document/sheet.ts';
import { describeStore, isOnLaptop } from './plan-backups.ts';
import type { PlanFacts } from './plan-facts.ts';
import type { PlanKit } from './plan-kit.ts';
import { describeQuorum, isBackupInKit, listKeysOf, SECTIONS, sectionNumber } from './shared-parts.ts';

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

function describeKit(kit: PlanKit | null): string {
  if (kit === null) return 'No kit had been packed when this plan was created.';
  const place = kit.place === null ? 'Its location is not recorded.' : `Location: ${kit.place.replace(/\.$/u, '')}.`;
  return `Use kit ${kit.number} of ${kit.signed_at.slice(0, 10)}, or a later one. ${place}`;
}

function describeShares(facts: PlanFacts): string {
  const used = [...new Set(facts.systems.flatMap((system) => listKeysOf(system, facts)))];
  const named = used
    .slice(0, MAX_NAMED)
    .flatMap(({ title, versions }) => versions.slice(0, 1).map((version) => `${title}: ${describeQuorum(version)}.`));
  return used.length === 0
    ? `${facts.keys.length === 0 ? 'There are no key shares' : `No system is known to need those in section ${sectionNumber('keys')}`}. Section ${sectionNumber('backups')} says where the keys are.`
    : `${named.join(' ')} Section ${sectionNumber('keys')} lists the custodians and locations.`;
}

function listSome(texts: readonly string[]): string {
  const unique = [...new Set(texts)];
  const rest = unique.length > MAX_NAMED ? `; and ${unique.length - MAX_NAMED} more` : '';
  return `${unique.slice(0, MAX_NAMED).join('; ')}${rest}`;
}

function describeBackups(facts: PlanFacts): string {
  const all = facts.systems.flatMap(({ id, title, backups }) =>
    backups.map(({ name, addresses }) => ({
      label: `${name} of ${title}`,
      isInKit: isBackupInKit(facts, id, name),
      stores: addresses.filter((one) => one.at !== null && !isOnLaptop(one, facts.laptop)),
    })),
  );
  if (all.length === 0) return 'No backup is recorded.';
  const groups = {
    Storage: all.flatMap(({ stores }) => stores.map((one) => describeStore(one, facts.laptop))),
    'In the kit': all.flatMap(({ label, isInKit }) => (isInKit ? label : [])),
    'No known location outside this laptop': all.flatMap(({ label, isInKit, stores }) =>
      isInKit || stores.length > 0 ? [] : label,
    ),
  };
  const sentences = Object.entries(groups).flatMap(([name, texts]) =>
    texts.length === 0 ? [] : `${name}: ${listSome(texts)}.`,
  );
  return `${sentences.join(' ')} Section ${sectionNumber('backups')} has the details.`;
}

function describeServers({ map }: PlanFacts): string {
  const replacements = listReplacements(map.items);
  return replacements.length < MAX_NAMED
    ? replacements.join(' ')
    : `Section ${sectionNumber('scope')} says which servers to order.`;
}

function describeAccess({ systems }: PlanFacts): string {
  const needs = systems.map(({ source }) =>
    source === 'kubernetes'
      ? 'A cluster needs an administrator’s kubeconfig.'
      : 'A server must accept your SSH key, as root or with sudo. If you have no key, use “Copy public key” in Blackstart, or ssh-keygen.',
  );
  return [...new Set(needs), 'The kit does not provide this access.'].join(' ');
}

/** The page is signed by this laptop, which has not signed an imported kit. */
function describeFingerprint({ signers = [] }: PlanKit): (string | Element)[] {
  const own = 'the twelve words at the bottom of this page';
  if (signers.length === 0) return [own];
  return [...signers.flatMap((words) => [h('b', `“${words}”`), ', or ']), `for a later kit from this laptop, ${own}`];
}

/** The plan outlasts the kit, so only the kit's own README can say which installers it has. */
function describeBlackstart({ kit }: PlanFacts): (string | Element)[] {
  const here = ['On this laptop, select “Recover” in the window, or run ', h('code', 'blackstart recover'), '. '];
  if (kit === null) return [...here, 'On another laptop, “Recover from a kit” needs a kit.'];
  return [
    ...here,
    'On another laptop, open Blackstart and select “Recover from a kit”, or first run ',
    h('code', 'blackstart kit setup'),
    ' with the kit’s folder. If it shows a device key fingerprint, continue only if that matches ',
    ...describeFingerprint(kit),
    '. The kit’s README says whether it includes an installer.',
  ];
}

function listFirstActions(facts: PlanFacts): Element[] {
  return [
    item('Note the time, and call for help.', 'Agree on who leads the recovery. ', ...describeCall(facts)),
    item(
      'If an attack is possible, disconnect the affected hosts.',
      'Do not wipe them. Recover onto a new host, from a backup that is older than the first sign of the attack. Rotate its secrets before users return.',
    ),
    item('Get the recovery kit.', describeKit(facts.kit)),
    item('Collect the key shares.', describeShares(facts)),
    item('Locate the backups.', describeBackups(facts)),
    item('Get a replacement for each lost host.', `${describeServers(facts)} ${describeAccess(facts)}`.trim()),
    item('If you have Blackstart, let it run the recovery.', ...describeBlackstart(facts)),
    item(
      'Otherwise, run the kit’s script.',
      `It needs no installation. Section ${sectionNumber('scripts')} has the commands.`,
    ),
  ];
}

function renderContents(): Element {
  const links = Object.values(SECTIONS).map((title, index) =>
    h('a', { href: `#section-${index + 1}` }, `${index + 1}. ${title}`),
  );
  return h(
    'ol.contents',
    links.map((link) => h('li', link)),
  );
}

export function renderFirstPage(facts: PlanFacts, title: string, id: string, gaps: readonly PlanGap[]): Element[] {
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
      renderContents(),
    ]),
  ];
}
