/** A read-only view of a data folder with what the status of its systems depends on. It loads no backup formats. */
import type { ImprovementPlan } from '../../../contract/after-action.ts';
import type { ReadinessReport } from '../../../contract/readiness.ts';
import type { Person } from '../../../contract/audit-log.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import {
  createImprovementPlan,
  listRunbookActionItems,
  readActionItems,
} from '../../audit-log/action-items/action-items.ts';
import { actionItemWarnings } from '../../audit-log/action-items/warnings.ts';
import { createIncidentReader, type IncidentReader } from '../../recovery/incident/create-incidents.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { type ServiceStatus, readServiceStatus } from '../../audit-log/service-status/service-status.ts';
import { withoutKeys, readPeople } from '../../audit-log/people/people.ts';
import { buildReadinessReport } from '../../checks/readiness/build-readiness-report.ts';
import { reduceReadinessEvents, READINESS_EVENTS } from '../../checks/readiness/recorded-checks.ts';
import { readIncidentRunViews } from '../../recovery/run/manager/read-runs.ts';
import type { DataFolderOptions } from './folder-options.ts';
import { openLibrary, type RunbookLibrary } from './runbook-library.ts';
import { readDeviceVkey } from './trusted-keys.ts';
import { planChecks } from '../../checks/readiness/plan-checks.ts';
import { currentResultsIn } from '../../snapshots/checks/current-results.ts';
import { readRuns, type RunsReader } from './runs-reader.ts';
import { judgeClock } from '../../audit-log/journal/judge-clock.ts';
import type { Clock } from '../../base/platform/clock.ts';

export interface SystemsReader extends RunsReader {
  readonly library: RunbookLibrary;
  readonly incidents: IncidentReader;
  people(): Person[];
  outage(): ServiceStatus;
  readiness(runbook: Runbook): ReadinessReport;
  /** Like `readiness`, but reads the journal once for any number of runbooks. */
  readinessJudge(): (runbook: Runbook) => ReadinessReport;
  improvementPlan(): ImprovementPlan;
}

export function readSystems(options: DataFolderOptions): SystemsReader {
  const { dataDir, clock } = options;
  const folder = readRuns(options);
  const reader = folder.journal;
  const library = openLibrary(options, reader, readDeviceVkey(dataDir));
  return {
    ...folder,
    library,
    people: () => withoutKeys(readPeople(reader)),
    outage: () => readServiceStatus(reader),
    readiness: (runbook) => readinessJudge(reader, library, clock, dataDir)(runbook),
    readinessJudge: () => readinessJudge(reader, library, clock, dataDir),
    improvementPlan: () => createImprovementPlan(readActionItems(reader), library.inUse.runbooks(), clock.now()),
    incidents: createIncidentReader({
      journal: reader,
      clock,
      runs: (ids) => readIncidentRunViews(reader, clock, dataDir, ids),
    }),
  };
}

/** Replays the journal once and reuses the result for all runbooks. */
function readinessJudge(
  reader: JournalReader,
  library: RunbookLibrary,
  clock: Clock,
  dataDir: string,
): (runbook: Runbook) => ReadinessReport {
  const now = clock.now();
  const recorded = reduceReadinessEvents(reader.events({ types: READINESS_EVENTS }));
  const { dead } = readServiceStatus(reader);
  const findings = readActionItems(reader);
  const revise = currentResultsIn(dataDir, reader);
  const clockStatus = judgeClock(reader, clock);
  return (runbook) =>
    buildReadinessReport(
      planChecks(runbook, library.calledBy(runbook)),
      recorded,
      now,
      dead,
      actionItemWarnings(listRunbookActionItems(findings, runbook, now)),
      revise,
      clockStatus,
    );
}
