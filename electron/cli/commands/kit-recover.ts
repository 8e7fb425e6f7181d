/** `kit recover` is what the script of a kit runs: it sets up this laptop, and then starts or resumes the recovery. */
import { EngineError } from '../../contract/errors.ts';
import type { ExitStatus } from '../../contract/exit-codes.ts';
import type { IncidentView } from '../../contract/incident-view.ts';
import { kitRoot } from '../../engine/base/files/kit-folder.ts';
import { readImportedKit } from '../../engine/data-folder/open/kit-status.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import { bytesOf } from '../../engine/features/kit/open-kit.ts';
import { locateKitBackups } from '../../engine/features/test-and-restore/locate-backups.ts';
import { findKitFolder } from '../../engine/runbooks/kit/find-kit-folder.ts';
import { readKitContents } from '../../engine/runbooks/kit/kit-contents.ts';
import { readKitRoot } from '../../engine/runbooks/kit/kit-manifest.ts';
import { readKitState } from '../../engine/runbooks/kit/kit-state.ts';
import { CliCommand } from '../cli-command.ts';
import { requireFolder, TRUST_OPTION } from '../option-values.ts';
import { askOperatorOfKit } from '../recover/ask-operator.ts';
import type { RecoverOptions } from '../recover/read-request.ts';
import { recoverSystems } from '../recover/recover-systems.ts';
import { failIfCancelled } from '../run-in-terminal/before-start.ts';
import { Questions } from '../run-in-terminal/questions.ts';
import type { Session } from '../session.ts';
import { isInteractiveSession } from '../terminal.ts';
import { openImportedKit, SECRET_FILE_OPTION, SHARES_OPTION } from './kit-open.ts';
import { importFromDrive, readNamedShares, type SetupOptions } from './kit-setup.ts';
import { withRecoverOptions } from './recover.ts';
import { resumeIncident } from './resume.ts';

type Options = RecoverOptions & SetupOptions & { script?: string };

export function kitRecoverCommand(): CliCommand {
  const command = new CliCommand('recover')
    .description('set up this laptop from a USB drive, and start or resume a recovery; the kit’s scripts run this')
    .argument('<folder>', 'kit folder')
    .argument('[system...]', 'system names or runbook IDs (default: those of --script, or else all)')
    .option('--script <name>', 'file name of the kit’s script whose server or cluster is recovered')
    .repeatableOption(...TRUST_OPTION)
    .option(...SHARES_OPTION)
    .option(...SECRET_FILE_OPTION);
  return withRecoverOptions(command)
    .example('blackstart kit recover /media/usb/kit --to ssh://root@new.example.com')
    .handle(async (session, named: string, names: string[], options: Options) => {
      const drive = findKitFolder(requireFolder(session.path(named)));
      const brought = await readNamedShares(session, drive, options.shares);
      try {
        return await recoverFromDrive(session, drive, names, { ...options, brought });
      } finally {
        for (const bytes of bytesOf(brought)) bytes.fill(0);
      }
    });
}

async function recoverFromDrive(
  session: Session,
  drive: string,
  names: readonly string[],
  options: Options,
): Promise<ExitStatus> {
  const folder = await session.signing();
  await importUnlessPresent(session, folder, drive, options);
  const systems = names.length > 0 ? names : listSystems(folder, options.script);
  const incident = findUnfinished(folder, systems);
  if (incident !== undefined) {
    session.terminal.progress(`Resuming the recovery of incident ${incident.id}.`);
    return resumeIncident(session, folder, incident, { ...options, param: {} });
  }
  const who = isInteractiveSession(session)
    ? await failIfCancelled(() => askOperatorOfKit(new Questions(session.io), folder, options.operator))
    : null;
  await openImportedKit(session, { ...options, ...(who && { by: who.operator }), isRecovering: true });
  if (readImportedKit(folder, Date.now())?.is_locked === true)
    throw new EngineError('waiting', 'The kit must be opened with key shares.', {
      hint: 'Run the command again with the share sheets, or add --secret-file with the key itself.',
    });
  return recoverSystems(session, systems, { ...options, ...who, isWholeSite: names.length === 0 });
}

/** A second start need not copy the kit again, but its drive may be mounted elsewhere now. */
async function importUnlessPresent(session: Session, folder: DataFolder, drive: string, options: Options) {
  const installed = readKitState(folder.journal).inPlace;
  const isPresent = installed?.root === readKitRoot(drive) && installed.damage === undefined;
  if (isPresent) locateKitBackups(folder, drive);
  else await importFromDrive(session, drive, options);
}

function listSystems({ dataDir }: DataFolder, script: string | undefined): string[] {
  const { systems = [], scripts = [] } = readKitContents(kitRoot(dataDir)) ?? {};
  if (script === undefined) return systems.map(({ system }) => system);
  const own = scripts.find(({ file }) => file === script);
  if (own !== undefined) return own.systems;
  throw new EngineError('not-found', `The kit has no script ${script}.`, {
    hint: 'Run a script from the folder of this kit, or name the systems.',
  });
}

/** Returns the open incident in which the recovery of one of these systems or runbooks has not ended. */
function findUnfinished({ incidents }: DataFolder, names: readonly string[]): IncidentView | undefined {
  return incidents.list().find(({ mode, state, members }) => {
    const own = members.filter(({ system, runbook }) => names.includes(system) || names.includes(runbook));
    return mode === 'live' && state === 'open' && own.some(({ run }) => run?.finished_at === null);
  });
}
