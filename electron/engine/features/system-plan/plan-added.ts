/** Plans a system that was read from production: its system file, its rebuild and its restore in place. */
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { AddSettings, TlsSurvey } from '../../../contract/add-system.ts';
import {
  type ClientCheck,
  listHealthChecks,
  mainCheckOf,
  toWorks,
  withMainCheck,
} from '../../../contract/health-checks.ts';
import { unitsOf } from '../../../contract/restore-test.ts';
import type { Site } from '../../../contract/rebuild.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { Deployment, DataItem } from '../../../contract/snapshot.ts';
import {
  type Target,
  type TargetOf,
  type SnapshotSettings,
  type SystemFile,
  isOnCluster,
} from '../../../contract/system.ts';
import type { Author } from '../../runbooks/authoring/runbook-text.ts';
import { RUNBOOK_SUFFIX } from '../../runbooks/format/library.ts';
import type { OwnSystemFile } from '../../data-folder/open/own-system-files.ts';
import { expandListed } from '../../runbooks/system-file/rebuild/listed-steps.ts';
import { dataItemOfTarget, storageOf } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import { formatStages, replaceStages } from './format-stages.ts';
import type { OfferedBackup } from './offer-backups.ts';
import { openPlan, systemTitleOf } from './own-systems.ts';
import { claimsOfItem, veleroPathOfClaim } from './offer-velero.ts';
import { providerSnapshotsOf } from '../../runbooks/system-file/cluster/provider-snapshots.ts';
import type { OutsideSettings } from '../../../contract/outside-server.ts';
import { isVeleroPath } from '../../../contract/velero.ts';
import { addBackup, backupOfDatabase, type PlannedBackup } from './plan-backup.ts';
import { planRebuild, type RebuildPlan, type RebuildRequest } from './plan-rebuild.ts';
import { shareHost, targetsOf } from './plan-service.ts';
import { proposeChecks } from './propose-checks.ts';
import { refusePinnedSnapshot } from './refuse-pinned.ts';
import { withSandbox } from './sandbox-target.ts';
import type { SystemPlan } from './system-plan.ts';
import type { TriedBackup } from './try-checks.ts';
import { toWritablePattern } from '../../base/files/writable-text.ts';
import { writePlan } from './write-plan.ts';
import { modelOf, runtimeFacts } from '../../runbooks/system-file/platforms/models.ts';
import { listReplacements, removeReplacedBackups, replaceBackups } from './replace-backup.ts';
import { planHealthCheck } from './health-check/plan-health-check.ts';
import { NO_TLS_ON_SERVER } from '../../../contract/prerequisites.ts';
import { ownRunbookId } from '../../runbooks/format/examples.ts';
import { hasAdoptedChecks } from './adopt/adopt-health-checks.ts';
import { adoptExample } from './adopt/adopt-example.ts';
import type { Fit } from './adopt/fit-template.ts';
import { passphraseSecretOf } from '../../base/secrets/key-passphrase.ts';
import { escapeTemplate } from '../../base/shell/template.ts';

export interface AddedSystemRequest {
  system: string;
  systemPath: string;
  existing: OwnSystemFile | null;
  host: Target;
  snapshot: SnapshotSettings;
  deployment: Deployment;
  settings: AddSettings;
  tls: TlsSurvey;
  /** The proposed ones, which are added to the list. */
  clientChecks?: readonly ClientCheck[] | undefined;
  covers: readonly { item: string; offer: OfferedBackup }[];
  /** The ids of the databases whose tables are in the baseline. */
  measured?: readonly string[] | undefined;
  /** The ids of the data items whose backup may be replaced. */
  reopened?: readonly string[] | undefined;
  /** The cluster that rehearses the rebuild of a namespace. */
  sandbox: TargetOf<'kubernetes'> | null;
  /** The rules of a known application. */
  storedData?: SystemFile['stored_data'];
  /** The example that a new system adopts. */
  fit?: Fit | undefined;
  author: Author;
}

type RestoresRequest = Omit<AddedSystemRequest, 'settings' | 'tls' | 'sandbox'> & {
  settings: Pick<AddSettings, 'name' | 'exclude' | 'check'> & OutsideSettings;
};

type Restores = RebuildRequest['restores'];

interface Names {
  title: string;
  site: Site;
}

export const rebuildPathOf = (systemPath: string, system: string): string =>
  join(dirname(systemPath), `${system}-rebuild${RUNBOOK_SUFFIX}`);

const findRebuild = (existing: OwnSystemFile | null): Runbook | undefined =>
  existing?.runbooks.find(({ steps }) => steps.some(({ written }) => written?.kind === 'rebuild'));

/** Returns the restore steps of the system's rebuild, with the data item that each restores. */
function listRestores(existing: OwnSystemFile | null, deployment: Deployment): Restores {
  const { snapshot, places } = existing?.definition ?? {};
  if (snapshot === undefined) return [];
  const restores = deployment.data.map(({ id }) => ({ item: id, backup: '' }));
  const { placeOfItem } = planRebuild({
    deployment,
    host: snapshot.on,
    restores,
    hasHealthCheck: true,
    existing: places,
  });
  return (findRebuild(existing)?.steps ?? []).flatMap(({ written: step }): Restores => {
    if (step?.kind !== 'restore') return [];
    const imported = existing?.definition.imports?.[step.on];
    if (imported !== undefined)
      return imported.restores.map((item) => ({ item, backup: step.backup, only: step.only, import: imported }));
    const { on, backup, only, database } = step;
    // A target differs from the planned one if the user has edited it, or if the system has been rebuilt.
    const item =
      Object.keys(placeOfItem).find((id) => placeOfItem[id] === on) ?? dataItemOfTarget({ places }, on, deployment)?.id;
    return item === undefined ? [] : [{ item, on, backup, only, database }];
  });
}

/** Leaves out the restores of the items for which a person wants to select another backup. */
export function listSettledRestores(
  { existing, reopened = [] }: Pick<AddedSystemRequest, 'existing' | 'reopened'>,
  deployment: Deployment,
): Restores {
  const ids = deployment.data
    .filter(({ id }) => reopened.includes(id))
    .flatMap((item) => withHolders(deployment, item));
  return listRestores(existing, deployment).filter(({ item }) => !ids.includes(item));
}

function withHolders(deployment: Deployment, item: DataItem): string[] {
  return [item, ...(item.file === undefined ? storageOf(deployment, item) : [])].map(({ id }) => id);
}

export function planAddedSystem(request: AddedSystemRequest): ReturnType<typeof planRestores> {
  return planRestores(request, (plan, host) => setFields(plan, request, host));
}

/**
 * Plans the backups, the targets and the steps.
 * @param setOthers Sets the other fields of the system file.
 * @returns The plans in the order in which they must be saved. The first is the rebuild, and has the system file.
 */
export function planRestores(
  request: RestoresRequest,
  setOthers?: (plan: SystemPlan, host: string) => void,
): {
  plans: [SystemPlan, ...SystemPlan[]];
  backups: PlannedBackup[];
} {
  const { system, systemPath, existing, deployment, settings } = request;
  const plan = openRunbook(request, `${system}-rebuild`, rebuildPathOf(systemPath, system), findRebuild(existing));
  const host = existing?.definition.snapshot?.on ?? shareHost(plan, request.host, request.snapshot.on);
  const { backups, restores: added } = addBackups(plan, restoredCovers(request), request.measured);
  const earlier = listRestores(existing, deployment);
  const excluded = Object.keys(settings.exclude);
  const planWith = (restores: Restores, hasHealthCheck: boolean, outside: OutsideSettings): RebuildPlan =>
    planRebuild({ deployment, host, restores, hasHealthCheck, outside, excluded, existing: plan.existing?.places });
  const before = planWith(earlier, mainCheckOf(plan.existing) !== undefined, {
    provider_snapshots: providerSnapshotsOf(plan.existing?.snapshot),
  });
  const placed = added.map((restore) => ({ ...restore, on: earlier.find(({ item }) => item === restore.item)?.on }));
  const isChecked = settings.check !== 'none' || hasAdoptedChecks(request.fit);
  const after = planWith([...withoutReplaced(earlier, added, request), ...placed], isChecked, settings);
  const replacements = listReplacements(before, after);
  const edited = [plan.id, ownRunbookId(system, 'restore')];
  removeReplacedBackups(plan, after, replacements, { runbooks: existing?.runbooks ?? [], edited });
  Object.assign(plan.entries.places, after.places);
  setOthers?.(plan, host);
  if (!isDeepStrictEqual(after.imports, before.imports)) Object.assign(plan.settings, { imports: after.imports });
  for (const [name, spec] of Object.entries(after.secrets))
    if (plan.existing?.secrets?.[name] === undefined) plan.entries.secrets[name] = spec;
  const title = existing?.definition.title ?? systemTitleOf(settings.name, system);
  const { site } = modelOf(deployment);
  fillRebuild(plan, { title, site }, before, after);
  replaceBackups(plan, replacements);
  const adopted = request.fit ? adoptExample(plan, request.fit, { deployment, host, rebuild: after }) : [];
  // An upgrade keeps the system's own way to restore in place.
  const own = existing?.runbooks.find(({ front }) => front.id === ownRunbookId(system, 'restore'));
  // An import needs an empty installation, so it is no part of a restore in place.
  const hasRestores = added.some((restore) => restore.import === undefined);
  if (!hasRestores || (existing !== null && existing.definition.snapshot === undefined))
    return { plans: [plan, ...adopted], backups };
  const inPlace = openRunbook(
    request,
    ownRunbookId(system, 'restore'),
    join(dirname(systemPath), `${system}${RUNBOOK_SUFFIX}`),
    own,
  );
  inPlace.assumeSaved(writePlan(plan).beside);
  fillInPlace(inPlace, { title, site }, before, after);
  replaceBackups(inPlace, replacements);
  return { plans: [plan, inPlace, ...adopted], backups };
}

function withoutReplaced(earlier: Restores, added: Restores, { covers, reopened = [] }: RestoresRequest): Restores {
  if (reopened.length === 0) return earlier;
  const covered = [...covers, ...added].map(({ item }) => item);
  const imported = added.flatMap((restore) => restore.import?.restores ?? []);
  return earlier.filter(({ item }) => !covered.includes(item) && !imported.includes(item));
}

function openRunbook(
  { system, systemPath, existing, author }: RestoresRequest,
  id: string,
  path: string,
  runbook?: Runbook,
) {
  const files = { system, systemPath, id: runbook?.front.id ?? id, path: runbook?.path ?? path };
  return openPlan({ ...files, existing: existing && { definition: existing.definition, runbook } }, author);
}

/** Velero restores each claim once, however many databases are on it. */
function withVeleroClaims({ covers, deployment }: RestoresRequest): AddedSystemRequest['covers'] {
  const all = covers.flatMap((cover) => {
    const item = deployment.data.find(({ id }) => id === cover.item);
    if (item === undefined || !isVeleroPath(cover.offer.only)) return cover;
    return claimsOfItem(deployment, item).map((claim) => ({
      item: claim.id,
      offer: { ...cover.offer, only: veleroPathOfClaim(deployment, claim) },
    }));
  });
  return all.filter(({ item }, index) => all.findIndex((other) => other.item === item) === index);
}

/** A database that comes back as files has no step of its own. */
function restoredCovers(request: RestoresRequest): AddedSystemRequest['covers'] {
  const { deployment, settings } = request;
  const covers = withVeleroClaims(request);
  const own = covers.filter(({ offer }) => offer.holder === undefined);
  const taken = [...own, ...listSettledRestores(request, deployment)].map(({ item }) => item);
  const ofHolders = new Map(covers.flatMap(({ offer }) => (offer.holder === undefined ? [] : [[offer.holder, offer]])));
  const open = [...ofHolders].filter(([item]) => !taken.includes(item) && !Object.hasOwn(settings.exclude, item));
  return [...own, ...open.map(([item, offer]) => ({ item, offer }))];
}

/** Returns the name of the backup from which the system already restores the item, or its server's files. */
export function restoredFrom(restores: Restores, deployment: Deployment, item: DataItem): string | undefined {
  const ids = withHolders(deployment, item);
  return restores.find((restore) => ids.includes(restore.item))?.backup;
}

function addBackups(plan: SystemPlan, covers: AddedSystemRequest['covers'], measured: readonly string[] = []) {
  const groups = [...Map.groupBy(covers, ({ offer }) => offer.tested).values()];
  const tried = groups.map((group) => toTried(group, measured));
  const backups = tried.map((one): PlannedBackup => {
    const { pattern, source } = one.proof.backup;
    const [name, entry] =
      Object.entries(plan.existing?.backups ?? {}).find(
        ([, { at, stanza }]) => at === escapeTemplate(pattern) && stanza === source.stanza,
      ) ?? [];
    if (name === undefined || entry === undefined) return addBackup(plan, one, tried);
    const secret = source.key_file === undefined ? (entry.key ?? '') : passphraseSecretOf(entry.key ?? '');
    return { ...one, name, entry, passphraseFor: plan.existing?.secrets?.[secret] === undefined ? null : secret };
  });
  const restores = backups.flatMap((backup, index) =>
    (groups[index] ?? []).map(({ item, offer: { import: imported, only, database } }) => {
      // Each entry's test loads the whole dump. The comparison with production covers all of its databases at once.
      const sharesEntry = only !== undefined || (measured.includes(item) && !hasOwnChecks(backup.entry));
      return {
        item,
        backup: sharesEntry ? backup.name : backupOfDatabase(plan, backup, database),
        database: sharesEntry ? database && escapeTemplate(database) : undefined,
        only: only && escapeTemplate(only),
        import: imported,
      };
    }),
  );
  return { backups, restores };
}

/** They are written for the entry's database, and would fail in any other. */
const hasOwnChecks = ({ rows, assert, app_key }: PlannedBackup['entry']): boolean =>
  [rows, assert, app_key].some((field) => field !== undefined);

/** The checks are few, so that the system file stays short. Comparing each backup with the one before does the rest. */
function toTried(covers: AddedSystemRequest['covers'], measured: readonly string[]): TriedBackup {
  const offers = covers.map(({ offer }) => offer);
  const [first] = offers;
  if (first === undefined) throw new Error('A backup was planned without any data.');
  const { proof: asked, passphrase, ownKey, credential } = first.tested;
  const proof = { ...asked, backup: { ...asked.backup, pattern: toWritablePattern(asked.backup.pattern) } };
  // The comparison with production knows when a table has shrunk on purpose, and a fixed limit does not.
  const needsLimits = unitsOf(proof.backup).item === 'row' && !covers.every(({ item }) => measured.includes(item));
  // Nobody reviews these limits, so they leave room for a table that shrinks.
  const checks = proposeChecks(proof)
    .filter(({ kind, ticked }) => needsLimits && kind === 'rows' && ticked)
    .map((check) => ({ ...check, limit: Math.ceil(check.limit / 2) }));
  const holds = offers.flatMap(({ only = '.', isEmpty = false }) =>
    only === '.' || isEmpty || isVeleroPath(only) ? [] : [only],
  );
  refusePinnedSnapshot(proof, {});
  const questions = { holds: holds.length === 0 ? undefined : [...new Set(holds)] };
  return {
    proof,
    asked,
    passphrase,
    ownKey,
    credential,
    checks: checks.slice(0, 3),
    questions,
    database: null,
    appKey: undefined,
  };
}

/** Returns the jobs that a person can choose to start in a rebuild. Timers and what they start are always paused. */
export function optionalJobs({ workloads, runtime }: Deployment): string[] {
  const { alwaysPaused = [] } = runtimeFacts({ runtime });
  return workloads.flatMap(({ name, role }) => (role === 'job' && !alwaysPaused.includes(name) ? name : []));
}

/** An empty list is only written to replace an earlier one. */
const dependsOnField = ({ depends_on: names }: AddSettings, existing: SystemFile | null): string[] | undefined =>
  names.length === 0 && existing?.depends_on === undefined ? undefined : names;

/** Leaves alone the fields that have not changed, so that they keep their comments. */
function setFields(plan: SystemPlan, request: AddedSystemRequest, on: string): void {
  const { system, settings, snapshot, deployment } = request;
  const started = optionalJobs(deployment).filter(
    (name) => !settings.paused.includes(name) && !Object.hasOwn(settings.exclude, name),
  );
  const paused = settings.paused.filter((name) => !Object.hasOwn(settings.exclude, name));
  const { exclude, master_key: key } = settings;
  // The proposed reason is a measurement, which the TLS check repeats. A typed one is a decision.
  const isWithoutTls = request.tls.ends === 'nowhere' && settings.no_tls === NO_TLS_ON_SERVER;
  const reason = isWithoutTls ? '' : settings.no_tls;
  const { existing } = plan;
  const withMain = withMainCheck(existing, planHealthCheck(plan, request, on));
  const fields: Partial<SystemFile> = {
    title: existing?.title ?? systemTitleOf(settings.name, system),
    targets: { ...existing?.targets, ...targetsOf(settings) },
    depends_on: dependsOnField(settings, existing),
    snapshot: {
      ...snapshot,
      ...(isOnCluster(snapshot) ? { provider_snapshots: settings.provider_snapshots } : {}),
      on,
      paused: paused.length === 0 ? undefined : paused,
      not_paused: started.length === 0 ? undefined : started,
      without_tls: isWithoutTls || undefined,
      exclude: Object.keys(exclude).length === 0 ? undefined : exclude,
    },
    master_key: key ?? undefined,
    stored_data: request.storedData,
    not_needed: reason === '' ? undefined : { ...existing?.not_needed, tls: reason },
    works: toWorks([...listHealthChecks({ works: withMain }), ...(request.clientChecks ?? [])]),
    rehearsal: withSandbox({ ...existing }, on, request.sandbox, settings.sandbox_registry),
  };
  const before = new Map<string, unknown>(Object.entries(existing ?? {}));
  for (const [field, value] of Object.entries(fields))
    if (value !== undefined && !isDeepStrictEqual(JSON.parse(JSON.stringify(value)), before.get(field)))
      Object.assign(plan.settings, { [field]: value });
}

function fillRebuild(plan: SystemPlan, { title, site }: Names, before: RebuildPlan, after: RebuildPlan): void {
  if (typeof plan.runbook !== 'string' || plan.replaces === null) {
    const scenario = `The ${site} of ${title} is lost. Its backups are available.`;
    plan.runbook = {
      front: { title: `Rebuild ${title}`, scenario, pace: 'lines', draft: undefined },
      body: [formatStages(after.stages)],
    };
    return;
  }
  const { runbook } = plan;
  const replaced = [before.stages, ...before.earlierStages]
    .map((stages) => replaceStages(runbook, stages, after.stages))
    .find((text) => text !== null);
  if (replaced !== undefined) {
    plan.runbook = replaced;
  } else {
    // The user has edited the steps, so only the new restore steps are inserted.
    const known = before.stages.flatMap(({ steps }) => steps.map((item) => expandListed(item).id));
    for (const step of after.stages.flatMap(({ steps }) => steps.map(expandListed)))
      if (step.kind === 'restore' && !known.includes(step.id)) plan.addStep({ ...step, needs: undefined });
  }
}

function fillInPlace(
  plan: SystemPlan,
  { title, site }: Names,
  before: RebuildPlan,
  { inPlace, imports }: RebuildPlan,
): void {
  if (plan.replaces !== null) {
    const known = before.inPlace.map(({ id }) => id);
    for (const step of inPlace)
      if (step.kind === 'restore' && !known.includes(step.id)) plan.addStep({ ...step, needs: undefined });
    return;
  }
  const scenario = `${title} has lost its data. Its ${site} and the backups are still available.`;
  const limits = imports === undefined ? [] : ['It leaves out the data that the application must import itself.'];
  const introduction = `This runbook only restores data. If the ${site} was lost, use \`${plan.system}-rebuild\`.`;
  plan.runbook = {
    front: { title: `Restore ${title}`, scenario, pace: 'lines', draft: undefined },
    body: [introduction, ...limits, '## Restore', ...inPlace],
  };
}
