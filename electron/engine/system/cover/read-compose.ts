/** Collects the assets of one Compose project, following overrides, includes and extended services. */
import { basename, dirname, join, resolve } from 'node:path';
import { parseEnv } from 'node:util';
import { entriesAt, listAt, parseDocuments, textAt, tryReadDeploymentFile, valueAt } from './foreign-yaml.ts';
import type { Inventory } from './inventory.ts';
import {
  databaseFamily,
  databaseNamedBy,
  expandVariables,
  isDatabaseHelper,
  isDataFolder,
  isSecretVariable,
  variablesIn,
} from './recognise.ts';

/** A YAML fragment and the file it came from. */
export interface ComposePart {
  file: string;
  value: unknown;
}

interface Mount {
  file: string;
  source: string;
  isReadOnly: boolean;
}

const MOST_EXTENDS = 8;

/** @param prefix Prepended to asset names to keep them unique across projects. */
export function readCompose(inventory: Inventory, folder: string, files: readonly ComposePart[], prefix: string): void {
  new ComposeProject(inventory, folder, prefix).read(files);
}

class ComposeProject {
  readonly #inventory: Inventory;
  readonly #folder: string;
  readonly #prefix: string;
  readonly #envFile: string;
  readonly #variables: Map<string, string>;
  readonly #files: ComposePart[] = [];
  readonly #services = new Map<string, ComposePart[]>();
  #name = '';

  constructor(inventory: Inventory, folder: string, prefix: string) {
    this.#inventory = inventory;
    this.#folder = folder;
    this.#prefix = prefix;
    this.#envFile = join(folder, '.env');
    this.#variables = readEnvFile(this.#envFile);
  }

  read(files: readonly ComposePart[]): void {
    const inventory = this.#inventory;
    const name =
      this.#variables.get('COMPOSE_PROJECT_NAME') ??
      this.#last(files, 'name') ??
      basename(inventory.pathOnServer(this.#folder));
    this.#name = name.toLowerCase().replace(/[^\w-]/gu, '');
    for (const file of files) this.#collect(file, new Set());
    const needsVariables = this.#files.some(({ value }) =>
      variablesIn(JSON.stringify(value)).some(({ hasDefault }) => !hasDefault),
    );
    if (needsVariables || this.#variables.size > 0) inventory.addPath(this.#envFile);
    for (const [service, parts] of this.#services) this.#readService(service, parts);
    for (const file of this.#files) {
      for (const [volume] of entriesAt(file.value, 'volumes')) this.#addVolume(volume);
      this.#addMounted(file, 'secrets');
      this.#addMounted(file, 'configs');
    }
  }

  #collect(part: ComposePart, seen: Set<string>): void {
    const { file, value } = part;
    if (seen.has(file)) return;
    seen.add(file);
    for (const include of listAt(value, 'include'))
      for (const path of listAt(valueAt(include, 'path') ?? include))
        this.#collect(this.#open(file, textAt(path) ?? ''), seen);
    this.#files.push(part);
    this.#inventory.addPath(file, undefined, { kind: 'file' });
    for (const [name] of entriesAt(value, 'services'))
      this.#services.set(name, [...(this.#services.get(name) ?? []), ...this.#extended(part, name, 0)]);
  }

  #extended(document: ComposePart, name: string, depth: number): ComposePart[] {
    const own = { file: document.file, value: valueAt(document.value, 'services', name) };
    const parent = textAt(own.value, 'extends', 'service') ?? textAt(own.value, 'extends');
    if (parent === undefined || depth === MOST_EXTENDS) return [own];
    const other = textAt(own.value, 'extends', 'file');
    return [...this.#extended(other === undefined ? document : this.#open(own.file, other), parent, depth + 1), own];
  }

  #open(from: string, written: string): ComposePart {
    const isRemote = /:\/\/|@/u.test(written);
    const file = isRemote ? from : this.#path(from, written);
    const [value = null] = isRemote ? [] : parseDocuments(tryReadDeploymentFile(file) ?? '').documents;
    if (value === null)
      this.#inventory.unread.add(
        `${this.#inventory.nameOf(from)} references ${isRemote ? 'a remote file' : this.#inventory.nameOf(file)}, which cannot be read.`,
      );
    this.#inventory.addPath(file, undefined, { kind: 'file' });
    return { file, value };
  }

  #readService(service: string, parts: readonly ComposePart[]): void {
    const inventory = this.#inventory;
    const user = this.#prefix + service;
    const image = this.#last(parts, 'image');
    const isBuilt = parts.some(({ value }) => valueAt(value, 'build') !== undefined);
    if (image !== undefined || isBuilt)
      inventory.add(
        {
          kind: 'image',
          name: image ?? `${this.#name}-${service}`,
          hint: isBuilt ? 'Built from source.' : undefined,
        },
        user,
      );
    const environment = this.#readEnvironment(user, parts);
    const mounts = new Map(
      parts.flatMap(({ file, value }) => listAt(value, 'volumes').flatMap((one) => this.#mount(file, one))),
    );
    const family = this.#databaseFamily(service, parts, mounts);
    const [name = family === 'PostgreSQL' ? 'postgres' : undefined] = [
      'POSTGRES_DB',
      'POSTGRES_USER',
      'MARIADB_DATABASE',
      'MYSQL_DATABASE',
      'MONGO_INITDB_DATABASE',
    ].flatMap((key) => environment.get(key) ?? []);
    const containers = [
      this.#last(parts, 'container_name') ?? `${this.#name}-${service}-1`,
      `${this.#name}_${service}_1`,
      `${inventory.pathOnServer(this.#folder)}#${service}`,
      ...parts.flatMap(({ value }) => listAt(value, 'ports').flatMap((port) => this.#publishedAs(port))),
    ];
    const database =
      family === null
        ? undefined
        : inventory.add({ kind: 'database', name: user, database: { family, name, containers } });
    for (const [target, { file, source }] of mounts) {
      const dataOf = isDataFolder(family, target) ? database : undefined;
      if (source === '')
        inventory.add({ kind: 'volume', name: user + target, dataOf, hint: 'Anonymous volume.' }, user);
      else if (/^\w[\w.-]*$/u.test(source)) this.#addVolume(source, user, dataOf);
      else inventory.addPath(this.#path(file, source), user, { dataOf });
    }
    for (const [key, value] of environment) {
      const named = databaseNamedBy(key, value);
      if (named !== null && family === null && !this.#isService(named.host))
        inventory.add(
          {
            kind: 'database',
            name: `${user}/${key}`,
            database: { family: named.family, containers: [named.host] },
            hint: 'The variable does not point to a service in this project.',
          },
          user,
        );
    }
  }

  /**
   * Returns null if the service is not a database. That includes helpers that only dump another database or read its
   * files.
   */
  #databaseFamily(service: string, parts: readonly ComposePart[], mounts: ReadonlyMap<string, Mount>): string | null {
    const others = [...this.#services]
      .filter(([name, own]) => name !== service && databaseFamily(this.#last(own, 'image') ?? '', []) !== null)
      .flatMap(([, own]) =>
        own.flatMap(({ file, value }) => listAt(value, 'volumes').flatMap((one) => this.#mount(file, one))),
      )
      .map(([, { source }]) => source);
    const written = [...mounts].filter(([, { isReadOnly }]) => !isReadOnly);
    const unshared = written.filter(([, { source }]) => source === '' || !others.includes(source));
    const family = databaseFamily(
      this.#last(parts, 'image') ?? '',
      unshared.map(([target]) => target),
    );
    const command = ['entrypoint', 'command'].flatMap((field) =>
      listAt(parts.findLast(({ value }) => valueAt(value, field) !== undefined)?.value, field).flatMap(
        (word) => textAt(word) ?? [],
      ),
    );
    const hasData = written.some(([target]) => isDataFolder(family, target));
    return family === null || isDatabaseHelper(family, command, hasData) ? null : family;
  }

  /** Returns the published port as `localhost:PORT`, the address that a job on the host would use. */
  #publishedAs(port: unknown): string[] {
    const published = textAt(port, 'published') ?? /(\d+):\d+(?:\/tcp)?$/u.exec(this.#expand(textAt(port) ?? ''))?.[1];
    return published === undefined ? [] : [`localhost:${published}`];
  }

  #isService(host: string): boolean {
    return [...this.#services].some(([name, parts]) =>
      [name, this.#last(parts, 'container_name'), this.#last(parts, 'hostname')].includes(host),
    );
  }

  #readEnvironment(user: string, parts: readonly ComposePart[]): Map<string, string> {
    const environment = new Map<string, string>();
    for (const { file, value } of parts)
      for (const one of listAt(value, 'env_file')) {
        const path = this.#path(file, textAt(one, 'path') ?? textAt(one) ?? '');
        this.#inventory.addPath(path, user, { kind: 'env-file' });
        for (const [key, text] of readEnvFile(path)) environment.set(key, text);
      }
    const written = new Map(
      parts.flatMap(({ file, value }) => environmentOf(value).map(([key, text]) => [key, { file, text }] as const)),
    );
    for (const [key, { file, text }] of written) {
      const [whole] = /^\$(?:\w+|\{[^}]*\})$/u.test(text) ? variablesIn(text) : [];
      const value = this.#variables.get(whole?.name ?? '') ?? this.#expand(text);
      environment.set(key, value);
      if (text === '' || !isSecretVariable(key, value)) continue;
      const sources = whole === undefined ? variablesIn(text).filter(({ name }) => isSecretVariable(name)) : [whole];
      if (sources.length === 0) this.#addSecret(`${user}/${key}`, file, user);
      for (const { name, hasDefault } of sources) {
        // In a password such as pa$word, the apparent variable is part of the value.
        const shown =
          this.#variables.has(name) || name === key || text.includes(`\${${name}`)
            ? this.#prefix + name
            : `${user}/${key}`;
        this.#addSecret(shown, this.#variables.has(name) ? this.#envFile : hasDefault ? file : undefined, user);
      }
    }
    return environment;
  }

  #addSecret(name: string, path: string | undefined, user?: string): void {
    const hint = `${path === undefined ? 'Not defined' : 'Defined'} in ${path === undefined ? 'the given files' : this.#inventory.nameOf(path)}.`;
    this.#inventory.add({ kind: 'secret', name, path, hint }, user);
  }

  #addMounted({ file, value }: ComposePart, section: 'secrets' | 'configs'): void {
    for (const [name, spec] of entriesAt(value, section)) {
      const written = textAt(spec, 'file');
      const envFile = this.#variables.has(textAt(spec, 'environment') ?? '') ? this.#envFile : undefined;
      const path = written === undefined ? envFile : this.#path(file, written);
      if (section === 'secrets') this.#addSecret(this.#prefix + name, path);
      else if (path !== undefined) this.#inventory.addPath(path);
      else if (valueAt(spec, 'content') === undefined)
        this.#inventory.add({ kind: 'file', name: this.#prefix + name, hint: 'External config.' });
    }
  }

  /** Mounts are keyed by target, because an override replaces the mount with the same target. */
  #mount(file: string, mount: unknown): [string, Mount][] {
    if (typeof mount !== 'string') {
      const source = this.#expand(textAt(mount, 'source') ?? '');
      const type = textAt(mount, 'type');
      return type === 'tmpfs'
        ? []
        : [
            [
              this.#expand(textAt(mount, 'target') ?? ''),
              {
                file,
                source: type === 'bind' ? this.#path(file, source) : source,
                isReadOnly: textAt(mount, 'read_only') === 'true',
              },
            ],
          ];
    }
    const [first = '', second, mode = ''] = this.#expand(mount).split(/(?<!^[A-Z]):/u);
    return [[second ?? first, { file, source: second === undefined ? '' : first, isReadOnly: /\bro\b/u.test(mode) }]];
  }

  #addVolume(name: string, user?: string, dataOf?: string): void {
    const field = (...path: string[]): string | undefined => this.#last(this.#files, 'volumes', name, ...path);
    const real =
      field('name') ?? field('external', 'name') ?? (field('external') === 'true' ? name : `${this.#name}_${name}`);
    const device = field('driver_opts', 'o')?.includes('bind') === true ? field('driver_opts', 'device') : undefined;
    const path = device === undefined ? `/var/lib/docker/volumes/${real}/_data` : this.#path(this.#envFile, device);
    this.#inventory.add({ kind: 'volume', name: this.#prefix + name, path, dataOf }, user);
  }

  #last(parts: readonly ComposePart[], ...path: string[]): string | undefined {
    const text = parts.flatMap(({ value }) => textAt(value, ...path) ?? []).at(-1);
    return text === undefined ? undefined : this.#expand(text);
  }

  #expand(text: string): string {
    return expandVariables(text, new Map([['PWD', this.#folder], ...this.#variables]));
  }

  /** `~` and unknown variables refer to the server's environment, so they are not expanded. */
  #path(file: string, written: string): string {
    const path = this.#expand(written);
    return /^(?:[~$]|[A-Z]:)/u.test(path) ? path : resolve(dirname(file), path);
  }
}

function environmentOf(service: unknown): [string, string][] {
  const listed = listAt(service, 'environment').flatMap((line): [string, unknown][] => {
    const [, key, value] = /^([\w.-]+)(?:\s*[=:](.*))?$/su.exec(textAt(line) ?? '') ?? [];
    return key === undefined ? entriesAt(line) : [[key, value]];
  });
  return listed.map(([written, value]) => {
    const key = written.replace(/[^\w.-].*/su, '');
    return [key, textAt(value) ?? `\${${key}}`];
  });
}

function readEnvFile(path: string): Map<string, string> {
  return new Map(Object.entries(parseEnv(tryReadDeploymentFile(path) ?? '')).map(([key, value = '']) => [key, value]));
}
