/** Offers to correct the old addresses in the rebuilt DNS servers of an incident. */
import { useState } from 'react';
import { mergeHandovers } from '../../../../../electron/contract/cutover.ts';
import { CORRECTION_TEXTS, listRunsToCorrect } from '../../../../../electron/contract/dns-correction.ts';
import { Button } from '../../../components/Buttons.tsx';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { FormDialog } from '../../../components/FormDialog.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import { useAction, useEngine } from '../../../engine-context.ts';
import { useIncident } from '../../incident/use-incident.ts';
import type { RunSession } from '../use-run.ts';
import { DnsCommands, DnsRecords } from './Handover.tsx';
import { HANDOVER } from './texts.ts';

function IncidentOffer({ run, incident }: { run: RunSession; incident: string }) {
  const [isOpen, setOpen] = useState(false);
  const close = (): void => setOpen(false);
  const { client } = useEngine();
  const submit = useAction(async () => {
    const isPaused = run.view?.resumable === true;
    // Resuming has a dialog of its own.
    if (isPaused) close();
    if (isPaused && !(await run.resume())) return;
    await client.call('incident.correct-dns', { id: incident });
    close();
  });
  const { runs } = useIncident(incident);
  const owners = listRunsToCorrect(Array.from(runs.values(), ({ view }) => view));
  if (owners.length === 0) return null;
  const handover = mergeHandovers(owners);
  const records = handover.dns.filter(({ server }) => server !== undefined);
  return (
    <>
      <Notice tone="amber">
        <div className="row">
          <span className="grow">{HANDOVER.staleRecords(records.length)}</span>
          <Button onPress={() => setOpen(true)}>{HANDOVER.fix}</Button>
        </div>
      </Notice>
      {!isOpen && <ErrorMessage error={submit.error} />}
      {isOpen && (
        <FormDialog
          id="correct-dns"
          title={CORRECTION_TEXTS.offer}
          wide
          label={submit.busy ? HANDOVER.correcting : HANDOVER.correct}
          missing={undefined}
          submit={submit}
          onClose={close}
        >
          <p>{CORRECTION_TEXTS.effect}</p>
          <DnsRecords dns={records} isPending />
          <DnsCommands dns_commands={handover.dns_commands} />
        </FormDialog>
      )}
    </>
  );
}

export function DnsCorrection({ run }: { run: RunSession }) {
  const { mode, rebuild, incident } = run.view ?? {};
  return (
    mode === 'live' &&
    rebuild !== undefined &&
    incident !== undefined && <IncidentOffer run={run} incident={incident.id} />
  );
}
