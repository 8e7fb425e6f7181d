/** Shows the full runbook with this run's parameters, scrolled to the selected step. */
import { useEffect, useRef } from 'react';
import type { RunView, StepView } from '../../../../../electron/contract/run.ts';
import { DialogBox } from '../../../components/DialogBox.tsx';
import { Prose } from '../../../components/Prose.tsx';
import { StatusWord } from '../../../components/StatusLabels.tsx';
import { stepStatusLabel } from '../../../components/texts.ts';
import { APPROVAL } from '../dialogs/texts.ts';
import { StepCommands } from '../StepCommands.tsx';
import { READING } from './texts.ts';

export function RunbookDialog({ view, step, onClose }: { view: RunView; step: StepView | null; onClose(): void }) {
  const list = useRef<HTMLOListElement>(null);
  useEffect(() => {
    list.current?.focus();
    list.current?.querySelector('[aria-current]')?.scrollIntoView({ block: 'start' });
  }, []);
  return (
    <DialogBox title={view.title} wide actions={null} onClose={onClose}>
      <ol ref={list} className="whole-runbook" tabIndex={0} aria-label={READING.region}>
        {view.steps
          .filter(({ off_path }) => off_path !== true)
          .map((one) => (
            <li key={one.id} aria-current={one.id === step?.id ? 'step' : undefined}>
              <div className="row">
                <h2 className="grow">
                  {one.number}&ensp;{one.title}
                </h2>
                <StatusWord state={stepStatusLabel(one)} />
              </div>
              <Prose text={one.prose} />
              <StepCommands step={one} label={APPROVAL.command(one.number)} />
            </li>
          ))}
      </ol>
    </DialogBox>
  );
}
