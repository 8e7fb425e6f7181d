/** The action item list (the improvement plan), with owners and due dates. Overdue items come first. */
import { LoadingPage, Page, PageHead } from '../../app/Page.tsx';
import { Table } from '../../components/Table.tsx';
import { useState } from 'react';
import { type ImprovementPlan, type ActionItem, isKnownGap } from '../../../../electron/contract/after-action.ts';
import { Button, PrimaryButton, ScreenLink } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { StatusWord, textOr } from '../../components/StatusLabels.tsx';
import { useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { useNow } from '../../use-now.ts';
import { EditActionItemDialog, NewActionItemDialog } from './ActionItemDialogs.tsx';
import './action-items.css';
import { ACTION_ITEMS, actionItemLabel, formatDueDate } from './texts.ts';

function headline({ overdue, findings }: ImprovementPlan): { title: string; detail: string } {
  const first = findings[0];
  const open = findings.filter((finding) => !finding.closed && !isKnownGap(finding)).length;
  if (open === 0) return ACTION_ITEMS.noneOpen;
  if (overdue === 0) return { title: ACTION_ITEMS.open(open), detail: ACTION_ITEMS.noneOverdue };
  return {
    title: ACTION_ITEMS.overdue(open, overdue),
    detail: ACTION_ITEMS.mostOverdue(first?.title ?? ''),
  };
}

function Retest({ finding }: { finding: ActionItem }) {
  const { retest_run: run, retest_drill: drill } = finding;
  if (run !== null)
    return (
      <ScreenLink className="link mono s12" to={{ screen: 'report', run }}>
        {run}
      </ScreenLink>
    );
  return drill === null ? (
    <span className="t3">{ACTION_ITEMS.none}</span>
  ) : (
    <span className="t2">{ACTION_ITEMS.plannedRetest(drill)}</span>
  );
}

function Row({ finding, title, onChange }: { finding: ActionItem; title: string; onChange(): void }) {
  const now = useNow();
  const { run } = finding;
  const late = finding.overdue_days > 0;
  return (
    <tr>
      <td className="nw">
        <StatusWord state={actionItemLabel(finding)} />
        <div className="sub">{ACTION_ITEMS.severity(finding.severity)}</div>
      </td>
      <td className={`tn${late ? ' tx c-red' : finding.due === null ? ' t3' : ''}`}>{formatDueDate(finding, now)}</td>
      <td>
        <div className="med">{finding.title}</div>
        {finding.action !== null && <div className="sub wrap t2">{finding.action}</div>}
        <div className="sub wrap">
          {finding.source === 'runbook' ? (
            ACTION_ITEMS.knownGap
          ) : run === null ? (
            ACTION_ITEMS.addedByHand
          ) : (
            <ScreenLink className="link" to={{ screen: 'report', run }}>
              {ACTION_ITEMS.foundIn(run)}
            </ScreenLink>
          )}
          , “{title}”
        </div>
      </td>
      <td>{textOr(finding.owner, ACTION_ITEMS.noOwner)}</td>
      <td>
        <Retest finding={finding} />
      </td>
      <td className="num">
        <Button label={ACTION_ITEMS.changeNamed(finding.title)} onPress={onChange}>
          {ACTION_ITEMS.change}
        </Button>
      </td>
    </tr>
  );
}

function Plan({
  findings,
  label,
  titles,
  onChange,
}: {
  findings: readonly ActionItem[];
  label: string;
  titles: ReadonlyMap<string, string>;
  onChange(finding: ActionItem): void;
}) {
  if (findings.length === 0) return null;
  return (
    <section className="card scroll-x" aria-label={label}>
      <Table className="plan" caption={label} columns={ACTION_ITEMS.columns}>
        {findings.map((finding) => (
          <Row
            key={`${finding.runbook}/${finding.id}`}
            finding={finding}
            title={titles.get(finding.runbook) ?? finding.runbook}
            onChange={() => onChange(finding)}
          />
        ))}
      </Table>
    </section>
  );
}

/**
 * Known issues are collapsed because they are numerous and already listed in the runbook. Assigning a due date or owner
 * moves an issue into the plan.
 */
function Gaps(props: Omit<Parameters<typeof Plan>[0], 'label'>) {
  if (props.findings.length === 0) return null;
  return (
    <details className="gaps">
      <summary className="t2">{ACTION_ITEMS.gapCount(props.findings.length)}</summary>
      <Plan label={ACTION_ITEMS.gaps} {...props} />
    </details>
  );
}

type Dialog = { kind: 'raise' } | { kind: 'change'; finding: ActionItem };

export function ActionItemsScreen() {
  const plan = useQuery('finding.plan', {});
  const books = useQuery('runbook.list', {});
  const runs = useQuery('run.list', {});
  const [dialog, setDialog] = useState<Dialog | null>(null);
  const { reload } = plan;
  useReloadOnHomeChange(plan);
  const close = (): void => {
    setDialog(null);
    reload();
  };
  const sound = (books.result?.runbooks ?? []).filter((row) => row.error === null);
  const offered = sound.filter(({ hidden }) => hidden !== true);
  // A scenario-based tabletop exercise has no runbook, so its title comes from the run.
  const titles = new Map([
    ...(runs.result?.runs ?? []).map(({ runbook, title }) => [runbook.id, title] as const),
    ...sound.map(({ id, title }) => [id, title] as const),
  ]);
  const error = plan.error ?? books.error;
  if (plan.result === null) return <LoadingPage texts={ACTION_ITEMS} error={error} />;
  const { findings } = plan.result;
  const common = { titles, onChange: (finding: ActionItem) => setDialog({ kind: 'change', finding }) };
  return (
    <Page className="findingspage">
      <PageHead {...headline(plan.result)}>
        <PrimaryButton
          id="raise"
          label={ACTION_ITEMS.addActionItem}
          missing={offered.length === 0 ? ACTION_ITEMS.addRunbookFirst : undefined}
          onPress={() => setDialog({ kind: 'raise' })}
        />
      </PageHead>
      <ErrorMessage error={error} />
      <Plan
        label={ACTION_ITEMS.improvementPlan}
        findings={findings.filter((finding) => !finding.closed && !isKnownGap(finding))}
        {...common}
      />
      <Gaps findings={findings.filter(isKnownGap)} {...common} />
      <Plan label={ACTION_ITEMS.closed} findings={findings.filter(({ closed }) => closed)} {...common} />
      {dialog?.kind === 'raise' && <NewActionItemDialog of={{ runbooks: offered }} onClose={close} />}
      {dialog?.kind === 'change' && (
        <EditActionItemDialog
          finding={dialog.finding}
          runs={(runs.result?.runs ?? []).filter(({ state }) => state === 'succeeded')}
          onClose={close}
        />
      )}
    </Page>
  );
}
