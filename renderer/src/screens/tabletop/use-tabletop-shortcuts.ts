/** Keyboard shortcuts for the facilitator's screen. */
import { useEffect } from 'react';
import type { ExpectationVerdict } from '../../../../electron/contract/tabletop/plan.ts';
import type { Shortcut } from '../../shortcuts/shortcut-manager.ts';
import { listShortcuts, neighbour, useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { type FacilitatorContext, facilitatorActions, selectedInject } from './facilitator-actions.ts';
import { selectableRows } from './selection.ts';
import { ACTIONS, SHORTCUTS } from './texts.ts';
import { injectsByNumberKey } from './use-exercise.ts';

function move({ table, selected, onSelect }: FacilitatorContext, by: 1 | -1): void {
  const rows = selectableRows(table.view, table.exercise);
  const next = neighbour(rows, ({ kind, id }) => kind === selected.kind && id === selected.id, by);
  if (next !== undefined) onSelect(next);
}

/** Scores the first unscored expected action of the selected inject. */
function judge(context: FacilitatorContext, verdict: ExpectationVerdict): void {
  const inject = selectedInject(context);
  const expectation = inject?.expectations.findIndex((row) => row.verdict === null) ?? -1;
  if (inject !== undefined && expectation >= 0)
    void context.table.act({ act: 'score', inject: inject.id, expectation, verdict });
}

function injectShortcuts(context: FacilitatorContext): Shortcut[] {
  const { table } = context;
  return [
    ...injectsByNumberKey(table.exercise).map(({ key, inject }): Shortcut => ({
      key,
      label: SHORTCUTS.fire(inject.title),
      run: () => table.act({ act: 'fire', inject: inject.id }),
    })),
    { key: 'm', label: SHORTCUTS.markMet, run: () => judge(context, 'met') },
    { key: 'y', label: SHORTCUTS.markPartly, run: () => judge(context, 'partly') },
    { key: 'x', label: SHORTCUTS.markMissed, run: () => judge(context, 'missed') },
  ];
}

function actionShortcuts(context: FacilitatorContext): Shortcut[] {
  return facilitatorActions(context).flatMap(({ letter, label, run }) =>
    letter === undefined ? [] : [{ key: letter.slice(-1).toLowerCase(), ctrl: letter.startsWith('Ctrl'), label, run }],
  );
}

/**
 * Blurs a clicked button. Otherwise it would keep the focus, and the next Enter would undo a score or fire another
 * inject.
 */
function releaseClickedButton({ detail }: MouseEvent): void {
  const focused = document.activeElement;
  if (detail > 0 && focused instanceof HTMLButtonElement && focused.matches('.inj *, .now-step *')) focused.blur();
}

export function useTabletopShortcuts(context: FacilitatorContext): void {
  useEffect(() => {
    document.addEventListener('click', releaseClickedButton, true);
    return () => document.removeEventListener('click', releaseClickedButton, true);
  }, []);
  const { exercise, view } = context.table;
  const isOver = exercise.ended !== null || view.finished_at !== null;
  useShortcuts([
    ...listShortcuts('row', (by) => move(context, by)),
    ...(isOver ? [{ key: 'w', label: ACTIONS.participantsWindow, run: context.onWall }] : actionShortcuts(context)),
    ...(isOver || exercise.clock.state === 'planned' ? [] : injectShortcuts(context)),
  ]);
}
