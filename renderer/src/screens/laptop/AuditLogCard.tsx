/** Verifies the audit log, and creates and compares its checkpoints. */
import { useState } from 'react';
import { isDemoId } from '../../../../electron/contract/demo.ts';
import type { AuditLogVerification } from '../../../../electron/contract/audit-log.ts';
import { Button } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { useAction, useEngine, useQuery } from '../../engine-context.ts';
import { CheckpointDialog } from '../audit-log/CheckpointDialog.tsx';
import { CompareAuditLogDialog } from '../audit-log/CompareAuditLogDialog.tsx';
import '../audit-log/audit-log.css';
import { RECORD, VERIFICATION } from '../audit-log/texts.ts';
import { Card } from '../../components/Card.tsx';

function VerificationResult({ result }: { result: AuditLogVerification }) {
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

export function AuditLogCard() {
  const { client, dialogs } = useEngine();
  const [record, setRecord] = useState<AuditLogVerification | null>(null);
  const verify = useAction(async (isAnchored: boolean) => {
    const anchor = isAnchored ? await dialogs.chooseOpen({ title: RECORD.checkpointKeptElsewhere, kinds: [] }) : null;
    if (isAnchored && anchor === null) return;
    setRecord(await client.call('record.verify', anchor === null ? {} : { anchors: [anchor] }));
  });
  const runs = useQuery('run.list', record === null ? null : {}).result?.runs ?? [];
  const [dialog, setDialog] = useState<'checkpoint' | 'match' | null>(null);
  const close = (): void => setDialog(null);
  return (
    <Card title={RECORD.title}>
      <div className="body stack">
        <p className="t2">{RECORD.introduction}</p>
        <div className="row wrap">
          <Button disabled={verify.busy} onPress={() => verify.run(false)}>
            {RECORD.verify(verify.busy)}
          </Button>
          <Button onPress={() => verify.run(true)}>{RECORD.verifyWithFile}</Button>
          <Button onPress={() => setDialog('checkpoint')}>{RECORD.createCheckpoint}</Button>
          <Button onPress={() => setDialog('match')}>{RECORD.compareWithCheckpoint}</Button>
        </div>
        <ErrorMessage error={verify.error} />
        {record !== null && (
          <div role="status">
            <VerificationResult result={record} />
          </div>
        )}
        {runs.some(({ runbook }) => isDemoId(runbook.id)) && <p className="s13 t2">{VERIFICATION.withoutDemo}</p>}
      </div>
      {dialog === 'checkpoint' && <CheckpointDialog onClose={close} />}
      {dialog === 'match' && <CompareAuditLogDialog onClose={close} />}
    </Card>
  );
}
