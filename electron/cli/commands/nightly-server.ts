/** Sets up a nightly server, with one command on the laptop and one on the server. */
import { basename } from 'node:path';
import { quoteForShell } from '../own-command.ts';
import { existsSync, rmSync } from 'node:fs';
import { EngineError } from '../../contract/errors.ts';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import { isRemoteLocation, splitRestLogin } from '../../contract/repository-address.ts';
import { describeServerKeys } from '../../contract/server-key.ts';
import { joinWithAnd, systemName } from '../../contract/wording.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import {
  createNightlyServer,
  findRepositoryLogin,
  removeNightlyServer,
} from '../../engine/features/nightly-server/create-server.ts';
import {
  joinAsNightlyServer,
  parseSetupFile,
  unlockUnattended,
} from '../../engine/features/nightly-server/join-server.ts';
import { listWithoutAccess } from '../../engine/features/nightly/view-nightly.ts';
import { requireOwnSystem } from '../../engine/features/recovery-plan/build-plan.ts';
import { installReadOnlyAccess } from '../../engine/features/servers/install-access.ts';
import { CliCommand } from '../cli-command.ts';
import { agrees, needsConsent } from '../consent.ts';
import { actorName } from '../keys-input.ts';
import { interruptible } from '../interruptible.ts';
import { BY_OPTION } from '../option-values.ts';
import { withNightlyOptions } from '../prove/nightly-options.ts';
import type { Session } from '../session.ts';
import { type SetOptions, setSchedule, withScheduleOptions } from './timer.ts';

interface CreateOptions {
  output: string;
  credentials?: string;
  yes?: boolean;
  by?: string;
}

type JoinOptions = SetOptions & { nightly: boolean; by?: string };

export function nightlyServerCommand(): CliCommand {
  const create = new CliCommand('create')
    .description('on the laptop: create the repository for the kit, and the setup file for the server')
    .argument('<repository>', 'address of a new restic repository that would survive the loss of your servers')
    .option('-o, --output <file>', 'setup file to write', 'nightly-server.setup')
    .option('--credentials <file>', 'SSH key or restic’s variables for the store (default: from the environment)')
    .option('-y, --yes', 'install read-only keys in production without asking')
    .option(...BY_OPTION)
    .example('blackstart nightly-server create sftp:kit@nas.example.com:/srv/kit --credentials ~/.ssh/kit')
    .handle(createOnLaptop);
  const join: CliCommand = withNightlyOptions(withScheduleOptions(new CliCommand('join')))
    .description('on the server: take over the systems, and schedule the nightly run that publishes the kit')
    .argument('<file>', 'setup file; it is deleted afterwards')
    .option('--no-nightly', 'do not schedule the run')
    .option(...BY_OPTION)
    .example('blackstart nightly-server join nightly-server.setup --mail ops@example.com')
    .handle((session, file: string) => joinOnServer(session, file, join.optsWithGlobals<JoinOptions>()));
  const remove = new CliCommand('remove')
    .description('on a laptop: stop fetching the kits of the nightly server; on the server: stop publishing')
    .option(...BY_OPTION)
    .example('blackstart nightly-server remove')
    .handle(({ terminal, writer }, options: { by?: string }) => {
      const removed = removeNightlyServer(writer(), actorName(options.by));
      terminal.document({ removed });
      terminal.line(
        removed
          ? 'Removed the nightly server. Its keys still work until you revoke them.'
          : 'There is no nightly server.',
      );
    });
  return new CliCommand('nightly-server')
    .description('run the nightly tests on another machine, which publishes the kit, so that this laptop can stay off')
    .addCommand(create)
    .addCommand(join)
    .addCommand(remove);
}

/** Returns why a system has no read-only access, as sentences. */
async function installAccess(
  session: Session,
  folder: DataFolder,
  options: CreateOptions,
  signal: AbortSignal,
): Promise<string[]> {
  const { without_key: hosted, without_server_key: servers, without_role: namespaces } = listWithoutAccess(folder);
  const systems = [...hosted, ...servers, ...namespaces];
  if (systems.length === 0) return [];
  session.terminal.progress(`The nightly server needs read-only access to ${joinWithAnd(systems.map(systemName))}.`);
  if (servers.length > 0) session.terminal.progress(describeServerKeys(servers));
  if (!(await agrees(session, options, 'Install it in production?'))) throw needsConsent();
  const request = {
    systems,
    allowsServerKeys: true,
    listsCluster: namespaces.length > 1,
    by: actorName(options.by),
    signal,
  };
  const results = await installReadOnlyAccess(folder, request);
  return results.flatMap(({ system, problem }) => (problem === null ? [] : `${systemName(system)}: ${problem}`));
}

async function createOnLaptop(session: Session, named: string, options: CreateOptions): Promise<ExitStatus> {
  const { terminal, command } = session;
  if (splitRestLogin(named).at !== named)
    throw new EngineError('usage', 'The address has a password, and other users can see command-line arguments.', {
      hint: 'Put RESTIC_REST_USERNAME and RESTIC_REST_PASSWORD into a file, and pass that with --credentials.',
    });
  const setupFile = session.path(options.output);
  if (existsSync(setupFile))
    throw new EngineError('refused', `${setupFile} already exists.`, {
      hint: 'Delete it, or name another file with -o.',
    });
  const request = {
    repository: isRemoteLocation(named) ? named : session.path(named),
    loginText: options.credentials === undefined ? undefined : session.readText(options.credentials),
    setupFile,
    by: actorName(options.by),
  };
  // A wrong address must not change production.
  findRepositoryLogin(request, session.io.env);
  const folder = await session.signing();
  requireOwnSystem(folder);
  const problems = await interruptible(['SIGINT', 'SIGTERM'], async (signal) => [
    ...(await installAccess(session, folder, options, signal)),
    ...(await createNightlyServer(folder, { ...request, signal })),
  ]);
  terminal.document({ repository: request.repository, setup_file: setupFile, problems });
  for (const problem of problems) terminal.line(terminal.paint('amber', `! ${problem}`));
  terminal.line(
    `Created the kit repository. ${setupFile} has your snapshot key and your read-only keys.`,
    'Move it to the server over SSH, keep no copy, and run there:',
    `  blackstart nightly-server join ${quoteForShell(basename(setupFile))}`,
    'Then update your drive, so that a second laptop finds the repository too:',
    `  ${command(['kit', 'pack', 'FOLDER_ON_DRIVE'])}`,
  );
  return problems.length === 0 ? EXIT.good : EXIT.bad;
}

async function joinOnServer(session: Session, file: string, options: JoinOptions): Promise<void> {
  const setup = parseSetupFile(session.readText(file));
  session.shareFolder();
  const folder = await session.signing();
  const by = actorName(options.by);
  const { vaultPassphraseFile } = options;
  if (vaultPassphraseFile === undefined) await unlockUnattended(folder);
  const systems = await interruptible(['SIGINT', 'SIGTERM'], (signal) =>
    folder.exclusively(() => joinAsNightlyServer(folder, setup, { by, signal })),
  );
  rmSync(session.path(file));
  session.terminal.line(
    `This machine is now the nightly server of ${joinWithAnd(systems.map(systemName))}. The setup file is deleted.`,
  );
  if (options.nightly) return setSchedule(session, options);
  const unlock = vaultPassphraseFile === undefined ? [] : ['--vault-passphrase-file', vaultPassphraseFile];
  session.terminal.document({ systems });
  session.terminal.line(
    'To test the systems and publish the kit, run:',
    `  ${session.command(['prove', '--all', ...unlock])}`,
  );
}
