/** The health checks that hold the cutover. The systems that share a script are decided together. */
import { createContext, useContext } from 'react';
import { mergeHandovers } from '../../../../../electron/contract/cutover.ts';
import { listFailedTogether } from '../../../../../electron/contract/failed-checks.ts';
import { listOldAddressLists } from '../../../../../electron/contract/handover-lists.ts';
import { HEALTH_TEXTS, isOpenRow, nameRow, toHealthTable } from '../../../../../electron/contract/health-table.ts';
import type { RunView } from '../../../../../electron/contract/run.ts';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { TextArea } from '../../../components/Fields.tsx';
import { firstMissing, FormDialog } from '../../../components/FormDialog.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import { TextList } from '../../../components/TextList.tsx';
import { FORM } from '../../../components/texts.ts';
import { useDraft } from '../../../drafts.ts';
import { useAction, useEngine } from '../../../engine-context.ts';
import { systemName } from '../../../wording.ts';
import { RunComparison } from '../../comparison/RunComparison.tsx';
import { HealthResults } from '../../health/HealthResults.tsx';
import { HEALTH } from '../../health/texts.ts';
import { useStepForm } from '../step-form.ts';
import type { RunSession } from '../use-run.ts';
import { DnsCorrection } from './DnsCorrection.tsx';
import { DnsCommands, DnsRecords } from './Handover.tsx';

/** Empty on the screen of a single run. */
export const IncidentRunsContext = createContext<readonly RunView[]>([]);

interface Props {
  run: RunSession;
  view: RunView;
}

function useDecision({ run, view }: Props, onDecided?: () => void) {
  const { client } = useEngine();
  const runs = listFailedTogether(view, useContext(IncidentRunsContext));
  const decide = useAction(async (reason: string | undefined) => {
    if (view.resumable === true && !(await run.resume())) return;
    await client.call('run.decide-checks', { runs: runs.map(({ id }) => id), reason });
    onDecided?.();
  });
  const together = runs.length > 1 ? HEALTH.together(runs.map(({ system }) => system)) : null;
  return { runs, decide, together };
}

export function FailedChecks(props: Props) {
  const { runs, decide, together } = useDecision(props);
  useStepForm(null, null, () => void decide.run(undefined));
  const isLive = props.view.mode === 'live';
  const handover = mergeHandovers(isLive ? runs : []);
  const sentences = [...(isLive ? [HEALTH.oldAddresses, HEALTH_TEXTS.consequence] : []), together ?? []].flat();
  return (
    <>
      <ErrorMessage error={decide.error} />
      <HealthResults runs={runs} notice={<DnsCorrection run={props.run} />}>
        {listOldAddressLists(handover).map(({ title, lines }) => (
          <TextList key={title} title={title} items={lines} />
        ))}
      </HealthResults>
      {sentences.length > 0 && <Notice tone="grey">{sentences.join(' ')}</Notice>}
      {handover.dns.length > 0 && <DnsRecords dns={handover.dns} isPending runs={runs} />}
      <DnsCommands dns_commands={handover.dns_commands} />
      {runs.map((one) => (
        <RunComparison key={one.id} view={one} name={systemName(one.system)} />
      ))}
    </>
  );
}

export function OverrideChecksDialog({ onClose, ...props }: Props & { onClose(): void }) {
  const [reason, setReason, forget] = useDraft(`override checks ${props.view.id}`);
  const { runs, decide, together } = useDecision(props, () => {
    forget();
    onClose();
  });
  const open = toHealthTable(runs)?.rows.filter(isOpenRow) ?? [];
  return (
    <FormDialog
      id={`override checks ${runs.map(({ id }) => id).join()}`}
      role="alertdialog"
      title={HEALTH_TEXTS.override}
      label={HEALTH.continue}
      missing={firstMissing([reason, FORM.needReason])}
      submit={{ ...decide, run: () => decide.run(reason) }}
      onClose={onClose}
    >
      <div className="stack tight">
        <p>{HEALTH.overridden}</p>
        <ul className="bullets anywhere">
          {open.map((row, index) => (
            <li key={index}>{nameRow(row)}</li>
          ))}
        </ul>
      </div>
      <p>
        <b className="med">{HEALTH.notVerified}</b> {together}
      </p>
      <TextArea label={HEALTH.reason} hint={FORM.reasonHint} value={reason} onChange={setReason} autoFocus />
    </FormDialog>
  );
}
