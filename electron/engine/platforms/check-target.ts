/** The verbs `check-target` and `check-old-site`. */
import { hash } from 'node:crypto';
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type ClassChoice, describeFinding, type RebuildCheck, type RebuildFinding } from '../../contract/rebuild.ts';
import { imagesOf, type Snapshot, type Workload } from '../../contract/snapshot.ts';
import { describeChange } from '../../contract/snapshot-changes.ts';
import { formatUtcDateTime, iso, pluralize } from '../../contract/wording.ts';
import { writeFileDurably } from '../base/files/durable-file.ts';
import { addressCapture, listOutsideDatabases } from '../runbooks/system-file/cluster/outside-databases.ts';
import { formatAddressMap } from '../rebuild/addresses.ts';
import { compareFetched } from '../rebuild/compare-fetched.ts';
import { checkRebuild } from './check-rebuild.ts';
import { platformOf } from './registry.ts';
import { changesSinceAccepted, describeUpgrade, selectSnapshot } from '../rebuild/select-snapshot.ts';
import { type CaughtUp, isBehind, lastMatchOf } from '../rebuild/catch-up.ts';
import { asListItems } from '../../contract/run/confirm-statement.ts';
import { describeSuspicion, findSuspicion } from '../../contract/suspicion.ts';
import { modelOf, runtimeFacts } from '../runbooks/system-file/platforms/models.ts';
import { describeJob } from '../../contract/host-jobs.ts';
import { INSTALL_PACKAGES, isConsented } from '../../contract/package-offer.ts';
import { listUnreviewedPackages } from '../rebuild/unreviewed-packages.ts';
import { listNames } from '../snapshots/links/describe-need.ts';
import { listRevertible } from '../rebuild/revertible.ts';
import { findOwner, type TargetOwner } from './target-mark.ts';
import { listBaselineGaps } from './measure-system.ts';
import type { RebuildContext } from '../rebuild/context.ts';
import { RebuildProblem } from '../rebuild/host.ts';
import { findValue, readValue } from '../runbooks/system-file/rebuild/rebuild-values.ts';
import { inspectServer } from '../runbooks/system-file/cluster/outside-databases.ts';

const SUMMARY_BYTES = 4_000;
/** The reason of a failed step is truncated soon after this. */
const PROBLEM_BYTES = 1_650;
const INSPECT_MS = 45_000;
const MAX_NEWER = 20;
const NOTICE_CHARACTERS = 1_000;
const REVERT_OFFER =
  'Keys, start files or programs have changed. For their accepted version, set the parameter revert to all, or to their paths.';
const LABELS = { pass: 'OK', warn: 'Warning', fail: 'Failed', unknown: 'Not checked' } as const;

function summarise(changes: readonly string[], limit = SUMMARY_BYTES): string {
  let bytes = 0;
  const shown = changes.filter((change) => (bytes += Buffer.byteLength(JSON.stringify(change)) + 3) <= limit);
  const rest = changes.length - shown.length;
  return asListItems(rest === 0 ? shown : [...shown, `${rest} more, which are listed in the output of the check.`]);
}

function describeSoftware(workload: Workload, snapshot: Snapshot): string {
  const job = runtimeFacts(snapshot).jobs?.find(({ name }) => name === workload.name);
  if (job !== undefined) return describeJob(job);
  const images = [...new Set(imagesOf(workload).map(({ name }) => name))];
  const without = modelOf(snapshot).texts.withoutImage;
  return [...(images.length > 0 ? images : [without]), ...workload.privileges].join(', ');
}

/** A snapshot that the operator has named is used as it is. */
async function catchUp(context: RebuildContext, snapshot: Snapshot, madeAt: number | null): Promise<CaughtUp> {
  const { values, store, records, open, print, signal } = context;
  if (records === null || readValue(values, 'snapshot') !== '' || madeAt === null || !isBehind(store, snapshot, madeAt))
    return { snapshot };
  const slots = (await context.listRestorePoints?.()) ?? [];
  const opened = await open(snapshot);
  const caughtUp = await records.catchUp({ snapshot, opened, slots, isAttack: records.isAttack(), print, signal });
  if (caughtUp.lacking !== undefined) print(`Warning: ${caughtUp.lacking}`);
  return caughtUp;
}

/** @param newer The paths that the snapshot has taken from the restore point. */
function listChangesToReview(context: RebuildContext, snapshot: Snapshot, newer: readonly string[]) {
  const { store, isLive } = context;
  const unreviewed = changesSinceAccepted(store, snapshot);
  const canRevert = isLive && listRevertible(snapshot, unreviewed ?? []).length > 0;
  const changes = unreviewed?.map(describeChange) ?? [
    'No person has accepted a snapshot of this system.',
    ...snapshot.workloads.map((workload) => `${workload.name} runs ${describeSoftware(workload, snapshot)}.`),
  ];
  const consent = findValue(context.values, INSTALL_PACKAGES);
  const packages = listUnreviewedPackages(store, snapshot).filter((name) => isConsented(name, consent));
  if (packages.length > 0)
    changes.unshift(`New packages, which are installed if the target lacks them: ${packages.join(', ')}.`);
  // The comparison of snapshots does not name every edited file.
  const unnamed = newer.filter((path) => !changes.some((change) => change.includes(`${path} `)));
  if (unnamed.length > 0) changes.unshift(`The restore point has newer versions of ${listNames(unnamed, MAX_NEWER)}.`);
  if (canRevert) changes.unshift(REVERT_OFFER);
  return { changes, canRevert };
}

export async function chooseSnapshot(context: RebuildContext): Promise<void> {
  const { values, store, system, isLive, findRestorePoint, records, print } = context;
  await context.begin('Select the snapshot');
  const chosen = readValue(values, 'snapshot');
  const madeAt = await findRestorePoint();
  const suspicions = records?.listSuspicions(system.system) ?? [];
  const stored = selectSnapshot(store, system.system, chosen, madeAt, { suspicions, isAttack: records?.isAttack() });
  if (platformOf(stored) !== platformOf(context.settings))
    throw new RebuildProblem('The snapshot is of another kind than the system file says. Choose another snapshot.');
  const isLater = isLive && madeAt !== null && lastMatchOf(store, stored) < madeAt;
  const { snapshot, isCurrent = false, newer = [], lacking = '' } = await catchUp(context, stored, madeAt);
  await compareFetched(store, system.system, [snapshot], context.open);
  const age = isCurrent ? 'current' : 'older';
  const why =
    chosen === '' && madeAt !== null
      ? `It was selected for the restore point from ${formatUtcDateTime(new Date(madeAt).toISOString())}.`
      : '';
  print(`Snapshot ${snapshot.id}, taken ${formatUtcDateTime(snapshot.taken_at)}. ${why}`.trim());
  const upgrade = madeAt === null ? null : describeUpgrade(store, snapshot, madeAt);
  if (upgrade !== null) print(upgrade);
  const { changes, canRevert } = listChangesToReview(context, snapshot, newer);
  const suspicion = findSuspicion(suspicions, Date.parse(snapshot.taken_at));
  if (suspicion !== undefined) changes.unshift(`This snapshot is suspect. ${describeSuspicion(suspicion)}`);
  if (isLive && changes.length > 0) for (const line of ['Changes to review:', ...changes]) print(line);
  context.capture({
    snapshot_id: snapshot.id,
    restore_point_at: madeAt === null ? '' : iso(madeAt),
    is_live: String(isLive),
    lacks_baseline: String(isLive && !hasFullBaseline(context, snapshot)),
    snapshot_changed: String(isLive && changes.length > 0),
    snapshot_changes: summarise(changes),
    can_revert: String(canRevert),
    ...(isLater && { settings_age: age }),
    ...(lacking !== '' && { newer_settings: lacking }),
  });
}

const formatClassMap = (choices: readonly ClassChoice[] = []): string =>
  choices.flatMap((one) => (one.new === null ? [] : `${one.old}=${one.new}`)).join(',');

function describeFindings({ findings }: RebuildCheck, about: RebuildFinding['about']): string {
  const texts = findings.filter((one) => one.about === about).map(describeFinding);
  return texts.join(' ').slice(0, NOTICE_CHARACTERS);
}

const EMPTY_NOTE = 'was-empty-';

/** The note stays on this laptop, so after a takeover the operator is asked before anything is overwritten. */
function emptyNoteOf({ system, settings, hosts, kube, values, runDir }: RebuildContext): string {
  const databases = listOutsideDatabases({ ...system, snapshot: settings });
  const addresses = databases.map(({ holder }) => values[addressCapture(holder)]);
  const target = JSON.stringify([hosts?.now, kube.kubeconfigs, kube.namespace, addresses]);
  return join(runDir, `${EMPTY_NOTE}${hash('sha256', target).slice(0, 16)}`);
}

/** Call it before the first change. A repeated check then knows that what it finds is the run's own work. */
export function noteEmptyTarget(context: RebuildContext): void {
  if (findValue(context.values, 'target_occupied') === 'false') writeFileDurably(emptyNoteOf(context), '');
}

export function forgetEmptyTargets({ runDir }: RebuildContext): void {
  for (const name of readdirSync(runDir)) if (name.startsWith(EMPTY_NOTE)) rmSync(join(runDir, name));
}

/** Returns the target's owner if that is another run. A target that does not answer fails its inspection instead. */
async function findOtherOwner(context: RebuildContext): Promise<TargetOwner | null> {
  const owner = context.records && (await findOwner(context));
  if (owner === null || owner === 'unknown' || owner.run === context.records?.run) return null;
  forgetEmptyTargets(context);
  return owner;
}

async function inspectTarget(
  context: RebuildContext,
  isQuick: boolean,
  owner: TargetOwner | null,
): Promise<RebuildCheck> {
  const { values, records } = context;
  const restorePoint = readValue(values, 'restore_point_at');
  return checkRebuild({
    ...context,
    snapshot: context.snapshot(),
    sizes: isQuick ? undefined : await context.measure?.(),
    now: context.clock.now(),
    restorePoint: restorePoint === '' ? null : Date.parse(restorePoint),
    async askServer(database) {
      if (!context.isLive || isQuick) return null;
      const place = context.targets.place(database.place);
      return context.reach(place).try(inspectServer(place, database), undefined, { timeoutMs: INSPECT_MS });
    },
    wasEmpty: existsSync(emptyNoteOf(context)),
    rival: owner === null || records?.hasEnded(owner.run) === true ? undefined : owner.text,
    listNeighbourContent: () => records?.listNeighbourContent() ?? [],
    hasTenants: records?.hasTenants(),
    otherSystems: records?.listOtherSystems(),
    isQuick,
  });
}

/**
 * Inspects the target again. Returns how it is in use now, unless its check has already found that.
 * @param hasPassed False if the operator has overridden the check.
 */
export async function findNewUse(context: RebuildContext, hasPassed: boolean): Promise<string | null> {
  if (findValue(context.values, 'target_occupied') !== 'false') return null;
  const { findings, is_occupied } = await inspectTarget(context, true, await findOtherOwner(context));
  const uses = findings.filter(({ about, outcome, is_jobs_only }) => {
    if (is_jobs_only === true) return hasPassed && outcome === 'fail';
    return is_occupied && outcome !== 'pass' && (about === 'content' || about === 'login');
  });
  if (uses.length === 0 && !is_occupied) return null;
  return uses
    .map(({ text }) => text)
    .join(' ')
    .slice(0, NOTICE_CHARACTERS);
}

export async function checkTarget(context: RebuildContext): Promise<void> {
  const { values, print } = context;
  await context.begin('Inspect the target');
  const owner = await findOtherOwner(context);
  const check = await inspectTarget(context, false, owner);
  for (const finding of check.findings) print(`${LABELS[finding.outcome]}: ${describeFinding(finding)}`);
  for (const change of check.elsewhere ?? []) print(`Note: ${change}.`);
  if (check.old_site !== undefined) print(`Old site: ${check.old_site.text}`);
  const problems = check.findings.filter(({ outcome }) => outcome === 'fail').map(describeFinding);
  // The captures let an operator override a failed check.
  context.capture({
    // A throwaway host can have files from the laptop's /etc, but nothing to protect.
    target_occupied: String(context.isLive && check.is_occupied),
    target_address: check.target_address ?? '',
    target_name: check.target_name ?? '',
    address_map: formatAddressMap(check.addresses),
    storage_class_map: formatClassMap(check.cluster?.storage_classes),
    ingress_class_map: formatClassMap(check.cluster?.ingress_classes),
    snapshot_age_warning: describeFindings(check, 'snapshot-age'),
    certificate_warning: describeFindings(check, 'certificate'),
    clock_warning: describeFindings(check, 'clock'),
    target_in_use: check.in_use?.slice(0, NOTICE_CHARACTERS) ?? '',
    ...(owner !== null && { target_owner: owner.text }),
    old_site_probe: check.old_site?.text.slice(0, NOTICE_CHARACTERS) ?? '',
  });
  const lacking = check.findings.filter(({ about, outcome }) => about === 'provision' && outcome === 'warn');
  problems.push(
    ...lacking.map((one) => `${describeFinding(one)} To start without it, override this step with a reason.`),
  );
  if (problems.length === 0) return;
  const count = pluralize(problems.length, 'problem', 'problems');
  const changes = findValue(values, INSTALL_PACKAGES)
    ? 'Nothing was changed, apart from any packages.'
    : 'No changes were made.';
  const listed = problems.length === 1 ? ` ${problems.join('')}` : summarise(problems, PROBLEM_BYTES);
  throw new RebuildProblem(`${count} found. ${changes}${listed}`);
}

/** Probes again, because the operator may have stopped the site since `check-target`. */
export async function checkOldSite(context: RebuildContext): Promise<void> {
  const snapshot = context.snapshot();
  const findTargetAddress = async (): Promise<string | null> => findValue(context.values, 'target_address') ?? null;
  const probe = await platformOf(snapshot).probeOldSite({ ...context, snapshot, findTargetAddress });
  if (probe?.state === 'answers')
    throw new RebuildProblem(`${probe.text} Then retry, or override this step with a reason.`);
  context.print(probe?.text ?? 'The target is the old site, so the target check applies.');
  if (probe?.state === 'unknown') context.print('The run relies on the confirmation that it is stopped or fenced.');
}

function hasFullBaseline({ comparing, settings }: RebuildContext, snapshot: Snapshot): boolean {
  const production = comparing?.baseline(snapshot.id)?.baseline.measurement;
  return production !== undefined && listBaselineGaps(production, snapshot, settings).length === 0;
}
