/** The main card of the first-launch page: the demo, its stages and its last result. */
import type { HomeView } from '../../../../electron/contract/home.ts';
import type { RunSummary } from '../../../../electron/contract/run/summary.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { startDemo } from './first-steps.ts';
import { DEMO, HOME } from './texts.ts';

type Demo = HomeView['demo'];

/** The length of a bar is the stage's share of the steps. */
function Stages({ stages }: Pick<Demo, 'stages'>) {
  const countSteps = (some: Demo['stages']): number => some.reduce((sum, { steps }) => sum + steps, 0);
  const share = (steps: number): string => `${(100 * steps) / countSteps(stages)}%`;
  return (
    <ol className="demo-stages" aria-label={DEMO.stages}>
      {stages.map(({ title, steps }, index) => (
        <li key={title}>
          <span className="t3 tn">{index + 1}</span>
          <span>{title}</span>
          <i style={{ marginLeft: share(countSteps(stages.slice(0, index))), width: share(steps) }} />
        </li>
      ))}
    </ol>
  );
}

/** @param openRun An unfinished exercise. Enter returns to it instead of starting another run. */
export function DemoCard({ demo: { stages, result }, openRun }: { demo: Demo; openRun: RunSummary | undefined }) {
  const navigation = useNavigation();
  const run = (): void => startDemo(navigation);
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
          {result?.run != null && (
            <Button tall to={{ screen: 'report', run: result.run }}>
              {DEMO.report}
            </Button>
          )}
        </div>
        {result !== null && (
          <ul className="demo-result s13 t2" aria-label={DEMO.lastResult}>
            <li>{DEMO.recoveryTime(result.rto_s, result.rto_target_s)}</li>
            <li>{DEMO.dataLoss(result.rpo_s, result.rpo_target_s)}</li>
          </ul>
        )}
      </div>
      <Stages stages={stages} />
    </section>
  );
}
