/** Exports the audit pack of a period, and opens the summary of that period. */
import { useState } from 'react';
import type { ExportedPack } from '../../../../electron/contract/audit-pack.ts';
import type { PeriodRequest } from '../../../../electron/contract/annual-summary.ts';
import { Button } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { CopyButton } from '../../components/CopyButton.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { SelectField, TextField } from '../../components/Fields.tsx';
import { Flag, SavedNotice } from '../../components/StatusLabels.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { useNow } from '../../use-now.ts';
import { AUDIT_PACK } from './texts.ts';

const OFFERED_YEARS = [0, 1, 2];

function Handover({ pack }: { pack: ExportedPack }) {
  const [isCopied, setCopied] = useState(false);
  return (
    <>
      <SavedNotice path={pack.path}>{AUDIT_PACK.saved(pack)}</SavedNotice>
      <p className="med">{AUDIT_PACK.sendSeparately}</p>
      <dl className="handover">
        <dt>{AUDIT_PACK.verifier}</dt>
        <dd className="mono s12 anywhere">{pack.verifier}</dd>
        <dt>{AUDIT_PACK.fingerprint}</dt>
        <dd className="row">
          <b className="semi">{pack.fingerprint}</b>
          <CopyButton text={pack.fingerprint} onCopied={() => setCopied(true)}>
            {isCopied ? AUDIT_PACK.copied : AUDIT_PACK.copy}
          </CopyButton>
        </dd>
      </dl>
      {pack.absent.length > 0 && (
        <ul className="stack" aria-label={AUDIT_PACK.absent}>
          {pack.absent.map((text) => (
            <li key={text}>
              <Flag tone="amber">{text}</Flag>
            </li>
          ))}
        </ul>
      )}
    </>
  );
}

function toRequest(choice: string, from: string, to: string): PeriodRequest {
  if (choice === 'recent') return {};
  if (choice !== 'custom') return { year: choice };
  return { ...(from.trim() === '' ? {} : { from }), ...(to.trim() === '' ? {} : { to }) };
}

export function AuditPackCard() {
  const { client, dialogs } = useEngine();
  const today = new Date(useNow()).toISOString().slice(0, 10);
  const [choice, setChoice] = useState('recent');
  const [from, setFrom] = useState('');
  const [to, setTo] = useState('');
  const [pack, setPack] = useState<ExportedPack | null>(null);
  const period = toRequest(choice, from, to);
  const exporting = useAction(async () => {
    const path = await dialogs.chooseSave({
      title: AUDIT_PACK.saveTitle,
      name: `audit-pack-${period.year ?? today}.zip`,
      kinds: [{ name: AUDIT_PACK.title, extensions: ['zip'] }],
    });
    if (path === null) return;
    setPack(null);
    setPack(await client.call('pack.export', { period, path }));
  });
  const years = OFFERED_YEARS.map((back) => String(Number(today.slice(0, 4)) - back));
  const options = [
    { value: 'recent', label: AUDIT_PACK.recent },
    ...years.map((year) => ({ value: year, label: year })),
    { value: 'custom', label: AUDIT_PACK.custom },
  ];
  return (
    <Card title={AUDIT_PACK.title}>
      <div className="body stack audit-pack">
        <p className="t2">{AUDIT_PACK.about}</p>
        <div className="field-row">
          <SelectField label={AUDIT_PACK.period} value={choice} onChange={setChoice} options={options} />
          {choice === 'custom' && (
            <>
              <TextField label={AUDIT_PACK.from} placeholder={`${years[0]}-01-01`} value={from} onChange={setFrom} />
              <TextField label={AUDIT_PACK.to} placeholder={today} value={to} onChange={setTo} />
            </>
          )}
          <Button tall disabled={exporting.busy} onPress={exporting.run}>
            {exporting.busy ? AUDIT_PACK.exporting : AUDIT_PACK.export}
          </Button>
          <Button tall to={{ screen: 'summary', period }}>
            {AUDIT_PACK.openSummary}
          </Button>
        </div>
        <ErrorMessage error={exporting.error} />
        <div className="stack" role="status">
          {pack !== null && <Handover pack={pack} />}
        </div>
      </div>
    </Card>
  );
}
