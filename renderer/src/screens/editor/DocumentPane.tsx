/** The left half of the editor: the whole document, with the steps numbered in its margin. */
import { useMemo } from 'react';
import type { BlockItem, Item } from '../../../../electron/contract/editor/draft.ts';
import type { ImportNote } from '../../../../electron/contract/editor/methods.ts';
import { Button } from '../../components/Buttons.tsx';
import { DocumentRow } from './DocumentRow.tsx';
import { type Apply, type EditorState, FRONT_KEY } from './editor-state.ts';
import { Pane } from './Pane.tsx';
import { measureTables } from './PassageView.tsx';
import type { ProblemsByKey } from './Review.tsx';
import { addText, finishText, passagesOf } from './text-editing.ts';
import { ACTIONS, DOCUMENT } from './texts.ts';

interface Props {
  state: EditorState;
  range: ReadonlySet<Item>;
  numbers: ReadonlyMap<string, number>;
  problems: ProblemsByKey;
  notes: readonly ImportNote[];
  apply: Apply;
  onMove(by: 1 | -1): void;
}

function Notes({ notes }: Pick<Props, 'notes'>) {
  // The document itself shows what stayed text.
  const shown = notes.filter(({ kind }) => kind !== 'text');
  if (shown.length === 0) return null;
  return (
    <details className="folded editor-notes">
      <summary>{DOCUMENT.notes(shown.length)}</summary>
      <ul className="bullets s12 t2">
        {shown.map(({ line, message }, index) => (
          <li key={index}>
            {line !== null && DOCUMENT.line(line)}
            {message}
          </li>
        ))}
      </ul>
    </details>
  );
}

export function DocumentPane({ state, range, numbers, problems, notes, apply, onMove }: Props) {
  const { draft, selected, editing } = state;
  const { front, items } = draft;
  const frontItem = useMemo((): BlockItem => ({ type: 'block', key: FRONT_KEY, word: '', yaml: front }), [front]);
  const tables = useMemo(() => measureTables(items.flatMap(passagesOf)), [items]);
  const rows = [frontItem, ...items];
  const at = rows.findIndex(({ key }) => key === selected);
  const action = (
    <>
      <span className="s12 t3 cut">{DOCUMENT.hint}</span>
      <Button onPress={() => apply((old) => addText(finishText(old)))}>{ACTIONS.addText.label}</Button>
    </>
  );
  return (
    <Pane
      name="document"
      title={DOCUMENT.title}
      selected={at < 0 ? null : selected}
      place={String(at)}
      action={action}
      onMove={onMove}
    >
      <Notes notes={notes} />
      {rows.map((item, index) => {
        const table = passagesOf(item).find(({ head }) => head !== undefined)?.head;
        const earlier = passagesOf(rows[index - 1] ?? frontItem).at(-1);
        return (
          <DocumentRow
            key={item.key}
            item={item}
            number={numbers.get(item.key)}
            isSelected={item.key === selected}
            isInRange={range.has(item)}
            isEditing={item.key === editing}
            isNewDraft={draft.file === null}
            beginsTable={table !== undefined && table !== earlier?.head}
            columns={tables.get(table ?? '')}
            problems={item.type === 'step' ? undefined : problems.get(item.key)}
            apply={apply}
          />
        );
      })}
      {items.length === 0 && <p className="editor-empty s13 t2">{DOCUMENT.empty}</p>}
    </Pane>
  );
}
