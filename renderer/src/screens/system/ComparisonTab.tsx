/** The Comparison tab of a system: how its latest rebuild and its latest backup compare with production. */
import {
  describeMissingComparison,
  listComparisons,
  type ListedDifference,
} from '../../../../electron/contract/comparison-view.ts';
import { describeDifference, RESULT_LABELS } from '../../../../electron/contract/production-comparison.ts';
import type { SystemView } from '../../../../electron/contract/system-view.ts';
import { PageHead } from '../../app/Page.tsx';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { OpenRebuiltSite } from '../../components/RebuiltSite.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { useNow } from '../../use-now.ts';
import { Differences, EverythingElse } from '../comparison/ComparisonTables.tsx';
import { COMPARISON } from '../comparison/texts.ts';
import { CARDS, SYSTEM } from './texts.ts';
import { DecideButton } from '../../components/FindingList.tsx';
import type { Finding } from '../../../../electron/contract/findings.ts';

export function ComparisonHead({ view: { row, comparisons }, onRehearse }: { view: SystemView; onRehearse(): void }) {
  const now = useNow();
  const listed = listComparisons(comparisons);
  const [first] = listed;
  const label = comparisons.rebuild?.subject === 'rehearsal' ? COMPARISON.rehearseAgain : CARDS.rehearse;
  return (
    <PageHead
      title={SYSTEM.comparisonHeadline(row, listed)}
      detail={first === undefined ? row.because : COMPARISON.times(first, now)}
    >
      {row.source !== 'kubernetes' && <OpenRebuiltSite runbook={row.main_runbook} />}
      <PrimaryButton id={`rehearse ${row.system}`} label={label} onPress={onRehearse} />
    </PageHead>
  );
}

interface TabProps {
  view: SystemView;
  onChanged(): void;
}

/** A rehearsal that no longer counts has no findings, but its differences can be accepted for the next one. */
function toFinding(system: string, row: ListedDifference): Finding {
  const { id, effect: level, accepted } = row.difference;
  const about = { id, level, accepted, subject: row.item, systems: [system], text: describeDifference(row) };
  return { ...about, code: 'rebuild-differs', since: null, action: null, can_accept: true };
}

function Actions({ view, row, onChanged }: TabProps & { row: ListedDifference }) {
  const { id, data_item: item, accepted } = row.difference;
  const finding = view.row.findings.find((one) => one.id === id) ?? toFinding(view.row.system, row);
  return (
    <>
      {item !== undefined && accepted === undefined && view.fixed === null && (
        <Button
          label={COMPARISON.actionFor(COMPARISON.selectBackup, row.item)}
          to={{ screen: 'system', runbook: view.row.main_runbook, tab: 'settings', fix: 'add-backup' }}
        >
          {COMPARISON.selectBackup}
        </Button>
      )}
      <DecideButton finding={finding} onChanged={onChanged} />
    </>
  );
}

export function ComparisonTab({ view, onChanged }: TabProps) {
  const now = useNow();
  const comparisons = listComparisons(view.comparisons);
  const [, second] = comparisons;
  const missing = describeMissingComparison(view.row, view.comparisons);
  return (
    <>
      <Differences
        comparisons={comparisons}
        actionsOf={(row) => <Actions view={view} row={row} onChanged={onChanged} />}
      />
      {missing !== null && (
        <Notice tone="grey" shape="unknown">
          <b className="med">{RESULT_LABELS['not-compared']}:</b> {missing}
        </Notice>
      )}
      <EverythingElse comparisons={comparisons} />
      {second !== undefined && <p className="s13 t2">{COMPARISON.times(second, now)}</p>}
    </>
  );
}
