/** Compares the rebuilt server itself with production, in one row for each list. No side effects. */
import type { ComparisonRow } from '../../../../contract/production-comparison.ts';
import { pluralize } from '../../../../contract/wording.ts';
import type { Account, MeasuredServer, Setting, Chain } from '../../../comparison/host/measured.ts';
import { type Cells, different, matching, notCompared } from '../../../comparison/rows.ts';
import { replaceAddresses } from '../../../rebuild/addresses.ts';
import { compareVersions } from '../dpkg/versions.ts';
import { isOwnPackage } from '../name-patterns.ts';
import { isTunnelUnit } from '../../../snapshots/inventory/tunnels.ts';
import { LOCAL_DISK } from './read-state.ts';
import {
  because,
  compareSection,
  inSandbox,
  type Section,
  type Sides,
  TARGETS_OWN,
  type Change,
  type Excuse,
  unknown,
} from './section.ts';
import { compareLinks } from '../site/compare-links.ts';
import { PORTS, UNITS } from './unit-sections.ts';

const LOCKED = because('passwords and keys are locked until they are released');
const valueOf = ({ value }: Setting): string => value;

const ACCOUNTS: Section<Account> = {
  item: 'Accounts',
  noun: 'account',
  list: ({ accounts }) => accounts,
  describe: ({ groups, has_password }) => `${has_password ? 'password' : 'no password'}, in ${groups.join(', ')}`,
  excuse({ name, before, after }, { found }) {
    if (before === undefined) return TARGETS_OWN;
    if (after === undefined || !before.groups.every((group) => after.groups.includes(group))) return null;
    if (name === found.login) return because("the operator's login stays valid");
    return found.is_locked && !after.has_password && after.groups.length === before.groups.length ? LOCKED : null;
  },
};

const PACKAGES: Section<Setting> = {
  item: 'Packages',
  noun: 'package',
  hasChangingValues: true,
  list: ({ packages }) => packages,
  describe: valueOf,
  excuse({ name, before, after }) {
    if (before === undefined || isOwnPackage(name.replace(/:.*/u, ''))) return TARGETS_OWN;
    return after !== undefined && compareVersions(after.value, before.value) >= 0 ? because('some are newer') : null;
  },
};

const MOUNTS: Section<Setting> = {
  item: 'Mounts',
  noun: 'mount',
  list: ({ mounts }) => mounts,
  describe: valueOf,
  excuse({ name, before }, sides) {
    if (before === undefined || before.value === LOCAL_DISK) return TARGETS_OWN;
    const isSteady = sides.history.every(({ mounts }) => mounts?.some((mount) => mount.name === name) ?? true);
    return isSteady ? inSandbox(sides, 'network storage') : because('some come and go in production');
  },
};

const KERNEL: Section<Setting> = {
  item: 'Kernel settings',
  noun: 'setting',
  list: ({ kernel }) => kernel,
  describe: valueOf,
  excuse: ({ before }, sides) => (before === undefined ? TARGETS_OWN : inSandbox(sides, 'kernel of its own')),
};

const SSH: Section<Setting> = {
  item: 'SSH policy',
  noun: 'setting',
  list: ({ ssh }) => ssh,
  describe: valueOf,
  excuse: (_, sides) => (sides.found.ssh?.length === 0 ? inSandbox(sides, 'SSH server') : null),
};

/** Returns production with the addresses and the interface name that the rebuild has put into its settings. */
function withNewNames({ expected: server, found, occasion }: Sides): MeasuredServer {
  const addresses = Object.fromEntries(occasion.addresses);
  const [old = ''] = server.interfaces;
  const now = found.interfaces.includes(old) ? old : (found.interfaces[0] ?? old);
  const rename = (text: string): string =>
    replaceAddresses(text, addresses).replace(/[\w+-]+/gu, (word) => (word === old ? now : word));
  const renameAll = (settings: Setting[] | null): Setting[] | null =>
    settings?.map(({ name, value }) => ({ name: rename(name), value: rename(value) })) ?? null;
  return {
    ...server,
    kernel: renameAll(server.kernel),
    ssh: renameAll(server.ssh),
    firewall: server.firewall?.map(({ name, rules }) => ({ name, rules: rules.map(rename) })) ?? null,
    ports: server.ports?.map((port) => ({ ...port, address: rename(port.address) })) ?? null,
  };
}

// Judges the firewall rules of a rebuilt server. No side effects.

/** nft sorts a set, so a replaced address can move within it. */
const withSortedSets = (rule: string): string =>
  rule.replace(/(?<=\{ )[^{}]+(?= \})/gu, (elements) => elements.split(', ').toSorted().join(', '));

const onlyIn = (chain?: Chain, other?: Chain): string[] => {
  const common = new Set(other?.rules);
  return chain?.rules.filter((rule) => !common.has(rule)) ?? [];
};

const firewallUnitsOf = ({
  occasion: {
    deployment: { runtime },
  },
}: Sides): string[] => (runtime.kind === 'server' ? runtime.firewalls : []);

function excuseUnloaded(sides: Sides): Excuse | null {
  const isActive = (unit: string): boolean => sides.found.units?.find(({ name }) => name === unit)?.state === 'active';
  const failed = firewallUnitsOf(sides).filter((unit) => !isActive(unit));
  if (sides.occasion.subject !== 'rehearsal' || failed.length === 0) return null;
  return unknown(
    `${failed.join(', ')} did not start in the sandbox. Check that production loads all its rules at boot.`,
  );
}

/** Docker sets this policy only if forwarding was off when it started. */
function isPolicyOfDocker({ name, before, after }: Change<Chain>, { expected }: Sides): boolean {
  const rest = (chain?: Chain): string => chain?.rules.filter((rule) => rule !== 'policy DROP').join('\n') ?? '';
  const hasDocker = expected.units?.some((unit) => unit.name === 'docker.service') === true;
  return hasDocker && name.endsWith(' filter FORWARD') && rest(before) === rest(after);
}

function mayBeOfTunnel({ name, before, after }: Change<Chain>, { occasion }: Sides): boolean {
  const missing = onlyIn(before, after);
  if (!occasion.paused.some(isTunnelUnit) || missing.length === 0 || onlyIn(after, before).length > 0) return false;
  return / postrouting$/iu.test(name) || missing.every((rule) => /\b(?:wg|tun|tap)\d/u.test(rule));
}

const FIREWALL: Section<Chain> = {
  item: 'Firewall rules',
  noun: 'chain',
  advice: 'A rebuild only has the rules that an enabled unit loads at boot',
  list: ({ firewall }) => firewall?.map(({ name, rules }) => ({ name, rules: rules.map(withSortedSets) })) ?? null,
  describe: ({ rules }) => [...new Set(rules)].join('\n'),
  show(chain, other) {
    if (chain === undefined) return 'absent';
    const [own, ...more] = onlyIn(chain, other);
    if (own !== undefined) return more.length === 0 ? `"${own}"` : `"${own}" and ${more.length} more`;
    return onlyIn(other, chain).length === 0 ? 'another order' : 'fewer rules';
  },
  excuse(change, sides) {
    if (isPolicyOfDocker(change, sides)) return because('Docker sets the policy for forwarding');
    if (mayBeOfTunnel(change, sides)) return unknown('A paused VPN may add these rules. Check them after the cutover.');
    return excuseUnloaded(sides);
  },
};

/** Rules without a unit that loads them are lost, even if the sandbox has no firewall that could show it. */
function compareFirewall(sides: Sides): ComparisonRow {
  const loadsNothing = sides.occasion.subject === 'rehearsal' && firewallUnitsOf(sides).length === 0;
  const firewall = sides.found.firewall ?? (loadsNothing ? [] : null);
  return compareSection(FIREWALL, { ...sides, found: { ...sides.found, firewall } });
}

function compareJobs({ found: { jobs = [] } }: Sides): ComparisonRow[] {
  const lacking = jobs.filter(({ value }) => value !== '');
  const rows = lacking.map(({ name, value }) => {
    const cells: Cells = { part: 'services', item: `Start of job ${name}`, production: 'Possible', found: value };
    return different(cells, { identity: [name, 'start', value], effect: 'at-risk' });
  });
  if (rows.length > 0 || jobs.length === 0) return rows;
  const count = pluralize(jobs.length, 'job', 'jobs');
  return [matching({ part: 'services', item: 'Paused jobs that have all they need', production: count, found: count })];
}

/** A live rebuild stops if it cannot log in. */
function compareLogin({ expected, found, occasion }: Sides): ComparisonRow[] {
  if (occasion.subject !== 'rehearsal' || expected.ssh?.length === 0) return [];
  const cells: Cells = {
    part: 'services',
    item: "A new SSH login under production's policy",
    production: 'Admitted',
    found: 'Admitted',
  };
  const { login_refusal: refusal } = found;
  if (refusal === undefined)
    return [notCompared({ ...cells, found: 'Not measured' }, 'The SSH server does not run in this sandbox.')];
  if (refusal === '') return [matching(cells)];
  return [different({ ...cells, found: `Refused: ${refusal}` }, { identity: ['login'], effect: 'at-risk' })];
}

export function compareServer(measured: Sides): ComparisonRow[] {
  const sides = { ...measured, expected: withNewNames(measured) };
  return [
    compareSection(ACCOUNTS, sides),
    compareSection(PACKAGES, sides),
    compareSection(UNITS, sides),
    compareSection(MOUNTS, sides),
    compareSection(KERNEL, sides),
    compareFirewall(sides),
    compareSection(SSH, sides),
    compareSection(PORTS, sides),
    ...compareLinks(sides),
    ...compareJobs(sides),
    ...compareLogin(sides),
  ];
}
