/** The Overview tab of a system: its findings, prerequisites and checks, beside its snapshot, recovery time and keys. */
import { useState } from 'react';
import type { SystemView } from '../../../../electron/contract/system-view.ts';
import { Button } from '../../components/Buttons.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { useNow } from '../../use-now.ts';
import { PaperAloneCard } from './PaperAloneCard.tsx';
import { Prerequisites } from './Prerequisites.tsx';
import { SnapshotDialog, type SnapshotPart } from './SnapshotDialog.tsx';
import { DiskSpaceCard, KeysCard, RecoveryTimeCard, RehearsalsCard, SmallCard } from './SystemCards.tsx';
import { SNAPSHOT } from './texts.ts';
import type { PrerequisiteActions } from './use-prerequisites.ts';
import { describeRefresh } from '../../../../electron/contract/snapshot-changes.ts';
import { AllChecks, ChecksHead, type ChecksProps } from '../readiness/Checks.tsx';
import { useCachedSecrets } from '../readiness/CachedSecretsLine.tsx';
import { type Finding, findingsFor, isOpen } from '../../../../electron/contract/findings.ts';
import { Card } from '../../components/Card.tsx';
import { FindingList, FixButton } from '../../components/FindingList.tsx';
import { FINDINGS } from '../../components/texts.ts';
import { RequirementsCard } from './RequirementsCard.tsx';
import { toSentence } from '../../../../electron/contract/wording.ts';
import { SystemHealthCard } from '../health/SystemHealthCard.tsx';
import { StorageCards } from './storage/StorageCards.tsx';

function RefreshStatus({ refreshed }: PrerequisiteActions) {
  if (refreshed?.baseline_error !== undefined)
    return (
      <Notice tone="amber">
        {describeRefresh(refreshed)} {SNAPSHOT.notMeasured} {refreshed.baseline_error}
      </Notice>
    );
  return refreshed === null ? null : (
    <Notice tone={refreshed.error === null && refreshed.stopped === undefined ? 'green' : 'amber'}>
      {describeRefresh(refreshed)}
    </Notice>
  );
}

function SnapshotCard({ view, actions, onShow }: { view: SystemView; actions: PrerequisiteActions; onShow(): void }) {
  const now = useNow();
  const { snapshot } = view;
  return (
    <SmallCard title={SNAPSHOT.title}>
      <p>{snapshot === null ? SNAPSHOT.none : SNAPSHOT.age(snapshot, now)}</p>
      <div className="row wrap">
        <Button disabled={actions.refresh.busy} onPress={actions.refresh.run}>
          {SNAPSHOT.refresh}
        </Button>
        {snapshot !== null && <Button onPress={onShow}>{SNAPSHOT.viewChanges}</Button>}
      </div>
    </SmallCard>
  );
}

interface FindingsProps extends Pick<PrerequisiteActions, 'fixes'> {
  findings: readonly Finding[];
  onChanged(): void;
}

export function FindingsCard({ findings, fixes, onChanged }: FindingsProps) {
  if (findings.length === 0) return null;
  // The action `open` leads to this page, so only its advice remains.
  const adviceOf = ({ action: fix }: Finding) => (fix?.action === 'open' ? toSentence(fix.title) : null);
  const actionOf = (finding: Finding) => {
    const action = finding.action?.action ?? 'open';
    return action === 'open' ? null : <FixButton finding={finding} onPress={fixes[action]} />;
  };
  return (
    <Card title={FINDINGS.title}>
      <FindingList
        findings={findingsFor('status', findings)}
        showsOwners={false}
        adviceOf={adviceOf}
        actionOf={actionOf}
        onChanged={onChanged}
      />
    </Card>
  );
}

interface OverviewProps {
  view: SystemView;
  checks: Omit<ChecksProps, 'held'>;
  /** False for the demo and for a hidden example. */
  isAssessed: boolean;
  actions: PrerequisiteActions;
  onChanged(): void;
}

/** What the storage table cannot show comes before it if it stops a recovery. */
function FindingsAndStorage({ view, actions, onChanged }: Pick<OverviewProps, 'view' | 'actions' | 'onChanged'>) {
  const { row, storage } = view;
  const findings = row.findings
    .filter(({ id }) => storage?.findings.includes(id) !== true)
    // The card of a plan's rehearsals says the same.
    .filter(({ code }) => row.plan_only === undefined || code !== 'not-rehearsed');
  const card = <FindingsCard findings={findings} fixes={actions.fixes} onChanged={onChanged} />;
  if (storage === undefined) return card;
  const isUrgent = findings.some((finding) => finding.level === 'not-ready' && isOpen(finding));
  return (
    <>
      {isUrgent && card}
      <StorageCards view={view} storage={storage} onChanged={onChanged}>
        {!isUrgent && card}
      </StorageCards>
    </>
  );
}

export function SystemOverview({ view, checks: given, isAssessed, actions, onChanged }: OverviewProps) {
  const checks = { ...given, held: useCachedSecrets(given.runbook) };
  const [shown, setShown] = useState<SnapshotPart | null>(null);
  const keys = useQuery('system.paper-alone', isAssessed ? { system: view.row.system } : null);
  useReloadOnHomeChange(keys);
  const plan = view.row.plan_only;
  return (
    <div className="system-overview">
      <div className="system-main">
        <div className="stack" role="status">
          <RefreshStatus {...actions} />
        </div>
        {plan !== undefined && <RehearsalsCard plan={plan} />}
        {isAssessed && <FindingsAndStorage view={view} actions={actions} onChanged={onChanged} />}
        <ChecksHead {...checks} isPlan={plan !== undefined} />
        {isAssessed && plan === undefined ? (
          <Prerequisites view={view} checks={checks} onCheck={actions.check.run} onShow={setShown} />
        ) : (
          <AllChecks {...checks} />
        )}
        {isAssessed && <SystemHealthCard view={view} />}
        <RequirementsCard
          site={view.row.source === 'kubernetes' ? 'cluster' : 'server'}
          rows={view.storage === undefined ? view.snapshot?.requirements : []}
        />
        {keys.result !== null && <PaperAloneCard paper={keys.result} findings={view.row.findings} />}
      </div>
      <div className="system-cards">
        {view.row.source !== null && <SnapshotCard view={view} actions={actions} onShow={() => setShown('changes')} />}
        <RecoveryTimeCard row={view.row} />
        <DiskSpaceCard view={view} />
        <KeysCard view={view} />
      </div>
      {shown !== null && view.snapshot !== null && (
        <SnapshotDialog part={shown} snapshot={view.snapshot} onClose={() => setShown(null)} />
      )}
    </div>
  );
}
