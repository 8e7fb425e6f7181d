/** What is known before a run begins. Of a live one, readiness speaks of the copies that it would restore. */
import type { ReadinessReport } from '../../../../contract/readiness.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import type { ReadinessState } from '../../../../contract/vocabulary.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { checksNamed } from '../../../proof/readiness/plan-checks.ts';
import { judgeByCopies, pinnedValues } from '../../copies/chosen-copies.ts';
import type { RunToRestore } from '../../copies/copy-uses.ts';
import type { CopyListings, CopyOffer } from '../../copies/offer-copies.ts';
import type { RunManagerDeps } from './run-manager-deps.ts';
import { createRunSnapshot, freezeRunbook, paramsOfScope, type StartContext, type StartRequest } from './start.ts';
import { allSpecs, canIsolateRehearsal } from './scratch-resources.ts';

export interface StartJudgement {
  state: ReadinessState;
  report: ReadinessReport | undefined;
  offers: CopyOffer[];
  /** Those that were given, and the copies that were found. */
  params: Record<string, string>;
}

export async function judgeStart(
  deps: RunManagerDeps,
  sources: StartContext,
  runbook: Runbook,
  { mode, params }: StartRequest,
  listings?: CopyListings,
): Promise<StartJudgement> {
  const own = paramsOfScope(params, '');
  const offers =
    mode === 'live'
      ? ((await deps.offerCopies?.(freezeWhatIsThere(sources, runbook, params), { listings })) ?? [])
      : [];
  // The check of a backup looks at its newest copy, whichever is chosen.
  const isCopy = (name: string): boolean => offers.some((offer) => offer.name === name && offer.chosen !== null);
  const checkedWith = Object.fromEntries(Object.entries(own).filter(([name]) => !isCopy(name)));
  const checked = deps.checked?.(runbook, checkedWith);
  const plan = offers.some(({ checks }) => checks.some((id) => id.includes('/')))
    ? deps.planChecks?.(runbook, checkedWith)
    : undefined;
  const idOf = (check: string) => (plan === undefined ? check : checksNamed(plan, check)[0]?.id);
  const report = checked === undefined ? undefined : judgeByCopies(checked, offers, idOf);
  return {
    state: report?.state ?? deps.readiness(runbook, own),
    report,
    offers,
    params: { ...params, ...pinnedValues(offers) },
  };
}

/** Readiness names a called runbook that is missing, and the start refuses it. */
function freezeWhatIsThere(sources: StartContext, runbook: Runbook, given: StartRequest['params']): RunToRestore {
  const options = { mode: 'live', runDir: '', given } as const;
  return (
    attempt(() => createRunSnapshot(sources, runbook, options, {})) ?? {
      root: freezeRunbook(sources, runbook, { ...options, given: paramsOfScope(given, '') }),
      calls: {},
    }
  );
}

/** Whether a rehearsal would start a database server that this laptop cannot put into a sandbox. */
export function startsUnisolatedServer(
  { processEnv, dataDir }: RunManagerDeps,
  sources: StartContext,
  runbook: Runbook,
  { mode, params }: StartRequest,
): boolean {
  if (mode !== 'rehearsal' || canIsolateRehearsal(processEnv, dataDir)) return false;
  const snapshot = attempt(() => createRunSnapshot(sources, runbook, { mode, runDir: '', given: params }, {}));
  return snapshot !== null && Object.values(allSpecs(snapshot)).some(({ kind }) => kind !== 'directory');
}
