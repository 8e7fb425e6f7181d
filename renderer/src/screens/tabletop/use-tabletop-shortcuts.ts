/** The keys of the facilitator's screen. Ending has none of its own; the stop in a real emergency has one, since it must be quick. */
import { listShortcuts, neighbour, useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import type { ExpectationVerdict } from '../../../../electron/contract/tabletop/plan.ts';
import type { Shortcut } from '../../shortcuts/shortcut-manager.ts';
import type { TabletopDialog } from './dialogs/TabletopDialogs.tsx';
import type { ListSelection } from './InjectList.tsx';
import { SHORTCUTS } from './texts.ts';
import { injectsByNumberKey, nextInject, type TabletopSession } from './use-exercise.ts';

interface ShortcutContext {
  table: TabletopSession;
  selected: ListSelection | null;
  rows: readonly ListSelection[];
  look(at: ListSelection): void;
  open(dialog: TabletopDialog): void;
  showWall(): void;
}

function move({ rows, selected, look }: ShortcutContext, by: 1 | -1): void {
  const next = neighbour(rows, ({ kind, id }) => kind === selected?.kind && id === selected.id, by);
  if (next !== undefined) look(next);
}

/** The first expectation of the selected inject that nobody has judged. */
function judge({ table, selected }: ShortcutContext, verdict: ExpectationVerdict): void {
  const inject = table.exercise.injects.find(({ id }) => selected?.kind === 'inject' && id === selected.id);
  const expectation = inject?.expectations.findIndex((row) => row.verdict === null) ?? -1;
  if (inject !== undefined && expectation >= 0)
    void table.act({ act: 'score', inject: inject.id, expectation, verdict });
}

/** A key that opens a dialog. */
function opener(open: ShortcutContext['open']) {
  return (key: string, label: string, dialog: TabletopDialog): Shortcut => ({
    key,
    label,
    run: () => open(dialog),
  });
}

function exerciseShortcuts(context: ShortcutContext): (Shortcut | false)[] {
  const { table } = context;
  const opens = opener(context.open);
  const judges = (key: string, label: string, verdict: ExpectationVerdict): Shortcut => ({
    key,
    label,
    run: () => judge(context, verdict),
  });
  const { clock } = table.exercise;
  const next = nextInject(table.exercise);
  return [
    next !== undefined && {
      key: 'f',
      label: SHORTCUTS.fireNextInject,
      run: () => table.act({ act: 'fire', inject: next.id }),
    },
    {
      key: 'p',
      label: SHORTCUTS.toggleClock(clock.state === 'held'),
      run: () => table.act({ act: clock.state === 'held' ? 'go' : 'hold' }),
    },
    ...injectsByNumberKey(table.exercise).map(({ key, inject }): Shortcut => ({
      key,
      label: SHORTCUTS.fire(inject.title),
      run: () => table.act({ act: 'fire', inject: inject.id }),
    })),
    opens('c', SHORTCUTS.setClock, { kind: 'clock' }),
    judges('m', SHORTCUTS.markMet, 'met'),
    judges('y', SHORTCUTS.markPartly, 'partly'),
    judges('x', SHORTCUTS.markMissed, 'missed'),
  ];
}

function selectionShortcuts({ table, selected, open }: ShortcutContext): (Shortcut | false)[] {
  const opens = opener(open);
  const inject = selected?.kind === 'inject' ? table.exercise.injects.find(({ id }) => id === selected.id) : undefined;
  const note = (kind: 'answer' | 'observation'): void =>
    open({
      kind: 'note',
      note: kind,
      inject: inject?.id ?? null,
      step: inject === undefined && selected?.kind === 'step' ? selected.id : null,
    });
  return [
    {
      key: 'n',
      label: SHORTCUTS.writeDownAnswer,
      run: () => note('answer'),
    },
    {
      key: 'o',
      label: SHORTCUTS.writeDownObservation,
      run: () => note('observation'),
    },
    inject !== undefined &&
      inject.state !== 'fired' &&
      opens('v', SHORTCUTS.moveInject, { kind: 'move', inject: inject.id }),
    inject !== undefined &&
      inject.state !== 'withdrawn' &&
      opens('z', SHORTCUTS.withdrawInject, { kind: 'withdraw', inject: inject.id }),
  ];
}

export function useTabletopShortcuts(context: ShortcutContext): void {
  const { table, open, showWall } = context;
  const opens = opener(open);
  const { clock, ended } = table.exercise;
  const over = ended !== null || table.view.finished_at !== null;
  useShortcuts([
    ...listShortcuts('row', (by) => move(context, by)),
    {
      key: 't',
      label: SHORTCUTS.goToStep,
      run: () => {
        if (table.view.current !== null) context.look({ kind: 'step', id: table.view.current });
      },
    },
    { key: 'w', label: SHORTCUTS.openParticipantsWindow, run: showWall },
    ...(over
      ? []
      : [
          ...(clock.state === 'planned' ? [] : exerciseShortcuts(context)),
          ...selectionShortcuts(context),
          opens('g', SHORTCUTS.openPlan, { kind: 'plan' }),
          opens('r', SHORTCUTS.editPeople, { kind: 'people' }),
          opens('i', SHORTCUTS.addInject, { kind: 'add' }),
          opens('l', SHORTCUTS.writeDownLesson, { kind: 'note', note: 'lesson', inject: null, step: null }),
          opens('b', SHORTCUTS.rateObjectives, { kind: 'rate' }),
          {
            key: 'e',
            ctrl: true,
            label: SHORTCUTS.emergency,
            run: () => table.act({ act: 'stop' }),
          },
        ]),
  ]);
}
