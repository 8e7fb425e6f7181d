/** A searchable runbook list. Typing filters it, the arrow keys move the highlight and Enter selects. */
import { ChevronDown, ChevronRight } from 'lucide-react';
import { Fragment, type KeyboardEvent, useEffect, useId, useRef, useState } from 'react';
import type { RunbookRow } from '../../../../electron/contract/methods.ts';
import { isMeasuredRecovery } from '../../../../electron/contract/run/summary.ts';
import { Button, EnterKey } from '../../components/Buttons.tsx';
import { useQuery } from '../../engine-context.ts';
import { usePrimaryShortcut } from '../../shortcuts/use-shortcuts.tsx';
import { PICKER } from './texts.ts';
import { compareCodeUnits } from '../../../../electron/contract/compare-code-units.ts';

export function RunbookPicker({ rows, onChoose }: { rows: readonly RunbookRow[]; onChoose(id: string): void }) {
  const list = useId();
  const field = useRef<HTMLInputElement>(null);
  const runs = useQuery('run.list', {}).result?.runs.filter(isMeasuredRecovery);
  const [search, setSearch] = useState('');
  const [showsExamples, setShowsExamples] = useState(false);
  const [place, setPlace] = useState(0);
  const isSearching = search.trim() !== '';
  const matches = findRunbooks(rows, search);
  // If the search has no matches, show the full list instead of an empty one.
  const found =
    isSearching && matches.length > 0
      ? matches
      : findRunbooks(rows, '').filter(({ example }) => example !== true || showsExamples);
  const examples = new Set(rows.filter(({ example }) => example === true).map(({ system }) => system)).size;
  const broken = rows.filter(({ error }) => error !== null).length;
  const marked = found[place]?.id;
  usePrimaryShortcut('choose runbook', PICKER.choose, false, () => {
    if (marked !== undefined) onChoose(marked);
  });
  useEffect(() => {
    document.getElementById(`${list}-${marked ?? ''}`)?.scrollIntoView({ block: 'nearest' });
  }, [list, marked]);
  const move = (event: KeyboardEvent): void => {
    if (event.key !== 'ArrowDown' && event.key !== 'ArrowUp') return;
    event.preventDefault();
    setPlace(Math.max(0, Math.min(found.length - 1, place + (event.key === 'ArrowDown' ? 1 : -1))));
  };
  const toggleExamples = (): void => {
    setShowsExamples(!showsExamples);
    setPlace(0);
    field.current?.focus();
  };
  const headings = found.map(PICKER.system);
  const Chevron = showsExamples ? ChevronDown : ChevronRight;
  return (
    <div className="runbook-picker">
      <input
        ref={field}
        className="input"
        role="combobox"
        aria-label={PICKER.search}
        placeholder={PICKER.placeholder}
        aria-controls={list}
        aria-expanded={found.length > 0}
        aria-activedescendant={marked === undefined ? undefined : `${list}-${marked}`}
        autoComplete="off"
        spellCheck={false}
        value={search}
        onKeyDown={move}
        onChange={(event) => {
          setSearch(event.target.value);
          setPlace(0);
        }}
      />
      <div id={list} role="listbox" aria-label={PICKER.list} hidden={found.length === 0}>
        {found.map(({ id, title, scenario = '' }, index) => (
          <Fragment key={id}>
            {headings[index] !== headings[index - 1] && (
              <div className="system" aria-hidden="true">
                {headings[index]}
              </div>
            )}
            <div id={`${list}-${id}`} role="option" aria-selected={id === marked} onClick={() => onChoose(id)}>
              <div className="row">
                <span className="sr">{headings[index]}</span>
                <span>{title}</span>
                {id === marked && <EnterKey />}
                <span className="grow" />
                <span className="s12 t2 nw">
                  {runs !== undefined && PICKER.lastRun(runs.find(({ runbook }) => runbook.id === id))}
                </span>
              </div>
              {id === marked && <p className="s12 t2">{scenario}</p>}
            </div>
          </Fragment>
        ))}
      </div>
      {(found.length === 0 || matches.length === 0) && (
        <p className="t2" role="status">
          {found.length === 0 ? PICKER.noOwn : PICKER.noMatch}
        </p>
      )}
      <div className="row wrap other-ways">
        {examples > 0 && !isSearching && (
          <button type="button" className="btn btn-quiet" aria-expanded={showsExamples} onClick={toggleExamples}>
            <Chevron size={14} aria-hidden="true" />
            {PICKER.examples(examples)}
          </button>
        )}
        <Button look="quiet" to={{ screen: 'incident', id: null }}>
          {PICKER.several}
        </Button>
        {(broken > 0 || found.length === 0) && (
          <Button look="quiet" to={{ screen: 'runbooks' }}>
            {broken > 0 ? PICKER.broken(broken) : PICKER.add}
          </Button>
        )}
      </div>
    </div>
  );
}

/**
 * Returns the runnable runbooks that match every search term. The user's own come first, grouped by system, and name
 * matches rank above scenario matches.
 */
function findRunbooks(rows: readonly RunbookRow[], search: string): RunbookRow[] {
  const words = search.toLowerCase().split(/\s+/u);
  const holdsAll = (...texts: string[]): boolean => words.every((word) => texts.join(' ').toLowerCase().includes(word));
  const rank = ({ example, id, system, title }: RunbookRow): number =>
    (example === true ? 2 : 0) + (holdsAll(id, system, title) ? 0 : 1);
  return rows
    .filter(({ error, id, system, title, scenario = '' }) => error === null && holdsAll(id, system, title, scenario))
    .sort((a, b) => rank(a) - rank(b) || compareCodeUnits(a.system, b.system));
}
