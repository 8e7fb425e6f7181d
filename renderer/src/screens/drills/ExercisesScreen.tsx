/** The Exercises screen: tabletop planning, the exercise schedule, runbooks to practise and past results. */
import { use } from 'react';
import { HomeContext } from '../../app/home-context.ts';
import { LoadingPage, Page, PageHead } from '../../app/Page.tsx';
import { Table } from '../../components/Table.tsx';
import type { TriggeredExercise, ScheduledExercise, DrillResult } from '../../../../electron/contract/drill.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Button } from '../../components/Buttons.tsx';
import { Notice, StatusWord } from '../../components/StatusLabels.tsx';
import { useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { useNow } from '../../use-now.ts';
import { formatShortDay, formatEvery, systemName } from '../../wording.ts';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { movesDueDate } from '../../../../electron/contract/tabletop/result.ts';
import { Card } from '../../components/Card.tsx';
import { OUTCOME_LABELS } from '../reports/texts.ts';
import { DEMO_ID } from '../../../../electron/contract/demo.ts';
import { startDemo, startPractice } from '../home/first-steps.ts';
import { Results } from './Results.tsx';
import { CALENDAR, EXERCISES, EXERCISE_KINDS, dueState, inDays, RESULTS, TABLETOPS, PRACTISE } from './texts.ts';
import { TabletopPlanner } from './plan/TabletopPlanner.tsx';
import type { ScreenProps } from '../../app/route.ts';
import './drills.css';

type Exercise = ScheduledExercise | TriggeredExercise;

/** Returns a handler that opens the start form for a scheduled exercise, or the Keys screen for a key check. */
function useBegin(): (drill: Exercise) => void {
  const { go, start } = useNavigation();
  return ({ runbook, kind }) => {
    const { mode } = EXERCISE_KINDS[kind];
    if (mode === null) go({ screen: 'escrow', id: null });
    else start({ runbook, mode });
  };
}

function ExerciseDescription({ drill }: { drill: Exercise }) {
  const { objective = null, scope = null, duration_s = null, success = [] }: Partial<ScheduledExercise> = drill;
  const kind = drill.rehearsal_emulates === undefined ? EXERCISE_KINDS[drill.kind].word : CALENDAR.realExercise;
  const parts = [
    objective === null ? null : CALENDAR.goal(objective),
    scope === null ? null : CALENDAR.scope(scope),
  ].flatMap((text) => (text === null ? [] : [text]));
  return (
    <>
      <div className="med">{drill.title}</div>
      <div className="sub wrap t2">{CALENDAR.drill(kind, drill.runbook_title, duration_s)}</div>
      {drill.rehearsal_emulates !== undefined && (
        <span className="emulation s12">{CALENDAR.emulation(drill.rehearsal_emulates)}</span>
      )}
      {parts.map((text) => (
        <div key={text} className="sub wrap t2">
          {text}
        </div>
      ))}
      {success.length > 0 && (
        <>
          <div className="sub t2">{CALENDAR.passesWhen}</div>
          <ul className="success s12 t2">
            {success.map((text) => (
              <li key={text}>{text}</li>
            ))}
          </ul>
        </>
      )}
    </>
  );
}

function Calendar({ drills, now }: { drills: readonly Exercise[]; now: number }) {
  const begin = useBegin();
  return (
    <section className="card scroll-x" aria-label={CALENDAR.title}>
      <Table className="drills" columns={CALENDAR.columns}>
        {drills.map((drill) => (
          <tr key={`${drill.runbook} ${drill.title} ${'after' in drill}`}>
            <td className="nw">
              <StatusWord state={dueState(drill, now)} />
            </td>
            {'after' in drill ? (
              <td>{CALENDAR.afterEvent(drill.after)}</td>
            ) : (
              <td className="nw tn">
                {formatShortDay(drill.at, now)}
                <div className="sub">
                  {drill.overdue_days > 0
                    ? formatEvery(drill.every)
                    : `${inDays(drill.at, now)}, ${formatEvery(drill.every)}`}
                </div>
              </td>
            )}
            <td>
              <ExerciseDescription drill={drill} />
            </td>
            <td className="nw tn">
              {drill.last === null ? <span className="t3">{CALENDAR.never}</span> : formatShortDay(drill.last, now)}
            </td>
            <td className="num">
              <Button label={CALENDAR.startNamed(drill)} onPress={() => begin(drill)}>
                {CALENDAR.start(drill)}
              </Button>
            </td>
          </tr>
        ))}
      </Table>
    </section>
  );
}

/** Lists overdue exercises of the user's own systems. Exercises of the examples are never reported as overdue. */
function LateExercises({
  drills,
  systems,
}: {
  drills: readonly ScheduledExercise[];
  systems: readonly { id: string }[];
}) {
  const begin = useBegin();
  const late = drills.filter(({ overdue_days, system }) => overdue_days > 0 && systems.some(({ id }) => id === system));
  const [first] = late;
  if (first === undefined) return null;
  return (
    <Notice tone="red">
      <div className="row">
        <span className="grow">{EXERCISES.late(late.length, first.title)}</span>
        <Button onPress={() => begin(first)}>{EXERCISES.start(first)}</Button>
      </div>
    </Notice>
  );
}

export function ExercisesScreen({ route }: ScreenProps<'drills'>) {
  const { result, error, reload } = useQuery('drill.calendar', {});
  const list = useQuery('scenario.list', {});
  const company = useQuery('scenario.company', {});
  const now = useNow();
  useReloadOnHomeChange({ reload });
  const fault = error ?? list.error ?? company.error;
  const isPlannerLoaded = (list.result ?? list.error) !== null && (company.result ?? company.error) !== null;
  if (result === null || !isPlannerLoaded) return <LoadingPage texts={EXERCISES} error={fault} />;
  const tabletops = result.results.filter(({ tabletop }) => tabletop !== undefined);
  const schedule = [...result.drills, ...result.after_events];
  const reloadPlanner = (): void => {
    list.reload();
    company.reload();
  };
  return (
    <Page className="drillpage">
      {list.result === null || company.result === null ? (
        <PageHead title={EXERCISES.title} />
      ) : (
        <TabletopPlanner
          scenarios={list.result.scenarios}
          company={company.result}
          runbook={route.tabletop}
          now={now}
          onChanged={reloadPlanner}
        >
          <LateExercises drills={result.drills} systems={company.result.systems} />
        </TabletopPlanner>
      )}
      <ErrorMessage error={fault} />
      {tabletops.length > 0 && <EarlierTabletops results={tabletops} now={now} />}
      {schedule.length > 0 && <Calendar drills={schedule} now={now} />}
      <Practise />
      <Results results={result.results.filter(({ mode }) => mode !== 'live')} now={now} />
      {result.drills.length === 0 && <p className="s13 t3 gap-top">{EXERCISES.howToPlan}</p>}
    </Page>
  );
}

/** Lists past tabletop exercises with their results and open action items. */
function EarlierTabletops({ results, now }: { results: readonly DrillResult[]; now: number }) {
  const plan = useQuery('finding.plan', {});
  useReloadOnHomeChange(plan);
  return (
    <Card className="scroll-x" title={TABLETOPS.title}>
      <Table className="tabletops" columns={TABLETOPS.columns}>
        {results.map(({ run, at, tabletop }) => {
          if (run === null || tabletop === undefined) return null;
          const items = plan.result?.findings.filter((item) => item.run === run);
          return (
            <tr key={run}>
              <td className="nw tn">{formatShortDay(at, now)}</td>
              <td>{tabletop.title}</td>
              <td>
                <StatusWord state={OUTCOME_LABELS[tabletop.outcome]} />
                <div className="sub wrap">{TABLETOPS.why(tabletop.summary, movesDueDate(tabletop.outcome))}</div>
              </td>
              <td className="nw">
                {items !== undefined && TABLETOPS.toDo(items.filter(({ closed }) => !closed).length, items.length)}
              </td>
              <td className="num">
                <Button look="quiet" label={RESULTS.reportOf(tabletop.title)} to={{ screen: 'report', run }}>
                  {RESULTS.report}
                </Button>
              </td>
            </tr>
          );
        })}
      </Table>
    </Card>
  );
}

/** Lists what can be practised outside the schedule: the user's runbooks and the demo. */
function Practise() {
  const demo = use(HomeContext)?.demo;
  const navigation = useNavigation();
  const own = (useQuery('runbook.list', {}).result?.runbooks ?? []).filter(
    ({ id, error, example }) => error === null && example !== true && id !== DEMO_ID,
  );
  return (
    <Card title={PRACTISE.title}>
      <ul className="body practise">
        {own.map(({ id, title, system }) => (
          <li key={id}>
            <span className="grow">
              <b className="med">{systemName(system)}</b> <span className="t2">{title}</span>
            </span>
            <Button
              label={PRACTISE.rehearseNamed(title)}
              onPress={() => navigation.start({ runbook: id, mode: 'rehearsal' })}
            >
              {PRACTISE.rehearse}
            </Button>
            <Button
              label={PRACTISE.talkNamed(title)}
              onPress={() => navigation.start({ runbook: id, mode: 'tabletop' })}
            >
              {PRACTISE.talk}
            </Button>
          </li>
        ))}
        <li>
          <span className="grow">
            <b className="med">{PRACTISE.demo}</b> <span className="t2">{PRACTISE.aboutDemo}</span>
          </span>
          <Button onPress={() => startDemo(navigation, demo)}>{PRACTISE.startDemo}</Button>
          <Button onPress={() => startPractice(navigation)}>{PRACTISE.startPractice}</Button>
        </li>
      </ul>
    </Card>
  );
}
