/** The editor's header: the title, the objectives and the schedule, undo, and the choice of the runbook. */
import { DEFAULT_INTERVAL, type Facts } from '../../../../electron/contract/editor/draft.ts';
import { objectivesOf, type RunbookPart } from '../../../../electron/contract/editor/runbook-parts.ts';
import { Button } from '../../components/Buttons.tsx';
import { formatEvery, systemName } from '../../wording.ts';
import { type Apply, changeDraft, type EditorState, redo, undo } from './editor-state.ts';
import { select } from './text-editing.ts';
import { EDITOR, FACTS } from './texts.ts';
import { TimeInput } from './TimeInput.tsx';

const INTERVALS = ['1mo', '3mo', '6mo', '1y'];

interface Props {
  state: EditorState;
  systems: readonly string[];
  parts: readonly RunbookPart[];
  shownIndex: number;
  apply: Apply;
}

function FactsLine({ state: { draft }, systems, parts, shownIndex, apply }: Props) {
  const { facts, file, document } = draft;
  const put = (change: Partial<Facts>, field?: string): void =>
    apply((old) => changeDraft(old, { facts: { ...old.draft.facts, ...change } }, field));
  const heading = parts[shownIndex]?.heading ?? null;
  /** Each of several runbooks can have its own objectives. */
  const putObjective = (name: 'rto' | 'rpo', time: string | null): void => {
    if (heading === null) return put({ [name]: time }, name);
    const changed = { ...heading, objectives: { ...heading.objectives, [name]: time } };
    apply((old) => {
      const items = old.draft.items.map((item) => (item.key === heading.key ? changed : item));
      return changeDraft(old, { items }, `${heading.key} ${name}`);
    });
  };
  return (
    <div className="editor-facts t2">
      {document !== null && <span className="cut">{document}</span>}
      {(['rto', 'rpo'] as const).map((name) => (
        <label key={name} title={FACTS[name].label}>
          {FACTS[name].short}
          <TimeInput
            key={heading?.key}
            aria-label={FACTS[name].label}
            placeholder={FACTS.notStated}
            value={objectivesOf(heading, facts)[name]}
            onChange={(time) => putObjective(name, time)}
          />
        </label>
      ))}
      <label>
        {FACTS.interval.short}
        <select
          aria-label={FACTS.interval.label}
          value={facts.every ?? ''}
          onChange={({ target }) => put({ every: target.value || null })}
        >
          <option value="">{file === null ? FACTS.byDefault(formatEvery(DEFAULT_INTERVAL)) : FACTS.noInterval}</option>
          {[...new Set([...INTERVALS, facts.every ?? DEFAULT_INTERVAL])].map((interval) => (
            <option key={interval} value={interval}>
              {formatEvery(interval)}
            </option>
          ))}
        </select>
      </label>
      {file === null && systems.length > 0 && (
        <label>
          {FACTS.system.short}
          <select
            aria-label={FACTS.system.label}
            value={facts.attachTo ?? ''}
            onChange={({ target }) => put({ attachTo: target.value || null })}
          >
            <option value="">{FACTS.newSystem}</option>
            {systems.map((system) => (
              <option key={system} value={system}>
                {systemName(system)}
              </option>
            ))}
          </select>
        </label>
      )}
    </div>
  );
}

export function EditorHead({ state, systems, parts, shownIndex, apply }: Props) {
  const setTitle = (title: string): void =>
    apply((old) => changeDraft(old, { facts: { ...old.draft.facts, title } }, 'title'));
  const show = (index: number): void => apply((old) => select(old, parts[index]?.heading?.key ?? null));
  return (
    <div className="editor-head row">
      <div className="grow">
        <h1 className="sr">{EDITOR.title}</h1>
        <input
          className="editor-title"
          aria-label={FACTS.title}
          placeholder={FACTS.title}
          maxLength={200}
          value={state.draft.facts.title}
          onChange={({ target }) => setTitle(target.value)}
        />
        <FactsLine state={state} systems={systems} parts={parts} shownIndex={shownIndex} apply={apply} />
      </div>
      <Button look="quiet" disabled={state.past.length === 0} onPress={() => apply(undo)}>
        {EDITOR.undo}
      </Button>
      <Button look="quiet" disabled={state.future.length === 0} onPress={() => apply(redo)}>
        {EDITOR.redo}
      </Button>
      {parts.length > 1 && (
        <select
          className="input slim"
          aria-label={EDITOR.runbooks}
          value={shownIndex}
          onChange={({ target }) => show(target.selectedIndex)}
        >
          {parts.map(({ heading }, index) => (
            <option key={heading?.key} value={index}>
              {EDITOR.runbook(index + 1, parts.length, heading?.text ?? '')}
            </option>
          ))}
        </select>
      )}
    </div>
  );
}
