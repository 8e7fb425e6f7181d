/** Compares the rebuilt server itself with production, in one row for each list. No side effects. */
import type { ComparisonRow } from '../../../../contract/production-comparison.ts';
import type { Account, MeasuredServer, Setting } from '../../../baselines/host/measured.ts';
import { replaceAddresses } from '../../../rebuild/addresses.ts';
import { compareVersions } from '../dpkg/versions.ts';
import { isOwnPackage } from '../name-patterns.ts';
import { FIREWALL, firewallUnitsOf } from './firewall-section.ts';
import { LOCAL_DISK } from './read-state.ts';
import { because, compareSection, inSandbox, type Section, type Sides, TARGETS_OWN } from './section.ts';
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
    return isSteady ? inSandbox(sides) : because('some come and go in production');
  },
};

const KERNEL: Section<Setting> = {
  item: 'Kernel settings',
  noun: 'setting',
  list: ({ kernel }) => kernel,
  describe: valueOf,
  excuse: ({ before }, sides) => (before === undefined ? TARGETS_OWN : inSandbox(sides)),
};

const SSH: Section<Setting> = {
  item: 'SSH policy',
  noun: 'setting',
  list: ({ ssh }) => ssh,
  describe: valueOf,
  excuse: (_, sides) => (sides.found.ssh?.length === 0 ? inSandbox(sides) : null),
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

/** Rules without a unit that loads them are lost, even if the sandbox has no firewall that could show it. */
function compareFirewall(sides: Sides): ComparisonRow {
  const loadsNothing = sides.occasion.subject === 'rehearsal' && firewallUnitsOf(sides).length === 0;
  const firewall = sides.found.firewall ?? (loadsNothing ? [] : null);
  return compareSection(FIREWALL, { ...sides, found: { ...sides.found, firewall } });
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
  ];
}
