/** Puts the completion screen beside the steps of a finished run, and adds the run's actions. */
import { SHOP_DEMO_ID } from '../../../../electron/contract/demo.ts';
import { SHOP } from '../demo/texts.ts';
import type { RunView } from '../../../../electron/contract/run.ts';
import type { Judgement } from '../../../../electron/contract/run/conclusion.ts';
import { countedSteps, deviationOf } from '../../../../electron/contract/run/outcome.ts';
import { summariseAttempt } from '../../../../electron/contract/summarise-incident.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { OpenRebuiltSite } from '../../components/RebuiltSite.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { stepStatusLabel } from '../../components/texts.ts';
import { useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { PrimaryAction } from '../run/ActionBar.tsx';
import { PassedChecks } from '../run/PassedChecks.tsx';
import { SHORTCUTS } from '../run/texts.ts';
import type { RunControls } from '../run/use-run-controls.ts';
import { Completion, type Result } from './Completion.tsx';
import { END, SUBSTITUTED } from './texts.ts';
import { DataTimeButton } from '../run/walk/WalkButtons.tsx';

export function SiteButton({ view: { mode, rebuild, runbook } }: { view: RunView }) {
  const hasSite = mode === 'rehearsal' && rebuild?.site === 'server' && rebuild.lacking === undefined;
  return hasSite && <OpenRebuiltSite tall runbook={runbook.id} />;
}

export function ReviewButtons({ controls: { view, showDetails } }: { controls: RunControls }) {
  const { go } = useNavigation();
  const debrief = (): void => go({ screen: 'report', run: view.id, ask: 'hot-wash' });
  useShortcuts([{ key: 'w', label: SHORTCUTS.recordDebrief, run: debrief }]);
  return (
    <>
      <Button tall onPress={debrief}>
        {END.recordDebrief}
      </Button>
      <Button tall onPress={showDetails}>
        {END.timeline}
      </Button>
    </>
  );
}

export function RunActions({ controls }: { controls: RunControls }) {
  const { run, view, action, press } = controls;
  if (view.runbook.id === SHOP_DEMO_ID && view.state === 'succeeded')
    return <PrimaryButton id={`shop ${view.id}`} label={SHOP.open} to={{ screen: 'shop-demo' }} />;
  return (
    <>
      <SiteButton view={view} />
      <DataTimeButton view={view} />
      <ReviewButtons controls={controls} />
      {action.kind !== 'report' && (
        <Button tall to={{ screen: 'report', run: view.id }}>
          {END.report}
        </Button>
      )}
      <PrimaryAction run={run} action={action} answer={null} onPress={press} />
    </>
  );
}

export function resultOfRun(view: RunView, outcome: Judgement): Result {
  return { summary: summariseAttempt(view), outcome, attempts: [view], normal: null };
}

interface RunCompletionProps {
  view: RunView;
  result: Result;
  onSelect(id: string): void;
}

export function RunCompletion({ view, result, onSelect }: RunCompletionProps) {
  // After an abort, most steps have not run. The warning gives their number.
  const deviating = countedSteps(view).filter((step) => ![null, 'not-run'].includes(deviationOf(step)));
  return (
    <Completion {...result}>
      {deviating.length > 0 && (
        <section className="line-facts">
          <h2 className="label">{END.deviations}</h2>
          {deviating.map((step) => (
            <p key={step.id} className="row">
              <span className="t3 tn">{step.number}</span>
              <button type="button" className="plain cut" onClick={() => onSelect(step.id)}>
                {step.title}
              </button>
              <span className="grow" />
              <StatusWord state={deviationOf(step) === 'substituted' ? SUBSTITUTED : stepStatusLabel(step)} />
            </p>
          ))}
        </section>
      )}
      {view.rebuild === undefined && <PassedChecks view={view} limit={Infinity} />}
    </Completion>
  );
}
