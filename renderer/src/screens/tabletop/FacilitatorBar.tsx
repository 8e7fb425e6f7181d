/** What a facilitator does next; over an inject the one primary action is to write down what the table says. */
import type { ReactNode } from 'react';
import type { InjectView } from '../../../../electron/contract/tabletop/view.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { type MoreItem, MoreMenu } from '../../components/MoreMenu.tsx';
import type { TabletopDialog } from './dialogs/TabletopDialogs.tsx';
import { ACTIONS } from './texts.ts';
import { nextInject, type TabletopSession } from './use-exercise.ts';

export interface FacilitatorBarProps {
  table: TabletopSession;
  inject: InjectView | null;
  onDialog(dialog: TabletopDialog): void;
  onWall(): void;
  onReport(): void;
  /** Of a step: its primary action, and what else can be done with it. */
  children?: ReactNode;
  stepItems?: readonly MoreItem[];
}

function moreItems({ table, inject, onDialog, onWall, stepItems = [] }: FacilitatorBarProps): (MoreItem | false)[] {
  const open = (dialog: TabletopDialog) => (): void => onDialog(dialog);
  const { state } = table.exercise.clock;
  return [
    ...stepItems,
    state !== 'planned' && {
      id: 'pause',
      label: ACTIONS.toggleClock(state === 'held'),
      letter: 'P',
      run: () => table.act({ act: state === 'held' ? 'go' : 'hold' }),
    },
    { id: 'plan', label: ACTIONS.plan, letter: 'G', run: open({ kind: 'plan' }) },
    { id: 'people', label: ACTIONS.people, letter: 'R', run: open({ kind: 'people' }) },
    { id: 'wall', label: ACTIONS.participantsWindow, letter: 'W', run: onWall },
    { id: 'add', label: ACTIONS.addInject, letter: 'I', run: open({ kind: 'add' }) },
    inject !== null &&
      inject.state !== 'fired' && {
        id: 'move',
        label: ACTIONS.changeTime,
        letter: 'V',
        run: open({ kind: 'move', inject: inject.id }),
      },
    inject !== null &&
      inject.state !== 'withdrawn' && {
        id: 'withdraw',
        label: ACTIONS.withdrawInject,
        letter: 'Z',
        run: open({ kind: 'withdraw', inject: inject.id }),
      },
    {
      id: 'observe',
      label: ACTIONS.observation,
      letter: 'O',
      run: open({ kind: 'note', note: 'observation', inject: inject?.id ?? null, step: null }),
    },
    {
      id: 'lesson',
      label: ACTIONS.lesson,
      letter: 'L',
      run: open({ kind: 'note', note: 'lesson', inject: null, step: null }),
    },
    state !== 'planned' && {
      id: 'clock',
      label: ACTIONS.clock,
      letter: 'C',
      run: open({ kind: 'clock' }),
    },
    { id: 'rate', label: ACTIONS.rateObjectives, letter: 'B', run: open({ kind: 'rate' }) },
    state !== 'planned' && { id: 'end', label: ACTIONS.endExercise, run: open({ kind: 'end' }) },
    {
      id: 'stop',
      label: ACTIONS.stopRealEmergency,
      letter: 'Ctrl E',
      danger: true,
      run: () => table.act({ act: 'stop' }),
    },
  ];
}

export function FacilitatorBar(props: FacilitatorBarProps) {
  const { table, inject, onDialog, onReport } = props;
  const { clock, ended } = table.exercise;
  if (ended !== null || table.view.finished_at !== null)
    return (
      <div className="actions">
        <PrimaryButton id={`report ${table.view.id}`} label={ACTIONS.openReport} onPress={onReport} />
      </div>
    );
  const next = nextInject(table.exercise);
  const answer = (): void =>
    onDialog({
      kind: 'note',
      note: 'answer',
      inject: inject?.id ?? null,
      step: inject === null ? table.view.current : null,
    });
  return (
    <div className="actions">
      {props.children}
      {clock.state === 'planned' ? (
        <PrimaryButton
          id="begin"
          label={ACTIONS.startExercise}
          busy={table.run.busy}
          onPress={() => table.act({ act: 'start' })}
        />
      ) : inject !== null ? (
        <PrimaryButton id={`answer ${inject.id}`} label={ACTIONS.writeDownAnswer} onPress={answer} />
      ) : (
        <Button letter="N" onPress={answer}>
          {ACTIONS.answer}
        </Button>
      )}
      {clock.state === 'planned' && (
        <>
          <Button letter="G" onPress={() => onDialog({ kind: 'plan' })}>
            {ACTIONS.plan}
          </Button>
          <Button letter="R" onPress={() => onDialog({ kind: 'people' })}>
            {ACTIONS.people}
          </Button>
          <Button letter="W" onPress={props.onWall}>
            {ACTIONS.participantsWindow}
          </Button>
        </>
      )}
      {clock.state !== 'planned' && next === undefined && table.view.current === null && (
        <Button onPress={() => onDialog({ kind: 'end' })}>{ACTIONS.endExercise}</Button>
      )}
      {clock.state !== 'planned' && next !== undefined && (
        <Button letter="F" onPress={() => table.act({ act: 'fire', inject: next.id })}>
          {ACTIONS.fireNextInject}
        </Button>
      )}
      <span className="end">
        <MoreMenu items={moreItems(props)} />
      </span>
    </div>
  );
}
