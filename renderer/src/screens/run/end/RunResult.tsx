/** The top of the screen once a run has finished: the result, the next actions and the measurements. */
import type { ReactNode } from 'react';
import type { RunView } from '../../../../../electron/contract/run.ts';
import { countedSteps, deviationOf, type RunOutcome } from '../../../../../electron/contract/run/outcome.ts';
import { useNavigation } from '../../../app/navigation.ts';
import { Button } from '../../../components/Buttons.tsx';
import { Clock } from '../../../components/Clock.tsx';
import { Glyph } from '../../../components/Glyph.tsx';
import { OpenRebuiltSite } from '../../../components/RebuiltSite.tsx';
import { useShortcuts } from '../../../shortcuts/use-shortcuts.tsx';
import { RunClocksPanel } from '../RunClocksPanel.tsx';
import { NEXT_ACTION, SHORTCUTS } from '../texts.ts';
import { END } from './texts.ts';
import { readHealth } from '../rebuild/rebuild-facts.ts';
import { HEALTH } from '../rebuild/texts.ts';
import './end.css';

const TONES = { success: 'green', warning: 'amber', failure: 'red' } as const;

/** @param children The actions. */
export function OutcomeBanner({ outcome, children }: { outcome: RunOutcome; children: ReactNode }) {
  const tone = TONES[outcome.result];
  return (
    <section className={`outcome c-${tone}`} aria-label={END.result}>
      <Glyph tone={tone} size={24} />
      <div className="grow" role="status">
        <h1>{outcome.title}</h1>
        <p className="few-lines">{outcome.summary}</p>
      </div>
      <div className="row">{children}</div>
    </section>
  );
}

function StepCount({ view }: { view: RunView }) {
  const steps = countedSteps(view);
  const done = steps.filter((step) => deviationOf(step) === null);
  const retried = done.filter(({ attempts }) => attempts > 1);
  return (
    <Clock
      className="objective"
      label={END.steps}
      value={END.stepCount(done.length, steps.length)}
      note={END.stepsNote(steps.length - done.length, retried.length)}
    />
  );
}

interface RunResultProps {
  view: RunView;
  received: number;
  outcome: RunOutcome;
  /** False if the primary action already opens the report. */
  offersReport: boolean;
  /** The primary action. */
  children: ReactNode;
  onDetails(): void;
}

export function RunResult({ view, received, outcome, offersReport, children, onDetails }: RunResultProps) {
  const { go } = useNavigation();
  const health = readHealth(view);
  const hasSite = view.mode === 'rehearsal' && view.rebuild?.site === 'server' && view.rebuild.lacking === undefined;
  const debrief = (): void => go({ screen: 'report', run: view.id, ask: 'hot-wash' });
  useShortcuts([{ key: 'w', label: SHORTCUTS.recordDebrief, run: debrief }]);
  return (
    <div className="run-result">
      <OutcomeBanner outcome={outcome}>
        {hasSite && <OpenRebuiltSite tall runbook={view.runbook.id} />}
        <Button tall onPress={debrief}>
          {END.recordDebrief}
        </Button>
        <Button tall onPress={onDetails}>
          {END.timeline}
        </Button>
        {offersReport && (
          <Button tall to={{ screen: 'report', run: view.id }}>
            {NEXT_ACTION.openReport}
          </Button>
        )}
        {children}
      </OutcomeBanner>
      <RunClocksPanel view={view} received={received}>
        {health === null ? (
          <StepCount view={view} />
        ) : (
          <Clock className="objective health" label={HEALTH.label} {...health} />
        )}
      </RunClocksPanel>
    </div>
  );
}
