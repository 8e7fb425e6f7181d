/** Collects the assets of one Compose project, following overrides, includes and extended services. */
import { basename, dirname, join, resolve } from 'node:path';
import {
  ComposeModel,
  type ComposeMount,
  type ComposePart,
  lastList,
  lastText,
  portsOf,
  settingsOf,
} from '../../snapshots/compose-file/compose-model.ts';
import { entriesAt, textAt, tryReadDeploymentFile, valueAt } from '../../base/files/foreign-yaml.ts';
import { readProjectVariables, readServiceVariables } from '../../snapshots/compose-file/env-files.ts';
import { variablesIn } from '../../snapshots/compose-file/variables.ts';
import { projectName } from '../../runbooks/system-file/targets/compose.ts';
import type { Inventory } from '../../snapshots/inventory/inventory.ts';
import {
  databaseFamily,
  databaseNamedBy,
  databaseNameIn,
  expandVariables,
  isDataFolder,
  isSecretVariable,
  servedDatabase,
} from '../../snapshots/inventory/recognise.ts';

/** @param prefix Prepended to asset names to keep them unique across projects. */
export function readCompose(inventory: Inventory, folder: string, files: readonly ComposePart[], prefix: string): void {
  new ComposeProject(inventory, folder, prefix, files).read();
}

class ComposeProject {
  readonly #inventory: Inventory;
  readonly #folder: string;
  readonly #prefix: string;
  readonly #envFile: string;
  readonly #variables: Map<string, string>;
  readonly #model: ComposeModel;
  readonly #name: string;

  constructor(inventory: Inventory, folder: string, prefix: string, files: readonly ComposePart[]) {
    this.#inventory = inventory;
    this.#folder = folder;
    this.#prefix = prefix;
    this.#envFile = join(folder, '.env');
    this.#variables = readProjectVariables(readBytes(this.#envFile));
    const name =
      this.#variables.get('COMPOSE_PROJECT_NAME') ??
      lastText(files, 'name') ??
      basename(inventory.pathOnServer(folder));
    this.#name = projectName(this.#expand(name));
    this.#model = new ComposeModel(files, {
      paths: { dirname, resolve },
      expand: (text) => this.#expand(text),
      read: tryReadDeploymentFile,
      onFile: (file) => inventory.addPath(file, undefined, { kind: 'file' }),
      onUnread: (from, file) =>
        inventory.unread.add(
          `${inventory.nameOf(from)} references ${file === null ? 'a remote file' : inventory.nameOf(file)}, which cannot be read.`,
        ),
    });
  }

  read(): void {
    const inventory = this.#inventory;
    const needsVariables = this.#model.files.some(({ value }) =>
      variablesIn(JSON.stringify(value)).some(({ hasDefault }) => !hasDefault),
    );
    if (needsVariables || this.#variables.size > 0) inventory.addPath(this.#envFile);
    for (const [service, parts] of this.#model.services) this.#readService(service, parts);
    for (const file of this.#model.files) {
      for (const [volume] of entriesAt(file.value, 'volumes')) this.#addVolume(volume);
      this.#addMounted(file, 'secrets');
      this.#addMounted(file, 'configs');
    }
  }

  #readService(service: string, parts: readonly ComposePart[]): void {
    const inventory = this.#inventory;
    const user = this.#prefix + service;
    const image = this.#model.last(parts, 'image');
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
    const mounts = this.#model.mountsOf(parts);
    const family = this.#databaseFamily(service, parts, mounts);
    const name = databaseNameIn(family, environment);
    const containers = [
      this.#model.last(parts, 'container_name') ?? `${this.#name}-${service}-1`,
      `${this.#name}_${service}_1`,
      `${inventory.pathOnServer(this.#folder)}#${service}`,
      ...portsOf(parts).flatMap((port) => this.#publishedAs(port)),
    ];
    const database =
      family === null
        ? undefined
        : inventory.add({ kind: 'database', name: user, database: { family, name, containers } });
    for (const [target, { source, isNamed }] of mounts) {
      const dataOf = isDataFolder(family, target) ? database : undefined;
      if (source === '')
        inventory.add({ kind: 'volume', name: user + target, dataOf, hint: 'Anonymous volume.' }, user);
      else if (isNamed) this.#addVolume(source, user, dataOf);
      else inventory.addPath(source, user, { dataOf });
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

  #databaseFamily(service: string, parts: readonly ComposePart[], mounts: Map<string, ComposeMount>): string | null {
    const others = [...this.#model.services]
      .filter(([name, own]) => name !== service && databaseFamily(this.#model.last(own, 'image') ?? '', []) !== null)
      .flatMap(([, own]) => [...this.#model.mountsOf(own).values()].map(({ source }) => source));
    return servedDatabase(
      this.#model.last(parts, 'image') ?? '',
      ['entrypoint', 'command'].flatMap((field) => lastList(parts, field)),
      [...mounts]
        .filter(([, { isReadOnly }]) => !isReadOnly)
        .map(([target, { source }]) => ({ target, isShared: source !== '' && others.includes(source) })),
    );
  }

  /** Returns the published port as `localhost:PORT`, the address that a job on the host would use. */
  #publishedAs({ published, protocol }: { published: string; protocol: string }): string[] {
    const port = this.#expand(published);
    return /^\d+$/u.test(port) && protocol === 'tcp' ? [`localhost:${port}`] : [];
  }

  #isService(host: string): boolean {
    return [...this.#model.services].some(([name, parts]) =>
      [name, this.#model.last(parts, 'container_name'), this.#model.last(parts, 'hostname')].includes(host),
    );
  }

  #readEnvironment(user: string, parts: readonly ComposePart[]): Map<string, string> {
    const files = this.#model.envFilesOf(parts).map((file) => ({ ...file, bytes: readBytes(file.path) }));
    for (const { path } of files) this.#inventory.addPath(path, user, { kind: 'env-file' });
    const environment = readServiceVariables(files, this.#variables);
    for (const [key, { file, text }] of settingsOf(parts, 'environment')) {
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

  #addMounted(part: ComposePart, section: 'secrets' | 'configs'): void {
    for (const [name, spec] of entriesAt(part.value, section)) {
      const written = textAt(spec, 'file');
      const envFile = this.#variables.has(textAt(spec, 'environment') ?? '') ? this.#envFile : undefined;
      const path = written === undefined ? envFile : this.#model.path(part, written);
      if (section === 'secrets') this.#addSecret(this.#prefix + name, path);
      else if (path !== undefined) this.#inventory.addPath(path);
      else if (valueAt(spec, 'content') === undefined)
        this.#inventory.add({ kind: 'file', name: this.#prefix + name, hint: 'External config.' });
    }
  }

  #addVolume(name: string, user?: string, dataOf?: string): void {
    const real = this.#model.resourceOf('volumes', name, this.#name).name;
    const path = this.#model.deviceOf(name) ?? `/var/lib/docker/volumes/${real}/_data`;
    this.#inventory.add({ kind: 'volume', name: this.#prefix + name, path, dataOf }, user);
  }

  #expand(text: string): string {
    return expandVariables(text, new Map([['PWD', this.#folder], ...this.#variables]));
  }
}

function readBytes(path: string): Buffer {
  return Buffer.from(tryReadDeploymentFile(path) ?? '');
}
