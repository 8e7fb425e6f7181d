/** The home screen, which shows whether each system is recoverable and which systems are down. */
import type { ScreenProps } from '../../app/route.ts';
import { useDeferredValue } from 'react';
import { useNavigation } from '../../app/navigation.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { ActivityLine } from '../prove/ActivityLine.tsx';
import { useDroppedOrPastedBackup, DropZone } from '../prove/DropZone.tsx';
import { OutageBanner } from './OutageBanner.tsx';
import { Systems } from './Systems.tsx';
import './home.css';
import { mostUrgentWork, type HomeView } from '../../../../electron/contract/home.ts';
import { describeLongPause } from '../../../../electron/contract/long-pause.ts';
import { listFirstSteps, nextFirstStep, type FirstStep, startFirstDrill } from './first-steps.ts';
import { HOME, SYSTEMS, FIRST_STEPS, EXAMPLES, OPEN_WORK } from './texts.ts';
import { Glyph } from '../../components/Glyph.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { CheckField } from '../../components/Fields.tsx';
import type { RunSummary } from '../../../../electron/contract/run/summary.ts';
import { Card } from '../../components/Card.tsx';
import { Notice, StatusWord } from '../../components/StatusLabels.tsx';
import { RUN_LABELS } from '../../components/texts.ts';
import { MODE_LABELS, parseMillis } from '../../wording.ts';
import { useNow } from '../../use-now.ts';

function Head({ view, next, offersProof }: { view: HomeView; next: FirstStep | undefined; offersProof: boolean }) {
  const navigation = useNavigation();
  const [run] = view.open_runs;
  const recover = (): void => navigation.start({ runbook: null, mode: 'live' });
  return (
    <PageHead title={view.headline} detail={view.detail}>
      {offersProof && <Button to={{ screen: 'prove' }}>{FIRST_STEPS.prove.action}</Button>}
      {run === undefined && next === undefined ? (
        <PrimaryButton id="start" label={HOME.start} onPress={recover} />
      ) : (
        <Button onPress={recover}>{HOME.start}</Button>
      )}
      {next?.action != null && (
        <PrimaryButton id={`first ${next.id}`} label={next.action.label} onPress={() => next.action?.run(navigation)} />
      )}
      {run !== undefined && (
        <PrimaryButton id={`open ${run.id}`} label={HOME.backToRun} to={{ screen: 'run', run: run.id }} />
      )}
    </PageHead>
  );
}

export function HomeScreen({ home: view }: ScreenProps<'home'>) {
  const below = useDeferredValue(true, false); // Lets the header and its buttons render first.
  const { client } = useEngine();
  const { go } = useNavigation();
  const openDropped = useAction(async (paths: string[]) => {
    const isRunbook = await client.call('prove.is-runbook', { path: paths[0] ?? '' });
    go(isRunbook ? { screen: 'runbooks', add: paths } : { screen: 'prove', at: paths });
  });
  useDroppedOrPastedBackup((paths) => void openDropped.run(paths));
  if (view === null)
    return (
      <Page>
        <PageHead {...HOME.loading} />
      </Page>
    );
  const { systems, incidents = [], examples } = view;
  const steps = listFirstSteps(view);
  const hasAlarm = systems.some(({ ransomware, recoverable }) => ransomware !== undefined || recoverable === 'down');
  const next =
    hasAlarm || incidents.length + view.open_runs.length > 0 ? undefined : nextFirstStep(steps, systems.length > 0);
  const isFirstStart = next !== undefined && view.setup.people.length === 0 && !steps.some(({ isDone }) => isDone);
  const urgent = mostUrgentWork(incidents[0], view.open_runs[0]);
  const outage = urgent !== null && 'incident' in urgent ? urgent.incident : null;
  const otherRuns = view.open_runs.filter(({ incident }) => outage === null || incident?.id !== outage.id);
  const hasStepsLeft = !isFirstStart && outage === null && steps.some(({ isDone }) => !isDone);
  return (
    <Page className="homepage" mode={outage?.mode ?? null}>
      <LongPause view={view} />
      {outage === null ? (
        <Head view={view} next={next} offersProof={steps.some(({ id, isDone }) => id === 'prove' && isDone)} />
      ) : (
        <OutageBanner view={view} outage={outage} />
      )}
      <ErrorMessage error={openDropped.error} />
      {otherRuns.length > 0 && <OpenRuns runs={otherRuns} />}
      {below && <ActivityLine />}
      {isFirstStart && <FirstStart steps={steps} />}
      {systems.length > 0 && <Systems label={SYSTEMS.label} systems={systems} />}
      {!isFirstStart && <DropZone />}
      {hasStepsLeft && <FirstSteps steps={steps} next={next} />}
      {below && examples.names.length > 0 && <Examples examples={examples} />}
    </Page>
  );
}

function LongPause({ view }: { view: HomeView }) {
  const pause = describeLongPause(view, useNow());
  return pause === null ? null : (
    <Notice tone="amber">
      <b className="semi">{pause.headline}</b> {pause.detail} {HOME.afterPause}
    </Notice>
  );
}

/** The home screen on first launch: a drop zone for a backup and two other ways to get started. */
function FirstStart({ steps }: { steps: readonly FirstStep[] }) {
  const navigation = useNavigation();
  return (
    <div className="first-start">
      <DropZone />
      {steps
        .filter(({ id }) => id === 'drill' || id === 'runbook')
        .map(({ id, detail, action }) => (
          <section key={id} className="card">
            <h2 className="s16">{FIRST_STEPS[id].title}</h2>
            <p className="t2">{detail}</p>
            {action !== null && <Button onPress={() => action.run(navigation)}>{action.label}</Button>}
          </section>
        ))}
    </div>
  );
}

/** @param next The step whose button is the page's primary action. */
function FirstSteps({ steps, next }: { steps: readonly FirstStep[]; next: FirstStep | undefined }) {
  const navigation = useNavigation();
  return (
    <ol className="first-steps card" aria-label={FIRST_STEPS.label}>
      {steps.map(({ id, isDone, detail, action }, index) => (
        <li key={id} aria-current={id === next?.id ? 'step' : undefined}>
          {isDone ? <Glyph shape="sensed" tone="green" /> : <span className="ordinal">{index + 1}</span>}
          <span className={isDone ? 't2' : 'semi'}>{FIRST_STEPS[id].title}</span>
          <p className="t2">{detail}</p>
          {!isDone && action !== null && id !== next?.id ? (
            <Button onPress={() => action.run(navigation)}>{action.label}</Button>
          ) : (
            <span className="s12 t3">
              {isDone ? FIRST_STEPS.done : action === null ? FIRST_STEPS.needsRunbook : FIRST_STEPS.next}
            </span>
          )}
        </li>
      ))}
    </ol>
  );
}

/** A collapsed list of the built-in examples, with a toggle that hides them from the rest of the app. */
function Examples({ examples: { hidden, names, systems } }: Pick<HomeView, 'examples'>) {
  const { client } = useEngine();
  const navigation = useNavigation();
  const set = useAction(async (to: boolean) => {
    await client.call('examples.set', { hidden: to });
  });
  return (
    <details className="folded home-examples">
      <summary>{EXAMPLES.summary(names.length, hidden)}</summary>
      <div className="stack">
        <div className="row wrap">
          <p className="t2 grow">{EXAMPLES.introduction(names)}</p>
          <Button to={{ screen: 'runbooks' }}>{EXAMPLES.read}</Button>
          <Button onPress={() => startFirstDrill(navigation)}>{EXAMPLES.drill}</Button>
        </div>
        <CheckField label={EXAMPLES.hide} value={hidden} onChange={(to) => void set.run(to)} />
        <ErrorMessage error={set.error} />
        {systems.length > 0 && <Systems label={EXAMPLES.systems} systems={systems} />}
      </div>
    </details>
  );
}

/** Lists unfinished runs at the top of the home screen. */
function OpenRuns({ runs }: { runs: readonly RunSummary[] }) {
  const now = useNow();
  return (
    <Card className="open-runs" title={OPEN_WORK.runs}>
      <ul className="body">
        {runs.map((run) => {
          const since = parseMillis(run.outage_at);
          return (
            <li key={run.id}>
              <StatusWord state={RUN_LABELS[run.state]} />
              <b className="med">{run.title}</b>
              <span className="t3">{MODE_LABELS[run.mode]}</span>
              <span className="grow" />
              {since !== null && (
                <span className="t2 tn">{OPEN_WORK.runClock((now - since) / 1000, run.rto.target_s)}</span>
              )}
              <Button to={{ screen: 'run', run: run.id }}>
                {run.state === 'interrupted' ? OPEN_WORK.resume : OPEN_WORK.open}
              </Button>
            </li>
          );
        })}
      </ul>
    </Card>
  );
}
