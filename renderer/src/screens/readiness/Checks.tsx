/** Shows a runbook's readiness checks, their results and how long each result is valid. */
import { useState } from 'react';
import type { UnavailableDependency } from '../../../../electron/contract/service-status.ts';
import type { CheckResult, ReadinessReport } from '../../../../electron/contract/readiness.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { Notice, StatusWord, StatusIcon } from '../../components/StatusLabels.tsx';
import { FAILED_BACKUP_LABEL, READINESS_LABELS } from '../../components/texts.ts';
import { listShortcuts, neighbour, useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { Dependents } from '../services/Dependents.tsx';
import type { ParamValues } from '../start/param-values.ts';
import { BackupLadder } from './BackupLadder.tsx';
import { CachedSecretsLine, type useCachedSecrets } from './CachedSecretsLine.tsx';
import { CheckDetail } from './CheckDetail.tsx';
import { expectedCheckSeconds, CheckTable } from './CheckTable.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { findBestVerified } from './ladder.ts';
import { ReadinessDialogs, type ReadinessDialog, ValuesDialog } from './ReadinessDialogs.tsx';
import { READINESS, isStale, DOWN, WHY_DOWN, summariseChecks } from './texts.ts';
import type { ReadinessQuery } from './use-readiness.ts';
import './readiness.css';
import { isFailedBackup } from '../../../../electron/contract/failed-backup.ts';
import { isReadyToRun } from '../../../../electron/contract/vocabulary.ts';
import { Prerequisite, prerequisiteOf } from '../../../../electron/contract/prerequisites.ts';

export function CheckAllButton({
  readiness,
  report,
  isPrimary,
}: {
  readiness: ReadinessQuery;
  report: ReadinessReport;
  isPrimary: boolean;
}) {
  const isRunning = readiness.running.size > 0;
  const label = READINESS.checkAll(expectedCheckSeconds(report.checks));
  if (!isPrimary)
    return (
      <Button disabled={isRunning} onPress={() => readiness.start.run(null)}>
        {label}
      </Button>
    );
  return (
    <PrimaryButton
      id={`check ${report.runbook.id}`}
      label={label}
      missing={report.checks.length + readiness.elsewhere.length === 0 ? READINESS.noChecks : undefined}
      busy={readiness.start.busy || isRunning}
      onPress={() => readiness.start.run(null)}
    />
  );
}

export interface ChecksProps {
  readiness: ReadinessQuery;
  runbook: string;
  /** Runbooks of the same system that the user can switch to. */
  runbooks: readonly { id: string; title: string; rto: string | null }[];
  params: ParamValues;
  held: ReturnType<typeof useCachedSecrets>;
  onParams(params: ParamValues): void;
  onRunbook(id: string): void;
}

export const GROUPS = [...Prerequisite.options, 'other'] as const;
export type Group = (typeof GROUPS)[number];
export const groupOf = (check: CheckResult): Group => prerequisiteOf(check) ?? 'other';

export function orderChecks(report: Pick<ReadinessReport, 'checks'> | null): CheckResult[] {
  return GROUPS.flatMap((group) => report?.checks.filter((check) => groupOf(check) === group) ?? []);
}

/** Returns the check that the user selected, or else the first failed one, the best verified backup or the first. */
export function pickCheck(checks: readonly CheckResult[], selected: string | undefined): CheckResult | undefined {
  const failed = checks.find(({ outcome }) => outcome === 'fail');
  return checks.find(({ id }) => id === selected) ?? failed ?? findBestVerified(checks) ?? checks[0];
}

export function useCheckShortcuts(
  checks: readonly CheckResult[],
  selected: CheckResult | undefined,
  onSelect: (check: CheckResult) => void,
): void {
  const move = (by: 1 | -1): void => {
    const next = neighbour(checks, (check) => check === selected, by);
    if (next !== undefined) onSelect(next);
  };
  useShortcuts([...listShortcuts('check', move)]);
}

/** @param others The open checks of the system's other runbooks. */
function labelOf({ state, checks }: ReadinessReport, others: readonly CheckResult[]) {
  if (others.some(({ outcome, expired }) => outcome === 'fail' && !expired)) return READINESS_LABELS.NOT_READY;
  if (!isReadyToRun(state)) return READINESS_LABELS[state];
  if (checks.some(isFailedBackup)) return FAILED_BACKUP_LABEL;
  return READINESS_LABELS[others.length > 0 ? 'NEEDS_VERIFICATION' : state];
}

/** A plan without checks only has its warnings. */
export function ChecksHead(props: ChecksProps & { isPlan: boolean }) {
  const { readiness, runbook, runbooks, params, held, onRunbook, onParams, isPlan } = props;
  const { report, elsewhere } = readiness;
  const [isChangingValues, setChangingValues] = useState(false);
  const stale = report?.checks.filter(isStale) ?? [];
  const onlyStale = (): void => {
    if (stale.length > 0) void readiness.start.run(stale.map((check) => check.id));
  };
  useShortcuts([{ key: 'e', label: READINESS.expiredShortcut, run: onlyStale }]);
  if (report === null) return null;
  const others = elsewhere.map(({ check }) => check);
  const isBusy = readiness.running.size > 0;
  const hasHeading = !isPlan || report.checks.length + others.length > 0;
  return (
    <>
      {hasHeading && (
        <div className="row wrap checks-head">
          <h2 className="s16">{READINESS.title}</h2>
          <StatusWord state={labelOf(report, others)} badge />
          <p className="t2 grow">{summariseChecks({ checks: [...report.checks, ...others] })}</p>
          {runbooks.length > 1 && (
            <select
              className="input slim"
              aria-label={READINESS.runbook}
              value={runbook}
              onChange={(event) => onRunbook(event.target.value)}
            >
              {runbooks.map(({ id, title }) => (
                <option key={id} value={id}>
                  {title}
                </option>
              ))}
            </select>
          )}
          {!isBusy && <Button onPress={() => setChangingValues(true)}>{READINESS.changeValues}</Button>}
          {!isBusy && stale.length > 0 && stale.length < report.checks.length && (
            <Button letter="E" onPress={onlyStale}>
              {READINESS.checkWhatExpired}
            </Button>
          )}
        </div>
      )}
      {runbooks.map(({ id, title }) => {
        const count = elsewhere.filter((one) => one.runbook === id).length;
        return count === 0 ? null : (
          <Notice key={id} tone="amber">
            {READINESS.openIn(count, title)}{' '}
            <button type="button" className="plain link" onClick={() => onRunbook(id)}>
              {READINESS.showOpen}
            </button>
          </Notice>
        );
      })}
      <ErrorMessage error={held.forget.error} />
      <CachedSecretsLine held={held} />
      {report.warnings.map((warning) => (
        <Notice key={warning} tone="amber">
          {warning}
        </Notice>
      ))}
      <UnavailableDependencies dependencies={report.dependencies} />
      {isChangingValues && (
        <ValuesDialog runbook={runbook} params={params} onParams={onParams} onClose={() => setChangingValues(false)} />
      )}
    </>
  );
}

interface ListProps extends ChecksProps {
  checks: readonly CheckResult[];
  selected: CheckResult;
  onSelect(check: CheckResult): void;
}

export function CheckList({ readiness, runbook, runbooks, params, held, checks, selected, onSelect }: ListProps) {
  const [dialog, setDialog] = useState<ReadinessDialog | null>(null);
  const rto = runbooks.find(({ id }) => id === runbook)?.rto ?? null;
  // Selecting the check keeps it open when its result changes.
  const run = (prove: boolean): void => {
    onSelect(selected);
    void readiness.start.run([selected.id], prove);
  };
  const ask = (wanted: ReadinessDialog): void => {
    onSelect(selected);
    setDialog(wanted);
  };
  return (
    <div className="check-results">
      <BackupLadder checks={checks} selected={selected} rto={rto} />
      <div className="split2">
        <CheckTable checks={checks} selected={selected.id} running={readiness.running} onSelect={onSelect} />
        <CheckDetail
          check={selected}
          busy={readiness.running.has(selected.id)}
          onCheck={() => run(false)}
          onProve={() => run(true)}
          onDialog={ask}
        />
      </div>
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

/** One list of all checks, for a system that has no verdict and therefore no prerequisites. */
export function AllChecks(props: ChecksProps) {
  const [chosen, setChosen] = useState<CheckResult>();
  const checks = orderChecks(props.readiness.report);
  const selected = pickCheck(checks, chosen?.id);
  useCheckShortcuts(checks, selected, setChosen);
  return selected === undefined ? null : (
    <CheckList {...props} checks={checks} selected={selected} onSelect={setChosen} />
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
