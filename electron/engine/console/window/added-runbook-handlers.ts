/** The page's calls that add, update and remove a person's own runbooks. */
import type { DataFolder } from '../data-folder/open-data-folder.ts';
import type { Handlers } from './serve-page.ts';

export function addedRunbookHandlers({ added }: DataFolder, changed: () => void) {
  return {
    'runbook.added': () => ({ added: added.list() }),
    'runbook.look': ({ path }) => added.plan(path),
    'runbook.add': async (request) => added.add(request).finally(changed),
    'runbook.remove': ({ from, by }) => {
      added.remove(from, by);
      changed();
      return {};
    },
  } satisfies Partial<Handlers>;
}
