/** Drives each run of an incident as the conductor starts it, and prints the result. */
import { describeError } from '../../contract/errors.ts';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import type { IncidentView } from '../../contract/incident-view.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import { IncidentConductor } from '../../engine/features/start-incident/conductor.ts';
import type { LiveRun } from '../../engine/recovery/run/manager/live-run.ts';
import { type DrivenRun, reportRun } from '../run-in-terminal.ts';
import { type AttendOptions, attendRuns } from '../run-in-terminal/attend-runs.ts';
import type { Session } from '../session.ts';
import { isInteractiveSession } from '../terminal.ts';
import { reportIncident } from './report-incident.ts';
import type { AnswersOf } from './system-answers.ts';

export async function conductInTerminal(
  session: Session,
  folder: DataFolder,
  options: AttendOptions & { answersOf: AnswersOf },
  begin: (conductor: IncidentConductor) => Promise<IncidentView>,
): Promise<ExitStatus> {
  const { answersOf, namesSystems = false } = options;
  if (namesSystems && isInteractiveSession(session)) await unlockCredentialFile(folder);
  return attendRuns(session, folder, options, async ({ drive, say, signal }) => {
    const driving = new Set<Promise<unknown>>();
    const driven: DrivenRun[] = [];
    const errors: unknown[] = [];
    const onRun = (live: LiveRun): void => {
      const answers = answersOf(live.runState.created.system);
      const work: Promise<unknown> = drive(live, answers)
        .then((outcome) => driven.push({ id: live.id, answers, outcome }))
        .catch((thrown: unknown) => errors.push(thrown))
        .finally(() => driving.delete(work));
      driving.add(work);
    };
    const pace = isInteractiveSession(session) ? 'step' : 'auto';
    const conductor = new IncidentConductor(folder, {
      pace,
      isContinuous: namesSystems,
      answersOf,
      onRun,
      onFault: say,
    });
    signal.addEventListener('abort', () => void conductor.close());
    // One run that cannot be resumed must not abandon the others.
    const begun = await begin(conductor).catch((thrown: unknown) => void errors.push(thrown));
    do {
      await Promise.all(driving);
      await conductor.whenIdle();
    } while (driving.size > 0);
    await conductor.close();
    const [only, ...others] = driven;
    if (errors.length > 0 && (begun === undefined || !namesSystems)) throw errors[0];
    for (const error of errors) say(describeError(error));
    if (only !== undefined && others.length === 0 && !namesSystems) return reportRun(session, folder, options, only);
    const status = await reportIncident(session, folder, options, folder.incidents.show(begun?.id ?? ''), driven);
    return errors.length > 0 ? EXIT.bad : status;
  });
}

/** If a run asked for the passphrase later, the open prompt of another run would echo it and take it as its answer. */
async function unlockCredentialFile({ credentials: { vault } }: DataFolder): Promise<void> {
  if (vault.state().kind === 'locked') await vault.askToUnlock();
}
