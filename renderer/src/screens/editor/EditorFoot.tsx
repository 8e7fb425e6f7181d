/** The editor's footer. It saves the draft, and asks before unsaved changes are lost. */
import type { Draft, Item } from '../../../../electron/contract/editor/draft.ts';
import type { DraftProblem } from '../../../../electron/contract/editor/methods.ts';
import { LeaveDialog } from '../../app/LeaveDialog.tsx';
import { useLeaveGuard } from '../../app/leave-guard.ts';
import { useNavigation } from '../../app/navigation.ts';
import type { Route } from '../../app/route.ts';
import { Button } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { NameField, useYourName } from '../../components/NameField.tsx';
import { FORM } from '../../components/texts.ts';
import { useAction, useEngine } from '../../engine-context.ts';
import { useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import type { Apply } from './editor-state.ts';
import { select } from './text-editing.ts';
import { LEAVING, SAVING } from './texts.ts';

interface Props {
  draft: Draft;
  /** Those of the runbook that the checklist shows. */
  items: readonly Item[];
  shownIndex: number;
  isChanged: boolean;
  readOnly: string | null;
  /** The first error of the last review. */
  error: DraftProblem | undefined;
  /** False if the draft has changed since that review. */
  isReviewed: boolean;
  from: Route;
  apply: Apply;
}

export function EditorFoot({ draft, items, shownIndex, isChanged, readOnly, error, isReviewed, from, apply }: Props) {
  const { client } = useEngine();
  const { go, start } = useNavigation();
  const [by, setBy] = useYourName();
  const guard = useLeaveGuard(isChanged && readOnly === null);
  const saving = useAction(async (next: 'read' | 'rehearse') => {
    const { runbooks } = await client.call('editor.save', { draft, by: by.trim() });
    const runbook = runbooks[shownIndex] ?? runbooks[0] ?? '';
    guard.release();
    // The start screen returns to the screen before it, which must not import the document again.
    go({ screen: 'system', runbook, tab: 'runbooks' });
    if (next === 'rehearse') start({ runbook, mode: 'rehearsal' });
  });
  const hasName = by.trim() !== '';
  const isBlocked = readOnly !== null || error !== undefined || saving.busy;
  const save = (next: 'read' | 'rehearse'): void => {
    // An outdated error may be fixed already, and the engine checks again.
    if (readOnly !== null || (error !== undefined && isReviewed)) return;
    // The draft lacks what such a field shows.
    const invalid = document.querySelector<HTMLElement>('.editor [aria-invalid="true"]');
    if (invalid !== null) invalid.focus();
    else if (hasName) void saving.run(next);
    else document.querySelector<HTMLElement>('.editor-foot input')?.focus();
  };
  useShortcuts([{ key: 's', ctrl: true, label: SAVING.save, run: () => save('read') }]);
  const count = (type: Item['type']): number => items.filter((item) => item.type === type).length;
  return (
    <div className="editor-foot">
      <ErrorMessage error={saving.error} />
      <div className="row">
        <div className="grow">
          <p className="med">{SAVING.counts(count('step'), count('text'))}</p>
          <p className={`s12 ${error === undefined ? 't3' : 'tx c-red'}`} role="status">
            {error?.message ?? readOnly ?? (hasName ? SAVING.nothingRan : FORM.needName)}{' '}
            {error?.key != null && (
              <button type="button" className="plain link" onClick={() => apply((state) => select(state, error.key))}>
                {SAVING.show}
              </button>
            )}
          </p>
        </div>
        <NameField value={by} onChange={setBy} required />
        <Button tall look="quiet" to={from}>
          {SAVING.close}
        </Button>
        <Button tall disabled={isBlocked} onPress={() => save('read')}>
          {SAVING.save}
        </Button>
        <button type="button" className="btn btn-primary" aria-disabled={isBlocked} onClick={() => save('rehearse')}>
          {SAVING.saveAndRehearse}
        </button>
      </div>
      <LeaveDialog guard={guard} texts={LEAVING} />
    </div>
  );
}
