/** Derives the targets of a system file from what a snapshot found. */
import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { SecretSpec } from '../../../contract/front-matter.ts';
import type { ComposeProject, DatabaseServer, DataItem, Deployment } from '../../../contract/snapshot.ts';
import type { Target } from '../../../contract/system.ts';
import { type DatabaseLogin, SERVER_PRODUCTS } from '../../../contract/databases.ts';
import { escapeTemplate } from '../../runbooks/authoring/runbook-text.ts';
import { serverOf, holdersOf } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import { listOutsideDatabases } from '../../runbooks/system-file/rebuild/outside-databases.ts';
import { THIS_LAPTOP } from '../../runbooks/system-file/resolved-targets.ts';
import { engineOfServer, engineOf } from '../../databases/registry.ts';

/** Compose finds these files without being told. */
const DEFAULT_FILES = /^(?:docker-)?compose\.ya?ml(?: (?:docker-)?compose\.override\.ya?ml)?$/u;

/** These servers have no SSH login. */
const MANAGED_HOST =
  /\.(?:rds\.amazonaws\.com|database\.azure\.com|sql\.goog|db\.ondigitalocean\.com|aivencloud\.com|neon\.tech|supabase\.com?|postgresbridge\.com|psdb\.cloud)$/u;

export class RebuildTargets {
  readonly added: Record<string, Target> = {};
  /** The secrets that the added targets name. */
  readonly secrets: Record<string, SecretSpec> = {};
  /** The target on which the application is stopped and started. */
  readonly application: string;
  readonly #deployment: Deployment;
  readonly #host: string;
  readonly #existing: Readonly<Record<string, Target>>;

  constructor(deployment: Deployment, host: string, existing: Readonly<Record<string, Target>> = {}) {
    this.#deployment = deployment;
    this.#host = host;
    this.#existing = existing;
    const { runtime } = deployment;
    this.application = runtime.kind === 'compose' ? this.#add('app', projectTarget(runtime, host)) : host;
  }

  /** Returns the name of the item's target, and adds the target if it is new. */
  ofItem(item: DataItem): string {
    const { runtime } = this.#deployment;
    const name = escapeTemplate(item.name);
    if (item.file !== undefined) return this.#databaseFile(item, item.file);
    if (item.kind === 'database') return this.#database(item);
    if (runtime.kind === 'kubernetes')
      return this.#add(item.name, { volume: name, owner: userOf(item, this.#deployment), on: this.#host });
    if (item.kind === 'folder' || runtime.kind !== 'compose')
      return this.#add(posix.basename(item.name), { folder: name, owner: ownerOf(item, runtime), on: this.#host });
    const own = runtime.volumes.find(({ key }) => key === item.name)?.name;
    const other = own === undefined || own === `${runtime.project}_${item.name}` ? undefined : escapeTemplate(own);
    return this.#add(item.name, { volume: name, name: other, on: this.application });
  }

  #databaseFile(item: DataItem, { engine, path }: NonNullable<DataItem['file']>): string {
    const [holder] = holdersOf(this.#deployment, item);
    const { file } = engineOf(engine);
    if (holder === undefined || file === undefined) throw new Error(`the snapshot has no folder for ${item.id}`);
    const on = this.ofItem(holder);
    // Without an owner, the file belongs to that of its folder.
    const { owner } = item;
    const other =
      owner === null || owner.uid === holder.owner?.uid
        ? undefined
        : (ownerOf(item, this.#deployment.runtime) ?? `${owner.uid}:${owner.gid}`);
    return this.#add(`${on}-db`, { ...file.targetFor(escapeTemplate(path), other), on });
  }

  #database(item: DataItem): string {
    const server = serverOf(this.#deployment, item);
    if (server === undefined) throw new Error(`the snapshot has no server for ${item.id}`);
    const known = server.placement === 'outside' ? this.#findOutside(item, server) : undefined;
    if (known !== undefined) return known;
    const { on, ...login } = this.#accessTo(server);
    const { id, sql, server: engine } = engineOfServer(server);
    const literal = engine.targetFor(server, item, login);
    const texts = Object.entries(literal).filter((entry): entry is [string, string] => typeof entry[1] === 'string');
    const escaped = Object.fromEntries(texts.map(([field, text]) => [field, escapeTemplate(text)]));
    return this.#add(sql === undefined ? id : 'db', { ...literal, ...escaped, on });
  }

  #accessTo(server: DatabaseServer): DatabaseLogin {
    const { runtime } = this.#deployment;
    const id = escapeTemplate(server.id);
    const login = { user: server.administrator, password_from_env: true };
    if (runtime.kind === 'systemd') return { on: this.#host };
    if (runtime.kind === 'compose')
      return { ...login, on: this.#add(`${server.id}-container`, { container: id, on: this.application }) };
    if (server.placement === undefined)
      return { ...login, on: this.#add(`${posix.basename(server.id)}-pod`, { pod: id, on: this.#host }) };
    const { administrator } = engineOfServer(server).server;
    if (server.placement === 'operator') {
      // The Service leads to the primary, whichever pod that is.
      const services = (server.hosts ?? []).map((host) => host.replace(/\..*/u, ''));
      const service = services.find((one) => one.endsWith('-rw')) ?? services[0] ?? posix.basename(server.id);
      const pod = { pod: `service/${escapeTemplate(service)}`, on: this.#host };
      return { ...login, user: administrator, on: this.#add(`${posix.basename(server.id)}-pod`, pod) };
    }
    if (!MANAGED_HOST.test(server.id)) return { on: this.#add('db-server', { ssh: `root@${id}` }) };
    const password = `${server.engine}_admin_password`;
    this.secrets[password] = { sources: ['prompt'], prompt: "Password of the new database server's administrator" };
    return { host: server.id, user: administrator, password };
  }

  /** Only a person knows how to log in to a server outside the cluster, so their edits of its target are kept. */
  #findOutside({ name }: DataItem, { id, engine }: DatabaseServer): string | undefined {
    const system = { places: { ...this.#existing }, snapshot: { kubernetes: '', on: this.#host } };
    const named = listOutsideDatabases(system).filter(
      (one) => one.database === escapeTemplate(name) && one.engine === SERVER_PRODUCTS[engine].engine,
    );
    const others = this.#deployment.database_servers.map((server) => server.id);
    return (named.find(({ host }) => host === id) ?? named.find(({ host }) => !others.includes(host)))?.place;
  }

  #add(wanted: string, given: Exclude<Target, 'laptop'>): string {
    const place = { ...given };
    for (const [field, value] of Object.entries(place)) if (value === undefined) Reflect.deleteProperty(place, field);
    const all = { ...this.#existing, ...this.added };
    const [same] = Object.entries(all).find(([, other]) => isDeepStrictEqual(other, place)) ?? [];
    if (same !== undefined) return same;
    const stem =
      wanted
        .toLowerCase()
        .replace(/[^a-z0-9]+/gu, '-')
        .slice(0, 36)
        .replace(/^[^a-z]+|-$/gu, '') || 'data';
    for (let count = 1; ; count += 1) {
      const name = count === 1 ? stem : `${stem}-${count}`;
      if (Object.hasOwn(all, name) || name === this.#host || name === THIS_LAPTOP) continue;
      this.added[name] = place;
      return name;
    }
  }
}

/** Returns the uid that all users of a claim run as. Otherwise the files keep the owners in the backup. */
function userOf(item: DataItem, { workloads }: Deployment): string | undefined {
  const [user = '', other] = new Set(
    workloads.flatMap(({ name, user: own }) => (item.workloads.includes(name) ? own : [])),
  );
  return other === undefined && /^[1-9]\d*$/u.test(user) ? user : undefined;
}

/** A name stays right when the account has another id on a rebuilt host. */
function ownerOf({ owner }: DataItem, runtime: Deployment['runtime']): string | undefined {
  if (runtime.kind !== 'systemd') return undefined;
  const account = runtime.accounts.find(({ uid }) => uid === owner?.uid);
  const group = runtime.groups.find(({ gid }) => gid === owner?.gid);
  return account && escapeTemplate(group === undefined ? account.name : `${account.name}:${group.name}`);
}

function projectTarget(runtime: ComposeProject, on: string): Exclude<Target, 'laptop'> {
  const { folder, project, engine } = runtime;
  const relative = (path: string): string => (path.startsWith(`${folder}/`) ? path.slice(folder.length + 1) : path);
  const unlessDefault = (words: string[], pattern: RegExp): string[] | undefined =>
    words.length === 0 || pattern.test(words.join(' ')) ? undefined : words.map(escapeTemplate);
  return {
    compose: escapeTemplate(folder),
    project: escapeTemplate(project),
    files: unlessDefault(runtime.files.map(relative), DEFAULT_FILES),
    env_files: unlessDefault(runtime.env_files.map(relative), /^\.env$/u),
    profiles: unlessDefault(runtime.profiles, /^$/u),
    engine: engine === 'docker' ? undefined : engine,
    on,
  };
}
