/**
 * Estimates what a recovery stores and sends, from the restore tests. A snapshot's own sizes can be months old, or
 * missing. No side effects.
 */
import { type BackupFacts, factsOf } from '../../contract/backup-facts.ts';
import type { RestorePointSlot } from '../../contract/restore-points.ts';
import { describeLaptopShortage, RESERVE } from '../../contract/disk-space.ts';
import type { CheckResult } from '../../contract/readiness.ts';
import { isRemoteLocation } from '../../contract/repository-address.ts';
import type { Runbook, Step } from '../../contract/runbook.ts';
import type { DataItem, Snapshot } from '../../contract/snapshot.ts';
import { MAX_PARALLEL_RESTORES, type StageRequest } from '../../contract/stage-request.ts';
import { actionsOf, stageRequestOf } from '../../contract/step.ts';
import { checkIdOfBackup, type SystemFile } from '../../contract/system.ts';
import { defaultsOf, fillValues } from '../runbooks/system-file/health-check-address.ts';
import { dataItemOfTarget } from '../runbooks/system-file/rebuild/data-of-target.ts';
import { modelOf } from '../runbooks/system-file/platforms/models.ts';
import { parentNameOf } from '../runbooks/system-file/targets/parent-name.ts';
import { ancestorsOf } from '../runbooks/format/rules/order-rules.ts';
import { sum } from '../../contract/sum.ts';

/** A streamed restore keeps only small files and caches on the laptop. */
const WORKING_BYTES = 64 * 1024 * 1024;

export interface SizeFacts {
  runbook: Runbook;
  /** The latest results of its checks. They stand in for a restore point that has not been tested. */
  checks: readonly Pick<CheckResult, 'id' | 'evidence'>[];
  /** The selected restore points of a live run. */
  slots?: readonly RestorePointSlot[];
  /** Null for a restore in place. */
  snapshot: Snapshot | null;
}

export interface StepSize {
  step: Step;
  /** The name of its target. */
  place: string;
  item: DataItem | null;
  sent: number;
  restored: number;
  staged: number;
  isMeasured: boolean;
  isFetchable: boolean;
  isInRemoteStore: boolean;
  isDumpSize?: boolean;
}

/** In bytes. */
export interface RecoverySizes {
  steps: StepSize[];
  /** The free space that this laptop needs for a recovery, and for a rehearsal on it. */
  laptop: number;
  rehearsal: number;
  /** The restored data alone, and with the software and configuration. */
  data: number;
  target: number;
  /** What remote targets receive, before compression. */
  sent: number;
  /** The part of it that is not a backup. */
  software: number;
  /** The part that the targets could restore themselves, and the part of that in a store other than this laptop. */
  fetchable: number;
  reachable: number;
  /** The target replaces a server that made its own backups, and so had their password. */
  isReplacement: boolean;
  isLowerBound: boolean;
  /** Also true if only the dump of a database has been measured. */
  isSpaceLowerBound: boolean;
}

export interface ImageBytes {
  /** Shared layers count once. */
  stored: number;
  unpacked: number;
  sent: number;
}

export function estimateSizes(facts: SizeFacts, images: ImageBytes): RecoverySizes {
  const { runbook, snapshot } = facts;
  const steps = listStepSizes(facts);
  const remote = steps.filter(({ place }) => snapshot !== null || isRemote(runbook.system?.definition, place));
  const isOnHost = snapshot === null || modelOf(snapshot).site === 'server';
  const fetchable = remote.filter(({ isFetchable }) => isFetchable && isOnHost);
  const config = sum(snapshot?.files.map(({ size }) => size) ?? []);
  const data = sum(steps.map(({ restored }) => restored));
  const target = data + config + (snapshot === null ? 0 : spaceForImages(snapshot, images));
  const laptop = steps.length === 0 ? 0 : RESERVE + mostStaged(runbook, steps) + Math.min(WORKING_BYTES, data);
  return {
    steps,
    laptop,
    rehearsal: Math.max(RESERVE, laptop) + target,
    data,
    target,
    sent: images.sent + config + sum(remote.map(({ sent }) => sent)),
    software: images.sent + config,
    fetchable: sum(fetchable.map(({ sent }) => sent)),
    reachable: sum(fetchable.map(({ sent, isInRemoteStore }) => (isInRemoteStore ? sent : 0))),
    isReplacement: snapshot !== null && isOnHost && mayHaveBackupJob(snapshot),
    isSpaceLowerBound: steps.some(({ isMeasured, isDumpSize }) => !isMeasured || isDumpSize === true),
    isLowerBound: steps.some(({ isMeasured }) => !isMeasured),
  };
}

/** Only the snapshot of a whole server lists all of its jobs. */
const mayHaveBackupJob = ({ runtime }: Snapshot): boolean =>
  runtime.kind !== 'server' || runtime.jobs.some(({ backup }) => backup !== null);

/** A step removes its staged data when it ends, so only the data of parallel steps adds up. A run reads few folders at a time. */
function mostStaged({ steps }: Runbook, sizes: readonly StepSize[]): number {
  const lanes = new Map<string, number>();
  for (const { step, staged } of sizes.filter((one) => one.staged > 0)) {
    const previous = [...ancestorsOf(steps, step)].find((id) => lanes.has(id)) ?? '';
    lanes.set(step.id, Math.max(staged, lanes.get(previous) ?? 0));
    lanes.delete(previous);
  }
  const folders = new Set(
    sizes.filter(({ step }) => stageRequestOf(step.block)?.into === 'folder').map(({ step }) => step.id),
  );
  const largestFirst = [...lanes].toSorted(([, a], [, b]) => b - a);
  const ofFolders = largestFirst.filter(([id]) => folders.has(id)).slice(0, MAX_PARALLEL_RESTORES);
  const ofOthers = largestFirst.filter(([id]) => !folders.has(id));
  return sum([...ofFolders, ...ofOthers].map(([, staged]) => staged));
}

/** An engine holds the layers both as sent and unpacked: during the import, or for good in the containerd store. */
export function spaceForImages({ images }: Snapshot, { stored, unpacked }: ImageBytes): number {
  const sizes = images.map(({ size }) => size);
  return images.some(({ kind }) => kind === 'image') ? stored + Math.max(unpacked, ...sizes) : sum(sizes);
}

export function findLaptopShortage({ laptop }: Pick<RecoverySizes, 'laptop'>, free: number): string | null {
  return free < laptop ? describeLaptopShortage('a recovery', laptop, free) : null;
}

export function withRestoredSizes(snapshot: Snapshot, { steps }: RecoverySizes): Snapshot {
  const data = snapshot.data.map((item) => {
    const own = steps.filter((step) => step.item?.id === item.id && (step.isMeasured || step.restored > 0));
    return own.length === 0 ? item : { ...item, size: sum(own.map(({ restored }) => restored)) };
  });
  return { ...snapshot, data };
}

function listStepSizes(facts: SizeFacts): StepSize[] {
  const { runbook, snapshot } = facts;
  const steps = runbook.steps.flatMap((step) => {
    const { block } = step;
    const request = stageRequestOf(block);
    if (request === undefined) return [];
    const place = block.at?.name ?? '';
    const item = snapshot && dataItemOfTarget(runbook.system?.definition ?? {}, place, snapshot);
    const key = JSON.stringify([place, request.name, request.backup.only]);
    const slot = slotOf(facts, request);
    const isRepository = (slot?.fetch_access ?? latestFactsOf(facts, request.name).snapshot) !== undefined;
    const loadsOnHost = actionsOf(block).some((action) => action.run_with_feeder !== undefined);
    const isFetchable = isRepository && (request.into === 'folder' || loadsOnHost);
    const isInRemoteStore = isRemoteLocation(slot?.chosen?.source ?? request.backup.at);
    const size = sizeOfStep(facts, request, item?.size ?? 0);
    if (request.saves_dump === 'laptop') size.staged += size.sent;
    if (request.saves_dump === 'target') size.restored += size.sent;
    return [[key, { step, place, item, isFetchable, isInRemoteStore, ...size }] as const];
  });
  // The same restore may be written in several branches of a decision.
  return [...new Map(steps).values()];
}

const slotOf = ({ slots }: SizeFacts, { copy }: StageRequest): RestorePointSlot | undefined =>
  slots?.find(({ name }) => copy === `{{${name}}}`);

function latestFactsOf({ runbook, checks }: SizeFacts, backup: string): BackupFacts {
  const definition = runbook.system?.definition.backups?.[backup];
  const check = definition && checks.find(({ id }) => id === checkIdOfBackup(backup, definition));
  return factsOf(check?.evidence ?? {});
}

/** A restore test measures a dump as a whole, although each step may restore only one of its databases. */
function shareOf({ steps }: Runbook, { name, into, backup }: StageRequest): (bytes: number) => number {
  const databases = steps
    .flatMap(({ block }) => stageRequestOf(block) ?? [])
    .filter((other) => other.name === name && other.into === into && other.backup.only === backup.only)
    .map((other) => other.backup.database);
  return (bytes) => Math.ceil(bytes / new Set(databases).size);
}

function sizeOfStep(
  facts: SizeFacts,
  request: StageRequest,
  inProduction: number,
): Omit<StepSize, 'step' | 'place' | 'item' | 'isFetchable' | 'isInRemoteStore'> {
  const { name, into, backup } = request;
  const latest = latestFactsOf(facts, name);
  const chosen = slotOf(facts, request)?.chosen;
  const only = fillValues(backup.only ?? '', defaultsOf(facts.runbook.front));
  const measured = [chosen, latest]
    .flatMap((tested) => tested?.restore_sizes ?? [])
    .find((one) => one.into === into && one.only === only);
  // The size of a whole backup says little about a part of it, and a compressed size is only a lower bound.
  const whole = ['', '.'].includes(only) ? (chosen ?? latest) : undefined;
  const unpacked = into === 'folder' ? whole?.files_bytes : whole?.database_bytes;
  const share = shareOf(facts.runbook, request);
  const ofWhole = share(unpacked ?? whole?.size ?? 0);
  if (measured === undefined) {
    const restored = unpacked === undefined ? Math.max(ofWhole, inProduction) : ofWhole;
    const sent = into === 'folder' ? restored : share(whole?.size ?? 0);
    return { sent, restored, staged: 0, isMeasured: into === 'folder' && unpacked !== undefined };
  }
  const sent = share(measured.sent);
  // Of several databases in a dump, the test measures the disk usage of only one.
  const isExact = measured.restored !== null && (into === 'folder' || backup.database === undefined);
  const restored = Math.max(share(measured.restored ?? measured.sent), isExact ? 0 : inProduction);
  const ofUntested = chosen == null || chosen.restore_sizes !== undefined ? 0 : ofWhole;
  return {
    sent,
    staged: measured.staged,
    restored: Math.max(restored, ofUntested),
    isDumpSize: !isExact && inProduction === 0,
    isMeasured: into !== 'folder' || measured.restored !== null,
  };
}

function isRemote(system: SystemFile | undefined, name: string | undefined): boolean {
  const place = system?.places?.[name ?? ''];
  if (typeof place !== 'object') return false;
  if ('ssh' in place || 'kubernetes' in place) return true;
  const host = 'host' in place ? (place.host ?? '') : '';
  return !/^(?:$|localhost$|127\.|::1$|\/)/u.test(host) || isRemote(system, parentNameOf(place));
}
