/** The start screen. The user selects a runbook and then fills in a single form. */
import { useEffect, useEffectEvent, useRef, useState } from 'react';
import { FIRST_DRILL_ID, FIRST_DRILL_MISTAKE } from '../../../../electron/contract/drill.ts';
import type { Mode } from '../../../../electron/contract/vocabulary.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import type { ScreenProps } from '../../app/route.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { useQuery, useCall } from '../../engine-context.ts';
import { useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { findIncidentMembership } from './IncidentFields.tsx';
import { RunbookPicker } from './RunbookPicker.tsx';
import { EMPTY_START_DRAFT, type StartDraft } from './start-draft.ts';
import { StartForm } from './StartForm.tsx';
import { StartQuestion, useAnswerFocus } from './StartQuestion.tsx';
import { MODES, START, FIRST_DRILL } from './texts.ts';
import './start.css';
import { Notice } from '../../components/StatusLabels.tsx';

/** Tabletop exercises are started from the Exercises screen, so they are not offered here. */
const OTHER_MODE = { live: 'rehearsal', rehearsal: 'live' } as const;

export function StartScreen({ route }: ScreenProps<'start'>) {
  return route.runbook === FIRST_DRILL_ID && route.mode === 'rehearsal' ? (
    <FirstDrillStart />
  ) : (
    <Questions route={route} />
  );
}

function Questions({ route }: Pick<ScreenProps<'start'>, 'route'>) {
  const { go, start } = useNavigation();
  const books = useQuery('runbook.list', {});
  const incidents = useQuery('incident.list', {});
  const [runbook, setRunbook] = useState(route.runbook);
  const [mode, setMode] = useState(route.mode);
  const [draft, setDraft] = useState(EMPTY_START_DRAFT);
  const change = (part: Partial<StartDraft>): void => setDraft((old) => ({ ...old, ...part }));
  useShortcuts([{ key: 'Escape', label: START.cancel, run: () => go(route.from) }]);

  const listed = books.result?.runbooks.find(({ id, error }) => id === runbook && error === null);
  // An incident can reference a runbook part, which `runbook.list` omits.
  const unlisted = useQuery(
    'runbook.get',
    runbook !== null && books.result !== null && listed === undefined ? { id: runbook } : null,
  );
  const row = listed ?? unlisted.result?.runbook.front;
  const isLoaded = books.result !== null && (incidents.result ?? incidents.error) !== null;

  const choose = (id: string): void => {
    if (id === FIRST_DRILL_ID && mode !== 'tabletop') return start({ runbook: id, mode: 'rehearsal' });
    setRunbook(id);
    setDraft({ ...EMPTY_START_DRAFT, outage: draft.outage, what: draft.what });
  };
  const switchMode = (other: Mode): void => {
    setMode(other);
    change({ confirmed: false, outage: draft.outage ?? '' });
  };
  const head = (title: string) => (
    <PageHead title={title} detail={MODES[mode].detail}>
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
          {isLoaded && <WhichRunbook mode={mode} rows={books.result?.runbooks ?? []} onChoose={choose} />}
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

/**
 * Starts the demo without prompts. It shows a progress message, because creating the sample service takes a few
 * seconds.
 */
function FirstDrillStart() {
  const { go } = useNavigation();
  const [run, setRun] = useState<string | null>(null);
  const start = useCall(
    'run.start',
    { id: FIRST_DRILL_ID, mode: 'rehearsal', params: FIRST_DRILL_MISTAKE },
    (started) => setRun(started.run),
  );
  const wasAsked = useRef(false);
  const startOnce = useEffectEvent(() => {
    if (!wasAsked.current) void start.run();
    wasAsked.current = true;
  });
  useEffect(() => startOnce(), []);
  // Navigate from an effect, so that a user who has already left this page is not redirected.
  useEffect(() => {
    if (run !== null) go({ screen: 'run', run });
  }, [go, run]);
  return (
    <Page>
      <PageHead title={start.error === null ? FIRST_DRILL.title : FIRST_DRILL.failed} detail={FIRST_DRILL.detail}>
        {start.error !== null && <PrimaryButton id="first drill again" label={FIRST_DRILL.again} onPress={start.run} />}
      </PageHead>
      <ErrorMessage error={start.error} />
      <div role="status">{start.error === null && <Notice tone="blue">{FIRST_DRILL.preparing}</Notice>}</div>
    </Page>
  );
}
