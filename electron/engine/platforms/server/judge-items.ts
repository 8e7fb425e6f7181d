/** Decides which things on a server are part of the operating system, and which belong together. No side effects. */
import { posix } from 'node:path';
import { pluralize } from '../../../contract/wording.ts';
import { FIRST_EPHEMERAL, isLoopback } from '../../base/platform/socket-address.ts';
import { HOST_FILE, isPartOfOs } from '../systemd/read/operating-system.ts';
import { kindOfUnit, type Unit } from '../systemd/read/units.ts';
import { ENGINE_PROGRAM, type ListedContainer, type Listener, PROVIDED, type ServerListing } from './list-server.ts';
import { ITEM_ID, needsOwner, type ServerItem } from './server-item.ts';

type Judgement = Pick<ServerItem, 'is_os' | 'detail' | 'has_user_unit'>;

/** Units in these files are generated at boot, or built in. */
const GENERATED = /^$|^\/run\/(?!systemd\/transient\/run-)|^\/proc\/|^\/etc\/(?:fstab|crypttab)$/u;
/** systemd ships these units, but what they start is the administrator's. */
const LAUNCHER = /^(?:rc-local\.service$|systemd-nspawn@)/u;
const USER_UNIT = /\/user@(\d+)\.service\/(?:[^/ ]+\.slice\/)*(?!run-)([^/ ]+\.service)(?= |$)/u;
const MAX_TEXT = 300;

const ofOs = (detail: string): Judgement => ({ is_os: true, detail });
const own = (detail: string): Judgement => ({ is_os: false, detail });
const isDaemon = ({ name, isOneShot }: Unit): boolean => kindOfUnit(name) === 'service' && !isOneShot;

const isOfUnit = ({ process, socketUnit }: Listener, { name }: Unit): boolean =>
  socketUnit === name || process?.cgroups.split(/[/ ]/u).includes(name) === true;

/** A familiar name only excuses state files and local ports, which such packages have from the start. */
function judgePackaged(unit: Unit, name: string, listing: ServerListing): Judgement {
  if (PROVIDED.test(name)) return ofOs(`A new server has its own ${name}.`);
  const use = listing.packages.get(name);
  if (use === undefined) return own(`Its package ${name} was not examined.`);
  const dropIns = listing.dropIns.filter((path) => path.includes(`/${unit.name}.d/`) && !listing.owners.has(path));
  // The config of a base package describes the host itself, unless it is a firewall's.
  const config = use.isBase && name !== 'nftables' ? [] : [...dropIns, ...use.changedConfig];
  const changed = config.find((path) => !HOST_FILE.test(path));
  if (changed !== undefined) return own(`Its config was changed: ${changed}.`);
  const isFamiliar = use.isBase || isPartOfOs(name) || isPartOfOs(unit.name);
  const [data] = isFamiliar || !isDaemon(unit) ? [] : use.data;
  if (data !== undefined) return own(`It has data in ${data}.`);
  const served = listing.listeners.find(
    (one) => isOfUnit(one, unit) && (!isFamiliar || (one.protocol === 'tcp' && !isLoopback(one.address))),
  );
  return served === undefined ? ofOs(`The package ${name} is unchanged.`) : own(`It listens on port ${served.port}.`);
}

function judgeUnit(unit: Unit, listing: ServerListing): Judgement {
  if (unit.isActive && LAUNCHER.test(unit.name)) return own('It starts programs that no package owns.');
  if (unit.package !== null) return judgePackaged(unit, unit.package, listing);
  if (GENERATED.test(unit.file)) return ofOs('systemd generates it.');
  const snap = /^snap\.([^.]+)\./u.exec(unit.name)?.[1];
  if (snap !== undefined) return { is_os: isPartOfOs(snap), detail: `It belongs to the snap ${snap}.` };
  return own(`No package owns ${unit.file}.`);
}

/** A package's timers, cron files and setup units follow its daemon, and a socket follows its service. */
function findDaemon(name: string | null, triggers: readonly string[], { units }: ServerListing): Unit | undefined {
  const daemons = units.filter(isDaemon);
  const triggered = daemons.find((unit) => triggers.includes(unit.name));
  return triggered ?? daemons.find((unit) => name !== null && !PROVIDED.test(name) && unit.package === name);
}

function wholeOfUnit(unit: Unit, listing: ServerListing): Unit | undefined {
  // The service of a timer only runs for a while, and must not appear as something new.
  const timer = listing.units.find(
    ({ name, triggers }) => kindOfUnit(name) === 'timer' && triggers.includes(unit.name),
  );
  if (timer !== undefined && !unit.isEnabled) return timer;
  if (isDaemon(unit)) return undefined;
  return findDaemon(unit.package, kindOfUnit(unit.name) === 'socket' ? unit.triggers : [], listing);
}

/** Something with evidence of its own is never hidden behind a part of the operating system. */
function idOfWhole(whole: Unit | undefined, listing: ServerListing): string | null {
  if (whole === undefined || judgeUnit(whole, listing).is_os) return null;
  return wholeOfUnit(whole, listing) === undefined ? ITEM_ID.unit(whole.name) : null;
}

function itemOfUnit(unit: Unit, listing: ServerListing): ServerItem {
  const whole = idOfWhole(wholeOfUnit(unit, listing), listing);
  return { id: ITEM_ID.unit(unit.name), title: unit.name, ...judgeUnit(unit, listing), part_of: whole };
}

function itemOfCron({ path, jobs }: ServerListing['cron'][number], listing: ServerListing): ServerItem {
  const named = { id: ITEM_ID.cron(path), title: `cron file ${path}` };
  const name = listing.owners.get(path) ?? '';
  const use = listing.packages.get(name);
  if (use === undefined || use.changedConfig.includes(path))
    return { ...named, ...own(`It has ${pluralize(jobs, 'job', 'jobs')}.`), part_of: null };
  const [changed] = use.isBase || PROVIDED.test(name) ? [] : use.changedConfig;
  if (changed === undefined) return { ...named, ...ofOs(`The package ${name} is unchanged.`), part_of: null };
  const unit = findDaemon(name, [], listing) ?? listing.units.find((one) => one.package === name);
  return { ...named, ...own(`Its config was changed: ${changed}.`), part_of: idOfWhole(unit, listing) };
}

const wholeOfContainer = ({ project, name }: ListedContainer): string =>
  project === '' ? ITEM_ID.container(name) : ITEM_ID.project(project);

function itemsOfContainers(all: readonly ListedContainer[]): ServerItem[] {
  const projects = [...Map.groupBy(all, ({ project }) => project)].filter(([name]) => name !== '');
  const stopped = (some: readonly ListedContainer[]): string =>
    some.some(({ isRunning }) => isRunning) ? '' : ', and is stopped';
  return [
    ...projects.map(([name, members]) => ({
      id: ITEM_ID.project(name),
      title: `Compose project ${name}`,
      ...own(`It has ${pluralize(members.length, 'container', 'containers')}${stopped(members)}.`),
      part_of: null,
    })),
    ...all.map((container) => ({
      id: ITEM_ID.container(container.name),
      title: `container ${container.name}`,
      ...own(`It uses the image ${container.image}${stopped([container])}.`),
      part_of: container.project === '' ? null : wholeOfContainer(container),
    })),
  ];
}

/** A program that cron or an SSH session has started is in their unit, so the program itself must be of the system. */
function judgeProgram({ process, socketUnit }: Listener, unit: Unit | undefined, listing: ServerListing): Judgement {
  if (socketUnit !== null && unit !== undefined) return ofOs(`It belongs to ${unit.name}.`);
  if (process === null) return own('The kernel listens on it, as for NFS or a VPN.');
  const { program, cgroups, hasConfig } = process;
  const name = listing.owners.get(program) ?? '';
  // In a user's session, a container engine's helper publishes the port of a rootless container.
  const isProvided = PROVIDED.test(name) && (name.startsWith('openssh') || !cgroups.includes('/user.slice/'));
  const isOfOsUnit = unit !== undefined && !GENERATED.test(unit.file) && !PROVIDED.test(unit.package ?? '');
  if (isProvided || isOfOsUnit) return ofOs(`It belongs to ${program}.`);
  const [, uid = '', userUnit] = USER_UNIT.exec(cgroups) ?? [];
  if (listing.lingering.includes(uid) && !ENGINE_PROGRAM.test(posix.basename(program)))
    return { ...own(`It belongs to the user unit ${userUnit}.`), has_user_unit: true };
  const config = hasConfig ? ` Its config is probably in /etc/${posix.basename(program)}.` : '';
  return own(`${program || 'An unknown program'} listens on it, and has no service.${config}`);
}

function itemOfPort(listener: Listener, listing: ServerListing): ServerItem[] {
  const { port, protocol, address, process } = listener;
  // Such a port changes with every start, and nothing outside the server can depend on it.
  if (isLoopback(address) && port >= FIRST_EPHEMERAL) return [];
  const named = { id: ITEM_ID.port(port, protocol), title: protocol === 'tcp' ? `port ${port}` : `UDP port ${port}` };
  const container = listing.containers.find(
    ({ id, published }) =>
      process?.cgroups.includes(id) === true ||
      published.some((range) => range.protocol === protocol && range.first <= port && port <= range.last),
  );
  if (container !== undefined)
    return [{ ...named, ...own(`It belongs to ${container.name}.`), part_of: wholeOfContainer(container) }];
  const unit = listing.units.find((one) => isOfUnit(listener, one));
  const whole = unit && itemOfUnit(unit, listing);
  if (whole?.is_os === false)
    return [{ ...named, ...own(`It belongs to ${whole.title}.`), part_of: whole.part_of ?? whole.id }];
  return [{ ...named, ...judgeProgram(listener, unit, listing), part_of: null }];
}

export function judgeItems(listing: ServerListing): ServerItem[] {
  const all = [
    ...itemsOfContainers(listing.containers),
    ...listing.units.map((unit) => itemOfUnit(unit, listing)),
    ...listing.cron.map((file) => itemOfCron(file, listing)),
    ...listing.listeners.flatMap((listener) => itemOfPort(listener, listing)),
  ];
  // Two programs can listen on one port at different addresses. The one that needs a decision counts.
  const distinct = [...Map.groupBy(all, ({ id }) => id).values()].flatMap(
    (same) => same.find(needsOwner) ?? same.slice(0, 1),
  );
  return distinct.map((item) => ({
    ...item,
    title: item.title.slice(0, MAX_TEXT),
    detail: item.detail.slice(0, MAX_TEXT),
  }));
}
