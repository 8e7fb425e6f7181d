/** The verdict of a system, with the actions that improve it. */
import type { SystemRow } from '../../../../electron/contract/home.ts';
import type { RunbookRow } from '../../../../electron/contract/methods.ts';
import type { SystemView } from '../../../../electron/contract/system-view.ts';
import { PageHead } from '../../app/Page.tsx';
import type { SystemTab } from '../../app/route.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { systemName } from '../../wording.ts';
import { CheckAllButton } from '../readiness/Checks.tsx';
import type { ReadinessQuery } from '../readiness/use-readiness.ts';
import type { PrerequisiteActions } from './use-prerequisites.ts';
import { lastFailedTest } from './BackupNights.tsx';
import { CARDS, PLAN_ONLY, SNAPSHOT, SYSTEM } from './texts.ts';
import { MarkUpButton } from '../home/MarkUpButton.tsx';
import { EXAMPLES } from '../home/texts.ts';
import { COMPARISON } from '../comparison/texts.ts';
import { UseTemplateButton } from '../add-system/UseTemplateButton.tsx';
import { describeFinding } from '../../../../electron/contract/findings.ts';
import { useNavigation } from '../../app/navigation.ts';
import { MoreMenu } from '../../components/MoreMenu.tsx';
import { withPairsMerged } from '../start/recovery-pair.ts';
import { PICKER } from '../start/texts.ts';
import { isShownAsPlan } from '../../../../electron/contract/plan-only.ts';

function AddSnapshotButton({ view }: { view: SystemView | null }) {
  if (view?.row.source !== null || view.fixed !== null || !view.has_system_file) return null;
  return <Button to={{ screen: 'add-system', source: 'ssh', name: view.row.system }}>{SNAPSHOT.add}</Button>;
}

interface HeadProps {
  system: string;
  runbooks: readonly RunbookRow[];
  /** Undefined for the demo and for a hidden example, which have no verdict. */
  row: SystemRow | undefined;
  view: SystemView | null;
  readiness: ReadinessQuery;
  actions: PrerequisiteActions;
  onRehearse(): void;
  onTab(tab: SystemTab): void;
}

export function OverviewHead({ system, runbooks, row, view, readiness, actions, onRehearse, onTab }: HeadProps) {
  const { report } = readiness;
  const failed = view === null ? null : lastFailedTest(view.backups);
  const name = systemName(system);
  const isPlan = row?.plan_only !== undefined;
  const action = isPlan ? 'rehearse' : row?.fix?.action;
  const fix = action === 'rehearse' || action === 'refresh' || action === 'compare' ? action : null;
  return (
    <PageHead
      title={row === undefined ? name : SYSTEM.headline(name, row)}
      detail={row === undefined ? SYSTEM.example(EXAMPLES.about(system)) : describeVerdict(row, view)}
    >
      {failed !== null && <Button to={{ screen: 'proof', id: failed }}>{SYSTEM.seeFailure}</Button>}
      {row !== undefined && <MarkUpButton row={row} />}
      {row?.source != null && fix !== 'rehearse' && action !== 'choose-sandbox' && (
        <Button onPress={onRehearse}>{CARDS.rehearse}</Button>
      )}
      <AddSnapshotButton view={view} />
      {row?.source == null && <UseTemplateButton system={system} />}
      {row !== undefined && <RecoverButton row={row} runbooks={runbooks} />}
      {report !== null && (!isPlan || report.checks.length > 0) && (
        <CheckAllButton readiness={readiness} report={report} isPrimary={fix === null} />
      )}
      {fix === 'rehearse' && <PrimaryButton id={`rehearse ${system}`} label={CARDS.rehearse} onPress={onRehearse} />}
      {fix === 'compare' && (
        <PrimaryButton id={`compare ${system}`} label={COMPARISON.review} onPress={() => onTab('comparison')} />
      )}
      {fix === 'refresh' && (
        <PrimaryButton
          id={`refresh ${system}`}
          label={SNAPSHOT.refresh}
          busy={actions.refresh.busy}
          onPress={actions.refresh.run}
        />
      )}
    </PageHead>
  );
}

/** The findings are listed right below, so only the rest of the reason is shown. */
function describeVerdict(row: SystemRow, view: SystemView | null): string | undefined {
  if (isShownAsPlan(row)) return PLAN_ONLY.detail;
  const { because, findings } = row;
  const rest = findings.reduce((text, finding) => text.replace(describeFinding(finding), ''), because);
  return `${view?.storage?.headline ?? ''} ${rest.trim()}`.trim() || undefined;
}

/** Opens the start form for the system's runbook. If the system has several runbooks, the user selects one. */
function RecoverButton({ row, runbooks }: { row: SystemRow; runbooks: readonly RunbookRow[] }) {
  const { start } = useNavigation();
  const recover = (runbook: string | null): void => start({ runbook, mode: 'live' });
  if (row.verdict === 'down' && row.is_left_down !== true) return null;
  const items = withPairsMerged(runbooks, PICKER.pairTitle)
    .filter(({ id }) => row.runbooks.includes(id))
    .map(({ id, title }) => ({ id, label: title, run: () => recover(id) }));
  if (items.length < 2) return <Button onPress={() => recover(row.main_runbook)}>{SYSTEM.recover}</Button>;
  return <MoreMenu below label={SYSTEM.recover} items={items} />;
}
