/** Gives a refresh the data folder's test results and audit log, also if the run has a journal of its own. */
import type { Runbook } from '../../../contract/runbook.ts';
import { stageRequestOf } from '../../../contract/step.ts';
import { recordStandbyEvent } from '../../rebuild/standby-events.ts';
import type { RestorePointOffer } from '../../recovery/point-selection/offer-restore-points.ts';
import { soleValueIn } from '../../recovery/point-selection/restore-point-params.ts';
import { snapshotAvailableRunbooks } from '../../recovery/run/manager/judge-start.ts';
import { listRestorePoints } from './list-restore-points.ts';
import { readStandbyState } from './read-standby.ts';
import { builtInsOf, runReadinessChecks, type CheckSources } from './run-readiness-checks.ts';
import type { VerifiedPoint, StandbyRecords } from '../../recovery/run/steps/standby/standby-records.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import type { RunbookLibrary } from './runbook-library.ts';

type StandbyFolder = Parameters<typeof listRestorePoints>[0] &
  CheckSources & { journal: Journal; library: RunbookLibrary };

interface Restored extends Partial<VerifiedPoint> {
  step: string;
  name: string;
  offer: RestorePointOffer | undefined;
}

export const createStandbyRecords = (folder: () => StandbyFolder): StandbyRecords => ({
  readState: (runbook, values) => readStandbyState(folder(), runbook, values),
  verify: (runbook, restored, signal) => verify(folder(), folder().library.find(runbook).runbook, restored, signal),
  record: (event) => recordStandbyEvent(folder().journal, event),
});

/** Only a restore test compares a backup with the previous one, and so finds the signs of ransomware. */
async function verify(
  folder: StandbyFolder,
  runbook: Runbook,
  names: ReadonlyMap<string, string>,
  signal: AbortSignal,
): Promise<Map<string, VerifiedPoint> | string> {
  let restored = await findPoints(folder, runbook, names);
  const only = [...new Set(restored.filter(isUntested).flatMap(({ offer }) => offer?.check ?? []))];
  if (only.length > 0) {
    await runReadinessChecks(folder, runbook, { only, prove: true, hidesData: true, signal });
    restored = await findPoints(folder, runbook, names);
  }
  const verified = new Map<string, VerifiedPoint>();
  for (const one of restored) {
    const { step, name, offer, point } = one;
    if (point?.suspect !== undefined) return point.suspect;
    if (point?.standing === 'failed') return `Backup ${name} has failed its restore test. ${point.note}`;
    if (offer === undefined || point === undefined || isUntested(one)) return `Backup ${name} is not verified.`;
    verified.set(step, { slot: offer.name, point });
  }
  return verified;
}

/** A dump that does not fit on this laptop has a result too, and the rehearsal has loaded it. */
const isUntested = ({ offer, point }: Restored): boolean =>
  point === undefined || (point.standing === 'none' && (offer?.chosen !== point || offer.mark === null));

async function findPoints(
  folder: StandbyFolder,
  runbook: Runbook,
  names: ReadonlyMap<string, string>,
): Promise<Restored[]> {
  const sources = { findRunbook: (id: string) => folder.library.find(id), builtIns: builtInsOf(folder, runbook) };
  const live = snapshotAvailableRunbooks(sources, runbook, {});
  const offers = await listRestorePoints(folder, live, {});
  return live.root.runbook.steps.flatMap(({ id: step, block }) => {
    const name = names.get(step);
    if (name === undefined) return [];
    const offer = offers.find((one) => one.name === soleValueIn(stageRequestOf(block)?.copy));
    const point = [offer?.chosen ?? [], offer?.copies ?? []].flat().find((one) => one.name === name);
    return { step, name, offer, ...(point && { point }) };
  });
}
