/** Estimates the duration and the upload of a run from this laptop's history and the imported kit. */
import type { Mode } from '../../../../contract/vocabulary.ts';
import { listUnsafeRehearsals } from '../../../runbooks/format/drafts/unsafe-rehearsals.ts';
import { unreviewedSteps } from '../../../runbooks/format/unreviewed.ts';
import type { Transfer } from '../../../../contract/transfer-forecast.ts';
import { forecastTransfer, type RouteChoice } from '../../../rebuild/forecast-transfer.ts';
import { kitRoot } from '../../../base/files/kit-folder.ts';
import { readKitContents } from '../../../runbooks/kit/kit-contents.ts';
import { readNightlyRehearsals } from '../../../rebuild/nightly-rehearsals.ts';
import { isRebuild } from '../../../../contract/step.ts';
import { estimateRecovery, type RecoveryEstimate } from '../rules/estimate-recovery.ts';
import { expectDurations, findRehearsedTimes, measureSteps, type RehearsedTimes } from '../rules/rehearsed-times.ts';
import { createRunSnapshot, type StartContext } from './start.ts';
import type { RestorePointSlot } from '../../../../contract/restore-points.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import type { RunSummary } from '../../../../contract/run/summary.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import type { RecoverySizes } from '../../../rebuild/restored-sizes.ts';
import type { RunIndex } from './run-index.ts';
import type { RunManagerDeps } from './run-manager-deps.ts';
import { sizesOfRun } from './run-sizes.ts';
import { targetsStandby } from '../../../runbooks/system-file/standby-of.ts';
import { withExposedParams } from '../../prepare/open-values.ts';

interface EstimateRequest extends RouteChoice {
  mode: Mode;
  /** For a caller that divides the link among several systems. */
  withoutUpload?: boolean;
}

interface PastRuns {
  summaries(): readonly RunSummary[];
  latestSummaries(): readonly RunSummary[];
}

export class RunEstimates {
  readonly #deps: RunManagerDeps;
  readonly #index: RunIndex;
  readonly #runs: PastRuns;
  readonly #sources: () => StartContext;
  /** The start form asks again after each change, and replaying a finished run is slow. */
  readonly #steps = new Map<string, Record<string, number>>();

  constructor(deps: RunManagerDeps, index: RunIndex, runs: PastRuns, sources: () => StartContext) {
    this.#deps = deps;
    this.#index = index;
    this.#runs = runs;
    this.#sources = sources;
  }

  transferOf(runbook: Runbook, sizes: RecoverySizes, choice?: RouteChoice): Transfer | undefined {
    if (sizes.sent === 0) return undefined;
    const ofKit = (this.#kitTimings()?.recoveries ?? []).map(({ system, time }) => ({ system, coverage: time }));
    const own = [...this.#runs.summaries(), ...readNightlyRehearsals(this.#deps.journal)];
    const transfer = forecastTransfer(runbook, sizes, own, choice);
    return transfer?.speed === null ? forecastTransfer(runbook, sizes, [...own, ...ofKit], choice) : transfer;
  }

  /** A step that has not run here has the duration that the imported kit states. */
  measuredDurations(): Record<string, number> {
    return { ...this.#kitTimings()?.step_ms, ...this.#index.measuredDurations() };
  }

  #kitTimings() {
    return readKitContents(kitRoot(this.#deps.dataDir))?.timings;
  }

  rehearsedTimes(runbook: Runbook): RehearsedTimes | null {
    if (!isRebuild(runbook)) return null;
    return findRehearsedTimes(runbook, {
      runs: this.#runs.latestSummaries(),
      stepsOf: (run) => this.#stepsOf(run),
      nightly: readNightlyRehearsals(this.#deps.journal),
      kit: this.#kitTimings()?.recoveries ?? [],
    });
  }

  /** Returns what crosses the laptop's link in a live recovery. */
  uploadOf(runbook: Runbook, request: EstimateRequest, slots?: readonly RestorePointSlot[]): Transfer | undefined {
    return this.transferOf(runbook, sizesOfRun(this.#deps, runbook, slots), request);
  }

  /** A missing estimate must not prevent a recovery. */
  expectDurations(
    runbook: Runbook,
    request: EstimateRequest & { params?: Record<string, string> | undefined },
  ): Record<string, number> {
    if (request.mode === 'tabletop') return this.measuredDurations();
    const rehearsed = attempt(() => this.rehearsedTimes(runbook));
    const isFailover = targetsStandby(withExposedParams(runbook).system?.definition, request.params ?? {});
    const hasUpload = rehearsed !== null && request.mode === 'live' && request.withoutUpload !== true && !isFailover;
    const upload = hasUpload ? attempt(() => this.uploadOf(runbook, request)) : null;
    return expectDurations(runbook, this.measuredDurations(), rehearsed, (upload?.seconds ?? 0) * 1000);
  }

  /** Returns the forecast that a run would start with, or null if the runbook has no estimate. */
  estimate(idOrPath: string, request: EstimateRequest): RecoveryEstimate | null {
    const { mode } = request;
    const { runbook } = this.#deps.findRunbook(idOrPath);
    if (unreviewedSteps(runbook).length > 0) return null;
    if (mode === 'rehearsal' && listUnsafeRehearsals(runbook).length > 0) return null;
    const durations = this.expectDurations(runbook, request);
    return estimateRecovery(createRunSnapshot(this.#sources(), runbook, { mode, runDir: '' }, durations), mode);
  }

  expectedRecoveryMs(idOrPath: string, request: EstimateRequest): number | null {
    return this.estimate(idOrPath, request)?.restored ?? null;
  }

  #stepsOf(run: string): Record<string, number> {
    const steps = this.#steps.get(run) ?? measureSteps(this.#index.runState(run));
    this.#steps.set(run, steps);
    return steps;
  }
}
