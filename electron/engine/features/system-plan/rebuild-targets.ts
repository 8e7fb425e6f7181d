/** Derives the targets of a system file from what a snapshot found. */
import { UNSEAL_ESCROW } from '../../../contract/vault.ts';
import { isDeepStrictEqual } from 'node:util';
import type { SecretSpec } from '../../../contract/front-matter.ts';
import type { DatabaseServer, DataItem, Deployment } from '../../../contract/snapshot.ts';
import type { Target } from '../../../contract/system.ts';
import { type DatabaseLogin, SERVER_PRODUCTS } from '../../../contract/databases.ts';
import { escapeTemplate } from '../../base/shell/template.ts';
import { serverOf, holdersOf } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import { proposeLogins } from './propose-login.ts';
import { loginOf, type OutsideSettings, sshAddressOf } from '../../../contract/outside-server.ts';
import { listOutsideDatabases } from '../../runbooks/system-file/cluster/outside-databases.ts';
import { THIS_LAPTOP } from '../../runbooks/system-file/resolved-targets.ts';
import { engineOfServer, engineOf } from '../../databases/registry.ts';
import type { Platform, TargetPlan } from '../../platforms/platform.ts';
import { platformOf } from '../../platforms/registry.ts';

/** A rebuilt Compose project is started with further files, and perhaps by another engine, but is the same target. */
function identityOf(target: Target): unknown {
  return typeof target === 'object' && 'compose' in target ? [target.compose, target.project, target.on] : target;
}

export class RebuildTargets {
  readonly added: Record<string, Target> = {};
  /** The secrets that the added targets name. */
  readonly secrets: Record<string, SecretSpec> = {};
  /** The target on which the application is stopped and started. */
  readonly application: string;
  needsUnsealing = false;
  readonly #deployment: Deployment;
  readonly #host: string;
  readonly #existing: Readonly<Record<string, Target>>;
  readonly #planning: Platform['planning'];
  readonly #plan: TargetPlan;
  readonly #outside: OutsideSettings;

  constructor(
    deployment: Deployment,
    host: string,
    existing: Readonly<Record<string, Target>> = {},
    outside: OutsideSettings = {},
  ) {
    this.#outside = outside;
    this.#deployment = deployment;
    this.#host = host;
    this.#existing = existing;
    this.#planning = platformOf(deployment).planning;
    this.#plan = { deployment, site: host, add: (wanted, target) => this.#add(wanted, target) };
    this.application = this.#planning.applicationTarget(this.#plan);
  }

  /** Returns the name of the item's target, and adds the target if it is new. */
  ofItem(item: DataItem): string {
    if (item.file !== undefined) return this.#databaseFile(item, item.file);
    if (item.kind === 'database') return this.#database(item);
    return this.#planning.filesTarget(this.#plan, item);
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
        : (this.#planning.ownerOf?.(item, this.#deployment.runtime) ?? `${owner.uid}:${owner.gid}`);
    return this.#add(`${on}-db`, { ...file.targetFor(escapeTemplate(path), other), on });
  }

  ofImport(service: string, parent: string): string {
    return this.#add(`${service}-import`, { folder: escapeTemplate(`${parent}/${service}`), on: this.#host });
  }

  #database(item: DataItem): string {
    const server = serverOf(this.#deployment, item);
    if (server === undefined) throw new Error(`the snapshot has no server for ${item.id}`);
    const known = server.placement === 'outside' ? this.findOutside(item, server) : undefined;
    if (known !== undefined) return known;
    const { on, ...login } = this.#accessTo(server);
    const { id, sql, server: engine } = engineOfServer(server);
    const literal = engine.targetFor(server, item, login);
    const unlock = engine.unlock?.(literal);
    if (unlock != null) this.#addUnsealKey(unlock.secret);
    const texts = Object.entries(literal).filter((entry): entry is [string, string] => typeof entry[1] === 'string');
    const escaped = Object.fromEntries(texts.map(([field, text]) => [field, escapeTemplate(text)]));
    return this.#add(sql === undefined ? id : 'db', { ...literal, ...escaped, on });
  }

  #addUnsealKey(secret: string): void {
    this.needsUnsealing = true;
    this.secrets[secret] = { sources: [{ escrow: UNSEAL_ESCROW }], binary: true, prompt: "Vault's unseal keys" };
  }

  #accessTo(server: DatabaseServer): DatabaseLogin {
    if (server.placement !== 'outside') return this.#planning.databaseLogin(this.#plan, server);
    const user = loginOf({ host: server.id, logins: proposeLogins(server) }, this.#outside) ?? '';
    const address = sshAddressOf(user);
    if (address !== undefined) return { on: this.#add('db-server', { ssh: escapeTemplate(address) }) };
    const password = `${server.engine}_admin_password`;
    this.secrets[password] = {
      sources: ['prompt'],
      prompt: `Password of ${escapeTemplate(user)} on the new database server`,
    };
    return { host: server.id, user, password };
  }

  /** Only a person knows how to log in to a server outside the cluster, so their edits of its target are kept. */
  findOutside({ name }: DataItem, { id, engine }: DatabaseServer): string | undefined {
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
    const [same] =
      Object.entries(all).find(([, other]) => isDeepStrictEqual(identityOf(other), identityOf(place))) ?? [];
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
