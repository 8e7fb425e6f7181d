/** One confirmation switches all systems of a server or cluster. */
import { createContext, useContext } from 'react';
import { CUTOVER_TEXTS, findTargetToChange } from '../../../../../electron/contract/cutover.ts';
import type { Cutover } from '../../../../../electron/contract/incident-view.ts';
import { listCutoverOffers } from '../../../../../electron/contract/rebuild-offers.ts';
import type { RunView } from '../../../../../electron/contract/run.ts';
import { Button } from '../../../components/Buttons.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import { useAction, useEngine } from '../../../engine-context.ts';
import { CutoverDetails } from '../rebuild/CutoverDetails.tsx';
import { HANDOVER } from '../rebuild/texts.ts';
import { useStepForm } from '../step-form.ts';
import type { RunSession } from '../use-run.ts';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { OfferFields } from './OfferFields.tsx';
import type { RunDialog } from '../dialogs/RunDialogs.tsx';
import { DnsCorrection } from '../rebuild/DnsCorrection.tsx';

/** Null on the screen of a single run. The incident's view, and so `cutover`, can arrive later than the run's. */
export const CutoverContext = createContext<{ cutover: Cutover | undefined; runs: RunView[] } | null>(null);

export interface CutoverProps {
  run: RunSession;
  view: RunView;
  /** Absent in a tabletop exercise, which has no cutover. */
  onDialog?: ((dialog: RunDialog) => void) | undefined;
}

export function CutoverQuestion({ run, view, onDialog }: CutoverProps) {
  const { client } = useEngine();
  const shared = useContext(CutoverContext);
  const { is_due: isDue = shared === null, unfinished = [] } = shared?.cutover ?? {};
  const runs = shared?.cutover === undefined ? [view] : shared.runs;
  const confirm = useAction(async () => {
    if (view.resumable === true && !(await run.resume())) return;
    await client.call('run.cut-over', { runs: runs.map(({ id }) => id) });
  });
  const target = isDue ? findTargetToChange(view, runs) : undefined;
  useStepForm(target === undefined ? HANDOVER.confirm : HANDOVER.changeTarget, isDue ? null : HANDOVER.notDue, () => {
    if (target === undefined) void confirm.run();
    else onDialog?.({ kind: 'change', name: target.name });
  });
  return (
    <section className="ask cutover">
      <h2 className="s16">{isDue ? CUTOVER_TEXTS.statement(runs) : HANDOVER.notDue}</h2>
      <ErrorMessage error={confirm.error} />
      {target !== undefined && (
        <Notice tone="red">
          <div className="row">
            <span className="grow">{CUTOVER_TEXTS.down}</span>
            <Button onPress={confirm.run}>{HANDOVER.confirmAnyway}</Button>
          </div>
        </Notice>
      )}
      {unfinished.length > 0 && (
        <Notice tone="amber">
          <div className="row">
            <span className="grow">{CUTOVER_TEXTS.leftOut(unfinished)}</span>
            {!isDue && <Button onPress={confirm.run}>{HANDOVER.early(runs.length)}</Button>}
          </div>
        </Notice>
      )}
      <DnsCorrection run={run} />
      <OfferFields run={run} offers={listCutoverOffers(runs)} />
      <CutoverDetails runs={runs} />
    </section>
  );
}
