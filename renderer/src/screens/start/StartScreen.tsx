/** The start screen. The user selects the systems, unless that is already clear, and then fills in a single form. */
import { useState, useEffect, useRef } from 'react';
import { DEMO_ID, DEMO_MISTAKE } from '../../../../electron/contract/demo.ts';
import type { HomeView } from '../../../../electron/contract/home.ts';
import type { IncidentOutlook } from '../../../../electron/contract/incident-start.ts';
import type { RunbookRow } from '../../../../electron/contract/methods.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Page, PageHead, LoadingPage } from '../../app/Page.tsx';
import type { ScreenProps } from '../../app/route.ts';
import { Button } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { useQuery } from '../../engine-context.ts';
import { useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { useDemoStart } from '../demo/use-demo-start.ts';
import { inheritTargets } from './plan-systems.ts';
import { findRecoveryPair, withPairsMerged } from './recovery-pair.ts';
import { RecoveryForm } from './RecoveryForm.tsx';
import { EMPTY_START_DRAFT, type StartDraft } from './start-draft.ts';
import { selectPreset, type StartPreset } from './start-preset.ts';
import { SystemPicker } from './SystemPicker.tsx';
import { MODES, PICKER, START, DEMO } from './texts.ts';
import './start.css';

const OTHER_MODE = { live: 'rehearsal', rehearsal: 'live' } as const;

type StartProps = ScreenProps<'start'> & { preset?: StartPreset | undefined };

export function StartScreen({ route, home, preset }: StartProps) {
  return route.runbook === DEMO_ID && route.mode === 'rehearsal' ? (
    <DemoStart />
  ) : (
    <Loader route={route} home={home} preset={preset} />
  );
}

function Loader({ route, home, preset }: StartProps) {
  const books = useQuery('runbook.list', {});
  const catalog = useQuery('incident.prepare', { systems: [], mode: 'live' });
  const error = books.error ?? catalog.error;
  return (
    <Page className="startpage">
      {books.result === null || catalog.result === null || home === null ? (
        <PageHead title={MODES[route.mode].title} />
      ) : (
        <Start route={route} home={home} preset={preset} rows={books.result.runbooks} catalog={catalog.result} />
      )}
      <ErrorMessage error={error} />
    </Page>
  );
}

interface LoadedProps extends StartProps {
  home: HomeView;
  rows: readonly RunbookRow[];
  catalog: IncidentOutlook;
}

/** A host with signs of ransomware is recovered as a whole, even if the user came from one of its systems. */
function preselect({ route: { runbook, mode }, home, catalog }: LoadedProps): string[] {
  // The alarm outlasts a recovery, and a system that has just been recovered must not be restored again by default.
  const handled = (home.incidents ?? [])
    .filter((incident) => incident.mode === 'live')
    .flatMap(({ members }) => members.filter(({ state }) => state === 'recovered').map(({ system }) => system));
  const alarmed = home.systems.filter(
    ({ system, verdict }) => catalog.alarmed.includes(system) && verdict !== 'down' && !handled.includes(system),
  );
  const isAlarm = mode === 'live' && (runbook === null || alarmed.some(({ runbooks }) => runbooks.includes(runbook)));
  const others = isAlarm ? alarmed.filter(({ runbooks }) => runbook === null || !runbooks.includes(runbook)) : [];
  return [...(runbook === null ? [] : [runbook]), ...others.map(({ main_runbook }) => main_runbook)];
}

/** With one system and one way to recover it, there is nothing to select. */
function selectOnlySystem({ home, rows }: LoadedProps): string[] {
  const own = rows.filter(({ example, id }) => example !== true && id !== DEMO_ID);
  const [only, ...others] = withPairsMerged(own, PICKER.pairTitle);
  if (only?.error !== null || others.length > 0) return [];
  const members = (home.incidents ?? []).flatMap((incident) => incident.members);
  const isHandled = members.some(
    ({ system, state }) => system === only.system && ['open', 'recovered'].includes(state),
  );
  return isHandled ? [] : [only.id];
}

function Start(props: LoadedProps) {
  const { route, home, rows, catalog, preset } = props;
  const { go, start } = useNavigation();
  const [selected, setSelected] = useState(() => {
    const known = preset === undefined ? preselect(props) : selectPreset(preset, catalog);
    return known.length > 0 ? known : selectOnlySystem(props);
  });
  const [isPicking, setPicking] = useState(selected.length === 0);
  const [mode, setMode] = useState(route.mode);
  const [draft, setDraft] = useState<StartDraft>(() => ({
    ...EMPTY_START_DRAFT,
    ...inheritTargets(home.incidents ?? []),
  }));
  const change = (part: Partial<StartDraft>): void => setDraft((old) => ({ ...old, ...part }));
  const cancel = (): void => (isPicking && selected.length > 0 ? setPicking(false) : go(route.from));
  useShortcuts([{ key: 'Escape', label: START.cancel, run: cancel }]);
  const cancelButton = (
    <Button look="quiet" letter="Esc" onPress={cancel}>
      {START.cancel}
    </Button>
  );
  const choose = (ids: string[]): void => {
    if (ids.includes(DEMO_ID)) return start({ runbook: DEMO_ID, mode: 'rehearsal' });
    setSelected(ids);
    setPicking(false);
    const { outage, what, isAttack, locations, addresses, servers } = draft;
    setDraft({ ...EMPTY_START_DRAFT, outage, what, isAttack, locations, addresses, servers });
  };
  if (isPicking) {
    const isLive = mode === 'live';
    return (
      <SystemPicker
        mode={mode}
        rows={isLive ? withPairsMerged(rows, PICKER.pairTitle) : rows}
        initial={selected.map((id) => (isLive ? findRecoveryPair(rows, id)?.new : undefined) ?? id)}
        onChoose={choose}
      >
        {cancelButton}
      </SystemPicker>
    );
  }
  const changeButton = <Button onPress={() => setPicking(true)}>{MODES[mode].change}</Button>;
  const switchMode = (): void => {
    setMode(OTHER_MODE[mode]);
    // An exercise covers as much as it can.
    setSelected(selected.map((id) => findRecoveryPair(rows, id)?.new ?? id));
    change({ confirmed: false, fetchOnTarget: false, outage: draft.outage ?? '' });
  };
  return (
    <RecoveryForm
      key={mode}
      selected={selected}
      mode={mode}
      rows={rows}
      catalog={catalog}
      home={home}
      preset={preset}
      draft={draft}
      onChange={change}
    >
      <Button look="quiet" onPress={switchMode}>
        {MODES[OTHER_MODE[mode]].instead}
      </Button>
      {changeButton}
    </RecoveryForm>
  );
}

/** Starts the demo at once, and is shown while its sample data is created. */
function DemoStart() {
  const start = useDemoStart(DEMO_ID, DEMO_MISTAKE);
  const isStarted = useRef(false);
  useEffect(() => {
    if (!isStarted.current) void start.run();
    isStarted.current = true;
  });
  return <LoadingPage texts={DEMO} error={start.error} />;
}
