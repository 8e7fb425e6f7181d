/** The page's calls about what runs leave to be done. The First drill keeps its own. */
import type { ImprovementPlan } from '../../../contract/after-action.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { Handlers } from './serve-page.ts';
import type { RealAndDrillFolders } from './real-and-drill-folders.ts';
import { toImprovementPlan } from '../../record/action-items/action-items.ts';

/** Each folder speaks for its own runbooks. */
export function createCombinedPlan(folders: RealAndDrillFolders, runbooks: readonly Runbook[]): ImprovementPlan {
  const findings = folders
    .all()
    .flatMap((folder) =>
      folder.actionItems.plan(runbooks).findings.filter(({ runbook }) => folders.ofRunbook(runbook) === folder),
    );
  return toImprovementPlan(findings);
}

/** @param changed called with the runbook whose action items have changed */
export function actionItemHandlers(folders: RealAndDrillFolders, changed: (runbook: string) => void) {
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
