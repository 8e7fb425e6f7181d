/** The footer of the stage list, with important items that belong to no stage. */
import type { ReactNode } from 'react';
import type { RunView, StepView } from '../../../../../electron/contract/run.ts';
import { Button } from '../../../components/Buttons.tsx';
import { Glyph } from '../../../components/Glyph.tsx';
import { StatusIcon } from '../../../components/StatusLabels.tsx';
import { stepStatusLabel } from '../../../components/texts.ts';
import { useShortcuts } from '../../../shortcuts/use-shortcuts.tsx';
import type { RunDialog } from '../dialogs/RunDialogs.tsx';
import type { RunSession } from '../use-run.ts';
import { LINES } from './texts.ts';

export interface LineListProps {
  run: RunSession;
  view: RunView;
  step: StepView | null;
  onSelect(id: string | null): void;
  onDialog(dialog: RunDialog): void;
}

/** @param children The row of the displayed step, if it belongs to no stage. */
export function OutsideStages({
  run,
  view,
  step,
  onSelect,
  onDialog,
  children,
}: LineListProps & { children: ReactNode }) {
  const open = view.steps.filter(
    ({ waiting_for, state }) => waiting_for !== null || state === 'running' || state === 'deferred',
  );
  const messages = open.filter(({ kind }) => kind === 'notify');
  const others = messages.filter((one) => one !== step);
  const message = messages[messages.findIndex((one) => one === step) + 1] ?? messages[0];
  const cleanup = open.find((one) => one.teardown === true && one !== step);
  const warning = view.lookout.at(-1);
  const canSwitchPace = view.pace !== undefined && view.finished_at === null;
  const paceLabel = LINES.switchPace(view.pace === 'lines');
  const switchPace = (): unknown => run.send({ do: 'pace', pace: view.pace === 'lines' ? 'steps' : 'lines' });
  const showDetails = (): void => onDialog({ kind: 'details' });
  useShortcuts([
    message !== undefined && { key: 'm', label: LINES.openNotification, run: () => onSelect(message.id) },
    canSwitchPace && { key: 'l', label: paceLabel, run: switchPace },
  ]);
  return (
    <div className="outside-lines">
      {children}
      {message !== undefined && others.length > 0 && (
        <button type="button" className="outside is-due" onClick={() => onSelect(message.id)}>
          <Glyph shape="needs" tone="amber" />
          <b className="med">{LINES.notify(others.length)}</b>
          <span className="cut grow">{others.map(({ title }) => title).join(' · ')}</span>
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
          <kbd>?</kbd> {LINES.shortcuts}
        </span>
        {canSwitchPace && (
          <Button look="quiet" onPress={switchPace}>
            {paceLabel}
          </Button>
        )}
      </div>
    </div>
  );
}
