/** IPC handlers for action items. The demo's action items are stored separately. */
import type { ImprovementPlan } from '../../contract/after-action.ts';
import type { Runbook } from '../../contract/runbook.ts';
import type { Handlers } from './serve-page.ts';
import type { RealAndDemoFolders } from './real-and-demo-folders.ts';
import { toImprovementPlan } from '../audit-log/action-items/action-items.ts';

/** Each data folder provides the action items for its own runbooks. */
export function createCombinedPlan(folders: RealAndDemoFolders, runbooks: readonly Runbook[]): ImprovementPlan {
  const findings = folders
    .all()
    .flatMap((folder) =>
      folder.actionItems.plan(runbooks).findings.filter(({ runbook }) => folders.ofRunbook(runbook) === folder),
    );
  return toImprovementPlan(findings);
}

/** @param changed Called with the id of the runbook whose action items changed. */
export function actionItemHandlers(folders: RealAndDemoFolders, changed: (runbook: string) => void) {
  return {
    'finding.plan': () => createCombinedPlan(folders, folders.real.library.inUse.runbooks()),
    'finding.raise': (finding) => {
      const made = (
        finding.run === undefined ? folders.ofRunbook(finding.runbook ?? '') : folders.ofRun(finding.run)
      ).actionItems.raise(finding);
      changed(made.runbook);
      return made;
    },
    'finding.change': (correction) => {
      const made = folders.ofRunbook(correction.id.split('/')[0] ?? '').actionItems.change(correction);
      changed(made.runbook);
      return made;
    },
    'run.hot-wash': ({ run }) => folders.ofRun(run).actionItems.hotWash(run),
    'run.say-hot-wash': ({ run, by, said }) => folders.ofRun(run).actionItems.recordHotWash(run, by, said),
  } satisfies Partial<Handlers>;
}
