/**
 * Lists the services of Compose files as the items of `cover`. They are read as for a snapshot, except that unknown and
 * secret variables stay unexpanded, because the names are printed.
 */
import { basename, dirname, join, posix, resolve } from 'node:path';
import { ComposeModel, type ComposePart, lastText } from '../../../snapshots/compose-file/compose-model.ts';
import { entriesAt, textAt, tryReadDeploymentFile, valueAt } from '../../../base/files/foreign-yaml.ts';
import { readProjectVariables } from '../../../snapshots/compose-file/env-files.ts';
import { variablesIn } from '../../../snapshots/compose-file/variables.ts';
import { projectName } from '../../../runbooks/system-file/targets/compose.ts';
import type { Asset, Inventory } from '../../../snapshots/inventory/inventory.ts';
import { expandVariables } from '../../../snapshots/inventory/recognise.ts';
import { engineOfFamily } from '../../../databases/registry.ts';
import type { PlatformFiles } from '../../platform.ts';
import { isDatabaseMount, type RoledService } from './mounts.ts';
import type { FileContents, ParsedProject } from './project-files.ts';
import { declaredService, roleOf, type Service } from './services.ts';
import { listOutsideConnections, type OutsideConnection } from './outside-databases.ts';
import { expectedServer } from './assemble.ts';
import { isSecretVariable } from '../../../../contract/secret-names.ts';

export const COMPOSE_FILES: PlatformFiles = {
  select: (documents, file) =>
    documents.filter(
      (value) =>
        entriesAt(value, 'services').length > 0 || (valueAt(value, 'include') !== undefined && /\.ya?ml$/u.test(file)),
    ),
  listAssets(inventory, documents) {
    for (const [folder, files] of Map.groupBy(documents, ({ file }) => dirname(file)))
      new ProjectAssets(inventory, folder, files).add();
  },
};

const LOCAL_FILES: FileContents = { get: (path) => ({ content: readBytes(path) }) };

class ProjectAssets {
  readonly #inventory: Inventory;
  readonly #folder: string;
  /** Keeps names unique across projects. */
  readonly #prefix: string;
  readonly #envFile: string;
  readonly #variables: Map<string, string>;
  readonly #model: ComposeModel;
  readonly #name: string;

  constructor(inventory: Inventory, folder: string, files: readonly ComposePart[]) {
    this.#inventory = inventory;
    this.#folder = folder;
    this.#prefix = folder === inventory.base ? '' : `${inventory.nameOf(folder).replace(/^\.\//u, '')}/`;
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

  add(): void {
    const inventory = this.#inventory;
    const needsVariables = this.#model.files.some(({ value }) =>
      variablesIn(JSON.stringify(value)).some(({ hasDefault }) => !hasDefault),
    );
    if (needsVariables || this.#variables.size > 0) inventory.addPath(this.#envFile);
    const project = { project: this.#name, model: this.#model, variables: this.#variables };
    const declared = [...this.#model.services.keys()].map((name) => this.#declared(project, name));
    const services = declared.map((service) => ({ ...service, ...roleOf(service, declared) }));
    const serverOfSource = findServersOfSources(services);
    const outside = Map.groupBy(listOutsideConnections(project, services), ({ service }) => service);
    for (const service of services) {
      this.#addService(service, serverOfSource);
      for (const connection of outside.get(service.name) ?? []) this.#addOutside(connection);
    }
    for (const file of this.#model.files) {
      for (const [volume] of entriesAt(file.value, 'volumes')) this.#addVolume(volume);
      this.#addMounted(file, 'secrets');
      this.#addMounted(file, 'configs');
    }
  }

  /** A secret variable that is a whole value is resolved, because it may be the URL of a database. */
  #declared(project: ParsedProject, name: string): Service {
    const service = declaredService(project, LOCAL_FILES, name, null);
    for (const [key, { text }] of service.definition.environment) {
      const value = this.#variables.get(wholeVariable(text)?.name ?? '');
      if (value !== undefined) service.environment.set(key, value);
    }
    return service;
  }

  #addService(service: RoledService, serverOfSource: ReadonlyMap<string, string>): void {
    const inventory = this.#inventory;
    const { name, definition, imageName: image, role } = service;
    const user = this.#prefix + name;
    if (definition.isBuilt) inventory.add({ kind: 'image', name: image, hint: 'Built from source.' }, user);
    else if (definition.image !== undefined) inventory.add({ kind: 'image', name: image }, user);
    for (const { path } of definition.envFiles) inventory.addPath(path, user, { kind: 'env-file' });
    this.#addSecretVariables(service, user);
    this.#addDatabase(service);
    for (const { source, target, isNamed, isReadOnly } of definition.mounts) {
      // An application may keep its own files beside those of a server, and a dump would not cover them.
      const isHelper = isReadOnly || role === 'job' || service.relations.isInitialiser;
      const helped = isHelper ? serverOfSource.get(source) : undefined;
      const server = isDatabaseMount(service, target) ? name : helped;
      const use = {
        dataOf: server && `database:${this.#prefix}${server}`,
        mounts: [{ service: name, image, target: posix.resolve('/', target), isReadOnly, isJob: role === 'job' }],
      };
      if (source === '')
        inventory.add({ ...use, kind: 'volume', name: user + target, hint: 'Anonymous volume.' }, user);
      else if (isNamed) this.#addVolume(source, user, use);
      else inventory.addPath(source, user, use);
    }
  }

  #addDatabase(service: RoledService): void {
    const { name, family, definition, ports } = service;
    if (family === null) return;
    const published = ports.filter(({ port, protocol }) => port > 0 && protocol === 'tcp');
    const containers = [
      definition.containerName ?? `${this.#name}-${name}-1`,
      `${this.#name}_${name}_1`,
      `${this.#inventory.pathOnServer(this.#folder)}#${name}`,
      ...published.map(({ port }) => `localhost:${port}`),
    ];
    const database = { family, name: databaseNameOf(service), containers };
    this.#inventory.add({ kind: 'database', name: this.#prefix + name, database });
  }

  #addOutside({ service, variable, family, host }: OutsideConnection): void {
    const user = this.#prefix + service;
    const database = { family, containers: [host] };
    const hint = 'The variable does not point to a service in this project.';
    this.#inventory.add({ kind: 'database', name: `${user}/${variable}`, database, hint }, user);
  }

  #addSecretVariables({ definition, environment }: Service, user: string): void {
    for (const [key, { file, text }] of definition.environment) {
      if (text === '' || !isSecretVariable(key, environment.get(key))) continue;
      const whole = wholeVariable(text);
      const sources = whole === undefined ? variablesIn(text).filter(({ name }) => isSecretVariable(name)) : [whole];
      if (sources.length === 0) this.#addSecret(`${user}/${key}`, file, user);
      for (const { name, hasDefault } of sources) {
        // In a password such as pa$word, the apparent variable is part of the value.
        const shown =
          this.#variables.has(name) || name === key || text.includes(`\${${name}`)
            ? this.#prefix + name
            : `${user}/${key}`;
        const fileOfDefault = hasDefault ? file : undefined;
        this.#addSecret(shown, this.#variables.has(name) ? this.#envFile : fileOfDefault, user);
      }
    }
  }

  #addSecret(name: string, path: string | undefined, user?: string): void {
    const hint = path === undefined ? 'Not defined in the given files.' : `Defined in ${this.#inventory.nameOf(path)}.`;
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

  #addVolume(name: string, user?: string, use: Partial<Asset> = {}): void {
    const real = this.#model.resourceOf('volumes', name, this.#name).name;
    const path = this.#model.deviceOf(name) ?? `/var/lib/docker/volumes/${real}/_data`;
    this.#inventory.add({ ...use, kind: 'volume', name: this.#prefix + name, path }, user);
  }

  #expand(text: string): string {
    return expandVariables(text, new Map([['PWD', this.#folder], ...this.#variables]));
  }
}

function databaseNameOf(service: RoledService): string | undefined {
  const variable = engineOfFamily(service.family)?.server.detect.databaseVariable;
  return variable === undefined ? expectedServer(service)?.databases[0] : service.environment.get(variable);
}

/** A helper that is listed before a database server may mount its files too. */
function findServersOfSources(services: readonly RoledService[]): Map<string, string> {
  const servers = new Map<string, string>();
  for (const service of services)
    for (const { source, target } of service.definition.mounts)
      if (source !== '' && isDatabaseMount(service, target)) servers.set(source, service.name);
  return servers;
}

const wholeVariable = (text: string) => (/^\$(?:\w+|\{[^}]*\})$/u.test(text) ? variablesIn(text)[0] : undefined);

function readBytes(path: string): Buffer {
  return Buffer.from(tryReadDeploymentFile(path) ?? '');
}
