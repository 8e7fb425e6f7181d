/** Adds a step to one of the user's runbooks, and signs the runbook again if it was signed. */
import type { NewStep } from '../../../contract/authoring.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { type EditableFolder, RunbookFileEditor } from '../../data-folder/open/edit-own-files.ts';
import { listCommandTargets } from '../../recovery/run/ad-hoc/command-targets.ts';
import { insertStep } from '../../runbooks/authoring/insert-step.ts';
import { THIS_LAPTOP } from '../../runbooks/system-file/resolved-targets.ts';

export function listShellTargets(runbook: Runbook): string[] {
  return listCommandTargets(runbook).flatMap(({ id, language }) =>
    language === 'shell' && id !== THIS_LAPTOP ? id : [],
  );
}

/** @returns Whether the runbook is signed after the change. */
export async function addStep(folder: EditableFolder, id: string, step: NewStep, by: string): Promise<boolean> {
  const files = new RunbookFileEditor(folder, folder.library.find(id));
  files.edit(files.runbookFile, (text) => insertStep(text, files.runbook, step));
  return files.save(by);
}
