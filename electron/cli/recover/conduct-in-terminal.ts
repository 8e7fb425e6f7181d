/** Drives each run of an incident as the conductor starts it, and prints the result. */
import { describeError } from '../../contract/errors.ts';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import type { IncidentView } from '../../contract/incident-view.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import type { IncidentConductor } from '../../engine/features/start-incident/conductor.ts';
import type { LiveRun } from '../../engine/recovery/run/manager/live-run.ts';
import { type DrivenRun, reportRun } from '../run-in-terminal.ts';
import { type AttendOptions, attendRuns } from '../run-in-terminal/attend-runs.ts';
import type { Session } from '../session.ts';
import { isInteractiveSession } from '../terminal.ts';
import { reportIncident } from './report-incident.ts';
import type { AnswersOf } from './system-answers.ts';
import { driveIncident } from '../../engine/features/start-incident/drive-incident.ts';

export async function conductInTerminal(
  session: Session,
  folder: DataFolder,
  options: AttendOptions & { answersOf: AnswersOf },
  begin: (conductor: IncidentConductor) => Promise<IncidentView>,
): Promise<ExitStatus> {
  const { answersOf, namesSystems = false } = options;
  // If a run asked for the passphrase later, the open prompt of another run would echo it and take it as its answer.
  if (namesSystems && isInteractiveSession(session)) await folder.credentials.vault.askToUnlock();
  return attendRuns(session, folder, options, async ({ drive, say, signal }) => {
    const driveRun = async (live: LiveRun): Promise<DrivenRun> => {
      const answers = answersOf(live.runState.created.system);
      return { id: live.id, answers, outcome: await drive(live, answers) };
    };
    const pace = isInteractiveSession(session) ? 'step' : 'auto';
    const { begun, driven, errors } = await driveIncident(
      folder,
      { pace, isContinuous: namesSystems, answersOf, drive: driveRun, signal, onFault: say },
      begin,
    );
    const [only, ...others] = driven;
    if (errors.length > 0 && (begun === undefined || !namesSystems)) throw errors[0];
    for (const error of errors) say(describeError(error));
    if (only !== undefined && others.length === 0 && !namesSystems) return reportRun(session, folder, options, only);
    const status = await reportIncident(session, folder, options, folder.incidents.show(begun?.id ?? ''), driven);
    return errors.length > 0 ? EXIT.bad : status;
  });
}
