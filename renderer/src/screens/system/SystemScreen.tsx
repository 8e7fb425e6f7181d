/** The system screen: backup history, objectives, targets, keys, contacts, runbooks and checks. */
import { useState } from 'react';
import type { SystemRow } from '../../../../electron/contract/home.ts';
import type { RunbookRow } from '../../../../electron/contract/methods.ts';
import { LoadingPage, Page, PageHead } from '../../app/Page.tsx';
import type { ScreenProps } from '../../app/route.ts';
import { Button } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { systemName } from '../../wording.ts';
import { RecoverButton } from '../home/RecoverButton.tsx';
import { CheckProgressLine } from '../readiness/CheckProgressLine.tsx';
import { CheckAllButton, Checks } from '../readiness/Checks.tsx';
import { useReadiness } from '../readiness/use-readiness.ts';
import { useParamValues } from '../start/param-values.ts';
import { BackupNights, lastFailedProof } from './BackupNights.tsx';
import { PaperAloneCard } from './PaperAloneCard.tsx';
import { SystemCards } from './SystemCards.tsx';
import { CARDS, SYSTEM } from './texts.ts';
import './system.css';
import { ValuesDialog } from '../readiness/ReadinessDialogs.tsx';
import { MarkUpButton } from '../home/MarkUpButton.tsx';
import { AcceptChanges } from '../prove/AcceptChanges.tsx';
import { Breadcrumbs } from '../../app/Breadcrumbs.tsx';
import { EXAMPLES } from '../home/texts.ts';

export function SystemScreen({ route: { runbook }, home }: ScreenProps<'system'>) {
  const books = useQuery('runbook.list', {});
  useReloadOnHomeChange(books);
  // The route can reference a partial runbook, which `runbook.list` does not return as a row.
  const all = (books.result?.runbooks ?? [])
    .flatMap((row) => [
      row,
      ...(row.parts ?? []).filter(({ id }) => id === runbook).map((part) => ({ ...row, ...part })),
    ])
    .filter(({ error }) => error === null);
  const system = all.find(({ id }) => id === runbook)?.system;
  if (books.result === null || home === null) return <LoadingPage texts={SYSTEM} error={books.error} />;
  if (system === undefined)
    return (
      <Page>
        <PageHead {...SYSTEM.notFound}>
          <Button to={{ screen: 'runbooks' }}>{CARDS.allRunbooks}</Button>
        </PageHead>
      </Page>
    );
  return (
    <System
      system={system}
      first={runbook}
      runbooks={all.filter((row) => row.system === system)}
      row={[...home.systems, ...home.examples.systems].find((row) => row.system === system)}
    />
  );
}

interface SystemProps {
  system: string;
  /** The runbook whose checks are shown initially. */
  first: string;
  runbooks: readonly RunbookRow[];
  /** Undefined for the demo and for a hidden example, whose recoverability is not assessed. */
  row: SystemRow | undefined;
}

function System({ system, first, runbooks, row }: SystemProps) {
  const [runbook, setRunbook] = useState(first);
  const [params, setParams] = useParamValues(runbook, 'live');
  const [isChangingValues, setChangingValues] = useState(false);
  const readiness = useReadiness(runbook, params);
  const query = useQuery('system.view', { system });
  useReloadOnHomeChange(query);
  const [view, report] = [query.result, readiness.report];
  const failed = view === null ? null : lastFailedProof(view.backups);
  const name = systemName(system);
  const acceptId = row?.ransomware?.accept_id;
  const reload = (): void => {
    query.reload();
    readiness.query.reload();
  };
  return (
    <Page className="systempage">
      <Breadcrumbs current={name} />
      <PageHead
        title={row === undefined ? name : SYSTEM.headline(name, row)}
        detail={row === undefined ? SYSTEM.example(EXAMPLES.about(system)) : SYSTEM.detail(row)}
      >
        {failed !== null && <Button to={{ screen: 'proof', id: failed }}>{SYSTEM.seeFailure}</Button>}
        {acceptId != null && <AcceptChanges id={acceptId} name="" isRansomware onAccepted={reload} />}
        {row !== undefined && <MarkUpButton row={row} />}
        {row !== undefined && <RecoverButton row={row} titles={runbooks} />}
        {report !== null && <CheckAllButton readiness={readiness} report={report} />}
      </PageHead>
      <ErrorMessage error={query.error ?? readiness.query.error ?? readiness.start.error ?? readiness.cancel.error} />
      {readiness.running.size > 0 && report !== null && (
        <CheckProgressLine running={readiness.running} report={report} />
      )}
      {view !== null && row !== undefined && <BackupNights backups={view.backups} allowed_s={view.row.rpo_s} />}
      {view !== null && <SystemCards view={view} runbooks={runbooks} onChanged={reload} />}
      {view !== null && row !== undefined && <PaperAloneCard system={system} />}
      {report !== null && (
        <Checks
          readiness={readiness}
          report={report}
          runbooks={runbooks}
          params={params}
          onValues={() => setChangingValues(true)}
          onRunbook={setRunbook}
        />
      )}
      {isChangingValues && (
        <ValuesDialog runbook={runbook} params={params} onParams={setParams} onClose={() => setChangingValues(false)} />
      )}
    </Page>
  );
}
