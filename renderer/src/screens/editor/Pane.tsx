/** One half of the editor. It is a single tab stop, and keeps its selected row in view. */
import { type KeyboardEvent, type MouseEvent, type ReactNode, useEffect } from 'react';

export type PaneName = 'document' | 'checklist';

export const FIELD_SELECTOR = 'input, textarea, select';

export const rowId = (pane: PaneName, key: string): string => `${pane}-${key}`;

export function focusPane(pane: PaneName): void {
  document.getElementById(`${pane}-pane`)?.focus({ preventScroll: true });
}

interface PaneProps {
  name: PaneName;
  title: string;
  /** The key of the selected row, if this pane has it. */
  selected: string | null;
  /** Changes when the selected row moves or changes its size. */
  place: string;
  action: ReactNode;
  onMove(by: 1 | -1, isExtending?: boolean): void;
  children: ReactNode;
}

/** A click with Shift selects rows, and not the text between them. */
function keepTextUnmarked(event: MouseEvent): void {
  const isInField = event.target instanceof Element && event.target.closest(FIELD_SELECTOR) !== null;
  if (event.shiftKey && !isInField) event.preventDefault();
}

export function Pane({ name, title, selected, place, action, onMove, children }: PaneProps) {
  const row = selected === null ? undefined : rowId(name, selected);
  useEffect(() => {
    if (row !== undefined) document.getElementById(row)?.scrollIntoView({ block: 'nearest' });
  }, [row, place]);
  // The shortcut manager leaves the arrow keys to a focused area.
  const handleArrows = (event: KeyboardEvent): void => {
    if (event.target !== event.currentTarget || !event.key.startsWith('Arrow')) return;
    event.preventDefault();
    if (event.key === 'ArrowLeft') focusPane('document');
    else if (event.key === 'ArrowRight') focusPane('checklist');
    else onMove(event.key === 'ArrowDown' ? 1 : -1, event.shiftKey);
  };
  // The clicked button may disappear, and the keys must keep working.
  const keepFocus = ({ target }: MouseEvent): void => {
    if (target instanceof Element && target.closest(`${FIELD_SELECTOR}, label, summary`) === null) focusPane(name);
  };
  return (
    <section className={`card editor-pane editor-${name}`} aria-label={title}>
      <header>
        <h2>{title}</h2>
        <div className="end row">{action}</div>
      </header>
      <div
        id={`${name}-pane`}
        role="group"
        aria-label={title}
        aria-activedescendant={row}
        tabIndex={0}
        onKeyDown={handleArrows}
        onClickCapture={keepFocus}
        onMouseDown={keepTextUnmarked}
      >
        {children}
      </div>
    </section>
  );
}
