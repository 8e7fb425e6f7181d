/** Shows a runbook's readiness checks, their results and how long each result is valid. */
import { useState } from 'react';
import type { UnavailableDependency } from '../../../../electron/contract/outage.ts';
import type { ReadinessReport } from '../../../../electron/contract/readiness.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { Notice, StatusWord, StatusIcon } from '../../components/StatusLabels.tsx';
import { FAILED_BACKUP_LABEL, READINESS_LABELS } from '../../components/texts.ts';
import { listShortcuts, neighbour, useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { Dependents } from '../services/Dependents.tsx';
import type { ParamValues } from '../start/param-values.ts';
import { BackupLadder } from './BackupLadder.tsx';
import { CachedSecretsLine, useCachedSecrets } from './CachedSecretsLine.tsx';
import { CheckDetail } from './CheckDetail.tsx';
import { groupChecks, expectedCheckSeconds, CheckTable } from './CheckTable.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { ReadinessDialogs, type ReadinessDialog } from './ReadinessDialogs.tsx';
import { READINESS, isStale, DOWN, WHY_DOWN, summariseChecks } from './texts.ts';
import type { ReadinessQuery } from './use-readiness.ts';
import './readiness.css';
import { isFailedBackup } from '../../../../electron/contract/failed-backup.ts';
import { isReadyToRun } from '../../../../electron/contract/vocabulary.ts';

export function CheckAllButton({
  readiness,
  report,
  isPrimary,
}: {
  readiness: ReadinessQuery;
  report: ReadinessReport;
  isPrimary: boolean;
}) {
  if (readiness.running.size > 0)
    return (
      <Button look="danger" onPress={readiness.cancel.run}>
        {READINESS.stopChecking}
      </Button>
    );
  const label = READINESS.checkAll(expectedCheckSeconds(report.checks));
  if (!isPrimary) return <Button onPress={() => readiness.start.run(null)}>{label}</Button>;
  return (
    <PrimaryButton
      id={`check ${report.runbook.id}`}
      label={label}
      missing={report.checks.length === 0 ? READINESS.noChecks : undefined}
      busy={readiness.start.busy}
      onPress={() => readiness.start.run(null)}
    />
  );
}

/** Returns the check that the user selected, or else the first failed check, or else the first check. */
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

interface ChecksProps {
  readiness: ReadinessQuery;
  report: ReadinessReport;
  /** Runbooks of the same system that the user can switch to. */
  runbooks: readonly { id: string; title: string; rto: string | null }[];
  params: ParamValues;
  onValues(): void;
  onRunbook(id: string): void;
}

function ChecksHead({ readiness, report, runbooks, onRunbook, onValues }: ChecksProps) {
  const stale = report.checks.filter(isStale);
  const hasFailedBackup = isReadyToRun(report.state) && report.checks.some(isFailedBackup);
  const isBusy = readiness.running.size > 0;
  const onlyStale = (): void => {
    if (stale.length > 0) void readiness.start.run(stale.map((check) => check.id));
  };
  useShortcuts([{ key: 'e', label: READINESS.expiredShortcut, run: onlyStale }]);
  return (
    <div className="row wrap checks-head">
      <h2 className="s16">{READINESS.title}</h2>
      <StatusWord state={hasFailedBackup ? FAILED_BACKUP_LABEL : READINESS_LABELS[report.state]} badge />
      <p className="t2 grow">{summariseChecks(report)}</p>
      {runbooks.length > 1 && (
        <select
          className="input slim"
          aria-label={READINESS.runbook}
          value={report.runbook.id}
          onChange={(event) => onRunbook(event.target.value)}
        >
          {runbooks.map(({ id, title }) => (
            <option key={id} value={id}>
              {title}
            </option>
          ))}
        </select>
      )}
      {!isBusy && <Button onPress={onValues}>{READINESS.changeValues}</Button>}
      {!isBusy && stale.length > 0 && stale.length < report.checks.length && (
        <Button letter="E" onPress={onlyStale}>
          {READINESS.checkWhatExpired}
        </Button>
      )}
    </div>
  );
}

export function Checks(props: ChecksProps) {
  const { readiness, report, runbooks, params } = props;
  const runbook = report.runbook.id;
  const [dialog, setDialog] = useState<ReadinessDialog | null>(null);
  const held = useCachedSecrets(runbook);
  const { check, selected, setSelected } = useSelection(report);
  const rto = runbooks.find(({ id }) => id === runbook)?.rto ?? null;
  return (
    <div>
      <ChecksHead {...props} />
      <ErrorMessage error={held.forget.error} />
      <CachedSecretsLine held={held} />
      <BackupLadder report={report} selected={selected === null ? null : check} rto={rto} />
      {report.warnings.map((warning) => (
        <div className="gap-top" key={warning}>
          <Notice tone="amber">{warning}</Notice>
        </div>
      ))}
      <UnavailableDependencies dependencies={report.dependencies} />
      {check !== null && (
        <div className="split2">
          <CheckTable report={report} selected={check.id} running={readiness.running} onSelect={setSelected} />
          <CheckDetail
            check={check}
            busy={readiness.running.has(check.id)}
            onCheck={() => readiness.start.run([check.id])}
            onProve={() => readiness.start.run([check.id], true)}
            onDialog={setDialog}
          />
        </div>
      )}
      {dialog !== null && (
        <ReadinessDialogs
          dialog={dialog}
          runbook={runbook}
          params={params}
          onReport={readiness.show}
          onHeld={held.show}
          onClose={() => setDialog(null)}
        />
      )}
    </div>
  );
}

/** Lists the runbook's dependencies that are down. The recovery would fail if one has no fallback. */
function UnavailableDependencies({ dependencies }: { dependencies: readonly UnavailableDependency[] }) {
  if (dependencies.length === 0) return null;
  return (
    <section className="card dead-dependencies" aria-label={READINESS.servicesDown}>
      {dependencies.map(({ on, because, dependents }) => (
        <details key={on}>
          <summary className="row">
            <StatusIcon state={DOWN} />
            <b className="semi">{on}</b>
            <span className="t2">{READINESS.serviceNeeded(WHY_DOWN[because], dependents.length)}</span>
          </summary>
          <Dependents dependents={dependents} />
        </details>
      ))}
      <Button look="quiet" to={{ screen: 'services' }}>
        {READINESS.openServiceStatus}
      </Button>
    </section>
  );
}
