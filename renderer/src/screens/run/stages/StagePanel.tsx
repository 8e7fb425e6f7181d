/** The panel around the current step: the stage preview, passed checks and the next step that needs input. */
import type { ReactNode } from 'react';
import type { RunView, StepView } from '../../../../../electron/contract/run.ts';
import { cannotBeUndone, stagesOfRun, needsPerson, openSteps } from '../../../../../electron/contract/run/stages.ts';
import { Button } from '../../../components/Buttons.tsx';
import { StepCommands } from '../StepCommands.tsx';
import { Prose } from '../../../components/Prose.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import { useShortcuts } from '../../../shortcuts/use-shortcuts.tsx';
import { useNow } from '../../../use-now.ts';
import { formatHourMinute } from '../../../wording.ts';
import { APPROVAL } from '../dialogs/texts.ts';
import { lineStartedBy } from '../next-action.ts';
import { PassedChecks } from '../PassedChecks.tsx';
import { PanelHead } from '../StepHead.tsx';
import { comingStops, isWorking, stageOfStep, outlookOf } from './stage-steps.ts';
import { LINE_PANEL, LINES } from './texts.ts';
import { useTransferForecast } from './use-printed-progress.ts';

const SHOWN_FACTS = 4;
const SHOWN_STOPS = 2;

function PlannedSteps({ steps }: { steps: readonly StepView[] }) {
  return (
    <div className="approved">
      <ol>
        {steps.map((step) => (
          <li key={step.id}>
            <div className="row">
              <span className="t3 tn">{step.number}</span>
              <b className="med grow">{step.title}</b>
              <span className="s13 tx c-amber nw">{step.simulated ? LINE_PANEL.onlyRead : outlookOf(step)}</span>
            </div>
            <Prose text={step.prose} />
            <StepCommands step={step} label={APPROVAL.command(step.number)} />
          </li>
        ))}
      </ol>
    </div>
  );
}

function ComingStops({ view, now }: { view: RunView; now: number }) {
  const expected = useTransferForecast(view, now);
  const [next, ...later] = comingStops(stagesOfRun(expected, now), view.rebuild !== undefined);
  if (next === undefined) return <p className="coming t2">{LINE_PANEL.nothingAhead}</p>;
  return (
    <section className="line-facts coming">
      <p className="next-stop">{LINE_PANEL.nextPrompt((next.at - now) / 1000, next.title)}</p>
      {later.length > 0 && <p className="label">{LINE_PANEL.afterThat}</p>}
      {later.slice(0, SHOWN_STOPS).map(({ step, title, at }) => (
        <p key={step.id} className="row">
          <span className="t2 tn">{formatHourMinute(at)}</span>
          {title}
          {cannotBeUndone(step) && <span className="s13 tx c-amber nw">{LINES.noUndo}</span>}
        </p>
      ))}
    </section>
  );
}

/** A prompt stays selected until it is answered, so a more urgent step is announced above it. */
function UrgentStepNotice({ step, onSelect }: { step: StepView; onSelect(id: string): void }) {
  const hasFailed = step.state === 'failed';
  useShortcuts([{ key: 'g', label: LINE_PANEL.goThere, run: () => onSelect(step.id) }]);
  return (
    <Notice tone={hasFailed ? 'red' : 'amber'}>
      <div className="row" role="status">
        <span className="grow">{LINE_PANEL.elsewhere(hasFailed, step.number, step.title)}</span>
        <Button letter="G" onPress={() => onSelect(step.id)}>
          {LINE_PANEL.goThere}
        </Button>
      </div>
    </Notice>
  );
}

interface LinePanelProps {
  view: RunView;
  step: StepView;
  /** The regular step view. */
  children: ReactNode;
  onSelect(id: string): void;
}

export function StagePanel({ view, step, children, onSelect }: LinePanelProps) {
  const now = useNow();
  const lines = stagesOfRun(view, now);
  const line = stageOfStep(lines, step);
  const ahead = line === undefined ? [] : openSteps(line);
  if (line !== undefined && lineStartedBy(view, step) !== undefined)
    return (
      <>
        <PanelHead
          title={LINE_PANEL.title(line.title)}
          detail={
            view.rebuild === undefined
              ? LINE_PANEL.introduction(ahead.filter(needsPerson).length)
              : LINE_PANEL.allStages
          }
        />
        <PlannedSteps steps={ahead} />
      </>
    );
  const isAsked = step.state === 'waiting';
  const urgent = view.steps.find(
    ({ id, waiting_for }) => id === view.current && id !== step.id && waiting_for !== null,
  );
  // An approval lists the following steps itself, and the steps after a decision depend on the answer.
  const listsRest = step.starts_line === true && step.waiting_for !== 'approval' && step.waiting_for !== 'decision';
  return (
    <>
      {isAsked && urgent !== undefined && <UrgentStepNotice step={urgent} onSelect={onSelect} />}
      {isWorking(step) && view.pace === 'lines' && <ComingStops view={view} now={now} />}
      {children}
      {isAsked && line !== undefined && <PassedChecks view={view} limit={SHOWN_FACTS} />}
      {step.starts_line === true && step.is_walked !== true && line !== undefined && ahead.length > 1 && (
        <section>
          <h2 className="label">{LINE_PANEL.thenRuns}</h2>
          {listsRest && <PlannedSteps steps={ahead.filter((one) => one !== step)} />}
        </section>
      )}
    </>
  );
}
