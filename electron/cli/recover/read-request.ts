/** Turns the arguments and options of `recover` into the start of an incident. */
import { EngineError } from '../../contract/errors.ts';
import { type IncidentStart, LATEST } from '../../contract/incident-start.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import {
  listChoices,
  type SelectedSystem,
  selectSystems,
  siteKeyOf,
} from '../../engine/features/start-incident/select-systems.ts';
import { modelOf } from '../../engine/runbooks/system-file/platforms/models.ts';
import { refuseStrayClusterOptions } from '../rebuild-options.ts';
import { readRunParams, readStartFields, type RunOptions } from '../run-options.ts';
import type { Session } from '../session.ts';
import { chooseRunbook } from '../system-argument.ts';
import { type EarlierStart, findEarlierStart, findPlannedTargets, withEarlierStart } from './earlier-start.ts';
import { resolveServerPart } from '../../engine/data-folder/open/server-parts.ts';
import { STANDBY } from '../../contract/standby.ts';

export interface RecoverOptions extends RunOptions {
  all?: boolean;
  provision?: boolean;
  identity?: string;
  sshPasswordEnv?: string;
  /** The names are all systems of a server or cluster, so the operator is asked for its replacement. */
  isWholeSite?: boolean;
  /** The operator's, if it has been entered. */
  passphrase?: string | undefined;
}

export const IN_PLACE = 'in-place';
const SITE_PARAMS = ['addresses', 'host_keys', 'renew', 'correct_dns'];

type Values = Record<string, string>;
type PlannedTargets = ReadonlyMap<string, string>;
type Sited = { system: string; site: string | null };

export const isForSeveral = (names: readonly string[], { all, isWholeSite }: RecoverOptions): boolean =>
  all === true || isWholeSite === true || names.length > 1;

/** @throws EngineError `usage` or `not-found` */
export async function readRequest(
  session: Session,
  folder: DataFolder,
  names: readonly string[],
  options: RecoverOptions,
): Promise<IncidentStart> {
  refuseStrayClusterOptions(options);
  if (options.restorePoint !== undefined && options.time !== undefined)
    throw new EngineError('usage', '--restore-point and --time cannot be combined.', { hint: 'Remove one of them.' });
  const isSeveral = isForSeveral(names, options);
  if (isSeveral) refuseOptionsOfOneSystem(options);
  const named = listNames(folder, names, options);
  const [only = ''] = named;
  const earlier = isSeveral ? undefined : findEarlierStart(folder, only, options.incident);
  const { to = [] } = options;
  // A site that an open incident has replaced may be in the attacker's hands, so nothing returns there by default.
  const isDecided = to.some((text) => !isSeveral || !text.includes('=')) || earlier?.plan.target === null;
  const planned = isDecided ? new Map<string, string>() : findPlannedTargets(folder, options.incident);
  const systems = isSeveral ? named : [await chooseOwnRunbook(session, folder, only, { options, earlier, planned })];
  const inPlace = { systems, mode: 'live' } as const;
  const sited = selectSystems(folder, inPlace);
  const newTargets = readTargets(folder, sited, to);
  const targets = mergeTargets(session, sited, planned, newTargets);
  const given = isSeveral ? groupParams(folder, sited, options.param ?? {}) : null;
  // A target or a snapshot selects the rebuild.
  const selected = selectSystems(folder, { ...inPlace, targets, params: Object.fromEntries(given ?? []) });
  const params = selected.map(({ system, runbook }): [string, Values] => [
    system,
    readRunParams(session, runbook, 'live', given === null ? options : { ...options, param: given.get(system) ?? {} }),
  ]);
  const request: IncidentStart = {
    ...readStartFields(options),
    is_attack: options.attack,
    reset_sites: [...newTargets.keys()],
    in_place: sited.map(siteKeyOf).filter((site) => to.includes(IN_PLACE) || newTargets.get(site) === IN_PLACE),
    ...inPlace,
    targets,
    params: Object.fromEntries(params),
    // `findDefaultPoint` replaces the default of one system where its latest backups are not safe.
    restore_point: options.restorePoint ?? (isSeveral ? undefined : LATEST),
  };
  if (earlier === undefined) return request;
  return withEarlierStart(request, earlier, options, selected);
}

/** A site without a target of its own keeps the one that the open incident has for it. */
function mergeTargets(
  { terminal }: Session,
  selected: readonly Sited[],
  planned: PlannedTargets,
  given: PlannedTargets,
): Values {
  const kept = [...planned].filter(([site]) => !given.has(site) && selected.some((one) => siteKeyOf(one) === site));
  for (const [site, target] of kept)
    terminal.progress(`The open incident replaces ${site} with ${target}. To keep the old one, add --to ${IN_PLACE}.`);
  return Object.fromEntries([...kept, ...given].filter(([, address]) => address !== IN_PLACE));
}

async function chooseOwnRunbook(
  session: Session,
  folder: DataFolder,
  name: string,
  {
    options,
    earlier,
    planned,
  }: { options: RecoverOptions; earlier: EarlierStart | undefined; planned: PlannedTargets },
): Promise<string> {
  const { to = [], snapshot } = options;
  if (earlier !== undefined && to.length === 0) {
    const { incident, plan } = earlier;
    session.terminal.progress(`Using runbook ${plan.runbook}, as planned in incident ${incident.id}.`);
    return plan.path ?? plan.runbook;
  }
  const isMoved =
    planned.size > 0 && listChoices(folder).some((one) => one.system === name && planned.has(siteKeyOf(one)));
  // A live recovery only rebuilds if it is told where, or from what.
  const isRebuild = isMoved || snapshot !== undefined || to.some((address) => address.split('=').at(-1) !== IN_PLACE);
  return chooseRunbook(session, folder.library, name, isRebuild);
}

export function listNames(folder: DataFolder, names: readonly string[], { all = false }: RecoverOptions): string[] {
  if (all === names.length > 0)
    throw new EngineError('usage', all ? '--all takes no system names.' : 'No system is named.', {
      hint: 'Name the systems, or use --all.',
    });
  if (!all) return [...new Set(names.map((name) => resolveServerPart(folder.library, name)))];
  const own = listChoices(folder).flatMap(({ system, is_example }) => (is_example ? [] : [system]));
  const broken = folder.library.list().find(({ runbook }) => runbook === null);
  // Leaving out a system silently would end in "all systems recovered".
  if (broken?.missingSource !== undefined)
    throw new EngineError('refused', `--all would leave out ${broken.path}, because it is missing.`, {
      hint: `Connect its drive${own.length === 0 ? '' : `, or name the systems: ${own.join(' ')}`}.`,
    });
  if (broken !== undefined)
    throw new EngineError('refused', `--all would leave out ${broken.path}, because that runbook has errors.`, {
      hint: `Fix the errors that "runbook lint" lists, or name the systems: ${own.join(' ')}.`,
    });
  if (own.length > 0) return own;
  throw new EngineError('not-found', 'No systems have been added.', {
    hint: 'To see how to add one, run: blackstart system add --help',
  });
}

function refuseOptionsOfOneSystem({ time, snapshot }: RecoverOptions): void {
  if (time !== undefined)
    throw new EngineError('usage', '--time is only for one system.', { hint: 'Use --restore-point TIME.' });
  if (snapshot !== undefined)
    throw new EngineError('usage', '--snapshot is only for one system.', { hint: 'Use --param SYSTEM:snapshot=ID.' });
}

function resolveSystem({ library }: DataFolder, selected: readonly Sited[], name: string): string {
  const systems = selected.map(({ system }) => system);
  return resolveServerPart(library, name, systems);
}

function findOwner(folder: DataFolder, selected: readonly Sited[], old: string | null): Sited | undefined {
  const named = selected.find((one) => old === null || [one.site, one.system].includes(old));
  if (named !== undefined || old === null) return named;
  const server = resolveSystem(folder, selected, old);
  return selected.find(({ system }) => system === server);
}

/** In `OLD=NEW`, a system's name stands for its site. */
export function readTargets(
  folder: DataFolder,
  selected: readonly Sited[],
  addresses: readonly string[],
): PlannedTargets {
  const sites = [...new Set(selected.map(siteKeyOf))];
  const hint = `Use --to OLD=NEW once for each of: ${sites.join(', ')}.`;
  const targets = new Map<string, string>();
  for (const text of addresses.filter((one) => one !== STANDBY)) {
    const at = text.indexOf('=');
    const old = at < 0 ? null : text.slice(0, at);
    const address = text.slice(at + 1).trim();
    if (old === null && sites.length > 1 && address !== IN_PLACE)
      throw new EngineError('usage', `The systems are on ${sites.length} hosts or clusters.`, { hint });
    const owner = findOwner(folder, selected, old);
    if (owner === undefined) throw new EngineError('usage', `No selected system is on ${old}.`, { hint });
    const site = siteKeyOf(owner);
    if (address === '' || (targets.get(site) ?? address) !== address)
      throw new EngineError('usage', `--to must give exactly one new address for ${site}.`, { hint });
    targets.set(site, address);
  }
  if (addresses.includes(STANDBY)) for (const site of sites) targets.getOrInsert(site, STANDBY);
  return targets;
}

/** Without a system's name, a parameter of the whole site goes to each system that has it. */
function withSystemNames(selected: readonly SelectedSystem[], given: Values): [key: string, value: string][] {
  return Object.entries(given).flatMap(([key, value]): [string, string][] => {
    const hasParam = ({ runbook }: SelectedSystem): boolean =>
      Object.hasOwn(modelOf(runbook.system?.definition.snapshot)?.params ?? {}, key);
    const systems = SITE_PARAMS.includes(key) ? selected.filter(hasParam) : [];
    return systems.length === 0 ? [[key, value]] : systems.map(({ system }) => [`${system}:${key}`, value]);
  });
}

export function groupParams(
  folder: DataFolder,
  selected: readonly SelectedSystem[],
  given: Values,
): Map<string, Values> {
  const params = new Map(selected.map(({ system }): [string, Values] => [system, {}]));
  for (const [key, value] of withSystemNames(selected, given)) {
    const [prefix = '', name] = key.split(':');
    const system = resolveSystem(folder, selected, prefix);
    const own = params.get(system);
    if (own === undefined || name === undefined)
      throw new EngineError('usage', `--param ${key} does not name a selected system.`, {
        hint: `With several systems, use --param SYSTEM:NAME=VALUE. The systems are: ${[...params.keys()].join(', ')}.`,
      });
    if (Object.hasOwn(own, name) && own[name] !== value)
      throw new EngineError('usage', `--param gives ${system} two values for ${name}.`, {
        hint: `Its jobs and services are one system. Use --param ${system}:${name}=VALUE once.`,
      });
    own[name] = value;
  }
  return params;
}
