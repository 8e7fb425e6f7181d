/**
 * Shows a run report as it is printed, with scripts disabled. Saving a signed report writes the exact file that was
 * signed.
 */
import { isDemoId } from '../../../../electron/contract/demo.ts';
import { ReportPage } from '../../app/ReportPage.tsx';
import type { ScreenProps } from '../../app/route.ts';
import { useRef, useState } from 'react';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { runLabel, runTitle } from '../reports/texts.ts';
import { useEngine, useQuery } from '../../engine-context.ts';
import { AfterAction } from './AfterAction.tsx';
import { EnrolFacilitatorDialog } from './EnrolFacilitatorDialog.tsx';
import { ReportParts } from './ReportParts.tsx';
import { CompleteReportDialog } from './CompleteReportDialog.tsx';
import { type ReportDialog, Signatures } from './Signatures.tsx';
import { mustEnrolFacilitator, signingNeed } from './signing.ts';
import { SignReportDialog } from './SignReportDialog.tsx';
import { ALTERED, FROM_OTHER_LAPTOP, INTACT, REPORT } from './texts.ts';
import { useBundleExport } from './use-bundle-export.ts';
import { OutageTimeButton } from '../start/OutageTimeDialog.tsx';
import './record.css';
import type { ReportStatus } from '../../../../electron/contract/report-signature.ts';
import type { RunSummary } from '../../../../electron/contract/run/summary.ts';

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
  const isUnsigned = need === 'first' || (need === 'signer' && isTabletop);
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
          {own !== null && !isTabletop && <OutageTimeButton run={own} onChanged={changed} />}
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
