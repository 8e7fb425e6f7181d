/** Reads what the plan says until someone changes it. Measurements are not part of this, so they never outdate it. */
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import type { Keeper } from '../../../contract/paper-alone.ts';
import { dependenciesOf, type Dependencies } from '../../../contract/recovery-order.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { optionalSeconds } from '../../../contract/scalars.ts';
import { SNAPSHOT_KEY } from '../../../contract/snapshot.ts';
import { type SourceKind, sourceKindOf } from '../../../contract/system.ts';
import { systemName } from '../../../contract/wording.ts';
import { readMountTable } from '../../base/files/mount-table.ts';
import { readWhereabouts } from '../../audit-log/credentials/whereabouts.ts';
import { keyFingerprint } from '../../audit-log/journal/hash-to-words.ts';
import { dependenciesInUse } from '../../data-folder/open/system-dependencies.ts';
import { ownRunbooksIn } from '../../runbooks/format/examples.ts';
import { siteOfSystem } from '../../runbooks/system-file/site-of.ts';
import { type FilledRunbook, fillLastingValues } from '../status/filled-runbook.ts';
import { readEscrowedKeys } from '../status/read-escrowed-keys.ts';
import { listRecoveryNeeds, type Need } from '../status/recovery-needs.ts';
import type { SuspicionSources } from '../../data-folder/open/read-suspicions.ts';
import { readDeviceVkey } from '../../data-folder/open/trusted-keys.ts';
import { type LaptopStorage, listPlannedBackups, type PlannedBackup } from './plan-backups.ts';
import { listPlannedAudiences, type PlannedAudience } from './plan-contacts.ts';
import { listPlannedKeys, type PlannedKey } from './plan-keys.ts';
import { type KitReference, readKitReference } from './plan-kit.ts';
import { listLaptopFolders, withoutCredentials } from './safe-text.ts';
import { recoveryOrder } from '../../recovery/incident/recovery-order.ts';
import { type ListedCheck, listHealthChecks, titleOfCheck } from '../../../contract/health-checks.ts';
import { type ScreenedSteps, screenSteps } from './screen-steps.ts';

export type PlanSources = SuspicionSources & { readonly dataDir: string };

export interface PlannedSecret {
  name: string;
  title: string;
  /** The ids of the recovery keys that give it. */
  escrowed: string[];
  kept: Keeper[];
  hasOutdatedShares: boolean;
}

export interface PlannedSystem extends ScreenedSteps {
  id: string;
  title: string;
  owner: string;
  source: SourceKind | null;
  /** The production host or cluster. */
  site: string | null;
  /** May name systems that are not on this laptop. */
  dependsOn: string[];
  objectives: { rto_s: number | null; rpo_s: number | null }[];
  backups: PlannedBackup[];
  secrets: PlannedSecret[];
  audiences: PlannedAudience[];
  /** The titles of its health checks. */
  checks: string[];
}

export interface PlanContent {
  /** In recovery order. */
  systems: PlannedSystem[];
  keys: PlannedKey[];
  kit: KitReference | null;
  laptop: LaptopStorage;
  /** Null before the first start. */
  fingerprint: string | null;
}

function toSecret(
  { secret: name, ways, hasOutdatedShares = false }: Need,
  runbooks: readonly FilledRunbook[],
): PlannedSecret[] {
  if (name === undefined) return [];
  const specs = runbooks.flatMap(({ runbook, fill }) => {
    const spec = runbook.front.secrets?.[name];
    return spec === undefined ? [] : { ...spec, prompt: fill(spec.prompt ?? name) };
  });
  const title = name === SNAPSHOT_KEY ? 'Snapshot key' : specs.find(({ prompt }) => !prompt.includes('{{'))?.prompt;
  return [
    {
      name,
      title: title ?? name,
      escrowed: ways.flatMap((way) => (way.kind === 'paper' ? way.name : [])),
      kept: ways.flatMap(({ kind, name: at }) => (kind === 'paper' || kind === 'laptop' ? [] : { kind, name: at })),
      hasOutdatedShares,
    },
  ];
}

function planSystem(
  id: string,
  filled: readonly FilledRunbook[],
  needs: readonly Need[],
  sources: Pick<LaptopStorage, 'folders'> & { dependencies: Dependencies },
  now: number,
): PlannedSystem {
  const runbooks = filled.map(({ runbook }) => runbook);
  const definition = runbooks.find(({ system }) => system !== undefined)?.system?.definition;
  return {
    id,
    title: definition?.title ?? systemName(id),
    owner: [...new Set(runbooks.map(({ front }) => front.owner))].join(', '),
    source: definition?.snapshot === undefined ? null : sourceKindOf(definition.snapshot),
    site: siteOfSystem(runbooks),
    dependsOn: [...new Set(sources.dependencies.get(id))].sort(),
    objectives: runbooks.map(({ front: { targets } }) => ({
      rto_s: optionalSeconds(targets?.rto),
      rpo_s: optionalSeconds(targets?.rpo),
    })),
    backups: listPlannedBackups(filled),
    secrets: needs.flatMap((need) => toSecret(need, filled)),
    audiences: listPlannedAudiences(filled, now),
    checks: listPlannedChecks(filled),
    ...screenSteps(runbooks, sources.folders),
  };
}

/** Where the dependencies allow it, the shortest RTO comes first. */
function inRecoveryOrder(systems: readonly PlannedSystem[]): PlannedSystem[] {
  const rto = ({ objectives }: PlannedSystem): number =>
    Math.min(...objectives.map(({ rto_s }) => rto_s ?? Number.MAX_SAFE_INTEGER));
  const urgent = systems.toSorted((a, b) => rto(a) - rto(b) || compareCodeUnits(a.id, b.id));
  const graph = dependenciesOf(urgent.map(({ id, dependsOn }) => ({ system: id, depends_on: dependsOn })));
  return recoveryOrder(graph).flatMap((id) => systems.filter((system) => system.id === id));
}

export const listPlannedRunbooks = ({ library }: Pick<PlanSources, 'library'>): Runbook[] =>
  ownRunbooksIn(library.list()).sort((a, b) => compareCodeUnits(a.front.id, b.front.id));

export function readPlanContent(folder: PlanSources, now: number): PlanContent {
  const { dataDir, journal } = folder;
  const runbooks = listPlannedRunbooks(folder);
  const filled = runbooks.map((runbook) => fillLastingValues(runbook, dataDir));
  // The laptop's own storage is left out, because the plan is for the day on which it is gone.
  const needs = listRecoveryNeeds(filled, {
    mounts: [],
    escrowed: readEscrowedKeys(journal, now),
    isInKeychain: () => false,
    keptOf: readWhereabouts(journal),
  });
  const laptop = { mounts: readMountTable(), folders: listLaptopFolders(dataDir, runbooks) };
  const dependencies = dependenciesInUse(dataDir, runbooks);
  const systems = [...Map.groupBy(filled, ({ runbook }) => runbook.front.system)].map(([id, own]) =>
    planSystem(
      id,
      own,
      needs.find(({ system }) => system === id)?.needs ?? [],
      { dependencies, folders: laptop.folders },
      now,
    ),
  );
  const vkey = readDeviceVkey(dataDir);
  return {
    systems: inRecoveryOrder(systems),
    keys: listPlannedKeys(journal, now),
    laptop,
    kit: readKitReference(folder, now),
    fingerprint: vkey === null ? null : keyFingerprint(vkey),
  };
}

/** A command or a query can contain a password, so only its name is printed. */
function describeCheck(check: ListedCheck): string {
  if ('run' in check) return check.name ?? 'The command in the system file succeeds';
  if ('sql' in check) return check.name ?? 'The query in the system file finds the data';
  return 'script' in check ? `The script ${titleOfCheck(check)} passes` : titleOfCheck(check);
}

/** Lists the health checks of a system for the printed plan. */
function listPlannedChecks(filled: readonly FilledRunbook[]): string[] {
  const own = filled.find(({ runbook }) => runbook.system !== undefined);
  if (own === undefined) return [];
  return listHealthChecks(own.runbook.system?.definition).map((check) =>
    withoutCredentials(own.fill(describeCheck(check))),
  );
}
