/** Collects the facts for the home view. `status` loads this, so it must not import escrow code statically. */
import type { RecoveryMap } from '../../../contract/recovery-map.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { readRestoreTestMarks } from '../../recovery/point-selection/test-results.ts';
import { ownRunbooksIn } from '../../runbooks/format/examples.ts';
import { listInvalidSystems, listUnloaded } from '../../runbooks/format/library.ts';
import { type SystemsReader, readSystems } from '../../data-folder/open/systems-reader.ts';
import { listDueExercises } from '../../data-folder/exercises/due-exercises.ts';
import { readTimer } from '../../data-folder/open/read-timer.ts';
import { hasEnrolledKey } from './key-facts.ts';
import { type JudgedHome, judgeHome } from './home-view.ts';
import { readLinkedFacts } from './linked-facts.ts';
import { readLaptopFacts } from './read-laptop-facts.ts';
import { readSuspicions } from '../../data-folder/open/read-suspicions.ts';
import type { Finding } from '../../../contract/findings.ts';
import type { DataFolderOptions } from '../../data-folder/open/folder-options.ts';

/** @param chosen Defaults to all runbooks except the built-in examples. */
export async function loadHome(folder: SystemsReader, now: number, chosen?: readonly Runbook[]): Promise<JudgedHome> {
  const all = folder.library.list();
  const entries = chosen === undefined ? all : [];
  const runbooks = chosen ?? ownRunbooksIn(entries);
  const escrow = hasEnrolledKey(folder.journal) ? await import('./read-escrowed-keys.ts') : null;
  const escrowed = escrow?.readEscrowedKeys(folder.journal, now) ?? [];
  const runs = folder.runs.summaries();
  const readinessOf = folder.readinessJudge();
  return judgeHome({
    ...readLaptopFacts(folder.journal, folder.dataDir, escrowed),
    // What the other systems have would seem to be unprotected.
    ...(chosen !== undefined && { servers: undefined }),
    runbooks,
    unloaded: listUnloaded(entries),
    linked: readLinkedFacts(folder.dataDir, runbooks, ownRunbooksIn(all), {
      invalid: listInvalidSystems(all),
      readinessOf,
    }),
    runs,
    now,
    examples: { hidden: true, runbooks: [] },
    readiness: new Map(runbooks.map((runbook) => [runbook.front.id, readinessOf(runbook)])),
    drills: listDueExercises(runbooks, runs, now),
    hasTimer: readTimer(folder) !== null,
    dead: folder.outage().dead,
    incidents: folder.incidents.listCurrent(),
    findings: folder.improvementPlan().findings,
    marks: readRestoreTestMarks(folder.journal),
    suspicions: readSuspicions(folder),
  });
}

/** Unlike in the home view, each system keeps its own entry of a shared finding. */
export async function readFindings(options: DataFolderOptions): Promise<Finding[]> {
  const reader = readSystems(options);
  try {
    const { systems, all_findings: all } = await loadHome(reader, options.clock.now());
    return [...systems.flatMap(({ findings }) => findings), ...all.filter((one) => one.systems.length === 0)];
  } finally {
    reader.close();
  }
}

/** The kit's state is not read. */
export async function readRecoveryMap(options: DataFolderOptions): Promise<RecoveryMap> {
  const reader = readSystems(options);
  try {
    return (await loadHome(reader, options.clock.now())).mapWith(undefined);
  } finally {
    reader.close();
  }
}
