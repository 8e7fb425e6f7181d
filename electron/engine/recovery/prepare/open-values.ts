/**
 * During an incident, the server may have been replaced and the latest backup may be corrupt. A live run therefore
 * exposes target addresses and restore points as parameters, which can be set at the start or changed later. Their
 * defaults come from the system file.
 */
import { NAMESPACE_NAME } from '../../../contract/cluster-address.ts';
import type { Param } from '../../../contract/front-matter.ts';
import type { Check, ExposedParam, Runbook, Step } from '../../../contract/runbook.ts';
import { actionsOf, isRebuild, stageRequestOf, type StepBlock } from '../../../contract/step.ts';
import type { Target, SystemFile } from '../../../contract/system.ts';
import type { Mode } from '../../../contract/vocabulary.ts';
import type { WrittenStep } from '../../../contract/written-step.ts';
import { databaseOf } from '../../databases/registry.ts';
import { valuesFilledInto } from '../../base/shell/template.ts';
import { deriveChecks, TARGET_CHECK_PREFIX } from '../../runbooks/system-file/derived-checks.ts';
import { addressCapture, listOutsideDatabases } from '../../runbooks/system-file/cluster/outside-databases.ts';
import { ResolvedTargets } from '../../runbooks/system-file/resolved-targets.ts';
import { compileCheck, compileStep } from '../../runbooks/system-file/compile.ts';
import {
  ADDRESS_PATTERN,
  defaultsOf,
  findAddress,
  findFollowedHosts,
  withAddressInChecks,
  HEALTH_CHECK_ADDRESS,
} from '../../runbooks/system-file/health-check-address.ts';
import { RECOVERY_TIME } from '../../../contract/point-in-time.ts';
import { withRecoveryTime } from './recovery-time-param.ts';
import { rebuildsAsRoot, withSudo } from '../../runbooks/system-file/rebuild/new-login.ts';
import { ownerOfTarget, SKIP_OWNED_DATABASES } from '../../runbooks/system-file/cluster/database-owners.ts';
import { addClaimDryRuns } from '../../runbooks/system-file/cluster/claim-dry-runs.ts';

interface OpenField {
  /** `field` is the target's field, and `word` is the suffix of the parameter name. */
  field: string;
  word: string;
  value: string;
  /** Returns the field with its value replaced by a template. */
  around?(template: string): string;
}

const PATTERNS: Readonly<Record<string, string>> = {
  host: String.raw`^[\w.:/\[\]-]+$`,
  login: String.raw`^(?:\w[\w.+-]*@)*[\w:[][\w.:\[\]-]*$`,
  port: String.raw`^\d{0,5}$`,
  path: '^/',
  context: '^.*$',
  namespace: NAMESPACE_NAME.source,
  kubeconfig: '^.*$',
  /** Credentials in the address would end up in process arguments and in the journal. */
  address: '^[^@]+$',
};

function openFieldsOf(place: Target): OpenField[] {
  if (place === 'laptop') return [];
  const field = (name: string, word: string, value: string | number | undefined): OpenField[] =>
    value === undefined ? [] : [{ field: name, word, value: String(value) }];
  if ('ssh' in place) {
    const login = place.ssh.slice(0, place.ssh.lastIndexOf('@') + 1);
    const host = {
      field: 'ssh',
      word: 'host',
      value: place.ssh.slice(login.length),
      around: (text: string) => login + text,
    };
    return [host, ...field('port', 'port', place.port)];
  }
  const database = databaseOf(place);
  if (database?.by === 'name') {
    const { engine, address, target } = database;
    // A restore connects to the maintenance database while it replaces another database.
    const named = address === engine.sql?.catalog?.maintenance.database ? [] : field(engine.id, 'name', address);
    return [
      ...field('host', 'host', target.host),
      ...field('port', 'port', target.port ?? ''),
      ...field('user', 'user', target.user),
      ...named,
    ];
  }
  if (database?.by === 'url')
    return [...field(database.engine.id, 'address', database.address), ...field('user', 'user', database.target.user)];
  const paths: Readonly<Record<string, unknown>> = place;
  return (database === undefined ? ['folder', 'compose'] : [database.engine.id]).flatMap((name) => {
    const path = paths[name];
    return typeof path === 'string' && path.startsWith('/') ? field(name, 'path', path) : [];
  });
}

/** A rebuild takes everything else from the snapshot. The new host may have another login and port. */
function openFieldsOfNewHost(place: Target): OpenField[] {
  if (place === 'laptop') return [];
  if ('kubernetes' in place)
    return [
      { field: 'kubernetes', word: 'context', value: place.kubernetes === 'current' ? '' : place.kubernetes },
      { field: 'namespace', word: 'namespace', value: place.namespace ?? '' },
      { field: 'kubeconfig', word: 'kubeconfig', value: place.kubeconfig ?? '' },
    ];
  if (!('ssh' in place)) return [];
  return [
    { field: 'ssh', word: 'login', value: place.ssh },
    { field: 'port', word: 'port', value: String(place.port ?? '') },
  ];
}

/** The host of a database outside a cluster follows the parameter `addresses`, so that it is only entered once. */
function openFieldsOfDatabaseHost(name: string, place: Target): OpenField[] {
  const followed = `{{${addressCapture(name)}}}`;
  return openFieldsOf(place).flatMap((one): OpenField[] => {
    if (one.word === 'host') return [{ ...one, around: () => one.around?.(followed) ?? followed }];
    return one.word === (typeof place === 'object' && 'ssh' in place ? 'port' : 'user') ? [one] : [];
  });
}

const asName = (...words: string[]): string => words.join('_').replaceAll('-', '_');

const copyValueOf = (backup: string): string => asName('copy_of', backup);

class ParamExposer {
  readonly params: Record<string, Param> = {};
  readonly opened: Record<string, ExposedParam> = {};
  readonly #isWanted: (name: string) => boolean;

  constructor(isWanted: (name: string) => boolean) {
    this.#isWanted = isWanted;
  }

  place(name: string, place: Target, open: readonly OpenField[]): Target {
    if (place === 'laptop') return place;
    const fields = open.flatMap(({ field, word, value, around = (text: string) => text }) => {
      const own = asName(name, word);
      if (value.includes('{{') || !this.#isWanted(own)) return [];
      const pattern = PATTERNS[word] ?? '.';
      if (!new RegExp(pattern, 'u').test(value)) return [];
      this.params[own] = { type: 'string', default: value, pattern, prompt: `Target ${name} (${word})` };
      this.opened[own] = { place: name, field };
      return [[field, around(`{{${own}}}`)] as const];
    });
    return { ...place, ...Object.fromEntries(fields) };
  }

  /** A system that was read from a Compose file names no host, and must not be rebuilt on this laptop instead. */
  unknownHost(name: string): Target {
    const login = asName(name, 'login');
    if (!this.#isWanted(login)) return 'laptop';
    const place = { ssh: `{{${login}}}` };
    this.params[login] = { type: 'string', pattern: PATTERNS['login'], prompt: `Target ${name} (login)` };
    this.opened[login] = { place: name, field: 'ssh' };
    return this.place(name, place, openFieldsOfNewHost(place));
  }

  /** @param system The system, with its targets already parameterised. */
  works(system: SystemFile, front: Runbook['front']): SystemFile {
    const defaults = defaultsOf({ params: { ...front.params, ...this.params } });
    const address = findAddress(system, defaults);
    if (address === undefined || !this.#isWanted(HEALTH_CHECK_ADDRESS)) return system;
    const prompt = 'Health check address';
    this.params[HEALTH_CHECK_ADDRESS] = { type: 'string', default: address, pattern: ADDRESS_PATTERN, prompt };
    this.opened[HEALTH_CHECK_ADDRESS] = { follows: findFollowedHosts(system, address, defaults) };
    return { ...system, works: withAddressInChecks(system, address, `{{${HEALTH_CHECK_ADDRESS}}}`) };
  }

  /** An incident in which the owner of a database restores it turns off the restore in place. */
  unlessOwnerRestores(block: StepBlock, system: SystemFile): StepBlock {
    const isOwned = stageRequestOf(block) !== undefined && ownerOfTarget(system, block.at?.name ?? '') !== undefined;
    if (!isOwned || !this.#isWanted(SKIP_OWNED_DATABASES)) return block;
    const prompt = 'Skip the databases that another system restores';
    this.params[SKIP_OWNED_DATABASES] = { type: 'bool', default: false, prompt };
    this.opened[SKIP_OWNED_DATABASES] = { is_switch: true };
    const own = block.when === undefined ? '' : ` && (${block.when})`;
    return { ...block, when: `!${SKIP_OWNED_DATABASES}${own}` };
  }

  step(written: WrittenStep): WrittenStep {
    if (written.kind !== 'restore' || written.copy !== undefined) return written;
    const own = copyValueOf(written.backup);
    if (!this.#isWanted(own)) return written;
    this.params[own] = { type: 'string', default: '', prompt: `Restore point for backup “${written.backup}”` };
    this.opened[own] = { backup: written.backup };
    return { ...written, copy: `{{${own}}}` };
  }
}

/** The start of a recovery asks many times, and exposing compiles every step. */
const exposures = new WeakMap<Runbook, Map<string | undefined, Runbook>>();

/**
 * Idempotent. The result is shared and must not be changed.
 * @param only The parameters to expose. Defaults to all.
 */
export function withExposedParams(runbook: Runbook, only?: readonly string[]): Runbook {
  const known = exposures.get(runbook) ?? new Map<string | undefined, Runbook>();
  exposures.set(runbook, known);
  const key = only?.toSorted().join();
  const exposed = known.get(key) ?? exposeParams(runbook, only);
  known.set(key, exposed);
  return exposed;
}

function exposeParams(runbook: Runbook, only?: readonly string[]): Runbook {
  const { system, front } = runbook;
  if (system === undefined || system.opened !== undefined) return runbook;
  const taken = new Set([...Object.keys(front.params ?? {}), ...valuesFilledInto([runbook.steps, runbook.checks])]);
  const opener = new ParamExposer((name) => !taken.has(name) && name.length <= 64 && (only?.includes(name) ?? true));
  const { snapshot } = system.definition;
  const newHost = isRebuild(runbook) ? snapshot?.on : undefined;
  const isFromFile = snapshot !== undefined && 'file' in snapshot && snapshot.file !== undefined;
  const outside = newHost === undefined ? [] : listOutsideDatabases(system.definition);
  const places = Object.entries(system.definition.places ?? {}).map(([name, place]) => {
    if (outside.some(({ holder }) => holder === name))
      return [name, opener.place(name, place, openFieldsOfDatabaseHost(name, place))] as const;
    if (name === newHost && place === 'laptop' && isFromFile) return [name, opener.unknownHost(name)] as const;
    const open = newHost === undefined ? openFieldsOf(place) : name === newHost ? openFieldsOfNewHost(place) : [];
    return [name, opener.place(name, place, open)] as const;
  });
  const needsSudo = (name: string): boolean =>
    asName(name, 'login') in opener.opened && rebuildsAsRoot(system.definition);
  const elevated = places.map(([name, place]) => [name, needsSudo(name) ? withSudo(place) : place] as const);
  const placed = { ...system.definition, places: Object.fromEntries(elevated) };
  // The health check of a rebuild keeps its real host name, and connects to the new host.
  const definition = newHost === undefined ? opener.works(placed, front) : placed;
  const resolver = new ResolvedTargets(definition, 'live');
  const steps = runbook.steps.map(({ written, ...step }): Step => {
    if (written === undefined) return step;
    const isLeftOut = step.block.modes?.live === 'skip' && stageRequestOf(step.block) === undefined;
    const block = asBefore(compileStep(isLeftOut ? written : opener.step(written), resolver), step.block);
    return { ...step, block: opener.unlessOwnerRestores(block, system.definition) };
  });
  if (newHost !== undefined) dependOnRestorePoints(steps);
  addClaimDryRuns(steps, runbook.steps);
  const exposed = {
    ...runbook,
    steps,
    checks: recompileChecks({ ...runbook, steps }, definition),
    front: { ...front, params: { ...front.params, ...opener.params } },
    system: { ...system, definition, opened: opener.opened, pins: resolver.pins() },
  };
  return (only?.includes(RECOVERY_TIME) ?? true) ? withRecoveryTime(exposed) : exposed;
}

/** A rehearsal has its own targets, but can also recover to a point in time. */
export function withParamsOfMode(runbook: Runbook, mode: Mode): Runbook {
  if (mode === 'tabletop') return runbook;
  return mode === 'live' ? withExposedParams(runbook) : withRecoveryTime(runbook);
}

/** The restore point selects the snapshot, so changing it must affect that step too. */
function dependOnRestorePoints(steps: readonly Step[]): void {
  const copies = steps.flatMap(({ block }) => stageRequestOf(block)?.copy ?? []);
  for (const { work } of steps.flatMap(({ block }) => actionsOf(block)))
    if (work?.call.do === 'check-target') work.reads.push(...copies);
}

/** Preserves a partial runbook's changes to the step, and the name that finds the database or folder in a backup. */
function asBefore(compiled: StepBlock, before: StepBlock): StepBlock {
  const { needs, when, restores_service } = before;
  const order = stageRequestOf(compiled);
  if (order !== undefined) order.known_as = stageRequestOf(before)?.known_as ?? order.known_as;
  return { ...compiled, needs, when, restores_service };
}

function recompileChecks(runbook: Runbook, definition: SystemFile): Check[] {
  const resolver = new ResolvedTargets(definition, 'check');
  const derived = deriveChecks({ ...runbook, checks: [] }, definition, []).filter(({ id }) =>
    id.startsWith(TARGET_CHECK_PREFIX),
  );
  return runbook.checks.map(({ written, ...check }) => {
    if (written !== undefined) return { ...check, block: compileCheck(written, resolver) };
    return (check.follows === undefined ? undefined : derived.find(({ id }) => id === check.id)) ?? check;
  });
}

/**
 * Returns the runbook and parameters for readiness checks. A check that is not affected by a changed address keeps its
 * results.
 */
export function forReadiness(
  runbook: Runbook,
  given: Readonly<Record<string, string>>,
): { runbook: Runbook; params: Record<string, string> } {
  const foreign = Object.keys(given).filter((name) => runbook.front.params?.[name] === undefined);
  if (foreign.length === 0) return { runbook, params: { ...given } };
  const { front, system } = withExposedParams(runbook, foreign);
  const isLeftOut = ([name, value]: [string, string]): boolean => {
    const opened = system?.opened?.[name];
    return opened !== undefined && (!('place' in opened) || front.params?.[name]?.default === value);
  };
  const params = Object.fromEntries(Object.entries(given).filter((entry) => !isLeftOut(entry)));
  return { runbook: withExposedParams(runbook, Object.keys(params)), params };
}
