/** The end of every recovery and rehearsal, for one system or many. It shows the result, and judges nothing itself. */
import { TaskCard, useTask } from '../../components/LongTask.tsx';
import { Fragment, type ReactNode, useState } from 'react';
import type { IncidentSummary } from '../../../../electron/contract/incident-summary.ts';
import {
  type ReturnToNormal,
  describePreparation,
  type NormalItem,
} from '../../../../electron/contract/return-to-normal.ts';
import type { RunView } from '../../../../electron/contract/run.ts';
import type { Judgement } from '../../../../electron/contract/run/conclusion.ts';
import { Glyph } from '../../components/Glyph.tsx';
import { Notice, StatusIcon, textOr } from '../../components/StatusLabels.tsx';
import { systemName } from '../../wording.ts';
import { RunComparison } from '../comparison/RunComparison.tsx';
import { HealthResults } from '../health/HealthResults.tsx';
import { KeptItems } from '../run/rebuild/Handover.tsx';
import { RehearsalFacts } from '../run/rebuild/RehearsalFacts.tsx';
import { ServicesLeftRunning } from '../run/ServicesLeftRunning.tsx';
import { KEPT_TEXTS } from '../../../../electron/contract/rebuild.ts';
import { findingsFor } from '../../../../electron/contract/findings.ts';
import { Card } from '../../components/Card.tsx';
import { FindingList } from '../../components/FindingList.tsx';
import { describeProgress } from '../../../../electron/contract/home.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { NightlyDialog } from '../laptop/NightlyDialog.tsx';
import { Figures } from './Figures.tsx';
import { END, FIGURES, NORMAL, ITEM_LABELS, TONES } from './texts.ts';
import { NormalItemDialog, type NormalListProps } from './NormalItemDialog.tsx';
import './completion.css';
import type { ActionItem } from '../../../../electron/contract/after-action.ts';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Table } from '../../components/Table.tsx';
import { useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { useNow } from '../../use-now.ts';
import { NewActionItemDialog } from '../action-items/ActionItemDialogs.tsx';
import { ACTION_ITEMS, formatDueDate } from '../action-items/texts.ts';
import { HANDOVER } from '../run/rebuild/texts.ts';

/** @param children The actions. */
export function OutcomeBanner({ outcome, children }: { outcome: Judgement; children: ReactNode }) {
  const tone = TONES[outcome.result];
  return (
    <section className={`outcome c-${tone}`} aria-label={END.result}>
      <Glyph tone={tone} size={24} />
      <div className="grow" role="status">
        <h1>{outcome.title}</h1>
        <p className="few-lines">{outcome.summary}</p>
      </div>
      <div className="row">{children}</div>
    </section>
  );
}

function Lines({ label, lines, tone }: { label: string; lines: readonly string[]; tone: 'amber' | 'grey' }) {
  if (lines.length === 0) return null;
  return (
    <Notice tone={tone}>
      <ul className="end-lines" tabIndex={0} aria-label={label}>
        {lines.map((line, index) => (
          <li key={index}>{line}</li>
        ))}
      </ul>
    </Notice>
  );
}

export interface Result {
  summary: IncidentSummary;
  outcome: Judgement;
  /** Oldest first. */
  attempts: readonly RunView[];
  normal: ReturnToNormal | null;
  /** The item of `normal` that Enter opens. */
  next?: NormalItem | undefined;
}

export function Completion({ summary, outcome, attempts, normal, next, children }: Result & { children?: ReactNode }) {
  const runs = summary.systems.flatMap(({ system }) => attempts.findLast((run) => run.system === system) ?? []);
  const [only] = runs.length === 1 ? runs : [];
  const items = normal?.items ?? [];
  // The list has the findings, and opens all comparisons.
  const review = items.find(({ kind }) => kind === 'differences');
  const compared = review === undefined ? runs : [];
  const listed = findingsFor('return-to-normal', review?.findings ?? []);
  const warnings = outcome.warnings.filter((warning) => !listed.some(({ text }) => warning.endsWith(text)));
  return (
    <div className="end-body">
      <Lines tone="amber" label={END.warnings} lines={warnings} />
      {listed.length > 0 && (
        <Card title={NORMAL.findings}>
          <FindingList findings={listed} />
        </Card>
      )}
      {normal !== null && <NormalList list={normal} next={next} summary={summary} runs={runs} />}
      {summary.systems.length > 0 && <Figures summary={summary} runs={runs} />}
      <HealthResults runs={runs} />
      {compared.map((view) => (
        <RunComparison key={view.id} view={view} name={only === undefined ? systemName(view.system) : undefined} />
      ))}
      {children}
      {only?.mode === 'rehearsal' && <RehearsalFacts view={only} />}
      <Lines tone="grey" label={END.saved} lines={summary.closing?.kept ?? []} />
      {only?.mode !== 'rehearsal' && <OpenActionItems runs={attempts} normal={normal} />}
      {runs.map((view) => (
        <Fragment key={view.id}>
          <KeptItems title={END.kept(view.system)} kept={view.rebuild?.handover?.kept} />
          {view.put_back !== undefined && (
            <Lines tone="amber" label={KEPT_TEXTS.putBack} lines={[`${KEPT_TEXTS.putBack}:`, ...view.put_back]} />
          )}
          <ServicesLeftRunning view={view} />
        </Fragment>
      ))}
      <p className="s12 t3">{FIGURES.objectives}</p>
    </div>
  );
}

/** The list "Return to normal", with a button for each item. */
function NormalList({ next, ...props }: NormalListProps & Pick<Result, 'next'>) {
  const { list } = props;
  const [opened, setOpened] = useState<NormalItem | null>(null);
  const task = useTask('normal');
  const { preparation = [] } = list;
  const close = (): void => setOpened(null);
  const row = (item: NormalItem) => {
    const due = item.state === 'done' ? null : item.kind;
    const button = NORMAL.button(item);
    const label = NORMAL.buttonFor(button, item.title);
    return (
      <li key={item.id}>
        <StatusIcon state={ITEM_LABELS[item.is_manual ? 'manual' : item.state]} />
        <span className={due === null ? 't2 anywhere' : 'med anywhere'}>{item.title}</span>
        <span className="t2">{item.detail}</span>
        {due === 'kit' || due === 'new-standby' ? (
          <Button label={label} to={due === 'kit' ? { screen: 'kit' } : settingsOf(item)}>
            {button}
          </Button>
        ) : item === next ? (
          <PrimaryButton id={`next ${item.id}`} label={button} name={label} onPress={() => setOpened(item)} />
        ) : (
          <Button label={label} onPress={() => setOpened(item)}>
            {button}
          </Button>
        )}
      </li>
    );
  };
  return (
    <>
      {opened === null && <TaskCard task={task} />}
      <Card title={describeProgress(list)} label={NORMAL.title}>
        <ul className="normal-items">{list.items.map(row)}</ul>
      </Card>
      {preparation.length > 0 && (
        <Card title={describePreparation(preparation)} label={NORMAL.preparation}>
          <ul className="normal-items">{preparation.map(row)}</ul>
        </Card>
      )}
      {opened?.kind === 'nightly' && <NightlyDialog onClose={close} />}
      {opened !== null && opened.kind !== 'nightly' && <NormalItemDialog {...props} item={opened} onClose={close} />}
    </>
  );
}

/** An earlier attempt may have raised the items of a run's handover. */
function belongsTo(item: ActionItem, { id, runbook, rebuild }: RunView): boolean {
  return (
    item.run === id || (item.runbook === runbook.id && rebuild?.handover?.action_items.includes(item.title) === true)
  );
}

/**
 * Lists the open action items of the runs. A new item belongs to the last run.
 * @param normal The items that this list covers are left out.
 */
function OpenActionItems({ runs, normal }: { runs: readonly RunView[]; normal: ReturnToNormal | null }) {
  const now = useNow();
  const plan = useQuery('finding.plan', {});
  useReloadOnHomeChange(plan);
  const [isAdding, setAdding] = useState(false);
  const listed = normal?.items.flatMap(({ action_items = [] }) => action_items) ?? [];
  const hasSeveral = new Set(runs.map(({ system }) => system)).size > 1;
  const open = plan.result?.findings.flatMap((item) => {
    if (item.closed || listed.includes(`${item.runbook}/${item.id}`)) return [];
    const run = runs.find((view) => belongsTo(item, view));
    return run === undefined ? [] : { item, system: systemName(run.system) };
  });
  const last = runs.at(-1);
  const add = last !== undefined && <Button onPress={() => setAdding(true)}>{HANDOVER.addItem}</Button>;
  return (
    <Card title={HANDOVER.actionItems} action={add}>
      <ErrorMessage error={plan.error} />
      {open?.length === 0 && <p className="body t2">{HANDOVER.noItems(normal !== null)}</p>}
      {open !== undefined && open.length > 0 && (
        <Table columns={HANDOVER.itemColumns}>
          {open.map(({ item, system }) => (
            <tr key={`${item.runbook} ${item.id}`}>
              <td>
                <span className="med">{item.title}</span>
                {hasSeveral && <span className="block s12 t3">{system}</span>}
              </td>
              <td className="nw">{textOr(item.owner, ACTION_ITEMS.noOwner)}</td>
              <td className="t2 nw">{formatDueDate(item, now)}</td>
            </tr>
          ))}
        </Table>
      )}
      {isAdding && last !== undefined && <NewActionItemDialog of={{ run: last.id }} onClose={() => setAdding(false)} />}
    </Card>
  );
}

/** A system's name leads to its page too. */
const settingsOf = ({ systems: [runbook = ''] }: NormalItem) =>
  ({ screen: 'system', runbook, tab: 'settings' }) as const;
