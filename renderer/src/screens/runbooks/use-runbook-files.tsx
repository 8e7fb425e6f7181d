/** Edits, adds and signs runbook files, for the Runbooks tab and for Add system. */
import { useState } from 'react';
import type { AddedRunbooks } from '../../../../electron/contract/added-runbooks.ts';
import { useNavigation } from '../../app/navigation.ts';
import type { Route } from '../../app/route.ts';
import { useDroppedFiles } from '../../app/use-dropped-files.ts';
import { AddRunbookDialog } from './AddRunbookDialog.tsx';

/**
 * @param first The files or folders to add at once. They are added one at a time.
 * @param shown The id of the runbook to stay on if it is among the added ones.
 */
export function useRunbookFiles(first: readonly string[], shown?: string) {
  const { go } = useNavigation();
  const [[adding, ...waiting], add] = useState(first);
  useDroppedFiles(true, add);
  const showAdded = ({ runbooks }: AddedRunbooks): void => {
    add(waiting);
    const runbook = (runbooks.find(({ id }) => id === shown) ?? runbooks[0])?.id;
    if (waiting.length === 0 && runbook != null) go({ screen: 'system', runbook, tab: 'runbooks' });
  };
  const from: Route =
    shown === undefined
      ? { screen: 'add-system', runbooks: [] }
      : { screen: 'system', runbook: shown, tab: 'runbooks' };
  const edit = (path: string): void => go({ screen: 'editor', source: { path }, from });
  const dialog = adding !== undefined && (
    <AddRunbookDialog
      key={adding}
      path={adding}
      onEdit={() => edit(adding)}
      onAdded={showAdded}
      onClose={() => add(waiting)}
    />
  );
  return { add, edit, dialog };
}
