/** A searchable list from which the user selects one runbook for each system. */
import { ChevronDown, ChevronRight } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import { compareCodeUnits } from '../../../../electron/contract/compare-code-units.ts';
import { DEMO_ID } from '../../../../electron/contract/demo.ts';
import type { RunbookRow } from '../../../../electron/contract/methods.ts';
import { isMeasuredRecovery } from '../../../../electron/contract/run/summary.ts';
import type { StartMode } from '../../app/route.ts';
import { PageHead } from '../../app/Page.tsx';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { CheckField, TextField } from '../../components/Fields.tsx';
import { useQuery } from '../../engine-context.ts';
import { useAnswerFocus } from './answer-focus.ts';
import { MODES, PICKER } from './texts.ts';

interface SystemPickerProps {
  mode: StartMode;
  rows: readonly RunbookRow[];
  initial: readonly string[];
  onChoose(ids: string[]): void;
  /** Buttons for the page head. */
  children: ReactNode;
}

export function SystemPicker({ mode, rows, initial, onChoose, children }: SystemPickerProps) {
  const runs = useQuery('run.list', {}).result?.runs.filter(isMeasuredRecovery);
  const [ticked, setTicked] = useState(() => rows.filter(({ id }) => initial.includes(id)));
  const [search, setSearch] = useState('');
  const [showsExamples, setShowsExamples] = useState(false);
  const isSearching = search.trim() !== '';
  const isTicked = (row: RunbookRow): boolean => ticked.some(({ id }) => id === row.id);
  const matches = isSearching ? findRunbooks(rows, search) : [];
  const listed = findRunbooks(rows, '').filter((row) => row.example !== true || showsExamples || isTicked(row));
  // If the search has no matches, show the full list instead of an empty one.
  const found = matches.length > 0 ? matches : listed;
  const chosen = ticked.length > 0 ? ticked : matches.length > 0 || found.length === 1 ? found.slice(0, 1) : [];
  const own = found.filter(
    ({ example, system, id }, index) => example !== true && id !== DEMO_ID && found[index - 1]?.system !== system,
  );
  const tick = (row: RunbookRow, isOn: boolean): void => {
    const others = ticked.filter(({ system }) => system !== row.system);
    setTicked(isOn ? [...others, row] : others);
  };
  const tickAll = (): void =>
    setTicked([...ticked, ...own.filter((row) => !ticked.some(({ system }) => system === row.system))]);
  const examples = new Set(rows.filter(({ example }) => example === true).map(({ system }) => system)).size;
  const broken = rows.filter(({ error }) => error !== null).length;
  const Chevron = showsExamples ? ChevronDown : ChevronRight;
  useAnswerFocus('input');
  return (
    <div className="start-form">
      <PageHead title={MODES[mode].title} detail={`${MODES[mode].select} ${MODES[mode].detail}`}>
        {children}
      </PageHead>
      <section className="card system-picker" aria-label={PICKER.list}>
        <div className="row">
          <TextField label={PICKER.search} placeholder={PICKER.placeholder} value={search} onChange={setSearch} />
          {own.length > 1 && <Button onPress={tickAll}>{PICKER.all}</Button>}
          {ticked.length > 1 && <Button onPress={() => setTicked([])}>{PICKER.none}</Button>}
        </div>
        {found.map((row) => (
          <CheckField
            key={row.id}
            value={isTicked(row)}
            onChange={(isOn) => tick(row, isOn)}
            label={
              <>
                <b className="semi">{PICKER.system(row)}</b>
                <span className="t2" title={row.scenario}>
                  {row.title}
                </span>
                <span className="s12 t3">
                  {runs !== undefined && PICKER.lastRun(runs.find(({ runbook }) => runbook.id === row.id))}
                </span>
              </>
            }
          />
        ))}
        {(found.length === 0 || (isSearching && matches.length === 0)) && (
          <p className="t2" role="status">
            {found.length === 0 ? PICKER.noOwn : PICKER.noMatch}
          </p>
        )}
        <div className="row wrap">
          {examples > 0 && !isSearching && (
            <button
              type="button"
              className="btn btn-quiet"
              aria-expanded={showsExamples}
              onClick={() => setShowsExamples(!showsExamples)}
            >
              <Chevron size={14} aria-hidden="true" />
              {PICKER.examples(examples)}
            </button>
          )}
          {(broken > 0 || found.length === 0) && (
            <Button look="quiet" to={{ screen: 'add-system', runbooks: [] }}>
              {broken > 0 ? PICKER.broken(broken) : PICKER.add}
            </Button>
          )}
        </div>
      </section>
      <footer className="start-actions">
        <p className="grow">{PICKER.selected(chosen)}</p>
        <PrimaryButton
          id="choose systems"
          label={PICKER.choose}
          missing={chosen.length === 0 ? MODES[mode].select : undefined}
          onPress={() => onChoose(chosen.map(({ id }) => id))}
        />
      </footer>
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
