/** Drives each run of an incident as the conductor starts it, until none can continue. */
import type { IncidentView } from '../../../contract/incident-view.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { LiveRun } from '../../recovery/run/manager/live-run.ts';
import { type ConductorOptions, IncidentConductor } from './conductor.ts';

export interface DriveOptions<Result> extends Omit<ConductorOptions, 'onRun'> {
  /** Resolves when the run has ended or is parked. */
  drive: (live: LiveRun) => Promise<Result>;
  /** No further run is started after this. */
  signal: AbortSignal;
}

/** An error in one run must not abandon the others, so errors are returned. `begun` is undefined if `begin` threw. */
export async function driveIncident<Result>(
  folder: DataFolder,
  { drive, signal, ...options }: DriveOptions<Result>,
  begin: (conductor: IncidentConductor) => Promise<IncidentView>,
): Promise<{ begun: IncidentView | undefined; driven: Result[]; errors: unknown[] }> {
  const driving = new Set<Promise<unknown>>();
  const driven: Result[] = [];
  const errors: unknown[] = [];
  const onRun = (live: LiveRun): void => {
    const work: Promise<unknown> = drive(live)
      .then((result) => driven.push(result))
      .catch((thrown: unknown) => errors.push(thrown))
      .finally(() => driving.delete(work));
    driving.add(work);
  };
  const conductor = new IncidentConductor(folder, { ...options, onRun });
  const stop = (): void => conductor.stop();
  if (signal.aborted) stop();
  signal.addEventListener('abort', stop);
  const begun = await begin(conductor).catch((thrown: unknown) => void errors.push(thrown));
  do {
    await Promise.all(driving);
    await conductor.whenIdle();
  } while (driving.size > 0);
  signal.removeEventListener('abort', stop);
  await conductor.close();
  return { begun, driven, errors };
}
