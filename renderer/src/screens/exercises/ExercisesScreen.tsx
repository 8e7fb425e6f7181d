/** The Exercises screen: tabletop planning, the exercise schedule, runbooks to practise and past results. */
import { use } from 'react';
import { HomeContext } from '../../app/home-context.ts';
import { LoadingPage, Page, PageHead } from '../../app/Page.tsx';
import { Table } from '../../components/Table.tsx';
import { type ExerciseEntry, sortByDueDate } from '../../../../electron/contract/exercises.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Button } from '../../components/Buttons.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { useNow } from '../../use-now.ts';
import { formatShortDay, systemName } from '../../wording.ts';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { movesDueDate } from '../../../../electron/contract/tabletop/result.ts';
import { Card } from '../../components/Card.tsx';
import { OUTCOME_LABELS } from '../reports/texts.ts';
import { DEMO_ID } from '../../../../electron/contract/demo.ts';
import { startDemo, startPractice } from '../home/first-steps.ts';
import { Calendar, OverdueNotice } from './Calendar.tsx';
import { Results } from './Results.tsx';
import { EXERCISES, RESULTS, TABLETOPS, PRACTISE } from './texts.ts';
import { TabletopPlanner } from './plan/TabletopPlanner.tsx';
import type { ScreenProps } from '../../app/route.ts';
import './exercises.css';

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
  const dated = sortByDueDate(result.drills, result.ceremonies);
  const schedule = [...dated, ...result.after_events];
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
          <OverdueNotice entries={dated} systems={company.result.systems} />
        </TabletopPlanner>
      )}
      <ErrorMessage error={fault} />
      {tabletops.length > 0 && <EarlierTabletops results={tabletops} now={now} />}
      {schedule.length > 0 && <Calendar rows={schedule} now={now} />}
      <Practise />
      <Results results={result.results.filter(({ mode }) => mode !== 'live')} now={now} />
      {result.drills.length === 0 && <p className="s13 t3 gap-top">{EXERCISES.howToPlan}</p>}
    </Page>
  );
}

/** Lists past tabletop exercises with their results and open action items. */
function EarlierTabletops({ results, now }: { results: readonly ExerciseEntry[]; now: number }) {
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
