/** The footer of the stage list, with important items that belong to no stage, and the key hints. */
import { useState } from 'react';
import type { RunView, StepView } from '../../../../../electron/contract/run.ts';
import { Button } from '../../../components/Buttons.tsx';
import { DialogBox } from '../../../components/DialogBox.tsx';
import { Glyph } from '../../../components/Glyph.tsx';
import { StatusIcon } from '../../../components/StatusLabels.tsx';
import { stepStatusLabel } from '../../../components/texts.ts';
import { useShortcuts } from '../../../shortcuts/use-shortcuts.tsx';
import type { RunDialog } from '../dialogs/RunDialogs.tsx';
import { SidePanel } from '../SidePanel.tsx';
import type { RunSession } from '../use-run.ts';
import { LINES } from './texts.ts';

export interface LineListProps {
  run: RunSession;
  view: RunView;
  step: StepView | null;
  onSelect(id: string | null): void;
  onDialog(dialog: RunDialog): void;
}

export function OutsideLines({ run, view, step, onSelect, onDialog }: LineListProps) {
  const [showsDetails, setShowsDetails] = useState(false);
  const open = view.steps.filter(
    ({ waiting_for, state }) => waiting_for !== null || state === 'running' || state === 'deferred',
  );
  const messages = open.filter(({ kind }) => kind === 'notify');
  const message = messages[messages.findIndex((one) => one === step) + 1] ?? messages[0];
  const cleanup = open.find(({ teardown }) => teardown === true);
  const warning = view.lookout.at(-1);
  const isOn = view.finished_at === null;
  const paceLabel = LINES.switchPace(view.pace === 'lines');
  const switchPace = (): unknown => run.send({ do: 'pace', pace: view.pace === 'lines' ? 'steps' : 'lines' });
  const showDetails = (): void => setShowsDetails(true);
  useShortcuts([
    message !== undefined && { key: 'm', label: LINES.openNotification, run: () => onSelect(message.id) },
    isOn && { key: 'l', label: paceLabel, run: switchPace },
    { key: 'v', label: LINES.detailsTitle, run: showDetails },
  ]);
  return (
    <div className="outside-lines">
      {message !== undefined && (
        <button type="button" className="outside is-due" onClick={() => onSelect(message.id)}>
          <Glyph shape="needs" tone="amber" />
          <b className="med">{LINES.notify(messages.length)}</b>
          <span className="cut grow">{messages.map(({ title }) => title).join(' · ')}</span>
          <kbd>M</kbd>
        </button>
      )}
      {cleanup !== undefined && (
        <button type="button" className="outside" onClick={() => onSelect(cleanup.id)}>
          <StatusIcon state={stepStatusLabel(cleanup)} />
          <b className="med">{LINES.cleanup}</b>
          <span className="cut grow">{cleanup.title}</span>
        </button>
      )}
      {warning !== undefined && (
        <button type="button" className="outside" onClick={showDetails}>
          <Glyph shape="overridden" tone="amber" />
          <b className="med">{LINES.warnings(view.lookout.length)}</b>
          <span className="cut grow">{warning}</span>
        </button>
      )}
      <div className="line-keys">
        <span className="grow">
          <kbd>↑</kbd> <kbd>↓</kbd> {LINES.lineKeys}&emsp;<kbd>J</kbd> <kbd>K</kbd> {LINES.stepKeys}
        </span>
        {isOn && (
          <Button look="quiet" letter="L" onPress={switchPace}>
            {paceLabel}
          </Button>
        )}
        <Button look="quiet" letter="V" onPress={showDetails}>
          {LINES.details}
        </Button>
      </div>
      {showsDetails && (
        <DialogBox title={LINES.detailsTitle} actions={null} onClose={() => setShowsDetails(false)}>
          <SidePanel
            view={view}
            received={run.received}
            step={step}
            onSelect={(id) => {
              setShowsDetails(false);
              onSelect(id);
            }}
            onTell={(audience) => {
              setShowsDetails(false);
              onDialog({ kind: 'tell', audience });
            }}
          />
        </DialogBox>
      )}
    </div>
  );
}
