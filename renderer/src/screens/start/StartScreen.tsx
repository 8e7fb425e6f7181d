/** Start a run, one question at a time: what is down, since when, and who are you. */
import { useEffect, useEffectEvent, useRef, useState } from 'react';
import { FIRST_DRILL_ID } from '../../../../electron/contract/drill.ts';
import { Mode } from '../../../../electron/contract/vocabulary.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import type { ScreenProps } from '../../app/route.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { useQuery, useCall } from '../../engine-context.ts';
import { useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { useNow } from '../../use-now.ts';
import { parseMillis } from '../../wording.ts';
import { findIncidentMembership } from './IncidentFields.tsx';
import { OutageField } from './OutageField.tsx';
import { RunbookPicker } from './RunbookPicker.tsx';
import { EMPTY_START_DRAFT, type StartDraft } from './start-draft.ts';
import { StartForm } from './StartForm.tsx';
import { AnswerFields, StartQuestion } from './StartQuestion.tsx';
import { MISSING, MODES, OUTAGE, START, FIRST_DRILL } from './texts.ts';
import './start.css';
import { Notice } from '../../components/StatusLabels.tsx';

export function StartScreen({ route }: ScreenProps<'start'>) {
  return route.runbook === FIRST_DRILL_ID && route.mode === 'rehearsal' ? (
    <FirstDrillStart />
  ) : (
    <Questions route={route} />
  );
}

function Questions({ route }: Pick<ScreenProps<'start'>, 'route'>) {
  const { go, start } = useNavigation();
  const now = useNow();
  const books = useQuery('runbook.list', {});
  const incidents = useQuery('incident.list', {});
  const [runbook, setRunbook] = useState(route.runbook);
  const [mode, setMode] = useState(route.mode);
  const [draft, setDraft] = useState(EMPTY_START_DRAFT);
  const [isEditingTime, setEditingTime] = useState(false);
  const change = (part: Partial<StartDraft>): void => setDraft((old) => ({ ...old, ...part }));
  useShortcuts([{ key: 'Escape', label: START.cancel, run: () => go(route.from) }]);

  const listed = books.result?.runbooks.find(({ id, error }) => id === runbook && error === null);
  // An incident can name a part of a runbook, which lists do not show.
  const unlisted = useQuery(
    'runbook.get',
    runbook !== null && books.result !== null && listed === undefined ? { id: runbook } : null,
  );
  const row = listed ?? unlisted.result?.runbook.front;
  const offered = findIncidentMembership(incidents.result?.incidents ?? [], runbook, mode);
  const isOfIncident = offered !== null && draft.joins;
  const outage = isOfIncident ? offered.incident.outage_at : draft.outage;
  const hasTime = outage !== null && (outage !== '' || mode !== 'live');
  const open = row === undefined ? 'what' : isEditingTime || !hasTime ? 'when' : 'who';

  const choose = (id: string): void => {
    if (id === FIRST_DRILL_ID && mode !== 'tabletop') return start({ runbook: id, mode: 'rehearsal' });
    setRunbook(id);
    setEditingTime(false);
    setDraft({ ...EMPTY_START_DRAFT, outage: draft.outage });
  };
  const switchMode = (other: Mode): void => {
    setMode(other);
    setEditingTime(false);
    change({ confirmed: false, outage: draft.outage ?? '' });
  };
  const otherModes = Mode.options
    .filter((other) => other !== mode)
    .map((other) => (
      <Button key={other} look="quiet" onPress={() => switchMode(other)}>
        {MODES[other].instead}
      </Button>
    ));
  return (
    <Page className="startpage">
      <PageHead
        title={START.title(mode, row, open === 'who' ? parseMillis(outage) : null, now)}
        detail={MODES[mode].detail}
      >
        <Button look="quiet" letter="Esc" to={route.from}>
          {START.cancel}
        </Button>
      </PageHead>
      <ErrorMessage error={books.error ?? unlisted.error ?? incidents.error} />
      {books.result !== null && (incidents.result ?? incidents.error) !== null && (
        <ol className="card start-questions">
          <StartQuestion
            number={1}
            title={MODES[mode].what}
            isOpen={open === 'what'}
            answer={row === undefined ? null : START.runbook(row)}
            onChange={() => setRunbook(null)}
          >
            <AnswerFields>
              <RunbookPicker rows={books.result.runbooks} onChoose={choose} />
            </AnswerFields>
          </StartQuestion>
          <StartQuestion
            number={2}
            title={START.when}
            isOpen={open === 'when'}
            answer={open === 'who' ? OUTAGE.answer(parseMillis(outage), now) : null}
            {...(isOfIncident ? {} : { onChange: () => setEditingTime(true) })}
          >
            <AnswerFields>
              <OutageField
                optional={mode !== 'live'}
                value={draft.outage}
                onChange={(time) => {
                  setEditingTime(true);
                  change({ outage: time });
                }}
                onEstimate={() => setEditingTime(false)}
              />
              <p className="t2">{OUTAGE.guess}</p>
              <div className="row wrap">
                <PrimaryButton
                  id="outage time"
                  label={START.next}
                  missing={hasTime ? undefined : MISSING.outage}
                  onPress={() => setEditingTime(false)}
                />
                {otherModes}
              </div>
            </AnswerFields>
          </StartQuestion>
          <StartQuestion number={3} title={START.who} isOpen={open === 'who'}>
            {row !== undefined && (
              <StartForm key={mode} runbook={row.id} mode={mode} offered={offered} draft={draft} onChange={change}>
                {otherModes}
              </StartForm>
            )}
          </StartQuestion>
        </ol>
      )}
    </Page>
  );
}

/** The First drill asks nothing. Making its invented service takes a few seconds, and the page says so. */
function FirstDrillStart() {
  const { go } = useNavigation();
  const [run, setRun] = useState<string | null>(null);
  const start = useCall('run.start', { id: FIRST_DRILL_ID, mode: 'rehearsal', params: {} }, (started) =>
    setRun(started.run),
  );
  const wasAsked = useRef(false);
  const startOnce = useEffectEvent(() => {
    if (!wasAsked.current) void start.run();
    wasAsked.current = true;
  });
  useEffect(() => startOnce(), []);
  // Through state, so that somebody who has left this page meanwhile is not pulled back.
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
