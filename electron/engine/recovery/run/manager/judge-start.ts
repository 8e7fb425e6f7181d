/** What is known before a run begins. Of a live one, readiness speaks of the copies that it would restore. */
import type { ReadinessReport } from '../../../../contract/readiness.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import type { ReadinessState } from '../../../../contract/vocabulary.ts';
import { judgeByCopies, pinnedValues } from '../../copies/chosen-copies.ts';
import type { CopyOffer } from '../../copies/offer-copies.ts';
import type { RunManagerDeps } from './run-manager-deps.ts';
import { freezeRunbook, type StartContext, type StartRequest } from './start.ts';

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
): Promise<StartJudgement> {
  const frozen = mode === 'live' ? freezeRunbook(sources, runbook, { mode, runDir: '', given: params }) : null;
  const offers = frozen === null ? [] : ((await deps.offerCopies?.(frozen.runbook, frozen.params)) ?? []);
  // The check of a backup looks at its newest copy, whichever is chosen.
  const isCopy = (name: string): boolean => offers.some((offer) => offer.name === name && offer.chosen !== null);
  const checkedWith = Object.fromEntries(Object.entries(params).filter(([name]) => !isCopy(name)));
  const checked = deps.checked?.(runbook, checkedWith);
  const report = checked === undefined ? undefined : judgeByCopies(checked, offers);
  return {
    state: report?.state ?? deps.readiness(runbook, params),
    report,
    offers,
    params: { ...params, ...pinnedValues(offers) },
  };
}
