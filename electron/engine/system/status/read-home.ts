/** Builds the home view for read-only commands. */
import type { HomeView } from '../../../contract/home.ts';
import { hasProvenBackup } from '../../proof/prove/read-proofs.ts';
import { readProofMarks } from '../../recovery/copies/proof-marks.ts';
import { ownRunbooksIn } from '../../runbooks/format/examples.ts';
import type { SystemsReader } from '../../console/data-folder/systems-reader.ts';
import { listDueDrills } from '../../console/drill/due-drills.ts';
import { readTimer } from '../../console/data-folder/read-timer.ts';
import { createHomeView } from './home-view.ts';
import { readLaptopFacts } from './read-laptop-facts.ts';
import { readSuspicions } from '../../console/data-folder/read-suspicions.ts';

/** @param runbooks Defaults to all runbooks except the built-in examples. */
export function readHome(
  folder: SystemsReader,
  now: number,
  runbooks = ownRunbooksIn(folder.library.list()),
): HomeView {
  const runs = folder.runs.summaries();
  return createHomeView({
    ...readLaptopFacts(folder.journal, folder.dataDir),
    runbooks,
    runs,
    now,
    examples: { hidden: true, runbooks: [] },
    readiness: new Map(runbooks.map((runbook) => [runbook.front.id, folder.readiness(runbook)])),
    drills: listDueDrills(runbooks, runs, now),
    kit: [],
    people: folder.people().flatMap(({ name, revoked_at }) => (revoked_at === null ? [name] : [])),
    hasProvenBackup: hasProvenBackup(folder.journal),
    hasTimer: readTimer(folder) !== null,
    dead: folder.outage().dead,
    incidents: folder.incidents.list(),
    findings: folder.improvementPlan().findings,
    marks: readProofMarks(folder.journal),
    suspicions: readSuspicions(folder),
  });
}
