import { NO_CHECK } from '../../contract/check-settings.ts';
import { EngineError } from '../../contract/errors.ts';
import { Prerequisite } from '../../contract/prerequisites.ts';
import { splitList } from '../../contract/system-answers.ts';
import {
  describeSaved,
  type LocationEdit,
  splitPaths,
  SystemEdit,
  type SystemSettings,
} from '../../contract/system-settings.ts';
import { invalid } from '../../engine/features/editing/edit-system.ts';
import { changeSystem, requireStored } from '../../engine/features/system-settings/change-system.ts';
import { viewSettings } from '../../engine/features/system-settings/view-settings.ts';
import { contextOf } from '../add-system/context.ts';
import { findData, readCheck, readSandbox, splitPair, withCheckOptions } from '../add-system/options.ts';
import { CliCommand, givenFlags } from '../cli-command.ts';
import { interruptible, STOP_SIGNALS } from '../interruptible.ts';
import { BY_OPTION } from '../option-values.ts';
import { sourceOf, type SourceOptions, withSourceOptions } from '../prove/open-backup.ts';
import { readNamedSecret } from '../secret-input.ts';
import type { Session } from '../session.ts';
import { requireSystem } from '../system-argument.ts';
import {
  SANDBOX_LOGIN_FLAGS,
  type SandboxLoginOptions,
  setSandboxServer,
  withSandboxLoginOptions,
} from '../sandbox-server.ts';
import { editCheckList, editsCheckList, withCheckListOptions } from '../edit-checks.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import { listOwnSystemFiles } from '../../engine/data-folder/open/own-system-files.ts';
import { editsScripts, type ScriptOptions, setScript, withScriptOptions } from '../edit-scripts.ts';

interface Options extends ScriptOptions, SourceOptions, SandboxLoginOptions {
  all?: boolean;
  rto?: string;
  rpo?: string;
  linkSpeed?: string;
  exerciseEvery?: string;
  param: string[];
  location: string[];
  secondLocation: string[];
  backupFor?: string;
  choice?: string;
  dependsOn?: string;
  masterKey?: string;
  notNeeded: string[];
  sandbox?: string;
  standby?: string;
  sandboxRegistry?: string;
  paused?: string;
  data?: string;
  exclude: string[];
  contact: string[];
}

/** The settings are only read if an option needs them, because a system need not have a system file. */
type Settings = () => SystemSettings;

const NOT_NEEDED = [...Prerequisite.options, 'master-key'];

const orEmpty = (value: string): string => (value === 'none' ? '' : value);
const listOf = (value: string | undefined) => (value === undefined ? undefined : splitList(orEmpty(value)));
const pairsOf = (flag: string, all: string[]) =>
  all.length === 0 ? undefined : all.map((one) => splitPair(flag, one));

export function systemSetCommand(): CliCommand {
  const command = new CliCommand('set')
    .description('change the settings or the health checks of a system')
    .argument('[system...]', 'system name; several for a script that they share')
    .option('--all', 'change the health checks or a script of all your systems with snapshots')
    .option('--rto <duration>', 'recovery time objective: the longest downtime that you accept, such as 4h')
    .option('--rpo <duration>', 'recovery point objective: how much recent data you can afford to lose, such as 24h')
    .option('--link-speed <speed>', 'upload speed from this laptop to the target, such as 100Mbit/s')
    .option('--exercise-every <interval>', 'interval between rehearsals, such as "3 months"')
    .repeatableOption('--param <name=value>', 'default of a parameter or a target, such as server_host=app2')
    .repeatableOption('--location <backup=path>', 'new location of a backup; a folder keeps the file pattern')
    .repeatableOption('--second-location <backup=path>', 'location to use if the first is unreachable or empty')
    .option('--backup-for <data[=path]>', "test a backup, and restore this data from it (default: the system's own)")
    .option('--data <paths>', 'comma-separated data folders of a server or a systemd service')
    .option('--choice <id>', 'if --backup-for finds no clear match: one of the IDs that it lists')
    .option('--depends-on <systems>', 'comma-separated systems that must be running before it is recovered')
    .option('--master-key <secret>', 'name of the secret that the application encrypts its data with')
    .repeatableOption(
      '--not-needed <what=reason>',
      `state why the system does not need one of: ${NOT_NEEDED.join(', ')}`,
    )
    .option('--paused <names>', 'comma-separated services that stay stopped after a rebuild')
    .repeatableOption('--exclude <name=reason>', 'leave out a service, or data that needs no backup')
    .repeatableOption('--contact <name=phone,email>', 'add or replace a person to call')
    .option('--standby <address>', 'ssh://USER@HOST of an empty server that keeps the restored data; none removes it')
    .option('--sandbox <address>', 'ssh://USER@HOST or kubernetes://CONTEXT for rehearsals; never production')
    .option('--sandbox-registry <registry>', 'HOST[:PORT][/PREFIX] that the sandbox cluster pulls from');
  return withSourceOptions(withScriptOptions(withCheckListOptions(withCheckOptions(withSandboxLoginOptions(command)))))
    .option(...BY_OPTION)
    .note('The value "none" removes a setting, as in --health-check none or --exclude cache=none.')
    .note(
      'With --not-needed master-key, the other keys are still checked.\nA sandbox server also applies to the dependencies and dependents of the system.',
    )
    .example('blackstart system set shop --second-location database=/media/usb/shop')
    .example('blackstart system set --all --check-script smoke-test.sh --script-env TEST_PASSWORD --safe')
    .handle(async (session, names: string[], options: Options) => {
      // A sandbox server is tested and saved under the folder lock.
      if ((options.sandbox ?? options.standby) === undefined) session.shareFolder();
      const folder = session.writer();
      const systems = selectSystems(folder, names, options);
      const flags = givenFlags(command);
      if (editsScripts(flags))
        return interruptible(STOP_SIGNALS, (signal) => setScript(session, folder, { systems, options, flags, signal }));
      if (editsCheckList(flags))
        return interruptible(STOP_SIGNALS, (signal) =>
          editCheckList(session, folder, { systems, options, flags, signal }),
        );
      const [system = ''] = systems;
      if (names.length !== 1)
        throw invalid('Only health checks and scripts can be changed for several systems.', 'Name one system.');
      const settings: Settings = () => viewSettings(requireStored(folder, system));
      const server = readSandboxServer(options, flags, settings);
      if (server !== undefined) {
        const saved = await setSandboxServer(session, system, server, options);
        return session.terminal.document({ system, signed: saved.signed, warnings: [], systems: saved.systems });
      }
      return interruptible(STOP_SIGNALS, async (signal) => {
        const hasCheck = flags.some((flag) => /^--(?:health-check|expect|check-)/u.test(flag));
        const edit = requireEdit({
          ...readGeneral(options, settings),
          ...readBackups(session, options, settings),
          ...(hasCheck && (await readHealthCheck(session, options, settings()))),
        });
        const { withProgress } = contextOf(session, options, signal);
        const saved = await withProgress((search) => changeSystem(folder, system, edit, search));
        session.terminal.document({ system, ...saved });
        session.terminal.line(describeSaved(saved.signed), ...saved.warnings);
      });
    });
}

function selectSystems({ library }: DataFolder, names: readonly string[], { all }: Options): string[] {
  if ((all === true) === names.length > 0)
    throw invalid('Name a system, or use --all.', 'To list them, run: blackstart system list');
  if (all !== true) return [...new Set(names.map((name) => requireSystem(library, name).id))];
  const systems = listOwnSystemFiles(library).flatMap(({ definition }) =>
    definition.snapshot ? definition.system : [],
  );
  if (systems.length > 0) return systems;
  throw invalid('No system has snapshots.', 'To add one, run: blackstart system add NAME --from ssh://USER@HOST');
}

function requireEdit(edit: SystemEdit): SystemEdit {
  const hint = 'To list the options, run: blackstart system set --help';
  if (Object.values(edit).every((value) => value === undefined))
    throw new EngineError('usage', 'No change was specified.', { hint });
  const { data, error } = SystemEdit.safeParse(edit);
  if (data !== undefined) return data;
  const problems = error.issues.map(({ path, message }) => `${path.join('.')}: ${message}`);
  throw new EngineError('usage', `A value is invalid (${problems.join('; ')}).`, { hint });
}

function readGeneral(options: Options, settings: Settings): SystemEdit {
  const { rto, rpo, linkSpeed, exerciseEvery } = options;
  const values = pairsOf('--param', options.param);
  const exclude = pairsOf('--exclude', options.exclude)?.map(([name, reason]) => {
    const { data, exclusions } = settings();
    const isData = data.some((item) => item.name === name) && !exclusions.some(({ id }) => id === name);
    return [isData ? findData({ data }, name) : name, orEmpty(reason)] as const;
  });
  return {
    targets: (rto ?? rpo) === undefined ? undefined : { rto, rpo },
    link_speed: linkSpeed && orEmpty(linkSpeed),
    drill_every: exerciseEvery && orEmpty(exerciseEvery),
    values: values && Object.fromEntries(values),
    depends_on: listOf(options.dependsOn),
    data_folders: options.data === undefined ? undefined : splitPaths(orEmpty(options.data)),
    paused: listOf(options.paused),
    exclude: exclude && Object.fromEntries(exclude),
    sandbox_cluster: readSandboxCluster(options, settings),
    ...readNotNeeded(options, settings),
    contacts: pairsOf('--contact', options.contact)?.map(([name, value]) => {
      const ways = orEmpty(value).split(',');
      const email = ways.filter((way) => way.includes('@')).join(',');
      return { name, email, phone: ways.filter((way) => !way.includes('@')).join(',') };
    }),
  };
}

/**
 * A sandbox server is saved in the files of several systems, so it cannot be part of another edit.
 * @returns null for this laptop, and undefined if the options do not change the sandbox server.
 */
function readSandboxServer(options: Options, flags: string[], settings: Settings): string | null | undefined {
  const { standby, sandbox = standby ?? '' } = options;
  const own = standby === undefined ? '--sandbox' : '--standby';
  const isServer =
    standby !== undefined || (sandbox === 'none' ? settings().cluster === null : sandbox.startsWith('ssh://'));
  if (!isServer) {
    const stray = flags.find((flag) => SANDBOX_LOGIN_FLAGS.includes(flag));
    if (stray === undefined) return undefined;
    throw invalid(`The option ${stray} is for a sandbox server.`, 'Add --sandbox ssh://USER@HOST.');
  }
  const other = flags.find((flag) => ![own, '--accept-host-key', '--by', ...SANDBOX_LOGIN_FLAGS].includes(flag));
  if (other === undefined) return sandbox === 'none' ? null : sandbox;
  throw invalid(`A sandbox server cannot be changed together with ${other}.`, 'Run one command for each.');
}

function readSandboxCluster(options: Options, settings: Settings): SystemEdit['sandbox_cluster'] {
  const { sandbox: address, sandboxRegistry } = options;
  if ((address ?? sandboxRegistry) === undefined) return undefined;
  const context = address === undefined || address === 'none' ? address : readSandbox(address);
  const { sandbox = '', registry = '' } = settings().cluster ?? {};
  return { context: orEmpty(context ?? sandbox), registry: orEmpty(sandboxRegistry ?? registry) };
}

function readNotNeeded(options: Options, settings: Settings): SystemEdit {
  const reasons = new Map<string, string>();
  for (const [typed, reason] of pairsOf('--not-needed', options.notNeeded) ?? []) {
    const what = typed.toLowerCase();
    if (!NOT_NEEDED.includes(what))
      throw invalid(`--not-needed does not accept "${typed}".`, `Use one of: ${NOT_NEEDED.join(', ')}.`);
    reasons.set(what, orEmpty(reason));
  }
  const master_key = readMasterKey(options, reasons.get('master-key'), settings);
  reasons.delete('master-key');
  return { master_key, not_needed: reasons.size === 0 ? undefined : Object.fromEntries(reasons) };
}

/** @param reason An empty reason withdraws the statement that there is no master key, but keeps a named key. */
function readMasterKey(options: Options, reason: string | undefined, settings: Settings): SystemEdit['master_key'] {
  const { masterKey: secret } = options;
  const none = reason || undefined;
  if (secret !== undefined && none !== undefined)
    throw invalid('The options name a master key, and also state that there is none.', 'Remove one of them.');
  if (secret !== undefined) return secret === 'none' ? null : { secret };
  if (none !== undefined) return { none };
  if (reason === undefined) return undefined;
  const stored = settings().master_key;
  return stored !== null && 'secret' in stored ? stored : null;
}

function readBackups(session: Session, options: Options, settings: Settings): SystemEdit {
  const { backupFor, choice } = options;
  const read = (field: LocationEdit['field'], flag: string, all: string[]): LocationEdit[] =>
    (pairsOf(flag, all) ?? []).map(([backup, path]) => {
      const { at, endpoint, region, credentials, ca, wal } = sourceOf(session, path, options);
      return { backup, field, location: { at: orEmpty(path) && at, endpoint, region, credentials, ca, wal } };
    });
  const moved = [
    ...read('at', '--location', options.location),
    ...read('or_at', '--second-location', options.secondLocation),
  ];
  const locations = moved.length === 0 ? undefined : moved;
  if (backupFor === undefined) return { locations };
  const [data, path] = backupFor.includes('=') ? splitPair('--backup-for', backupFor) : [backupFor, null];
  const source = path === null ? null : sourceOf(session, path, options);
  return { locations, assign: { item: findData(settings(), data), source, choice } };
}

async function readHealthCheck(session: Session, options: Options, settings: SystemSettings): Promise<SystemEdit> {
  if (options.healthCheck === 'none') return { check: NO_CHECK };
  const check = readCheck({ data: settings.sql_databases, check_kinds: settings.check_kinds }, settings.check, options);
  const named = { env: options.checkTokenEnv, file: options.checkTokenFile };
  const token = await readNamedSecret(named, 'The token of the health check', session);
  if (token === null) return { check };
  const check_token = Uint8Array.from(token);
  token.fill(0);
  return { check, check_token };
}
