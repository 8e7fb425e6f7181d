/** The home screen, which shows what there is to do, and the verdict for each system. */
import { Suspense } from 'react';
import type { ScreenProps } from '../../app/route.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import { Button, PrimaryButton, ScreenLink } from '../../components/Buttons.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { useDroppedOrPastedBackup } from '../restore-test/DropZone.tsx';
import { describeProgress, mostUrgentWork, type HomeView } from '../../../../electron/contract/home.ts';
import { describeLongPause } from '../../../../electron/contract/long-pause.ts';
import { lazyScreen } from '../../app/lazy-screen.ts';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import type { RunSummary } from '../../../../electron/contract/run/summary.ts';
import { Card } from '../../components/Card.tsx';
import { Notice, StatusWord } from '../../components/StatusLabels.tsx';
import { RUN_LABELS } from '../../components/texts.ts';
import { MODE_LABELS, parseMillis } from '../../wording.ts';
import { useNow } from '../../use-now.ts';
import { WrongClock } from '../../components/WrongClock.tsx';
import { type IncidentView, isDeclaredIncident, isAskedNow } from '../../../../electron/contract/incident-view.ts';
import { formatClock } from '../../../../electron/contract/wording.ts';
import { Glyph } from '../../components/Glyph.tsx';
import { Systems } from './Systems.tsx';
import { NextUse, UseButton } from './Uses.tsx';
import { ExampleSection } from './Examples.tsx';
import { GetStarted } from './GetStarted.tsx';
import { findNextUse, isFirstLaunch } from './first-steps.ts';
import { EXAMPLES, HOME, SYSTEMS, OPEN_WORK } from './texts.ts';
import './home.css';

// Their forms would delay the first screen.
const ToDo = lazyScreen(async () => (await import('./ToDo.tsx')).ToDo);
const SettledFindings = lazyScreen(async () => (await import('./ToDo.tsx')).SettledFindings);
const RecoveryMapCard = lazyScreen(async () => (await import('./RecoveryMapCard.tsx')).RecoveryMapCard);
const PublishedKit = lazyScreen(async () => (await import('../kit/PublishedKit.tsx')).PublishedKitOnRequest);
const NightlyDialog = lazyScreen(async () => (await import('../laptop/NightlyDialog.tsx')).NightlyDialog);

function Head({ view, run }: { view: HomeView; run: RunSummary | undefined }) {
  const navigation = useNavigation();
  const now = useNow();
  const tested = view.last_tested && HOME.tested(view.last_tested.at, now);
  const recover = (): void => navigation.start({ runbook: null, mode: 'live' });
  const label = HOME.recover(
    view.systems.filter(({ suspicion, verdict }) => suspicion !== undefined && verdict !== 'down'),
  );
  const next = findNextUse(view);
  return (
    <>
      <PageHead title={view.headline} detail={view.detail || tested}>
        {next !== 'system' && <UseButton use="system" />}
        {next !== 'plan' && <UseButton use="plan" />}
        <Button to={{ screen: 'prove' }}>{HOME.prove}</Button>
        {run === undefined ? (
          <PrimaryButton id="start" label={label} onPress={recover} />
        ) : (
          <Button onPress={recover}>{label}</Button>
        )}
        {run !== undefined && (
          <PrimaryButton id={`open ${run.id}`} label={HOME.backToRun} to={{ screen: 'run', run: run.id }} />
        )}
      </PageHead>
      {next !== undefined && <NextUse use={next} />}
    </>
  );
}

export function HomeScreen({ route, home: view }: ScreenProps<'home'>) {
  const { client } = useEngine();
  const { go } = useNavigation();
  const openDropped = useAction(async (paths: string[]) => {
    const isRunbook = await client.call('prove.is-runbook', { path: paths[0] ?? '' });
    go(isRunbook ? { screen: 'add-system', runbooks: paths } : { screen: 'prove', at: paths });
  });
  useDroppedOrPastedBackup((paths) => void openDropped.run(paths));
  if (view === null)
    return (
      <Page>
        <PageHead {...HOME.loading} />
      </Page>
    );
  const { systems, incidents = [], open_runs: runs } = view;
  const foot = (
    <>
      {view.examples.systems.length > 0 && <Systems label={EXAMPLES.systems} systems={view.examples.systems} />}
      <Suspense>{route.show === 'nightly' && <NightlyDialog onClose={() => go({ screen: 'home' })} />}</Suspense>
    </>
  );
  if (isFirstLaunch(view))
    return (
      <Page className="homepage welcome">
        <GetStarted view={view}>
          {view.all_findings.length > 0 && (
            <Suspense>
              <ToDo view={view} showsSetup={false} />
            </Suspense>
          )}
          <ErrorMessage error={openDropped.error} />
          <InvalidRunbooks count={view.invalid_runbooks} />
          {runs.length > 0 && <OpenRuns runs={runs} />}
          {route.show === 'examples' && <ExampleSection all={view.examples.all} />}
        </GetStarted>
        {foot}
      </Page>
    );
  const rehearsals = incidents.filter((incident) => !isDeclaredIncident(incident));
  const urgent = mostUrgentWork(incidents.find(isDeclaredIncident), runs[0]);
  const outage = urgent !== null && 'incident' in urgent ? urgent.incident : null;
  const shown = outage === null ? rehearsals : [outage, ...rehearsals];
  const otherRuns = runs.filter(({ incident }) => !shown.some(({ id }) => id === incident?.id));
  return (
    <Page className="homepage" mode={outage?.mode ?? null}>
      <WrongClock warning={view.wrong_clock} />
      <LongPause view={view} />
      {outage === null ? <Head view={view} run={otherRuns[0]} /> : <ServiceStatusBanner view={view} outage={outage} />}
      <ErrorMessage error={openDropped.error} />
      {route.show === 'examples' && <ExampleSection all={view.examples.all} />}
      <NormalNotice lists={view.normal} />
      <MissingPaths paths={view.missing_paths} />
      <InvalidRunbooks count={view.invalid_runbooks} />
      {otherRuns.length > 0 && <OpenRuns runs={otherRuns} />}
      {rehearsals.map((rehearsal) => (
        <RehearsalLine key={rehearsal.id} rehearsal={rehearsal} />
      ))}
      <Suspense>
        {view.nightly_server !== undefined && <PublishedKit status={view.nightly_server} />}
        <ToDo view={view} showsSetup={outage === null && systems.length > 0} />
        {view.map !== undefined && view.map.links.length > 0 && <RecoveryMapCard map={view.map} />}
        {/* If the table came first, the list would push it away from under a click. */}
        {systems.length > 0 && <Systems label={SYSTEMS.label} systems={systems} />}
      </Suspense>
      <div className="row systems-foot">
        <div className="grow">
          <Suspense>
            <SettledFindings view={view} />
          </Suspense>
          {(outage !== null || otherRuns.some(({ mode }) => mode === 'live')) && (
            <p className="s12 t3">{SYSTEMS.objectives}</p>
          )}
        </div>
        <Button look="quiet" to={{ screen: 'home', show: 'examples' }}>
          {EXAMPLES.show}
        </Button>
      </div>
      {foot}
    </Page>
  );
}

/** A runbook with errors belongs to no system, so it would otherwise disappear from this page without a trace. */
function InvalidRunbooks({ count = 0 }: { count: number | undefined }) {
  return count === 0 ? null : (
    <Notice tone="amber">
      {HOME.invalid(count)}{' '}
      <ScreenLink className="link" to={{ screen: 'add-system', runbooks: [] }}>
        {HOME.viewErrors}
      </ScreenLink>
    </Notice>
  );
}

function MissingPaths({ paths = [] }: { paths: HomeView['missing_paths'] }) {
  return paths.length === 0 ? null : (
    <Notice tone="amber">
      {HOME.missing(paths)}{' '}
      <ScreenLink className="link" to={{ screen: 'add-system', runbooks: [] }}>
        {HOME.viewErrors}
      </ScreenLink>
    </Notice>
  );
}

function LongPause({ view }: { view: HomeView }) {
  const pause = describeLongPause(view, useNow());
  return pause === null ? null : (
    <Notice tone="amber">
      <b className="semi">{pause.headline}</b> {pause.detail} {view.nightly_server === undefined && HOME.afterPause}
    </Notice>
  );
}

/** Lists unfinished runs at the top of the home screen. */
function OpenRuns({ runs }: { runs: readonly RunSummary[] }) {
  const now = useNow();
  return (
    <Card className="open-runs" title={OPEN_WORK.runs}>
      <ul className="body">
        {runs.map((run) => {
          const since = run.mode === 'live' ? parseMillis(run.outage_at) : null;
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

function RehearsalLine({ rehearsal }: { rehearsal: IncidentView }) {
  const waiting = rehearsal.members.filter(({ needs_operator }) => needs_operator !== undefined);
  return (
    <Notice tone="blue">
      {OPEN_WORK.rehearsal(rehearsal)} {waiting.length > 0 && OPEN_WORK.waiting(waiting.map(({ system }) => system))}{' '}
      <ScreenLink className="link" to={{ screen: 'incident', id: rehearsal.id }}>
        {OPEN_WORK.viewRehearsal}
      </ScreenLink>
    </Notice>
  );
}

/** Points to each recovery that has not returned to normal, also after its incident was closed. */
function NormalNotice({ lists = [] }: { lists: HomeView['normal'] }) {
  return lists.map((list) => (
    <Notice key={list.incident} tone="amber">
      {describeProgress(list)}.{' '}
      <ScreenLink className="link" to={{ screen: 'incident', id: list.incident }}>
        {OPEN_WORK.normal}
      </ScreenLink>
    </Notice>
  ));
}

/** The banner for an open incident. It shows what is down and the remaining RTO, and links to the recovery. */
function ServiceStatusBanner({ view, outage }: { view: HomeView; outage: IncidentView }) {
  const now = useNow();
  const down = outage.members.filter(({ state }) => state !== 'recovered');
  const isEnded = down.length === 0 && outage.members.length > 0;
  const tone = outage.mode === 'live' && !isEnded ? 'red' : 'amber';
  const since = Math.max(0, (now - Date.parse(outage.outage_at)) / 1000);
  const targets = down.flatMap(({ target_s }) => target_s ?? []);
  const target = targets.length === 0 ? null : Math.min(...targets);
  const waiting = outage.members.filter(({ needs_operator: need }) => need !== undefined && isAskedNow(need));
  const isLeft = outage.needs_resume === true;
  return (
    <section className={`notice c-${tone} outage-banner`} aria-label={OPEN_WORK.outage(outage.title)}>
      <Glyph shape={tone === 'red' ? 'failed' : 'needs'} tone={tone} size={24} />
      <div className="grow">
        <h1>{view.headline}</h1>
        <p>{view.detail}</p>
        {(isLeft || waiting.length > 0) && (
          <p className="med">
            {isLeft ? OPEN_WORK.interrupted : OPEN_WORK.waiting(waiting.map(({ system }) => system))}
          </p>
        )}
      </div>
      {!isEnded && (
        <div>
          <div className="s12 t2">{OPEN_WORK.clock(since, target)}</div>
          <div className="time tn">{formatClock(target === null ? since : Math.abs(target - since))}</div>
        </div>
      )}
      <PrimaryButton
        id={`outage ${outage.id}`}
        label={OPEN_WORK.back(isEnded)}
        to={{ screen: 'incident', id: outage.id }}
      />
    </section>
  );
}
