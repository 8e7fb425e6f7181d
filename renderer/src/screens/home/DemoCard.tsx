/** The main card of the first-launch page: the demo, its steps and its last report. */
import { DemoSteps } from '../demo/DemoSteps.tsx';
import type { HomeView } from '../../../../electron/contract/home.ts';
import type { RunSummary } from '../../../../electron/contract/run/summary.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { startDemo } from './first-steps.ts';
import { DEMO, HOME } from './texts.ts';

/** @param openRun An unfinished exercise. Enter returns to it instead of starting another run. */
export function DemoCard({ demo, openRun }: { demo: HomeView['demo']; openRun: RunSummary | undefined }) {
  const navigation = useNavigation();
  const run = (): void => startDemo(navigation, demo);
  return (
    <section className="card demo-card">
      <div>
        <h1>{DEMO.title}</h1>
        <p className="s16 t2">{DEMO.detail}</p>
        <div className="row wrap">
          {openRun === undefined ? (
            <PrimaryButton id="demo" label={DEMO.run} onPress={run} />
          ) : (
            <>
              <PrimaryButton id={`open ${openRun.id}`} label={HOME.backToRun} to={{ screen: 'run', run: openRun.id }} />
              <Button tall onPress={run}>
                {DEMO.run}
              </Button>
            </>
          )}
          {demo.run !== null && (
            <Button tall to={{ screen: 'report', run: demo.run }}>
              {DEMO.report}
            </Button>
          )}
        </div>
      </div>
      <DemoSteps />
    </section>
  );
}
