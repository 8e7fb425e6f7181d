/**
 * Shows a run report as it is printed, with scripts disabled. Saving a signed report writes the exact file that was
 * signed.
 */
import { useRef, useState, type ReactNode, type RefObject, useMemo } from 'react';
import { isDemoId } from '../../../../electron/contract/demo.ts';
import { ReportPage } from '../../app/ReportPage.tsx';
import type { ScreenProps } from '../../app/route.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { runLabel, runTitle } from '../reports/texts.ts';
import { useEngine, useQuery } from '../../engine-context.ts';
import { IncidentStartButton } from '../start/IncidentStartDialog.tsx';
import type { ReportStatus } from '../../../../electron/contract/report-signature.ts';
import type { RunSummary } from '../../../../electron/contract/run/summary.ts';
import { EnrolDialog } from '../people/EnrolDialog.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { AfterAction } from './AfterAction.tsx';
import { CompleteReportDialog } from './CompleteReportDialog.tsx';
import { mustEnrolFacilitator, signingNeed, shownRoles } from './signing.ts';
import { SignReportDialog } from './SignReportDialog.tsx';
import { ALTERED, FROM_OTHER_LAPTOP, INTACT, REPORT, signingStatus } from './texts.ts';
import { useBundleExport } from './use-bundle-export.ts';
import './audit-log.css';

/** The last run of an incident carries the report for all of its systems. */
function useReportTitle(summary: RunSummary | null): string | null {
  const { result } = useQuery('incident.list', summary?.incident === undefined ? null : {});
  const whole = result?.incidents.find(({ report_run, members }) => report_run === summary?.id && members.length > 1);
  return whole?.title ?? (summary && runTitle(summary));
}

export function ReportScreen({ route: { run, ask } }: ScreenProps<'report'>) {
  const { client } = useEngine();
  const report = useQuery('report.html', { run });
  const runs = useQuery('run.list', {});
  const verified = useQuery('record.verify', { run });
  const own = runs.result?.runs.find((candidate) => candidate.id === run) ?? null;
  const isOther = runs.result !== null && own === null;
  const imported = useQuery('record.imported', isOther ? {} : null);
  const from = imported.result?.runs.find((candidate) => candidate.run === run) ?? null;
  const summary = own ?? from?.summary ?? null;
  const title = useReportTitle(summary);
  const status = useQuery('report.status', own === null ? null : { run });
  const changed = (): void => {
    runs.reload();
    status.reload();
    report.reload();
    verified.reload();
  };
  const sheet = useRef<HTMLIFrameElement>(null);
  const bundle = useBundleExport();
  const [dialog, setDialog] = useState<ReportDialog | null>(null);
  const close = (isChanged: boolean): void => {
    setDialog(null);
    if (isChanged) changed();
  };
  const isTabletop = summary?.mode === 'tabletop';
  const need = status.result === null ? null : signingNeed(status.result);
  const isUnsigned = need === 'first' || need === 'signer';
  return (
    <ReportPage
      title={title}
      name={`report-${run.slice(0, 13)}`}
      report={report}
      formats={REPORT.formats}
      write={(format, path) => client.call('report.write', { run, format, path })}
      error={bundle.error}
      saved={bundle.done?.path}
      sheet={sheet}
      badges={
        <>
          {summary !== null && <StatusWord state={runLabel(summary)} badge />}
          {from !== null && (
            <StatusWord state={FROM_OTHER_LAPTOP} badge>
              {REPORT.importedFrom(from.device)}
            </StatusWord>
          )}
          <VerifiedBadge verified={verified.result} />
        </>
      }
      primary={
        runs.result === null ? null : own?.finished_at === null ? (
          <PrimaryButton id={`back ${run}`} label={REPORT.backToRun} to={{ screen: 'run', run }} />
        ) : own === null ? (
          <PrimaryButton id={`record ${run}`} label={REPORT.backToRecord} to={{ screen: 'reports' }} />
        ) : status.result === null && status.error === null ? null : isUnsigned ? (
          <SignButton run={run} status={status.result} isTabletop={isTabletop} onDialog={setDialog} />
        ) : (
          <PrimaryButton
            id={`bundle ${run}`}
            label={REPORT.saveEvidenceBundle}
            busy={bundle.busy}
            onPress={() => bundle.write(run)}
          />
        )
      }
    >
      {report.result !== null && (
        <ReportParts
          html={report.result.html}
          sheet={sheet}
          saveBundle={
            isUnsigned && (
              <Button disabled={bundle.busy} onPress={() => bundle.write(run)}>
                {REPORT.saveEvidenceBundle}
              </Button>
            )
          }
        >
          {status.result !== null && <Signatures status={status.result} isTabletop={isTabletop} onDialog={setDialog} />}
          {own !== null && own.finished_at !== null && (
            <AfterAction run={run} isTabletop={isTabletop} asked={ask === 'hot-wash'} onChanged={changed} />
          )}
          {own !== null && !isTabletop && <IncidentStartButton run={own} onChanged={changed} />}
        </ReportParts>
      )}
      {status.result !== null && dialog !== null && (
        <OpenDialog
          isDemo={isDemoRun(own)}
          dialog={dialog}
          status={status.result}
          isTabletop={isTabletop}
          onClose={close}
        />
      )}
    </ReportPage>
  );
}

interface SignButtonProps {
  run: string;
  status: ReportStatus | null;
  isTabletop: boolean;
  onDialog(dialog: ReportDialog): void;
}

function SignButton({ run, status, isTabletop, onDialog }: SignButtonProps) {
  const mustEnrol = status !== null && mustEnrolFacilitator(status, isTabletop);
  const [dialog, label] = mustEnrol ? (['enrol', REPORT.enrolToSign] as const) : (['sign', REPORT.sign] as const);
  return <PrimaryButton id={`${dialog} ${run}`} label={label} onPress={() => onDialog(dialog)} />;
}

function isDemoRun(summary: RunSummary | null): boolean {
  return summary !== null && isDemoId(summary.runbook.id);
}

interface OpenDialogProps {
  dialog: ReportDialog;
  status: ReportStatus;
  isTabletop: boolean;
  isDemo: boolean;
  onClose(isChanged: boolean): void;
}

function OpenDialog({ dialog, status, isTabletop, isDemo, onClose }: OpenDialogProps) {
  switch (dialog) {
    case 'enrol':
      return <EnrolFacilitatorDialog run={status.run} onClose={onClose} />;
    case 'sign':
      return <SignReportDialog status={status} isDemo={isDemo} onClose={onClose} />;
    case 'complete':
      return <CompleteReportDialog status={status} isTabletop={isTabletop} onClose={onClose} />;
  }
}

function VerifiedBadge({ verified }: { verified: { ok: boolean; entries: number } | null }) {
  if (verified === null) return null;
  return (
    <StatusWord state={verified.ok ? INTACT : ALTERED} badge>
      {verified.ok ? REPORT.verified(verified.entries) : undefined}
    </StatusWord>
  );
}

/** Anyone can lead a rehearsal or a tabletop exercise without being enrolled, but must enroll to sign its report. */
function EnrolFacilitatorDialog({ run, onClose }: { run: string; onClose(isEnrolled: boolean): void }) {
  const view = useQuery('run.view', { run });
  if (view.result === null && view.error === null) return null;
  const name = view.result?.operator?.name ?? '';
  return <EnrolDialog people={{ reload: () => onClose(true) }} suggested={name} onClose={() => onClose(false)} />;
}

interface Part {
  id: string;
  title: string;
}

/** Returns the report's headings without their annotations. DOMParser does not execute scripts. */
function partsOf(html: string): Part[] {
  const headings = new DOMParser().parseFromString(html, 'text/html').querySelectorAll('h2[id]');
  return [...headings].map((heading) => ({ id: heading.id, title: (heading.firstChild?.textContent ?? '').trim() }));
}

/** The panel next to a report, with a table of contents and instructions for independent verification. */
function ReportParts({
  html,
  sheet,
  saveBundle,
  children,
}: {
  html: string;
  sheet: RefObject<HTMLIFrameElement | null>;
  saveBundle: ReactNode;
  children?: ReactNode;
}) {
  const parts = useMemo(() => partsOf(html), [html]);
  // The iframe is sandboxed, so navigating it to a fragment is the only way to scroll it.
  const goTo = (id: string): void => sheet.current?.contentWindow?.location.replace(`about:srcdoc#${id}`);
  return (
    <aside className="parts">
      {children}
      <h2 className="label">{REPORT.inThisReport}</h2>
      <ul>
        {parts.map(({ id, title }) => (
          <li key={id}>
            <button type="button" className="plain s13" onClick={() => goTo(id)}>
              {title}
            </button>
          </li>
        ))}
      </ul>
      <h2 className="label">{REPORT.verifyItYourself}</h2>
      <p className="s13 t2">{REPORT.howToVerify}</p>
      <div className="stack tight">{saveBundle}</div>
    </aside>
  );
}

type ReportDialog = 'enrol' | 'sign' | 'complete';

interface SignaturesProps {
  status: ReportStatus;
  isTabletop: boolean;
  onDialog(dialog: ReportDialog): void;
}

/** The panel next to a report that shows its signatures, eligible signers and missing audit details. */
function Signatures({ status, isTabletop, onDialog }: SignaturesProps) {
  const need = signingNeed(status);
  const mustEnrol = mustEnrolFacilitator(status, isTabletop);
  // Until the first signature, the screen's primary button offers one of the two actions.
  const offersEnrol = mustEnrol && (need === 'further' || need === null);
  const offersSign = need === 'further' || (need === 'first' && mustEnrol);
  return (
    <>
      <h2 className="label">{REPORT.signed}</h2>
      <ul className="signed">
        {shownRoles(status).map(({ role, title, signed }) => (
          <li key={role}>
            <Glyph
              shape={signed === null ? 'pending' : 'confirmed'}
              tone={signed === null ? 'grey' : 'green'}
              size={16}
            />
            <span>{signed === null ? <span className="t2 nw">{REPORT.notSigned}</span> : signed}</span>
            <span className="end t3 s12">{title}</span>
          </li>
        ))}
      </ul>
      <p className="s13 t2">{signingStatus(status)}</p>
      {status.open.length > 0 && <p className="s13 t2">{REPORT.emptyFields(status.open.length)}</p>}
      {need === 'signer' && <p className="s13 t2">{REPORT.noSigner}</p>}
      {need !== 'signer' && mustEnrol && <p className="s13 t2">{REPORT.facilitatorNotEnrolled}</p>}
      <div className="stack tight">
        {offersEnrol && <Button onPress={() => onDialog('enrol')}>{REPORT.enrolToSign}</Button>}
        {offersSign && <Button onPress={() => onDialog('sign')}>{REPORT.sign}</Button>}
        <Button onPress={() => onDialog('complete')}>{REPORT.completeReport}</Button>
      </div>
    </>
  );
}
