/** The Reports screen: the audit pack, and every report that it draws on. */
import { describeVerification, judgeVerification } from '../../../../electron/contract/judge-verification.ts';
import { useState } from 'react';
import type { PackVerification } from '../../../../electron/contract/audit-pack.ts';
import type { ImportedRun } from '../../../../electron/contract/audit-log.ts';
import { type ReportVerification, summariseVerification } from '../../../../electron/contract/report-signature.ts';
import { LoadingPage, Page, PageHead } from '../../app/Page.tsx';
import { Button } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Notice, StatusWord } from '../../components/StatusLabels.tsx';
import { useAction, useEngine, useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { ImportedTable } from '../audit-log/ImportedTable.tsx';
import { RUNS, VERIFICATION } from '../audit-log/texts.ts';
import { useBundleExport } from '../audit-log/use-bundle-export.ts';
import { Glyph } from '../../components/Glyph.tsx';
import { formatUtcDateTime } from '../../../../electron/contract/wording.ts';
import { VerificationReportDialog } from '../keys/dialogs/SheetDialog.tsx';
import { HISTORY } from '../keys/texts.ts';
import { formatMoment } from '../restore-test/texts.ts';
import { AuditPackCard } from './AuditPackCard.tsx';
import { IncidentsTable } from './IncidentsTable.tsx';
import { RestoreTests } from './RestoreTests.tsx';
import { RunsTable } from './RunsTable.tsx';
import { OTHER_RUNS, REPORTS, AUDIT_PACK, KEY_VERIFICATIONS } from './texts.ts';
import { ListCard } from './ListCard.tsx';
import '../audit-log/audit-log.css';
import './reports.css';

const SHOWN_ROWS = 5;

/** Provides the import, verify and export actions, with the latest result of each. */
function useFiles(onImported: () => void) {
  const { client, dialogs } = useEngine();
  const [imported, setImported] = useState<ImportedRun | null>(null);
  const [report, setReport] = useState<ReportVerification | PackVerification | null>(null);
  const choose = (title: string, ...extensions: string[]): Promise<string | null> =>
    dialogs.chooseOpen({ title, kinds: [{ name: title, extensions }] });
  const importBundle = useAction(async () => {
    const path = await choose(REPORTS.chooseBundle, 'zip');
    if (path === null) return;
    setImported(await client.call('record.import', { path }));
    onImported();
  });
  const verifyReport = useAction(async () => {
    const path = await choose(REPORTS.reportToVerify, 'html', 'json', 'md', 'csv', 'zip');
    if (path === null) return;
    setReport(null);
    setReport(await client.call(/\.zip$/iu.test(path) ? 'pack.verify' : 'report.verify', { path }));
  });
  return { imported, report, importBundle, verifyReport, bundle: useBundleExport() };
}

const TONES = { verified: 'green', unconfirmed: 'amber', failed: 'red' } as const;

/** Shows the result of verifying an audit pack against the keys that this laptop trusts. */
function PackVerificationResult({ ok, verdict, headline, signed, problems }: PackVerification) {
  return (
    <Notice tone={TONES[verdict]}>
      <b className="med">{headline}</b> {ok && signed?.title} {verdict === 'unconfirmed' && AUDIT_PACK.useVerifier}
      {problems.length > 0 && (
        <ul className="problems">
          {problems.map(({ message }, index) => (
            <li key={index}>
              <Glyph tone="red" size={12} />
              <span className="anywhere">{message}</span>
            </li>
          ))}
        </ul>
      )}
    </Notice>
  );
}

function FileResults({ imported, report, importBundle, verifyReport, bundle }: ReturnType<typeof useFiles>) {
  return (
    <>
      <ErrorMessage error={importBundle.error} />
      <ErrorMessage error={verifyReport.error} />
      <ErrorMessage error={bundle.error} />
      {bundle.done !== null && (
        <Notice tone="green" shape="confirmed">
          <b className="med">{RUNS.evidenceBundleSaved}</b> <span className="mono s12">{bundle.done.path}</span>
          <div className="mono s12 t2 gap-top">{RUNS.digest(bundle.done.sha256)}</div>
        </Notice>
      )}
      {imported !== null && (
        <Notice tone={imported.known ? 'green' : 'amber'} shape={imported.known ? 'confirmed' : 'needs'}>
          <b className="med">{REPORTS.importedReadOnly}</b>{' '}
          {REPORTS.imported(imported.run, <span className="mono s12">{imported.device}</span>, imported.known)}
        </Notice>
      )}
      {report !== null && (
        <div role="status">
          {'verdict' in report ? <PackVerificationResult {...report} /> : <ReportVerificationResult {...report} />}
        </div>
      )}
    </>
  );
}

export function ReportsScreen() {
  const list = useQuery('run.list', {});
  const incidents = useQuery('incident.list', {});
  const outages = incidents.result?.incidents ?? [];
  const attempts = useQuery('incident.runs', outages.length === 0 ? null : {});
  const imported = useQuery('record.imported', {});
  useReloadOnHomeChange(list);
  useReloadOnHomeChange(incidents);
  useReloadOnHomeChange(attempts);
  const files = useFiles(imported.reload);
  if (list.result === null || (incidents.result ?? incidents.error) === null)
    return <LoadingPage texts={REPORTS} error={list.error} />;
  const { runs } = list.result;
  // A rehearsal always has its own report, even when it is part of a rehearsed incident.
  const others = runs.filter(({ mode, incident }) => mode !== 'live' || !outages.some(({ id }) => id === incident?.id));
  const onExport = (run: string): void => void files.bundle.write(run);
  return (
    <Page>
      <PageHead title={REPORTS.title} detail={REPORTS.introduction}>
        <Button onPress={files.verifyReport.run}>{REPORTS.verifySavedReport}</Button>
        <Button onPress={files.importBundle.run}>{REPORTS.importEvidenceBundle}</Button>
      </PageHead>
      <div className="stack loose">
        <ErrorMessage error={list.error ?? incidents.error ?? attempts.error ?? imported.error} />
        <FileResults {...files} />
        <AuditPackCard />
        {attempts.result !== null && (
          <IncidentsTable outages={outages} attempts={attempts.result.runs} shown={SHOWN_ROWS} onExport={onExport} />
        )}
        <RunsTable texts={OTHER_RUNS} runs={others} shown={SHOWN_ROWS} onExport={onExport} />
        <RestoreTests shown={SHOWN_ROWS} />
        <KeyVerifications shown={SHOWN_ROWS} />
        {imported.result !== null && imported.result.runs.length > 0 && (
          <ImportedTable runs={imported.result.runs} own={runs} />
        )}
      </div>
    </Page>
  );
}

/** Shows the result of verifying a saved report. */
function ReportVerificationResult(verification: ReportVerification) {
  const { signatures, sha256, device, problems } = verification;
  const { tone, headline } = summariseVerification(verification);
  return (
    <Notice tone={tone}>
      <b className="med">{headline}</b>
      <ul className="problems">
        {problems.map((problem, index) => (
          <li key={`p${index}`}>
            <Glyph tone={tone} size={12} />
            <span>{problem.message}</span>
          </li>
        ))}
        {signatures.map(({ name, role, at, holds, known }, index) => (
          <li key={`s${index}`}>
            <Glyph
              shape={holds ? (known ? 'sensed' : 'unknown') : 'failed'}
              tone={holds ? (known ? 'green' : 'amber') : 'red'}
              size={12}
            />
            <span>{VERIFICATION.signer(name, role, formatUtcDateTime(at), known)}</span>
          </li>
        ))}
      </ul>
      {device?.fingerprint !== undefined && (
        <div className="gap-top">{VERIFICATION.fingerprint(device.fingerprint)}</div>
      )}
      {sha256 !== '' && <div className="mono s12 t2 gap-top">{VERIFICATION.digest(sha256)}</div>}
    </Notice>
  );
}

/** Lists the key ceremonies and verifications of all keys, latest first. */
function KeyVerifications({ shown }: { shown: number }) {
  const escrow = useQuery('escrow.view', {});
  const [open, setOpen] = useState<string | null>(null);
  return (
    <>
      <ErrorMessage error={escrow.error} />
      <ListCard texts={KEY_VERIFICATIONS} items={escrow.result?.history ?? []} shown={shown}>
        {({ id, key, version, at, ...outcome }) => (
          <tr key={id}>
            <td>
              <span className="med">{key}</span>
              <div className="t3 s12">{KEY_VERIFICATIONS.about(version)}</div>
            </td>
            <td>
              <StatusWord state={HISTORY[judgeVerification(outcome)]} />
            </td>
            <td className="t2 anywhere">{describeVerification(outcome)}</td>
            <td className="num nw t2">{formatMoment(at)}</td>
            <td className="num nw">
              <Button label={KEY_VERIFICATIONS.recordOf(key, id)} onPress={() => setOpen(id)}>
                {KEY_VERIFICATIONS.record}
              </Button>
            </td>
          </tr>
        )}
      </ListCard>
      {open !== null && <VerificationReportDialog id={open} onClose={() => setOpen(null)} />}
    </>
  );
}
