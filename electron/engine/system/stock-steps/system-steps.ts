/** Lists how to recover one system without Blackstart. */
import type { Runbook } from '../../../contract/runbook.ts';
import { isRebuild } from '../../../contract/step.ts';
import type { Suspicion } from '../../../contract/suspicion.ts';
import type { JournalReader } from '../../record/journal/journal.ts';
import { SHARED_PROGRAMS } from './shared-steps.ts';
import { type StockFile, type StockProcedure, stockStep } from './stock-step.ts';

export interface StepSources {
  dataDir: string;
  journal: Pick<JournalReader, 'events' | 'blobs'>;
  /** The periods in which this system's snapshots are suspect. */
  suspicions?: readonly Suspicion[] | undefined;
}

export interface SystemSteps {
  /** A rebuild comes first. They contain nothing that changes with a newer backup. */
  procedures: StockProcedure[];
  /** The programs that the commands run on the operator's computer, apart from POSIX utilities. */
  programs: string[];
  /** The id of the snapshot that `files` is made from. The kit must carry it. */
  snapshot: string | null;
  /**
   * Generates the files that the commands refer to.
   * @param key The snapshot key. It is only used if `snapshot` is set.
   * @throws EngineError `bad` if the snapshot is corrupt or the key is wrong
   */
  files(key: Uint8Array | string): Promise<StockFile[]>;
}

/**
 * Needs no key and no network.
 * @param runbooks All runbooks of one system.
 */
export function systemSteps(_sources: StepSources, runbooks: readonly Runbook[]): SystemSteps {
  const procedures = runbooks.map((runbook) => ({
    ...{ runbook: runbook.front.id, title: runbook.front.title, scenario: runbook.front.scenario },
    isRebuild: isRebuild(runbook),
    stages: runbook.phases.map(({ id, title }) => ({
      title,
      steps: runbook.steps.filter(({ phase }) => phase === id).map((step) => stockStep(step.title, { prose: step.prose })),
    })),
  }));
  return { procedures, programs: [...SHARED_PROGRAMS], snapshot: null, files: async () => [] };
}
