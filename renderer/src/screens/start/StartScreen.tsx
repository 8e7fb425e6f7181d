/** The start screen. The user selects a runbook and then fills in a single form. */
import { useState } from 'react';
import { DEMO_ID } from '../../../../electron/contract/demo.ts';
import type { Mode } from '../../../../electron/contract/vocabulary.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import type { ScreenProps } from '../../app/route.ts';
import { Button } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { useQuery } from '../../engine-context.ts';
import { useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { DemoStart } from './DemoStart.tsx';
import { findIncidentMembership } from './IncidentFields.tsx';
import { RunbookPicker } from './RunbookPicker.tsx';
import { EMPTY_START_DRAFT, type StartDraft } from './start-draft.ts';
import { StartForm } from './StartForm.tsx';
import { StartQuestion, useAnswerFocus } from './StartQuestion.tsx';
import { MODES, START } from './texts.ts';
import { findRecoveryPair, withPairsMerged } from './rebuild/recovery-pair.ts';
import { SERVER } from './rebuild/texts.ts';
import './start.css';

/** Tabletop exercises are started from the Exercises screen, so they are not offered here. */
const OTHER_MODE = { live: 'rehearsal', rehearsal: 'live' } as const;

export function StartScreen({ route, home }: ScreenProps<'start'>) {
  return route.runbook === DEMO_ID && route.mode === 'rehearsal' ? (
    <DemoStart from={route.from} />
  ) : (
    <Questions route={route} home={home} />
  );
}

function Questions({ route, home }: Pick<ScreenProps<'start'>, 'route' | 'home'>) {
  const { go, start } = useNavigation();
  const books = useQuery('runbook.list', {});
  const incidents = useQuery('incident.list', {});
  const [runbook, setRunbook] = useState(route.runbook);
  const [mode, setMode] = useState(route.mode);
  const [hasSwitched, setSwitched] = useState(false);
  const [draft, setDraft] = useState(EMPTY_START_DRAFT);
  const change = (part: Partial<StartDraft>): void => setDraft((old) => ({ ...old, ...part }));
  useShortcuts([{ key: 'Escape', label: START.cancel, run: () => go(route.from) }]);

  const listed = books.result?.runbooks.find(({ id, error }) => id === runbook && error === null);
  // An incident can reference a partial runbook, which `runbook.list` omits.
  const unlisted = useQuery(
    'runbook.get',
    runbook !== null && books.result !== null && listed === undefined ? { id: runbook } : null,
  );
  const row = listed ?? unlisted.result?.runbook.front;
  const isLoaded = books.result !== null && (incidents.result ?? incidents.error) !== null;

  const choose = (id: string): void => {
    if (id === DEMO_ID && mode !== 'tabletop') return start({ runbook: id, mode: 'rehearsal' });
    setRunbook(id);
    setSwitched(false);
    setDraft({ ...EMPTY_START_DRAFT, outage: draft.outage, what: draft.what });
  };
  const rows = books.result?.runbooks ?? [];
  const pair = mode === 'live' && runbook !== null ? findRecoveryPair(rows, runbook) : null;
  const switchMode = (other: Mode): void => {
    setMode(other);
    // An exercise covers as much as it can.
    if (pair !== null) setRunbook(pair.new);
    change({ confirmed: false, outage: draft.outage ?? '' });
  };
  const switchServer = (id: string): void => {
    setRunbook(id);
    setSwitched(true);
    change({ confirmed: false, notReady: '' });
  };
  const systems = [...(home?.systems ?? []), ...(home?.examples.systems ?? [])];
  const own = systems.find(({ system }) => system === row?.system);
  const site = own?.source === 'kubernetes' ? 'cluster' : 'server';
  const head = (title: string, outlook = '') => (
    <PageHead title={title} detail={`${outlook} ${MODES[mode].detail}`.trim()}>
      <Button look="quiet" letter="Esc" to={route.from}>
        {START.cancel}
      </Button>
    </PageHead>
  );
  return (
    <Page className="startpage">
      {isLoaded && row !== undefined ? (
        <StartForm
          key={`${row.id} ${mode}`}
          {...{ row, mode, draft, head }}
          servers={pair === null ? null : { pair, hasSwitched, site, onChoose: switchServer }}
          recoveryTime={own?.recovery_time ?? null}
          offered={findIncidentMembership(incidents.result?.incidents ?? [], runbook, mode)}
          onChange={change}
          onOtherRunbook={() => setRunbook(null)}
        >
          {mode !== 'tabletop' && (
            <Button look="quiet" onPress={() => switchMode(OTHER_MODE[mode])}>
              {MODES[OTHER_MODE[mode]].instead}
            </Button>
          )}
        </StartForm>
      ) : (
        <>
          {head(MODES[mode].title)}
          {isLoaded && (
            <WhichRunbook
              mode={mode}
              rows={mode === 'live' ? withPairsMerged(rows, SERVER.pairTitle) : rows}
              onChoose={choose}
            />
          )}
        </>
      )}
      <ErrorMessage error={books.error ?? unlisted.error ?? incidents.error} />
    </Page>
  );
}

function WhichRunbook({ mode, ...picker }: { mode: Mode } & Parameters<typeof RunbookPicker>[0]) {
  return (
    <div ref={useAnswerFocus()} className="card start-questions">
      <StartQuestion title={MODES[mode].what}>
        <RunbookPicker {...picker} />
      </StartQuestion>
    </div>
  );
}
