/** IPC handlers for the user's runbook files. */
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import { listTemplates } from '../features/system-plan/templates/templates.ts';
import { needsImport } from '../runbooks/own-runbooks/needs-import.ts';
import type { Handlers } from './serve-page.ts';

/** IPC handlers for adding, updating and removing the user's runbooks. */
export function addedRunbookHandlers({ added }: DataFolder, changed: () => void) {
  return {
    'runbook.identify': ({ path }) => ({ needs_import: needsImport(path) }),
    'runbook.templates': () => ({ templates: listTemplates().map(({ name, title }) => ({ name, title })) }),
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
