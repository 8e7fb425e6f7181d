/** The settings screen: audit log integrity, the device key, audit log copies and credentials. */
import { useState } from 'react';
import { isDemoId } from '../../../../electron/contract/demo.ts';
import type { RecordVerification } from '../../../../electron/contract/record.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { MoreMenu } from '../../components/MoreMenu.tsx';
import { Notice, StatusIcon } from '../../components/StatusLabels.tsx';
import { useAction, useEngine, useQuery } from '../../engine-context.ts';
import { CheckpointDialog } from '../record/CheckpointDialog.tsx';
import { KeyProtection } from '../record/KeyProtection.tsx';
import { CompareRecordDialog } from '../record/CompareRecordDialog.tsx';
import { Replications } from '../record/Replications.tsx';
import '../record/record.css';
import './laptop.css';
import { RECORD, VERIFICATION } from '../record/texts.ts';
import type { HomeView } from '../../../../electron/contract/home.ts';
import type { ScreenProps } from '../../app/route.ts';
import { Card } from '../../components/Card.tsx';
import { CONDITION_LABELS, LAPTOP } from './texts.ts';

function VerificationResult({ result }: { result: RecordVerification }) {
  if (result.ok) {
    return (
      <Notice tone="green">
        <b className="med">{VERIFICATION.recordIsIntact}</b> {VERIFICATION.verified(result.entries, result.checkpoints)}
        <div className="s12 t2 gap-top">
          {VERIFICATION.rootHash(result.head.size, <span className="mono">{result.head.hash}</span>)}
        </div>
      </Notice>
    );
  }
  return (
    <Notice tone="red">
      <b className="med">{VERIFICATION.damaged(result.problems.length, result.entries)}</b>
      <ul className="problems">
        {result.problems.slice(0, 20).map((problem, index) => (
          <li key={index}>
            <Glyph tone="red" size={12} />
            <span>{VERIFICATION.problem(problem.seq, problem.message)}</span>
          </li>
        ))}
      </ul>
    </Notice>
  );
}

/** Shows the results of the laptop's own health checks. */
function Condition({ rows }: { rows: HomeView['kit'] }) {
  if (rows.length === 0) return null;
  return (
    <Card title={LAPTOP.condition}>
      <ul className="body laptop-condition">
        {rows.map(({ title, value, state }) => (
          <li key={title}>
            <StatusIcon state={CONDITION_LABELS[state]} />
            <span>{title}</span>
            <span className="t2">{value}</span>
          </li>
        ))}
      </ul>
    </Card>
  );
}

export function LaptopScreen({ home }: ScreenProps<'laptop'>) {
  const { client, dialogs } = useEngine();
  const [record, setRecord] = useState<RecordVerification | null>(null);
  const verify = useAction(async (isAnchored: boolean) => {
    const anchor = isAnchored ? await dialogs.chooseOpen({ title: RECORD.checkpointKeptElsewhere, kinds: [] }) : null;
    if (isAnchored && anchor === null) return;
    setRecord(await client.call('record.verify', anchor === null ? {} : { anchors: [anchor] }));
  });
  const runs = useQuery('run.list', record === null ? null : {}).result?.runs ?? [];
  const [dialog, setDialog] = useState<'checkpoint' | 'match' | null>(null);
  const close = (): void => setDialog(null);
  return (
    <Page>
      <PageHead title={RECORD.title} detail={RECORD.introduction}>
        <MoreMenu below items={[{ id: 'anchor', label: RECORD.verifyWithFile, run: () => verify.run(true) }]} />
        <Button onPress={() => setDialog('checkpoint')}>{RECORD.createCheckpoint}</Button>
        <Button onPress={() => setDialog('match')}>{RECORD.compareWithCheckpoint}</Button>
        <PrimaryButton
          id="verify"
          label={RECORD.verify(verify.busy)}
          busy={verify.busy}
          onPress={() => verify.run(false)}
        />
      </PageHead>
      <div className="stack loose">
        <ErrorMessage error={verify.error} />
        {record !== null && (
          <div role="status">
            <VerificationResult result={record} />
          </div>
        )}
        {runs.some(({ runbook }) => isDemoId(runbook.id)) && <p className="s13 t2">{VERIFICATION.withoutDemo}</p>}
        <KeyProtection />
        <Replications />
        <Condition rows={home?.kit ?? []} />
      </div>
      {dialog === 'checkpoint' && <CheckpointDialog onClose={close} />}
      {dialog === 'match' && <CompareRecordDialog onClose={close} />}
    </Page>
  );
}
