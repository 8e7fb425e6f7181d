/** The tasks of `start-database` that all platforms share. */
import type { DatabaseServer } from '../../contract/snapshot.ts';
import { isOnCluster } from '../../contract/system.ts';
import { findServer } from '../runbooks/system-file/rebuild/data-of-target.ts';
import { archivingCapture } from '../runbooks/system-file/rebuild/database-actions.ts';
import { nonEmptyLines } from '../base/files/characters.ts';
import { WARNING } from '../databases/core/warning.ts';
import { hasProviderSnapshot } from '../runbooks/system-file/cluster/provider-snapshots.ts';
import { engineOfServer } from '../databases/registry.ts';
import type { ConfigFile } from '../snapshots/store/source.ts';
import { readValue } from '../runbooks/system-file/rebuild/task-values.ts';
import { parseAddressMap, replaceAddresses } from './addresses.ts';
import { ServiceWatch } from './service-watch.ts';
import {
  type CommandResult,
  nulSeparated,
  resultOf,
  type Runner,
  type TaskContext,
  type TaskResult,
  waitUntil,
} from './task.ts';

const START_SECONDS = 300;

type ServerContext = TaskContext<{ place: string }>;

export const serverOfTask = ({ args, snapshot, system }: ServerContext): DatabaseServer | undefined =>
  findServer(snapshot(), system, args.place);

/** An operator or a cloud provider does not let anyone turn archiving off. */
function isManagedServer(context: ServerContext): boolean {
  const place = context.system.places?.[context.args.place];
  const isBesideCluster = isOnCluster(context.settings) && typeof place === 'object' && 'host' in place;
  return isBesideCluster || serverOfTask(context)?.placement === 'operator';
}

/** An operator creates the accounts and settings itself, and a provider's snapshot has them. */
export const isRestoredByOthers = ({ settings }: TaskContext, { id, placement }: DatabaseServer): boolean =>
  placement === 'operator' || hasProviderSnapshot(settings, id);

export const waitForDatabase: Runner<'database-up'> = async (context) => {
  let state: string[] = [];
  const watch = new ServiceWatch(context, serverOfTask(context)?.id, { isAlone: true });
  const look = async (): Promise<string | null> => {
    const { ok, stdout, error } = await context.run();
    state = stdout.trim().split('|');
    return ok ? (state[0] === 't' ? null : 'The server is still initialising.') : error;
  };
  const reason = await waitUntil(context, START_SECONDS, look, () => watch.isHopeless());
  if (reason !== null) {
    const timeout = `The server did not start within ${START_SECONDS / 60} minutes. ${reason}`;
    return { problem: await watch.explain(watch.hasGivenUp ? 'The server did not start.' : timeout) };
  }
  const [, archiveMode = 'off', hasArchiveCommand] = state;
  const name = context.args.place;
  if (archiveMode !== 'off' && isManagedServer(context))
    context.print('Warning: WAL archiving is on. Make sure that this server does not write into the old backups.');
  else if (archiveMode !== 'off')
    return {
      problem:
        'WAL archiving is on, so this server can write into the old backups. Set archive_mode=off on the target, restart the server and retry.',
    };
  return { captures: { [archivingCapture(name)]: String(hasArchiveCommand === 't') } };
};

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
function reportWarnings({ args, print, values }: ServerContext, kind: WarningKind, output: string): TaskResult {
  const lines = output.split('\n').filter((line) => line.startsWith(WARNING));
  for (const line of lines) print(line);
  const warnings = lines.map((line) => line.slice(WARNING.length));
  const items = warnings.filter(({ length }) => length <= MAX_WARNING_LENGTH).slice(0, MAX_WARNINGS);
  if (items.length < warnings.length)
    items.push('Review the warnings in the output of the step that started the database');
  const name = warningCapture(args.place, kind);
  return items.length === 0 && values[name] === undefined ? {} : { captures: { [name]: items.join('\n') } };
}

export function listServerWarnings({ system, values }: TaskContext): string[] {
  const names = Object.keys(system.places ?? {}).flatMap((place) =>
    WARNING_KINDS.map((kind) => warningCapture(place, kind)),
  );
  return [...new Set(names.flatMap((name) => nonEmptyLines(values[name] ?? '')))];
}

export const createAccounts: Runner<'database-accounts'> = async (context) => {
  const server = serverOfTask(context);
  if (server === undefined)
    return { problem: 'The snapshot does not contain this database server. Choose another snapshot.' };
  if (isRestoredByOthers(context, server)) return {};
  const accounts = (await context.open()).values.database_accounts[server.id];
  const engine = engineOfServer(server).server;
  // An account of MariaDB or MySQL can be tied to its client's address.
  const addresses = parseAddressMap(readValue(context.values, 'address_map')) ?? {};
  const stored = replaceAddresses(accounts?.sql ?? '', addresses);
  const reduced = context.args.keeps === 'passwords' ? engine.logins?.withoutPasswords(stored) : undefined;
  const statements = engine.prepare(server, reduced ?? stored, accounts?.settings);
  if (statements === '') return {};
  const { ok, stdout, stderr, error } = await context.run({ bytes: Buffer.from(`${statements}\n`) });
  if (!ok) return { problem: describeAccountsError({ stderr, error }) };
  for (const line of stderr.split('\n').filter((one) => one.includes('ERROR'))) context.print(`Warning: ${line}`);
  context.print(accounts === undefined ? 'The snapshot has no accounts.' : `Accounts: ${server.accounts.join(', ')}.`);
  return reportWarnings(context, 'access', stdout);
};

/** Returns a warning if the snapshot lacks the settings of a server that the rebuild creates. */
function describeUnreadSettings(context: ServerContext): string | null {
  const server = serverOfTask(context);
  if (server === undefined || server.placement !== undefined) return null;
  if (context.snapshot().database_settings?.some((read) => read.server === server.id) === true) return null;
  return `${WARNING}The snapshot has no settings from the data directory of ${server.id}. If production changed any there, such as the time zone or access rules, set them again.`;
}

export const configureServer: Runner<'database-settings'> = async (context) => {
  const server = serverOfTask(context);
  if (server === undefined || isRestoredByOthers(context, server)) return {};
  const unread = describeUnreadSettings(context);
  if (unread !== null) context.print(unread);
  const settings = (await context.open()).values.database_accounts[server.id]?.settings;
  const statements = engineOfServer(server).server.configuration?.configure(server, settings) ?? '';
  if (statements === '') return {};
  const result = await context.run({ bytes: Buffer.from(`${statements}\n`) });
  // An error can quote a setting's value, so the statements report their own failures.
  return result.ok
    ? reportWarnings(context, 'settings', result.stdout)
    : {
        problem:
          "The settings were not applied, because the database client failed. Check the server's log, then retry.",
      };
};

export const restartServer: Runner<'database-restart'> = async (context) =>
  resultOf(await context.run(nulSeparated([serverOfTask(context)?.id ?? ''])));

/** Returns the ids of the servers that dumps are loaded into. */
export function loadedServers({ snapshot, system }: TaskContext): string[] {
  return Object.keys(system.places ?? {}).flatMap((name) => findServer(snapshot(), system, name)?.id ?? []);
}

/** A server that does not start as root cannot create its own data directory. */
export function dataDirectories(context: TaskContext): ConfigFile[] {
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
