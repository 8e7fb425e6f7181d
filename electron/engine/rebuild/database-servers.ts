/** Prepares the database servers of a rebuild for their restores, on any platform. */
import type { DatabaseServer } from '../../contract/snapshot.ts';
import { isOnCluster } from '../../contract/system.ts';
import { findServer } from '../runbooks/system-file/rebuild/data-of-target.ts';
import { nonEmptyLines } from '../base/files/characters.ts';
import { WARNING } from '../databases/core/warning.ts';
import { hasProviderSnapshot } from '../runbooks/system-file/cluster/provider-snapshots.ts';
import { engineOfServer } from '../databases/registry.ts';
import type { ConfigFile } from '../snapshots/store/source.ts';
import { replaceAddresses, addressesOf } from './addresses.ts';
import { ServiceWatch } from './service-watch.ts';
import { posix } from 'node:path';
import {
  archivingCapture,
  listDatabaseServers,
  requireServer,
} from '../runbooks/system-file/rebuild/database-targets.ts';
import { kindOf } from '../runbooks/system-file/targets/behaviour-of.ts';
import { projectName, serviceContainers } from '../runbooks/system-file/targets/compose.ts';
import type { ResolvedTarget } from '../runbooks/system-file/targets/target-behaviour.ts';
import type { RebuildContext } from './context.ts';
import { type CommandResult, RebuildProblem, textInput, forEachInput } from './host.ts';
import { waitUntil } from './wait-until.ts';

const START_SECONDS = 300;

export const serverOfTarget = ({ snapshot, system }: RebuildContext, target: string): DatabaseServer | undefined =>
  findServer(snapshot(), system, target);

/** Returns one target for each server that the rebuild prepares. */
export const listServerTargets = ({ targets, settings }: RebuildContext): ResolvedTarget[] =>
  listDatabaseServers(targets, settings.on);

export async function prepareServers(context: RebuildContext): Promise<void> {
  for (const place of listServerTargets(context)) {
    await waitForServer(context, place);
    await applyAccounts(context, place);
    if (!(await applySettings(context, place))) continue;
    await waitForServer(context, place);
    await applySettings(context, place, { mayRestart: false });
  }
}

/** A grant on a table only takes effect after the restore. By then, the operator may have corrected a password. */
export async function applyGrants(context: RebuildContext): Promise<void> {
  for (const place of listServerTargets(context)) await applyAccounts(context, place, { keepsPasswords: true });
}

/** An operator or a cloud provider does not let anyone turn archiving off. */
function isManagedServer(context: RebuildContext, name: string): boolean {
  const place = context.system.places?.[name];
  const isBesideCluster = isOnCluster(context.settings) && typeof place === 'object' && 'host' in place;
  return isBesideCluster || serverOfTarget(context, name)?.placement === 'operator';
}

/** An operator creates the accounts and settings itself, and a provider's snapshot has them. */
export const isRestoredByOthers = ({ settings }: RebuildContext, { id, placement }: DatabaseServer): boolean =>
  placement === 'operator' || hasProviderSnapshot(settings, id);

export async function waitForServer(context: RebuildContext, place: ResolvedTarget): Promise<void> {
  const { name, parent } = place;
  const { server, target } = requireServer(place);
  const isInContainer = parent !== null && ['pod', 'container'].includes(kindOf(parent.definition));
  await context.begin(`Wait for the server of ${name}`);
  let state: string[] = [];
  const watch = new ServiceWatch(context, serverOfTarget(context, name)?.id, { isAlone: true });
  const look = async (): Promise<string | null> => {
    const { ok, stdout, error } = await context.reach(place).try(server.stateCommand(target, isInContainer));
    state = stdout.trim().split('|');
    return ok ? (state[0] === 't' ? null : 'The server is still initialising.') : error;
  };
  const reason = await waitUntil(context, START_SECONDS, look, () => watch.isHopeless());
  if (reason !== null) {
    const timeout = `The server did not start within ${START_SECONDS / 60} minutes. ${reason}`;
    throw new RebuildProblem(await watch.explain(watch.hasGivenUp ? 'The server did not start.' : timeout));
  }
  const [, archiveMode = 'off', hasArchiveCommand] = state;
  if (archiveMode !== 'off' && isManagedServer(context, name))
    context.print('Warning: WAL archiving is on. Make sure that this server does not write into the old backups.');
  else if (archiveMode !== 'off')
    throw new RebuildProblem(
      'WAL archiving is on, so this server can write into the old backups. Set archive_mode=off on the target, restart the server and retry.',
    );
  context.capture({ [archivingCapture(name)]: String(hasArchiveCommand === 't') });
}

/** MariaDB prints the failed statement before the error, and a syntax error quotes it. It can contain a password hash. */
export function describeAccountsError({ stderr, error }: Pick<CommandResult, 'stderr' | 'error'>): string {
  return (/^ERROR \d+.*/mu.exec(stderr)?.[0] ?? error).replace(/(?:IDENTIFIED|near ['"]).*/su, '…');
}

const WARNING_KINDS = ['access', 'settings'] as const;
type WarningKind = (typeof WARNING_KINDS)[number];
/** The hand-over has to fit into one event of the audit log. */
const MAX_WARNINGS = 4;
const MAX_WARNING_LENGTH = 200;

const warningCapture = (place: string, kind: WarningKind): string =>
  `${place.replaceAll('-', '_').slice(0, 50)}_${kind}`;

/** Nobody reads the output of a step that succeeded, so the warnings are also captured for the hand-over. */
function reportWarnings(
  { print, values, capture }: RebuildContext,
  place: string,
  kind: WarningKind,
  output: string,
): void {
  const lines = output.split('\n').filter((line) => line.startsWith(WARNING));
  for (const line of lines) print(line);
  const warnings = lines.map((line) => line.slice(WARNING.length));
  const items = warnings.filter(({ length }) => length <= MAX_WARNING_LENGTH).slice(0, MAX_WARNINGS);
  if (items.length < warnings.length)
    items.push('Review the warnings in the output of the step that started the database');
  const name = warningCapture(place, kind);
  if (items.length > 0 || values[name] !== undefined) capture({ [name]: items.join('\n') });
}

export function listServerWarnings({ system, values }: RebuildContext): string[] {
  const names = Object.keys(system.places ?? {}).flatMap((place) =>
    WARNING_KINDS.map((kind) => warningCapture(place, kind)),
  );
  return [...new Set(names.flatMap((name) => nonEmptyLines(values[name] ?? '')))];
}

async function applyAccounts(
  context: RebuildContext,
  place: ResolvedTarget,
  { keepsPasswords = false } = {},
): Promise<void> {
  await context.begin(`Apply the accounts and grants on the server of ${place.name}`);
  const server = serverOfTarget(context, place.name);
  if (server === undefined)
    throw new RebuildProblem('The snapshot does not contain this database server. Choose another snapshot.');
  if (isRestoredByOthers(context, server)) return;
  const accounts = (await context.open()).values.database_accounts[server.id];
  const { server: engine, target } = requireServer(place);
  // An account of MariaDB or MySQL can be tied to its client's address.
  const stored = replaceAddresses(accounts?.sql ?? '', addressesOf(context));
  const reduced = keepsPasswords ? engine.logins?.withoutPasswords(stored) : undefined;
  const statements = engine.prepare(server, reduced ?? stored, accounts?.settings);
  if (statements === '') return;
  const result = await context.reach(place).try(engine.prepareCommand(target), textInput(statements));
  if (!result.ok) throw new RebuildProblem(describeAccountsError(result));
  for (const line of result.stderr.split('\n').filter((one) => one.includes('ERROR')))
    context.print(`Warning: ${line}`);
  context.print(accounts === undefined ? 'The snapshot has no accounts.' : `Accounts: ${server.accounts.join(', ')}.`);
  reportWarnings(context, place.name, 'access', result.stdout);
}

/** Returns a warning if the snapshot lacks the settings of a server that the rebuild creates. */
function describeUnreadSettings({ snapshot }: RebuildContext, server: DatabaseServer): string | null {
  if (server.placement !== undefined) return null;
  if (snapshot().database_settings?.some((read) => read.server === server.id) === true) return null;
  return `${WARNING}The snapshot has no settings from the data directory of ${server.id}. If production changed any there, such as the time zone or access rules, set them again.`;
}

/** Returns true if it has restarted the server, because one of production's settings needs that. */
async function applySettings(
  context: RebuildContext,
  place: ResolvedTarget,
  { mayRestart = true } = {},
): Promise<boolean> {
  const { server: engine, target } = requireServer(place);
  const { configuration } = engine;
  const server = serverOfTarget(context, place.name);
  if (configuration === undefined || server === undefined || isRestoredByOthers(context, server)) return false;
  await context.begin(`Apply the settings and locales on the server of ${place.name}`);
  const unread = describeUnreadSettings(context, server);
  if (unread !== null) context.print(unread);
  const client = context.reach(place);
  const statements = configuration.configure(
    server,
    (await context.open()).values.database_accounts[server.id]?.settings,
  );
  if (statements !== '') {
    const { ok, stdout } = await client.try(configuration.command(target), textInput(statements));
    // An error can quote a setting's value, so the statements report their own failures.
    if (!ok)
      throw new RebuildProblem(
        "The settings were not applied, because the database client failed. Check the server's log, then retry.",
      );
    reportWarnings(context, place.name, 'settings', stdout);
  }
  const restart = mayRestart ? controlCommand(context, place, 'restart') : null;
  if (restart === null) return false;
  const title = `Check whether the server of ${place.name} needs a restart`;
  const { stdout } = await client.run(title, configuration.needsRestartCommand(target));
  if (!/^t$/mu.test(stdout)) return false;
  await context.host.runWith(`Restart the server of ${place.name}`, restart, [server.id]);
  return true;
}

/** The command's input is the server's workload. Returns null in or beside a cluster, whose servers are never read. */
export function controlCommand(
  { settings, fill }: RebuildContext,
  { parent }: ResolvedTarget,
  verb: 'restart' | 'stop' | 'start',
): string[] | null {
  if (parent?.name === settings.on) return forEachInput(1, [`systemctl ${verb} -- "$1"`]);
  const project = parent?.parent?.definition;
  if (typeof project !== 'object' || !('compose' in project)) return null;
  const { engine = 'docker', project: name = projectName(posix.basename(project.compose)) } = project;
  const control = verb === 'start' ? `${engine} start` : `${engine} ${verb} -t 120`;
  const containers = serviceContainers(engine, verb === 'start' ? 'all' : 'running');
  return [...forEachInput(1, [`${control} $(${containers})`]), fill(name)];
}

/** Returns the ids of the servers that dumps are loaded into. */
export function loadedServers({ snapshot, system }: RebuildContext): string[] {
  return Object.keys(system.places ?? {}).flatMap((name) => findServer(snapshot(), system, name)?.id ?? []);
}

/** A server that does not start as root cannot create its own data directory. */
export function dataDirectories(context: RebuildContext): ConfigFile[] {
  const snapshot = context.snapshot();
  const own = snapshot.database_servers.filter((server) => engineOfServer(server).server.directory !== undefined);
  return snapshot.data.flatMap(({ kind, name: path, owner, files_of }) =>
    kind === 'folder' &&
    owner !== null &&
    own.some(({ id }) => id === files_of) &&
    !snapshot.files.some((file) => file.path === path)
      ? { path, kind, ...owner, content: Buffer.alloc(0) }
      : [],
  );
}
