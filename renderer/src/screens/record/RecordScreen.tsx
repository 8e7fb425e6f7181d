/** The record: every run, and whether the journal is whole. */
import { useState } from 'react';
import { FIRST_DRILL_ID } from '../../../../electron/contract/drill.ts';
import type { ImportedRun, RecordVerification } from '../../../../electron/contract/record.ts';
import type { ReportVerification } from '../../../../electron/contract/report-signature.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { MoreMenu } from '../../components/MoreMenu.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { useAction, useEngine, useQuery } from '../../engine-context.ts';
import { escapeInvisible } from '../../escape-invisible.ts';
import { CheckpointDialog } from './CheckpointDialog.tsx';
import { KeyProtection } from './KeyProtection.tsx';
import { ImportedTable } from './ImportedTable.tsx';
import { CompareRecordDialog } from './CompareRecordDialog.tsx';
import { Replications } from './Replications.tsx';
import { RunsTable } from './RunsTable.tsx';
import './record.css';
import { RECORD, VERIFICATION } from './texts.ts';
import { formatUtcDateTime } from '../../../../electron/contract/wording.ts';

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
            <span>{VERIFICATION.problem(problem.seq, escapeInvisible(problem.message))}</span>
          </li>
        ))}
      </ul>
    </Notice>
  );
}

/** What can be asked of the record, and the newest answer to each. */
function useRecordQuestions(onImported: () => void) {
  const { client, dialogs } = useEngine();
  const [imported, setImported] = useState<ImportedRun | null>(null);
  const [report, setReport] = useState<ReportVerification | null>(null);
  const [record, setRecord] = useState<RecordVerification | null>(null);
  const choose = (title: string, ...extensions: string[]): Promise<string | null> =>
    dialogs.chooseOpen({ title, kinds: extensions.length === 0 ? [] : [{ name: title, extensions }] });
  const importBundle = useAction(async () => {
    const path = await choose(RECORD.chooseBundle, 'zip');
    if (path === null) return;
    setImported(await client.call('record.import', { path }));
    onImported();
  });
  const verifyReport = useAction(async () => {
    const path = await choose(RECORD.reportToVerify, 'html', 'json', 'md', 'csv');
    if (path !== null) setReport(await client.call('report.verify', { path }));
  });
  const verify = useAction(async (isAnchored: boolean) => {
    const anchor = isAnchored ? await choose(RECORD.checkpointKeptElsewhere) : null;
    if (isAnchored && anchor === null) return;
    setRecord(await client.call('record.verify', anchor === null ? {} : { anchors: [anchor] }));
  });
  return { imported, report, record, importBundle, verifyReport, verify };
}

function Answers({ imported, report, record }: ReturnType<typeof useRecordQuestions>) {
  return (
    <>
      {imported !== null && (
        <Notice tone={imported.known ? 'green' : 'amber'} shape={imported.known ? 'confirmed' : 'needs'}>
          <b className="med">{RECORD.importedReadOnly}</b>{' '}
          {RECORD.imported(
            imported.run,
            <span className="mono s12">{escapeInvisible(imported.device)}</span>,
            imported.known,
          )}
        </Notice>
      )}
      {report !== null && (
        <div role="status">
          <ReportVerificationResult {...report} />
        </div>
      )}
      {record !== null && (
        <div role="status">
          <VerificationResult result={record} />
        </div>
      )}
    </>
  );
}

export function RecordScreen() {
  const runs = useQuery('run.list', {});
  const imported = useQuery('record.imported', {});
  const questions = useRecordQuestions(imported.reload);
  const { importBundle, verifyReport, verify } = questions;
  const [dialog, setDialog] = useState<'checkpoint' | 'match' | null>(null);
  const close = (): void => setDialog(null);
  const list = runs.result?.runs ?? [];
  const title = RECORD.runs(list.length);
  return (
    <Page>
      <PageHead title={runs.result === null ? RECORD.title : title} detail={RECORD.introduction}>
        <MoreMenu
          below
          items={[
            { id: 'import', label: RECORD.importEvidenceBundle, run: importBundle.run },
            { id: 'check', label: RECORD.verifySavedReport, run: verifyReport.run },
            { id: 'anchor', label: RECORD.verifyWithFile, run: () => verify.run(true) },
          ]}
        />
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
        {[runs.error, verify.error, importBundle.error, verifyReport.error, imported.error].map((error, index) => (
          <ErrorMessage key={index} error={error} />
        ))}
        <Answers {...questions} />
        {questions.record !== null && list.some(({ runbook }) => runbook.id === FIRST_DRILL_ID) && (
          <p className="s13 t2">{VERIFICATION.withoutFirstDrill}</p>
        )}
        <KeyProtection />
        <Replications />
        {list.length > 0 && <RunsTable runs={list} />}
        {imported.result !== null && imported.result.runs.length > 0 && (
          <ImportedTable runs={imported.result.runs} own={list} />
        )}
      </div>
      {dialog === 'checkpoint' && <CheckpointDialog onClose={close} />}
      {dialog === 'match' && <CompareRecordDialog onClose={close} />}
    </Page>
  );
}

/** What a check of a saved report found. */
function ReportVerificationResult({ ok, run, revision, signatures, problems, sha256 }: ReportVerification) {
  return (
    <Notice tone={ok ? 'green' : 'red'}>
      <b className="med">
        {ok ? VERIFICATION.reportValid(escapeInvisible(run), revision, signatures.length) : VERIFICATION.reportInvalid}
      </b>
      <ul className="problems">
        {problems.map((problem, index) => (
          <li key={`p${index}`}>
            <Glyph tone="red" size={12} />
            <span>{escapeInvisible(problem.message)}</span>
          </li>
        ))}
        {signatures.map(({ name, role, at, holds, known }, index) => (
          <li key={`s${index}`}>
            <Glyph
              shape={holds ? (known ? 'sensed' : 'unknown') : 'failed'}
              tone={holds ? (known ? 'green' : 'amber') : 'red'}
              size={12}
            />
            <span>
              {VERIFICATION.signer(escapeInvisible(name), escapeInvisible(role), formatUtcDateTime(at), known)}
            </span>
          </li>
        ))}
      </ul>
      {sha256 !== '' && <div className="mono s12 t2 gap-top">{VERIFICATION.digest(sha256)}</div>}
    </Notice>
  );
}
