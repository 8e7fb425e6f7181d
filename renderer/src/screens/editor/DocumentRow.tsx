/** One item of the document, with the actions that it offers under the pointer. */
import { memo, type MouseEvent } from 'react';
import type { Item, StepItem } from '../../../../electron/contract/editor/draft.ts';
import type { DraftProblem } from '../../../../electron/contract/editor/methods.ts';
import { type Apply, FRONT_KEY } from './editor-state.ts';
import { actOn, ITEM_ACTIONS, type ItemAction } from './item-actions.ts';
import { rowId } from './Pane.tsx';
import { PassageView, TableRow } from './PassageView.tsx';
import { Problems } from './Review.tsx';
import { finishText, passagesOf, select, selectUpTo, sourceOf, typeText } from './text-editing.ts';
import { ACTIONS, DOCUMENT } from './texts.ts';

interface Props {
  item: Item;
  number: number | undefined;
  isSelected: boolean;
  isInRange: boolean;
  isEditing: boolean;
  isNewDraft: boolean;
  beginsTable: boolean;
  columns: string | undefined;
  problems: readonly DraftProblem[] | undefined;
  apply: Apply;
}

function listActions(item: Item, isNewDraft: boolean): ItemAction[] {
  const { editText, makeStep, makeText, sectionSteps, runbook, runbooks } = ITEM_ACTIONS;
  if (item.type === 'text') return [editText, makeStep];
  if (item.type === 'block') return [editText];
  if (item.type === 'step') return item.stored?.isListed === true ? [] : [editText, makeText];
  const ownRunbook = item.isRunbook ? { ...runbook, ...ACTIONS.noRunbook } : runbook;
  return [
    editText,
    ...(item.isRunbook ? [] : [makeStep]),
    sectionSteps,
    { ...makeText, ...ACTIONS.sectionText },
    ...(isNewDraft ? [ownRunbook] : []),
    ...(isNewDraft && !item.isRunbook ? [runbooks] : []),
  ];
}

const lettersOf = (text: string): string => text.replace(/\]\([^)]*\)|[^\p{L}\d]/gu, '');

/** A title that came from a heading or from the user is not in the passages. */
const hasOwnTitle = ({ title, passages }: StepItem): boolean =>
  !lettersOf(passages.map(({ text }) => text).join('')).includes(lettersOf(title));

function Content({ item, columns }: Pick<Props, 'item' | 'columns'>) {
  if (item.type === 'heading')
    return (
      <h3 data-depth={Math.min(item.depth, 3)}>
        {item.text} {item.isRunbook && <span className="tag">{DOCUMENT.runbook}</span>}
      </h3>
    );
  if (item.key === FRONT_KEY) return <p className="s12">{DOCUMENT.front}</p>;
  if (item.type === 'block')
    return (
      <>
        <p className="s12">{DOCUMENT.block(item.word)}</p>
        <pre>{item.yaml}</pre>
      </>
    );
  return (
    <>
      {item.type === 'step' && hasOwnTitle(item) && <p className="med">{item.title}</p>}
      {passagesOf(item).map((passage, index) => (
        <PassageView key={index} passage={passage} columns={columns} />
      ))}
    </>
  );
}

function SourceField({ item, apply }: Pick<Props, 'item' | 'apply'>) {
  return (
    <>
      <textarea
        className="input area mono"
        aria-label={item.key === FRONT_KEY ? DOCUMENT.front : DOCUMENT.source}
        data-enter={item.type === 'heading' ? 'submits' : undefined}
        autoFocus
        spellCheck={false}
        value={sourceOf(item)}
        onFocus={({ target }) => target.setSelectionRange(target.value.length, target.value.length)}
        onChange={({ target }) => apply(typeText(item.key, target.value))}
        // Switching to another program, such as to copy text, must not close the field.
        onBlur={() => document.hasFocus() && apply(finishText)}
      />
      <p className="s12 t2">{DOCUMENT.finish}</p>
    </>
  );
}

export const DocumentRow = memo(function DocumentRow(props: Props) {
  const { item, number, isSelected, isInRange, isEditing, isNewDraft, beginsTable, columns, problems, apply } = props;
  const { key, type } = item;
  const click = ({ currentTarget, shiftKey }: MouseEvent): void => {
    const marked = getSelection();
    const isCopying = marked?.isCollapsed === false && currentTarget.contains(marked.anchorNode);
    if (isEditing || isCopying) return;
    if (shiftKey) apply((state) => selectUpTo(state, key));
    else if (type === 'text') apply((state) => ITEM_ACTIONS.makeStep.change(select(finishText(state), key)));
    else if (type === 'block') apply(actOn(key, ITEM_ACTIONS.editText));
    else apply((state) => select(state, key));
  };
  const row = beginsTable ? passagesOf(item).find(({ head }) => head !== undefined) : undefined;
  return (
    <>
      {row?.head !== undefined && <TableRow text={row.text} head={row.head} columns={columns} part="column" />}
      <div
        id={rowId('document', key)}
        className={`passage is-${type}`}
        aria-current={isSelected}
        data-in-range={isInRange || undefined}
      >
        <span className="passage-number tn">{number}</span>
        <div className="passage-body" onClick={click}>
          {isEditing ? <SourceField item={item} apply={apply} /> : <Content item={item} columns={columns} />}
          <Problems problems={problems} />
        </div>
        {!isEditing && (
          <div className="passage-actions">
            {listActions(item, isNewDraft).map((action) => (
              <button
                key={action.key}
                type="button"
                className="btn"
                tabIndex={-1}
                title={`${action.help} (${action.key.toUpperCase()})`}
                onClick={() => apply(actOn(key, action))}
              >
                {action.label}
              </button>
            ))}
          </div>
        )}
      </div>
    </>
  );
});
