/** Readiness: what is proven, what is not, and for how long it stays so. */
import type { ScreenProps } from '../../app/route.ts';
import { READINESS_LABELS } from '../../components/texts.ts';
import { listShortcuts, neighbour, useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { useState } from 'react';
import type { ReadinessReport } from '../../../../electron/contract/readiness.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Notice, StatusWord, StatusIcon } from '../../components/StatusLabels.tsx';
import { useQuery } from '../../engine-context.ts';
import { escapeInvisible } from '../../escape-invisible.ts';
import { systemName } from '../../wording.ts';
import { BackupLadder } from './BackupLadder.tsx';
import { groupChecks, expectedCheckSeconds, CheckTable } from './CheckTable.tsx';
import { CheckDetail } from './CheckDetail.tsx';
import { useParamValues } from '../start/param-values.ts';
import { ReadinessDialogs, type ReadinessDialog } from './ReadinessDialogs.tsx';
import { CachedSecretsLine, useCachedSecrets } from './CachedSecretsLine.tsx';
import { CheckProgressLine } from './CheckProgressLine.tsx';
import { READINESS, isStale, DOWN, WHY_DOWN } from './texts.ts';
import { useReadiness, type ReadinessQuery } from './use-readiness.ts';
import type { RunbookRow } from '../../../../electron/contract/methods.ts';
import './readiness.css';
import type { UnavailableDependency } from '../../../../electron/contract/outage.ts';
import { Dependents } from '../outage/Dependents.tsx';

function CheckButtons({
  readiness,
  report,
  onValues,
}: {
  readiness: ReadinessQuery;
  report: ReadinessReport;
  onValues(): void;
}) {
  const stale = report.checks.filter(isStale);
  const seconds = expectedCheckSeconds(report.checks);
  const busy = readiness.running.size > 0;
  const onlyStale = (): void => {
    if (stale.length > 0) void readiness.start.run(stale.map((check) => check.id));
  };
  useShortcuts([{ key: 'e', label: READINESS.expiredShortcut, run: onlyStale }]);
  if (busy)
    return (
      <Button look="danger" onPress={readiness.cancel.run}>
        {READINESS.stopChecking}
      </Button>
    );
  return (
    <>
      <Button onPress={onValues}>{READINESS.changeValues}</Button>
      {stale.length > 0 && stale.length < report.checks.length && (
        <Button letter="E" onPress={onlyStale}>
          {READINESS.checkWhatExpired}
        </Button>
      )}
      <PrimaryButton
        id={`check ${report.runbook.id}`}
        label={READINESS.checkAll(seconds)}
        missing={report.checks.length === 0 ? READINESS.noChecks : undefined}
        busy={readiness.start.busy}
        onPress={() => readiness.start.run(null)}
      />
    </>
  );
}

/** The check that is looked at: the one chosen by hand, else the first that failed, else the first. */
function useSelection(report: ReadinessReport | null) {
  const [selected, setSelected] = useState<string | null>(null);
  const ordered = report === null ? [] : groupChecks(report.checks).flatMap((group) => group.checks);
  const check =
    ordered.find((candidate) => candidate.id === selected) ??
    ordered.find((candidate) => candidate.outcome === 'fail') ??
    ordered[0] ??
    null;
  const move = (by: 1 | -1): void => setSelected(neighbour(ordered, ({ id }) => id === check?.id, by)?.id ?? null);
  useShortcuts([...listShortcuts('check', move)]);
  return { check, selected, setSelected };
}

export function ReadinessScreen({ route: { id }, home }: ScreenProps<'readiness'>) {
  const books = useQuery('runbook.list', {});
  const isListed = (row: RunbookRow): boolean =>
    row.example !== true || home?.examples.hidden !== true || row.id === id;
  const rows = (books.result?.runbooks ?? [])
    .flatMap((row) => [row, ...(row.parts ?? []).filter((part) => part.id === id).map((part) => ({ ...row, ...part }))])
    .filter((row) => row.error === null && isListed(row));
  const [chosen, setChosen] = useState<string | null>(id);
  const worst = (home?.systems[0] ?? home?.examples.systems[0])?.runbooks[0] ?? null;
  const runbook = chosen ?? worst ?? rows[0]?.id ?? null;
  const row = rows.find((candidate) => candidate.id === runbook);
  const [params, setParams] = useParamValues(runbook, 'live');
  const readiness = useReadiness(runbook, params);
  const [dialog, setDialog] = useState<ReadinessDialog | null>(null);
  const held = useCachedSecrets(runbook);
  const { report } = readiness;
  const { check, selected, setSelected } = useSelection(report);
  const error = readiness.query.error ?? readiness.start.error ?? readiness.cancel.error ?? held.forget.error;
  return (
    <Page>
      <PageHead
        title={row === undefined ? READINESS.title : escapeInvisible(systemName(row.system))}
        badge={report !== null && <StatusWord state={READINESS_LABELS[report.state]} badge />}
        detail={
          report === null
            ? books.result !== null && rows.length === 0
              ? READINESS.noRunbook
              : READINESS.chooseRunbook
            : READINESS.summary(row?.title, report)
        }
      >
        {rows.length > 0 && (
          <select
            className="input slim"
            aria-label={READINESS.runbook}
            value={runbook ?? ''}
            onChange={(event) => {
              setChosen(event.target.value);
              setSelected(null);
              setParams({});
            }}
          >
            {rows.map((candidate) => (
              <option key={candidate.id} value={candidate.id}>
                {escapeInvisible(candidate.title)}
              </option>
            ))}
          </select>
        )}
        {report !== null && (
          <CheckButtons readiness={readiness} report={report} onValues={() => setDialog({ kind: 'values' })} />
        )}
      </PageHead>
      <ErrorMessage error={error} />
      {readiness.running.size > 0 && report !== null && (
        <CheckProgressLine running={readiness.running} report={report} />
      )}
      <CachedSecretsLine held={held} />
      {report !== null && (
        <>
          <BackupLadder report={report} selected={selected === null ? null : check} rto={row?.rto ?? null} />
          {report.warnings.map((warning) => (
            <div className="gap-top" key={warning}>
              <Notice tone="amber">{escapeInvisible(warning)}</Notice>
            </div>
          ))}
          <UnavailableDependencies dependencies={report.dependencies} />
          <div className="split2">
            <CheckTable
              report={report}
              selected={check?.id ?? null}
              running={readiness.running}
              onSelect={setSelected}
            />
            {check !== null && (
              <CheckDetail
                check={check}
                busy={readiness.running.has(check.id)}
                onCheck={() => readiness.start.run([check.id])}
                onProve={() => readiness.start.run([check.id], true)}
                onDialog={setDialog}
              />
            )}
          </div>
        </>
      )}
      {dialog !== null && runbook !== null && (
        <ReadinessDialogs
          dialog={dialog}
          runbook={runbook}
          params={params}
          onParams={setParams}
          onReport={readiness.show}
          onHeld={held.show}
          onClose={() => setDialog(null)}
        />
      )}
    </Page>
  );
}

/** Dependencies of the runbook that are down, above its checks: without an alternative the recovery would fail. */
function UnavailableDependencies({ dependencies }: { dependencies: readonly UnavailableDependency[] }) {
  if (dependencies.length === 0) return null;
  return (
    <section className="card dead-dependencies" aria-label={READINESS.servicesDown}>
      {dependencies.map(({ on, because, dependents }) => (
        <details key={on}>
          <summary className="row">
            <StatusIcon state={DOWN} />
            <b className="semi">{escapeInvisible(on)}</b>
            <span className="t2">{READINESS.serviceNeeded(WHY_DOWN[because], dependents.length)}</span>
          </summary>
          <Dependents dependents={dependents} />
        </details>
      ))}
      <Button look="quiet" to={{ screen: 'outage' }}>
        {READINESS.openServiceStatus}
      </Button>
    </section>
  );
}
