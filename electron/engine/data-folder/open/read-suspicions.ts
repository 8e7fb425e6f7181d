/** Collects what the rule for suspect backups needs from a data folder. It reads no backup and uses no network. */
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { isMeasuredRecovery, type RunSummary } from '../../../contract/run/summary.ts';
import type { Suspicion } from '../../../contract/suspicion.ts';
import { iso } from '../../../contract/wording.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { listSystemBackups } from '../../recovery/point-selection/backup-series.ts';
import {
  readRestoreTestMarks,
  type RestoreTestMark,
  SAME_TIME_MS,
  timeOfMark,
} from '../../recovery/point-selection/test-results.ts';
import { spreadSuspicion, type Suspicions } from '../../recovery/point-selection/spread-suspicion.ts';
import { readIncidents } from '../../recovery/incident/read-incidents.ts';
import { ownRunbooksIn } from '../../runbooks/format/examples.ts';
import { readForeignAlarms } from '../../runbooks/kit/foreign-alarms.ts';
import { listSitesOfSystem } from '../../runbooks/system-file/site-of.ts';
import type { RunbookLibrary } from './runbook-library.ts';

export interface SuspicionSources {
  readonly journal: Pick<JournalReader, 'events' | 'blobs'>;
  readonly library: Pick<RunbookLibrary, 'list'>;
  readonly runs: { summaries(): RunSummary[] };
}

export function readSuspicions({ journal, library, runs }: SuspicionSources): Suspicions {
  const tested = readRestoreTestMarks(journal);
  // Only the laptop that packed the kit knows which of its attacks have ended.
  const marks = tested.filter(({ isFromKit }) => isFromKit !== true);
  const foreign = readForeignAlarms(journal);
  if (foreign.length === 0 && !marks.some(({ fault }) => fault === 'ransomware')) return new Map();
  const ofRunbook = Map.groupBy(marks, ({ runbook }) => runbook);
  const closings = new Map(readIncidents(journal).map(({ id, closed }) => [id, closed && Date.parse(closed.at)]));
  const recoveries = runs
    .summaries()
    .filter((run) => run.mode === 'live' && isMeasuredRecovery(run))
    .map(({ system, finished_at, incident }) => {
      const at = Date.parse(finished_at ?? '');
      return { system, at, closedAt: incident === undefined ? at : (closings.get(incident.id) ?? Infinity) };
    });
  const systems = Map.groupBy(ownRunbooksIn(library.list()), ({ front }) => front.system);
  const found = spreadSuspicion(
    [...systems].map(([system, runbooks]) => {
      const own = runbooks
        .flatMap(({ front }) => ofRunbook.get(front.id) ?? [])
        .sort((a, b) => compareCodeUnits(a.at, b.at));
      return {
        system,
        sites: listSitesOfSystem(runbooks),
        seenAt: own.flatMap(({ at, sites }) => (sites.length === 0 ? [] : [{ at: Date.parse(at), sites }])),
        backups: own.some(({ fault }) => fault === 'ransomware') ? listSystemBackups(runbooks, own) : [],
        recoveries: recoveries.filter((run) => run.system === system),
      };
    }),
  );
  const all = new Map(found);
  for (const [system, alarm] of foreign) {
    const own = found.get(system) ?? [];
    const ofSource = tested.filter(({ runbook }) =>
      systems.get(alarm.system)?.some(({ front }) => front.id === runbook),
    );
    if (own.some((one) => isSameAlarm(one, alarm)) || isAccepted(alarm, ofSource)) continue;
    const recovered = recoveries.flatMap((run) => (run.system === system ? run.at : []));
    const both = [...(all.get(system) ?? []), endAtRecovery(alarm, recovered)];
    all.set(
      system,
      both.toSorted((a, b) => Date.parse(a.first_sign_at) - Date.parse(b.first_sign_at)),
    );
  }
  return all;
}

const isSameAlarm = (own: Suspicion, other: Suspicion): boolean =>
  (['system', 'backup', 'last_clean_at', 'first_sign_at', 'until'] as const).every((name) => own[name] === other[name]);

/** An alarm of the nightly server can only be accepted there. */
const isAccepted = ({ accept_id, first_sign_at }: Suspicion, marks: readonly RestoreTestMark[]): boolean =>
  accept_id !== null &&
  marks.some((mark) => mark.isAccepted && timeOfMark(mark) > Date.parse(first_sign_at) - SAME_TIME_MS);

/** The other machine does not know of this laptop's recoveries. */
function endAtRecovery(alarm: Suspicion, recoveries: readonly number[]): Suspicion {
  const later = recoveries.filter((at) => at > Date.parse(alarm.first_sign_at));
  return alarm.until !== null || later.length === 0 ? alarm : { ...alarm, until: iso(Math.min(...later)) };
}
