/** Starts at the selected units, and reads every service and file that they depend on. */
import { posix } from 'node:path';
import type { SnapshotHost } from '../../../../contract/snapshot.ts';
import { ConfigFiles } from '../../../snapshots/sources/config-files.ts';
import { gap } from '../../../snapshots/sources/gaps.ts';
import { filesOn, type HostFiles, isInside } from '../../../snapshots/sources/host-files.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { searchData, textsOf } from '../../../snapshots/sources/text-files.ts';
import { engineOfUnit } from '../../../databases/registry.ts';
import { readAccounts } from './accounts.ts';
import { Footprint, type Subject } from './footprint.ts';
import { CADDY_STORAGE, findSites, NOT_STORED, type ProxySites } from './proxies.ts';
import { readService, type Service } from './read-service.ts';
import { type Reference, referencesOf, workingDirectoryOf } from './references.ts';
import { environmentOf } from './service-values.ts';
import { isDatabase, isProxy, isScheduled, roleOf, withRelatedUnits } from './related-units.ts';
import { findServers } from './servers.ts';
import { type Endpoint, parseListeners } from './sockets.ts';
import { stemOf, type Unit } from './units.ts';
import { isCode, isShared } from './classify-path.ts';

export interface Selection {
  all: readonly Unit[];
  selected: readonly Unit[];
  /** They belong to the system even while they are disabled, as they are after a rebuild. */
  paused: readonly string[];
  include: readonly string[];
  data: readonly string[];
  excluded: readonly string[];
}

export class ServiceWalk {
  readonly services: Service[] = [];
  readonly files: HostFiles;
  readonly config: ConfigFiles;
  readonly footprint: Footprint;
  /** The commands, variables and configuration of the applications, without comments. */
  settingsText = '';
  readonly #host: ProductionHost;
  readonly #selection: Selection;
  readonly #excludedFiles: readonly string[];
  #listeners: ReadonlyMap<string, Endpoint> = new Map();

  constructor(host: ProductionHost, selection: Selection) {
    this.#host = host;
    this.#selection = selection;
    this.#excludedFiles = selection.excluded.flatMap((key) => /^file:(\/.+)/u.exec(key)?.[1] ?? []);
    this.files = filesOn(host);
    this.config = new ConfigFiles(this.files);
    this.footprint = new Footprint(host, this.config, this.#excludedFiles);
  }

  async run(facts: SnapshotHost): Promise<void> {
    const { all, selected, paused, include, data } = this.#selection;
    this.#listeners = parseListeners((await this.#host.ask('sockets')).stdout.toString());
    await this.#add([...selected, ...all.filter(({ name }) => paused.includes(name))]);
    const included = include.map((path): Reference => ({
      path: posix.resolve('/', path),
      use: 'config',
      isRequired: true,
    }));
    await this.footprint.follow(
      { name: selected[0]?.name ?? '', uid: null, gids: [], cwd: null, isScheduled: false },
      included,
    );
    const includedPaths = included.map(({ path }) => path);
    for (const path of includedPaths) this.footprint.data.delete(path);
    await this.footprint.addNamedData(selected[0]?.name ?? '', data);
    const before = new Set(this.config.all().map(({ path }) => path));
    const endpoints = this.services.flatMap((service) => (isDatabase(service) ? [] : service.endpoints));
    for (const proxy of all.filter((unit) => isProxy(unit) && unit.isActive && !selected.includes(unit))) {
      const { stdout } = await this.#host.ask('forwarding', [stemOf(proxy.name)]);
      const sites = findSites(stdout.toString(), endpoints, [facts.name, ...facts.ip_addresses]);
      if (sites.own.length > 0) await this.#add([proxy], sites);
    }
    this.footprint.settleDoubts(includedPaths);
    // A site's root folder may hold the application, but the proxy's own settings say nothing about its databases.
    this.settingsText = await this.#collectSettings((path) => before.has(path) || !path.startsWith('/etc/'));
    await this.#add(findServers(all, this.services, this.settingsText));
    await this.#addCertbot();
    await this.footprint.finish();
  }

  /** Returns the variables that a service gets at its next start. */
  environmentOf(service: Service): Record<string, string> {
    return environmentOf(service, (path) => this.config.text(path));
  }

  async #add(units: readonly Unit[], sites?: ProxySites): Promise<void> {
    const { all, selected, excluded } = this.#selection;
    const members = withRelatedUnits(
      units.filter(({ name }) => !excluded.includes(name)),
      all,
      excluded,
    ).filter((unit) => !this.services.some(({ name }) => name === unit.name));
    const services = await Promise.all(
      members.map((unit) => {
        const role = roleOf(unit, members, selected.includes(unit));
        return readService(
          this.#host,
          { ...unit, role, isScheduled: role === 'job' && isScheduled(unit, members) },
          this.#listeners,
        );
      }),
    );
    this.services.push(...services);
    for (const service of services.toSorted((a, b) => Number(a.isScheduled) - Number(b.isScheduled))) {
      const isOptional = service.isScheduled || service.name.endsWith('.timer');
      if (service.package !== null) this.footprint.packages[isOptional ? 'optional' : 'programs'].add(service.package);
      await (service.role === 'database' ? this.#followDatabase(service) : this.#followService(service, sites));
    }
  }

  async #followService(service: Service, sites: ProxySites | undefined): Promise<void> {
    const cwd = workingDirectoryOf(service);
    const [traceOf, { accounts, groups }] = await Promise.all([
      this.footprint.tracer.trace([
        ...(cwd === null ? [] : [cwd]),
        service.commands[0]?.[0] ?? '/',
        ...(sites?.own ?? []),
      ]),
      readAccounts(this.#host, {
        runAs: [service.user || 'root'],
        groups: service.settings.words('Group', 'SupplementaryGroups'),
      }),
    ]);
    const realOf = (path: string): string => {
      const { target } = traceOf(path);
      return 'path' in target ? target.path : path;
    };
    const own = sites?.own.map(realOf);
    // The workers of a packaged server drop to an account that its unit does not name.
    const isRoot = service.user === '' && service.package === null && service.settings.text('DynamicUser') !== 'yes';
    const subject: Subject = {
      name: service.name,
      isScheduled: service.isScheduled,
      cwd: cwd && realOf(cwd),
      uid: isRoot ? 0 : (accounts.find(({ name, uid }) => [name, String(uid)].includes(service.user))?.uid ?? null),
      gids: groups.map(({ gid }) => gid),
      without: [...NOT_STORED, ...(sites?.foreign ?? [])],
      isOwnFile: (path) => own?.includes(path) ?? true,
    };
    // A packaged interpreter, such as npm or python, runs the code in the working directory.
    const mayRunCode =
      !service.isScheduled && service.package === null && traceOf(service.commands[0]?.[0] ?? '/').package !== null;
    const references = referencesOf(service).filter(({ use }) => use !== 'written' || service.role !== 'proxy');
    const at = references.findIndex(({ use }) => use === 'writable' || use === 'written' || use === 'mention');
    if (cwd !== null) {
      const isProgram = mayRunCode && (await this.#hasCode(realOf(cwd)));
      references.splice(at, 0, { path: cwd, use: isProgram ? 'program' : 'argument' });
    }
    const storage = service.name === 'caddy.service' ? CADDY_STORAGE : [];
    await this.footprint.follow(subject, [
      ...references,
      ...storage.map((path): Reference => ({ path, use: 'config' })),
    ]);
  }

  /** A packaged file server also has a working directory. A folder that cannot be listed is reported as a program. */
  async #hasCode(folder: string): Promise<boolean> {
    if (isShared(folder) || folder.startsWith('/var/lib/')) return false;
    const { entries, problem } = await this.files.list(folder, 1);
    return problem !== null || entries.some(({ path }) => isCode(path));
  }

  /** The data directory comes back from the dumps, so only the server's package and settings are kept. */
  async #followDatabase(service: Service): Promise<void> {
    const program = service.process?.program ?? service.commands[0]?.[0] ?? '/';
    const packaged = engineOfUnit(service.name)?.server.packaged;
    const modules = service.process?.libraries.filter((path) => packaged?.modules?.test(path) === true) ?? [];
    const traceOf = await this.footprint.tracer.trace([program, ...modules]);
    for (const name of [program, ...modules].flatMap((path) => traceOf(path).package ?? []))
      this.footprint.packages.programs.add(name);
    if (traceOf(program).package === null || service.package === null)
      this.footprint.gaps.push(
        gap(
          'images',
          'fail',
          `The database server ${service.name} is not from a package, so a rebuild cannot set it up. Install it from a package, or exclude it and recover it as a system of its own.`,
        ),
      );
    const paths = packaged?.settingsPaths(service.name, this.environmentOf(service)) ?? [];
    const exists = await this.footprint.tracer.trace(paths);
    await Promise.all(paths.filter((path) => 'kind' in exists(path).target).map((path) => this.config.add(path)));
  }

  async #collectSettings(isOwn: (path: string) => boolean): Promise<string> {
    const inData = await Promise.all(
      [...this.footprint.data.keys()].map((path) => searchData(this.files, { id: '', path, hasCertificates: false })),
    );
    const files = [...textsOf(this.config).filter(({ path }) => isOwn(path)), ...inData.flatMap(({ texts }) => texts)];
    // Most of a service's paths and names contain its own name, which is also the default name of its database.
    return [
      ...files.map(({ text }) => text),
      ...this.services.flatMap(({ user, commands }) => [user, ...commands.flat()]),
    ]
      .join('\n')
      .replace(/^[ \t]*(?:[#;]|\/\/).*$/gmu, '');
  }

  /** Without its account and renewal settings, the restored certificate would expire. */
  async #addCertbot(): Promise<void> {
    const paths = this.config.all().map(({ path }) => path);
    const names = new Set(paths.flatMap((path) => /^\/etc\/letsencrypt\/archive\/([^/]+)\//u.exec(path)?.[1] ?? []));
    if (names.size === 0) return;
    const wanted = [...names].flatMap((name) => [`live/${name}`, `archive/${name}`, `renewal/${name}.conf`]);
    const all = [...wanted, 'accounts', 'cli.ini'].map((path) => `/etc/letsencrypt/${path}`);
    const traceOf = await this.footprint.tracer.trace(all);
    await Promise.all(all.filter((path) => 'kind' in traceOf(path).target).map((path) => this.config.add(path)));
    await this.#add(
      this.#selection.all.filter(({ name, isActive }) => isActive && /^certbot(?:-renew)?\.timer$/u.test(name)),
    );
  }

  /** Returns what is inside an application's folder, but is stored elsewhere or not at all. */
  notPartOf(root: string): string[] {
    const { data, folders, dataFiles } = this.footprint;
    const stored = this.config.all().flatMap(({ path, kind }) => (kind === 'file' ? [path] : []));
    const journals = [...dataFiles].flatMap((path) =>
      ['', '-wal', '-shm', '-journal'].map((end) => path.replace(/-(?:wal|shm|journal)$/u, '') + end),
    );
    return [...new Set([...data.keys(), ...folders, ...journals, ...stored, ...this.#excludedFiles])]
      .filter((path) => path !== root && isInside(path, root))
      .sort();
  }
}
