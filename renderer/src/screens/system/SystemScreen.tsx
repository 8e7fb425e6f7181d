/** The system screen, with its tabs. */
import { type ReactNode, useEffect, useEffectEvent, useRef, useState } from 'react';
import type { HomeView, SystemRow } from '../../../../electron/contract/home.ts';
import type { RunbookRow } from '../../../../electron/contract/methods.ts';
import type { SystemView } from '../../../../electron/contract/system-view.ts';
import { Breadcrumbs } from '../../app/Breadcrumbs.tsx';
import { useNavigation } from '../../app/navigation.ts';
import { LoadingPage, Page, PageHead } from '../../app/Page.tsx';
import { type ScreenParams, type ScreenProps, SYSTEM_TABS, type SystemTab } from '../../app/route.ts';
import { Button } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { systemName } from '../../wording.ts';
import { TaskCard, useTasks } from '../../components/LongTask.tsx';
import { useReadiness } from '../readiness/use-readiness.ts';
import { RunbooksTab } from '../runbooks/RunbooksTab.tsx';
import { useRunbookList } from '../runbooks/use-runbook-list.ts';
import { useTypedParams } from '../start/param-values.ts';
import { SavedNotice } from '../../components/StatusLabels.tsx';
import { useBundleExport } from '../audit-log/use-bundle-export.ts';
import { RunsTable } from '../reports/RunsTable.tsx';
import { ComparisonHead, ComparisonTab } from './ComparisonTab.tsx';
import { OverviewHead } from './OverviewHead.tsx';
import { SettingsTab } from './settings/SettingsTab.tsx';
import { SystemOverview } from './SystemOverview.tsx';
import { SYSTEM } from './texts.ts';
import { type PrerequisiteActions, usePrerequisites } from './use-prerequisites.ts';
import { BackupNights } from './BackupNights.tsx';
import './system.css';

export function SystemScreen({ route, home }: ScreenProps<'system'>) {
  const list = useRunbookList();
  const all = list.result?.runbooks ?? [];
  // The system stays open when the runbook of the route is removed.
  const [owner, setOwner] = useState<RunbookRow>();
  const found = findRunbookRow(all, route.runbook);
  if (found !== undefined && found !== owner) setOwner(found);
  if (list.result === null || home === null) return <LoadingPage texts={SYSTEM} error={list.error} />;
  if (owner !== undefined) return <System route={route} home={home} all={all} owner={owner} />;
  return (
    <Page>
      <PageHead {...SYSTEM.notFound} />
    </Page>
  );
}

/** The selected tab and runbook. Navigating to the same route again resets them. */
function useSelection(route: ScreenParams['system']) {
  const [changed, setChanged] = useState({ route, selection: route });
  const selection = changed.route === route ? changed.selection : route;
  return {
    wanted: { runbook: selection.runbook, tab: selection.tab, fix: selection.fix },
    setTab: (tab: SystemTab) => setChanged({ route, selection: { runbook: selection.runbook, tab } }),
    setRunbook: (runbook: string) => setChanged({ route, selection: { ...selection, runbook } }),
  };
}

/** @param row Undefined for the demo and for a hidden example, which have no verdict. */
function listTabs(row: SystemRow | undefined, isUsable: boolean): SystemTab[] {
  if (!isUsable) return ['runbooks'];
  // Its checks are about a production that this laptop does not have.
  if (row === undefined) return ['runbooks', 'overview'];
  // Without a snapshot, there is no production to compare with.
  return SYSTEM_TABS.filter((tab) => tab !== 'comparison' || row.source !== null);
}

/** Without a verdict, each runbook is checked on its own. */
const listOpenChecks = (row: SystemRow | undefined, view: SystemView | null) => row && view?.open_checks;

/** Starts the checks or the refresh that a button on another screen has asked for. */
function useFixOnArrival({ fix }: ScreenParams['system'], isLoaded: boolean, { fixes }: PrerequisiteActions): void {
  const isStarted = useRef(false);
  const start = useEffectEvent(() => {
    if (fix !== undefined && !isStarted.current) fixes[fix]?.();
    isStarted.current = true;
  });
  useEffect(() => {
    if (isLoaded) start();
  }, [isLoaded]);
}

interface SystemProps {
  route: ScreenParams['system'];
  home: HomeView;
  all: readonly RunbookRow[];
  owner: RunbookRow;
}

function System({ route, home, all, owner }: SystemProps) {
  const { start } = useNavigation();
  const { system } = owner;
  const name = systemName(system) || owner.title;
  const row = [...home.systems, ...home.examples.systems].find((one) => one.system === system);
  const { wanted, setTab, setRunbook } = useSelection(route);
  const { files, runbooks, runbook } = selectRunbooks(all, owner, wanted.runbook);
  const isUsable = runbooks.length > 0;
  const tabs = listTabs(row, isUsable);
  const tab = tabs.find((one) => one === wanted.tab) ?? tabs[0] ?? 'overview';
  const { typed: params, setTyped: onParams } = useTypedParams('live').of(runbook);
  const query = useQuery('system.view', isUsable ? { system } : null);
  useReloadOnHomeChange(query);
  const view = query.result;
  const readiness = useReadiness(isUsable ? runbook : null, params, listOpenChecks(row, view));
  const { report } = readiness;
  const actions = usePrerequisites(view, runbook, readiness);
  const rehearsed = row?.plan_only?.next_rehearsal?.runbook ?? row?.main_runbook ?? runbook;
  const rehearse = (): void => start({ runbook: rehearsed, mode: 'rehearsal' });
  const reload = (): void => {
    query.reload();
    readiness.query.reload();
  };
  useFixOnArrival(route, view !== null && report !== null, actions);
  const overview = { system, runbooks, row, view, readiness, actions };
  const checks = { readiness, runbook, runbooks, params, onParams, onRunbook: setRunbook };
  const heads: Record<SystemTab, ReactNode> = {
    overview: <OverviewHead {...overview} onRehearse={rehearse} onTab={setTab} />,
    comparison: view && <ComparisonHead view={view} onRehearse={rehearse} />,
    runbooks: (
      <PageHead title={name} detail={SYSTEM.runbooks(files)}>
        <Button to={{ screen: 'add-system', runbooks: [] }}>{SYSTEM.addRunbook}</Button>
      </PageHead>
    ),
    history: <PageHead title={name} detail={SYSTEM.history} />,
    settings: <PageHead title={name} detail={view?.fixed ?? SYSTEM.settings} />,
  };
  const bodies: Record<SystemTab, ReactNode> = {
    overview: view && (
      <SystemOverview view={view} checks={checks} actions={actions} isAssessed={row !== undefined} onChanged={reload} />
    ),
    comparison: view && <ComparisonTab view={view} onChanged={reload} />,
    runbooks: <RunbooksTab rows={files} id={runbook} onSelect={setRunbook} />,
    history: view && <HistoryTab view={view} runbooks={runbooks} />,
    settings: view && <SettingsTab view={view} systems={home.systems} fix={wanted.fix} onChanged={reload} />,
  };
  const calls = [query, readiness.query, readiness.start, actions.refresh, actions.check];
  return (
    <Page className="systempage">
      <Breadcrumbs current={name} />
      {heads[tab]}
      <SystemTabs tabs={tabs} current={tab} onSelect={setTab} />
      <ErrorMessage error={calls.find(({ error }) => error !== null)?.error ?? null} />
      <SystemTasks system={system} runbooks={runbooks} />
      {bodies[tab]}
    </Page>
  );
}

function SystemTasks({ system, runbooks }: { system: string; runbooks: readonly RunbookRow[] }) {
  const own = useTasks().filter(({ kind, subject }) =>
    kind === 'checks' ? findRunbookRow(runbooks, subject) !== undefined : kind === 'refresh' && subject === system,
  );
  return own.map((task) => <TaskCard key={task.id} task={task} />);
}

function SystemTabs({
  tabs,
  current,
  onSelect,
}: {
  tabs: readonly SystemTab[];
  current: SystemTab;
  onSelect(tab: SystemTab): void;
}) {
  return (
    <nav className="entry-tabs system-tabs" aria-label={SYSTEM.title}>
      {tabs.map((tab) => (
        <button
          key={tab}
          type="button"
          aria-current={tab === current ? 'page' : undefined}
          onClick={() => onSelect(tab)}
        >
          {SYSTEM.tabs[tab]}
        </button>
      ))}
    </nav>
  );
}

/** The History tab of a system: its restore tests, and its rehearsals and recoveries. */
function HistoryTab({ view, runbooks }: { view: SystemView; runbooks: readonly RunbookRow[] }) {
  const list = useQuery('run.list', {});
  useReloadOnHomeChange(list);
  const bundle = useBundleExport();
  const runs = list.result?.runs.filter(({ runbook }) => findRunbookRow(runbooks, runbook.id) !== undefined);
  return (
    <>
      <BackupNights backups={view.backups} allowed_s={view.row.rpo_s} />
      <ErrorMessage error={list.error ?? bundle.error} />
      <SavedNotice path={bundle.done?.path ?? null} />
      {runs?.length === 0 && <p className="s13 t2">{SYSTEM.noRuns}</p>}
      <RunsTable texts={SYSTEM.runs} runs={runs ?? []} shown={10} onExport={(run) => void bundle.write(run)} />
    </>
  );
}

/** Finds the row of a runbook or of one of its parts. An invalid file can have the id of a valid one. */
function findRunbookRow(all: readonly RunbookRow[], id: string): RunbookRow | undefined {
  const matching = all.filter((row) => [row, ...(row.parts ?? [])].some((one) => one.id === id));
  return matching.find(({ error }) => error === null) ?? matching[0] ?? all.find(({ system }) => system === id);
}

/** Returns the files of the owner's system, its usable runbooks, and the one of those to show. */
function selectRunbooks(all: readonly RunbookRow[], owner: RunbookRow, wanted: string) {
  // A system that was made from a template can have the name of that example.
  const files = all.filter(
    ({ system, example }) => system === owner.system && (owner.example === true || example !== true),
  );
  const runbooks = files
    .filter(({ error }) => error === null)
    .flatMap((row) => [
      row,
      ...(row.parts ?? []).filter(({ id }) => id === wanted).map((part) => ({ ...row, ...part })),
    ]);
  const shown = runbooks.find(({ id }) => id === wanted) ?? runbooks[0];
  return { files, runbooks, runbook: shown?.id ?? wanted };
}
