/** Gives the copy of a lost server the databases and accounts whose data directory the backup leaves out. */
import { posix } from 'node:path';
import { call } from './call.ts';
import { type EngineWithServer, SERVER_ENGINES } from '../../databases/registry.ts';
import type { CopyHost } from './copy-host.ts';
import { type RestoredRoot, restoreToSandbox, type RootRequest, stagePart } from './restore-root.ts';
import { seriesPattern } from '../../backups/names/series.ts';
import type { KnownAccount } from '../../databases/server-engine.ts';
import { guessAccounts } from './guess-accounts.ts';
import type { SnapshotGap } from '../../../contract/snapshot.ts';
import type { ServerCopy } from '../../snapshots/sources/source-request.ts';
import { gap } from '../../snapshots/sources/gaps.ts';
import { DAY_MS } from '../../../contract/wording.ts';
import { hasSystemDumpName } from '../../backups/contents/system-dumps.ts';
import { EngineError } from '../../../contract/errors.ts';
import { type DumpedDatabase, parseDumpedDatabases, selectDumps } from './select-dumps.ts';
import { directTarget } from '../../databases/load-commands.ts';
import type { ServerClient } from '../../backups/contents/server-client.ts';
import { databaseContentOf } from '../../detection/formats/database-contents.ts';
import { prepareDatabase } from '../../restore/staging/prepare-database.ts';
import { PlanRunner, type PlanTarget } from '../../restore/staging/run-plan.ts';
import type { BackupRestoreRequest } from '../../restore/staging/staged.ts';
import { ServerRefused } from '../../restore/staging/target-server.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { planLoad } from '../../databases/plan-load.ts';

interface FoundAccount extends KnownAccount {
  file: string;
  /** They have another password for it. */
  otherFiles: string[];
}

/** Call this before the host boots. */
export async function initialiseDatabases(host: CopyHost): Promise<EmptyServer[]> {
  const empty: EmptyServer[] = [];
  for (const engine of SERVER_ENGINES) {
    const { packaged } = engine.server;
    if (packaged === undefined) continue;
    const absent = await host.run(call('list_absent', packaged.fromDumps));
    for (const [product = '', version = '', ...folder] of absent.map((line) => line.split(' ')))
      await host.run(`set -e\n${packaged.initialise}`, [folder.join(' '), product, version]);
    if (absent.length > 0) empty.push({ engine, functions: packaged.fromDumps });
  }
  return empty;
}

/** Returns the latest dump of each series, oldest first. */
function listDumps({ dumps, paths }: RestoredRoot, engine: EngineWithServer): RestoredRoot['dumps'] {
  const timeOf = (path: string): number => paths.get(path)?.mtimeMs ?? 0;
  const own = dumps.filter(({ format }) => engine.server.packaged?.dumpFormats.includes(format) === true);
  // A copy has a later file time than its dump. A stated time has no zone, so the file time decides within a day.
  const dateOf = ({ path, madeMs = Infinity }: RestoredRoot['dumps'][number]): number =>
    madeMs + DAY_MS < timeOf(path) ? madeMs : timeOf(path);
  const sorted = own.toSorted((a, b) => dateOf(a) - dateOf(b));
  const latest = new Map(sorted.map((dump) => [seriesPattern(dump.path), dump]));
  return sorted.filter((dump) => latest.get(seriesPattern(dump.path)) === dump);
}

const databaseNamedLike = (path: string): string => posix.basename(path).replace(/(?:[-_]\d{4}|\.).*/u, '');

async function searchSettings(host: CopyHost, databases: readonly string[]): Promise<FoundAccount[]> {
  const found = new Map<string, FoundAccount>();
  for (const file of await host.run(call('list_settings_with'), [], databases.join('\n')))
    for (const login of guessAccounts(file, await host.read(file), databases)) {
      const known = found.get(login.user) ?? { ...login, file, otherFiles: [] };
      found.set(login.user, known);
      if (known.password === login.password) known.databases = [...new Set([...known.databases, ...login.databases])];
      else known.otherFiles.push(file);
    }
  return [...found.values()];
}

const describeOrigin = ({ file, otherFiles }: FoundAccount): string =>
  otherFiles.length === 0 ? file : `${file} (not the different one in ${otherFiles.join(', ')})`;

async function createAccounts(
  host: CopyHost,
  { engine, functions }: EmptyServer,
  databases: string[],
): Promise<SnapshotGap[]> {
  const { logins } = engine.server;
  if (logins === undefined || (await host.run(call('list_accounts', functions))).length > 0) return [];
  const texts: string[] = [];
  const served: string[] = [];
  for (const account of await searchSettings(host, databases)) {
    // An error could quote the password.
    const { status } = await host.ask(
      call('run_sql', functions),
      [],
      `${logins.create(account, account.file).join(';\n')};`,
    );
    if (status !== 0) continue;
    served.push(...account.databases);
    texts.push(
      `the ${engine.family} account ${account.user}. A rebuild creates it with the password in ${describeOrigin(account)}: ${logins.describe(account)}`,
    );
  }
  for (const line of await host.run(call('admit_local_accounts', functions))) {
    const [user = '', state, statement = '', ...owned] = line.split('\t');
    served.push(...owned);
    const outcome =
      state === 'admitted'
        ? `for the Unix account of the same name, without a password: ${statement}`
        : `without a login. Unless it is a group, run after the rebuild: ${statement} PASSWORD 'PASSWORD'`;
    texts.push(`the ${engine.family} account ${user}. A rebuild creates it ${outcome}`);
  }
  for (const database of databases.filter((name) => !served.includes(name))) {
    const statement = logins.describe({ user: 'USER', databases: [database] });
    texts.push(
      `the accounts of the ${engine.family} database ${database}, and no settings name one. If it has a client, run after the rebuild: ${statement}`,
    );
  }
  return texts.map((text) => gap('keys', 'warn', `The backup lacks ${text}`));
}

export async function loadDatabases(
  copy: CopyInWork,
  server: EmptyServer,
  root: RestoredRoot,
): Promise<Pick<ServerCopy, 'gaps' | 'loaded'>> {
  const { host } = copy;
  const { engine, functions } = server;
  const lost = (text: string): SnapshotGap => gap('backups', 'fail', text, `dumps:${engine.id}`);
  const gaps: SnapshotGap[] = [];
  const dumped: DumpedDatabase[] = [];
  for (const { path, part } of listDumps(root, engine)) {
    const { status, stdout } = await host.ask(call('prepare_for_dump', functions), [
      `/${path}`,
      databaseNamedLike(path),
    ]);
    if (status !== 0)
      gaps.push(gap('keys', 'warn', `The accounts in the dump /${path} did not load. Check them after the rebuild.`));
    const found = parseDumpedDatabases(stdout, part);
    if (found.length === 0 && !hasSystemDumpName(path))
      gaps.push(
        gap(
          'backups',
          'warn',
          `No table could be read from the dump /${path}. If it has data, restore it after the rebuild.`,
        ),
      );
    dumped.push(...found);
  }
  const selected = selectDumps(dumped);
  for (const { fuller, ...database } of selected) {
    const subject = `The latest dump of the ${engine.family} database ${database.name}, /${database.part},`;
    if (fuller !== undefined)
      gaps.push(gap('backups', 'warn', `${subject} has fewer tables than /${fuller}. Check that it is complete.`));
    await restoreDatabase(copy, server, database).catch((thrown: unknown) => {
      if (!(thrown instanceof EngineError)) throw thrown;
      gaps.push(lost(`${subject} did not load. ${thrown.message}`));
    });
  }
  const databases = (await host.ask(call('list_databases', functions))).stdout.match(/.+/gu) ?? [];
  if (databases.length > 0) gaps.push(...(await createAccounts(host, server, databases)));
  else
    gaps.push(
      lost(`The backup has neither the data directory of ${engine.family} nor a usable dump, so it comes back empty.`),
    );
  return { gaps, loaded: selected.map(({ name, part }) => ({ engine: engine.id, name, part })) };
}

interface EmptyServer {
  engine: EngineWithServer;
  functions: string;
}

interface CopyInWork {
  folder: DataFolder;
  host: CopyHost;
  request: RootRequest;
}

const ON_NEW_HOST = { target_occupied: 'false', new: 'blackstart_new', kept: 'blackstart_kept' };

function targetOf(host: CopyHost, functions: string, client: ServerClient): PlanTarget {
  return {
    async run(argv, { stdin } = {}) {
      const { status, stdout, stderr } = await host.ask(call('run_client', functions), argv, stdin);
      if (status !== 0) throw new ServerRefused(client.complaint(stderr), false, stderr);
      return stdout;
    },
  };
}

/**
 * Restores one database into the copy of a lost server, with the reader and the actions of a rebuild.
 * @throws EngineError
 */
function restoreDatabase(
  { folder, host, request }: CopyInWork,
  { engine, functions }: EmptyServer,
  { name, part }: DumpedDatabase,
): Promise<void> {
  const content = databaseContentOf(engine.id);
  const { dialect } = content;
  if (dialect?.client === undefined) throw new Error(`${engine.id} has no client`);
  const target = targetOf(host, functions, dialect.client);
  const actions = planLoad({ ...directTarget({ into: engine.id, mode: 'replace', name }), isNewHost: true });
  const address = { user: null, host: null, port: null, database: name, settings: {} };
  return restoreToSandbox(folder, request, part, async (spec, context) => {
    const runner = new PlanRunner(actions, target, context);
    Object.assign(runner.values, ON_NEW_HOST);
    const order: BackupRestoreRequest = {
      target: { kind: 'server', at: name, dialect, address },
      only: part,
      database: undefined,
      takesOwners: () => true,
      delivery: {
        receiver: runner,
        folder: context.scratchDir,
        database: name,
        owner: '',
        undo: 'discard',
        accepts: () => true,
      },
    };
    const staging = await stagePart(request, spec, order, { ...context, awaitsStore: true }).catch(
      async (thrown: unknown) => {
        const { fault } = (await runner.concludeFailure()) ?? (await runner.discard());
        throw fault === null ? thrown : new EngineError('bad', fault);
      },
    );
    const [staged] = staging.staged;
    if (staged?.kind !== 'database') throw new Error('no database was staged');
    const { facts } = await prepareDatabase(staged, { content, owner: '' }, context);
    const { fault } = await runner.finish(facts);
    if (fault !== null) throw new EngineError('bad', fault);
  });
}
