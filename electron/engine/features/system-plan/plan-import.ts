/** Plans the draft that the importer made from a page, script or job. */
import { basename } from 'node:path';
import type { ImportedRunbook } from '../../runbooks/authoring/import-runbook.ts';
import type { Author } from '../../runbooks/authoring/runbook-text.ts';
import { SystemPlan } from './system-plan.ts';

/** @param systemPath Where to define the hosts that the steps run on, or null if they all run locally. */
export function planImport(
  draft: ImportedRunbook,
  author: Author,
  path: string,
  systemPath: string | null,
): SystemPlan {
  const plan = new SystemPlan(draft.id, draft.id, author, path);
  plan.runbook = draft.text;
  if (systemPath === null) return plan;
  plan.systemFile = basename(systemPath);
  plan.settings.title = draft.title;
  Object.assign(plan.entries.places, draft.places);
  return plan;
}
