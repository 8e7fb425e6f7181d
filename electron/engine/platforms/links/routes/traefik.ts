/** Reads the routes of Traefik from container labels and its file provider. */

import { posix } from 'node:path';
import type { Neighbour } from '../neighbours.ts';
import {
  findFirstFile,
  parseUpstream,
  type ProxyReader,
  type Route,
  type Routing,
  type Upstream,
  CONFIG_LIMITS,
  type ProxyFile,
} from './route.ts';
import { parseDocuments } from '../../../base/files/foreign-yaml.ts';
import { isRecord } from '../../../base/files/plain-data.ts';

/** A file, or the labels of a container. */
interface Source {
  settings: TraefikSettings;
  files: string[];
  container?: Neighbour;
}

const READ_PROVIDERS = ['docker', 'file', 'providersthrottleduration'];
/** Matches .toml, .yml and .yaml. */
const EXTENSION = '.[ty]*ml';

const withoutProvider = (name: string): string => name.replace(/@.*/u, '');

/** @param containers Those that the proxy can reach. */
export async function readTraefik(reader: ProxyReader, containers: readonly Neighbour[]): Promise<Routing> {
  const given = reader.options.get('configfile');
  const paths = [...(given === undefined ? [] : [given]), `/etc/traefik/traefik${EXTENSION}`, `traefik${EXTENSION}`];
  const main = await findFirstFile(
    reader,
    paths.map((path) => posix.resolve(reader.folder, path)),
  );
  const config = (main && parseTraefikFile(main)) ?? new TraefikSettings(reader.options);
  const providers = config.names('providers');
  const files = await readFileProvider(reader, config);
  const labelled = providers.length === 0 || config.isEnabled('providers.docker') ? readLabels(config, containers) : [];
  const sources = [...labelled, ...files.filter((source) => source !== null)];
  const isRead =
    providers.length > 0 && providers.every((name) => READ_PROVIDERS.includes(name)) && !files.includes(null);
  const routing: Routing = { routes: [], isComplete: isRead };
  for (const source of sources)
    for (const protocol of ['http', 'tcp'])
      for (const name of source.settings.names(`${protocol}.routers`)) {
        const key = `${protocol}.routers.${name}`;
        const [service] = source.settings.list(`${key}.service`);
        const upstreams = findUpstreams(source, sources, `${protocol}.services`, service);
        if (upstreams.length === 0 && service?.endsWith('@internal') !== true) routing.isComplete = false;
        routing.routes.push({
          ...parseRule(source.settings.value(`${key}.rule`) ?? ''),
          listeners: protocol === 'http' ? listenersOf(config, source.settings, key) : [],
          upstreams,
          guards: findGuards(sources, source.settings.list(`${key}.middlewares`)),
          files: source.files,
        });
      }
  return routing;
}

/** An entry is null if it could not be read. */
async function readFileProvider(reader: ProxyReader, config: TraefikSettings): Promise<(Source | null)[]> {
  const folder = config.value('providers.file.directory');
  const patterns =
    folder === undefined
      ? [config.value('providers.file.filename') ?? []].flat()
      : ['*', '*/*', '*/*/*'].map((name) => `${folder}/${name}${EXTENSION}`);
  const found = await Promise.all(patterns.map((pattern) => reader.files(posix.resolve(reader.folder, pattern))));
  return found.flat().map((file) => {
    const settings = file && parseTraefikFile(file);
    return file && settings && { settings, files: [file.path] };
  });
}

function readLabels(config: TraefikSettings, containers: readonly Neighbour[]): Source[] {
  const byDefault = config.value('providers.docker.exposedbydefault');
  return containers
    .filter(({ labels }) => (labels.get('traefik.enable') ?? byDefault)?.toLowerCase() !== 'false')
    .map((container) => {
      const entries = [...container.labels].map(([key, value]) => [key.replace(/^traefik\./u, ''), value] as const);
      return { settings: new TraefikSettings(entries), files: [], container };
    });
}

function findUpstreams(
  own: Source,
  sources: readonly Source[],
  section: string,
  service: string | undefined,
): Upstream[] {
  if (service?.endsWith('@internal') === true) return [];
  const keys = new Set(service === undefined ? [] : [`${section}.${withoutProvider(service)}`]);
  const found: Upstream[] = [];
  // The loop also visits the members of a weighted service, which it adds.
  for (const key of keys)
    for (const { settings, container } of sources.filter((source) => source.settings.isEnabled(key))) {
      const servers = ['.url', '.address', ''].flatMap((field) => settings.list(`${key}.loadbalancer.servers${field}`));
      found.push(...(container === undefined ? servers.flatMap((url) => parseUpstream(url) ?? []) : [{ container }]));
      for (const member of settings.list(`${key}.weighted.services.name`))
        keys.add(`${section}.${withoutProvider(member)}`);
    }
  return found.length === 0 && own.container !== undefined ? [{ container: own.container }] : found;
}

function findGuards(sources: readonly Source[], middlewares: readonly string[]): Upstream[] {
  const listOf = (name: string, field: string): string[] =>
    sources.flatMap(({ settings }) => settings.list(`http.middlewares.${withoutProvider(name)}.${field}`));
  const chained = middlewares.flatMap((name) => [name, ...listOf(name, 'chain.middlewares')]);
  return chained.flatMap((name) => listOf(name, 'forwardauth.address')).flatMap((url) => parseUpstream(url) ?? []);
}

function parseRule(rule: string): Pick<Route, 'names' | 'path'> {
  const matchers = [...rule.slice(0, 8_000).matchAll(/(?<![!\w])(\w+)\(([^)]*)\)/gu)].map(
    ([, kind = '', args = '']) => ({
      kind: kind.toLowerCase(),
      values: args.split(/[\s,`"\\]+/u).filter((value) => value !== ''),
    }),
  );
  const valuesOf = (...kinds: string[]): string[] =>
    matchers.flatMap(({ kind, values }) => (kinds.includes(kind) ? values : []));
  const isPlain = matchers.length > 0 && matchers.every(({ kind }) => ['host', 'path', 'pathprefix'].includes(kind));
  return { names: valuesOf('host'), path: isPlain ? (valuesOf('path', 'pathprefix')[0] ?? '/') : null };
}

function listenersOf(config: TraefikSettings, settings: TraefikSettings, router: string): Route['listeners'] {
  const hasTls = settings.isEnabled(`${router}.tls`);
  const all = config.names('entrypoints');
  if (all.length === 0) return [{ port: hasTls ? 443 : 80, isTls: hasTls }];
  const defaults = all.filter((name) => config.isEnabled(`entrypoints.${name}.asdefault`));
  const used = [settings.list(`${router}.entrypoints`), defaults].find((names) => names.length > 0) ?? all;
  return used.map((name) => ({
    port: Number(/:(\d+)(?:\/tcp)?$/u.exec(config.value(`entrypoints.${name}.address`) ?? '')?.[1] ?? 0),
    isTls: hasTls || config.isEnabled(`entrypoints.${name}.http.tls`),
  }));
}

// Traefik takes the same settings as options, variables, labels, YAML and TOML. All are read into dotted keys.

type Entry = readonly [key: string, value: string];

class TraefikSettings {
  readonly #entries: readonly Entry[];

  /** A key is repeated for each item of a list. */
  constructor(entries: Iterable<Entry>) {
    this.#entries = [...entries].slice(0, CONFIG_LIMITS.directives).map(([key, value]) => [key.toLowerCase(), value]);
  }

  value(key: string): string | undefined {
    return this.#entries.find(([name]) => name === key)?.[1];
  }

  list(key: string): string[] {
    const values = this.#entries.flatMap(([name, value]) => (name === key ? value.split(',') : []));
    return values.map((value) => value.trim().toLowerCase()).filter((value) => value !== '');
  }

  /** Returns the names directly below a key. */
  names(key: string): string[] {
    const below = this.#entries.filter(([name]) => name.startsWith(`${key}.`));
    return [...new Set(below.flatMap(([name]) => name.slice(key.length + 1).split('.', 1)))];
  }

  isEnabled(key: string): boolean {
    const value = this.value(key);
    return value === undefined ? this.names(key).length > 0 : value !== 'false';
  }
}

function flatten(value: unknown, path: readonly string[], depth = 0): Entry[] {
  if (depth > CONFIG_LIMITS.depth) return [];
  if (Array.isArray(value)) return value.flatMap((item) => flatten(item, path, depth + 1));
  const inner = isRecord(value) ? Object.entries(value) : [];
  if (inner.length > 0) return inner.flatMap(([key, item]) => flatten(item, [...path, key], depth + 1));
  const isScalar = typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean';
  return [[path.join('.'), isScalar ? String(value) : '']];
}

/** Reads tables, and keys with a string, a word or a list of strings. */
function parseToml(text: string): Entry[] {
  const entries: Entry[] = [];
  let prefix = '';
  const statement =
    /^[ \t]*(?:\[{1,2}([\w."-]+)\]|([\w.-]+)[ \t]*=[ \t]*(\[[^\]]{0,4000}\]|"(?:[^"\\\n]|\\.){0,4000}"|'[^'\n]*'|\S+))/gmu;
  for (const [, table, key = '', value = ''] of text.matchAll(statement)) {
    if (table === undefined) {
      const strings = [...value.matchAll(/"((?:[^"\\]|\\.)*)"|'([^']*)'/gu)].map(
        ([, double, single]) => double ?? single,
      );
      entries.push([prefix + key, strings.length === 0 ? value : strings.join(',')]);
    } else {
      prefix = `${table.replaceAll('"', '')}.`;
      entries.push([prefix.slice(0, -1), '']);
    }
  }
  return entries;
}

/** Returns null if the file is invalid. */
function parseTraefikFile({ path, text }: ProxyFile): TraefikSettings | null {
  if (path.endsWith('.toml')) return new TraefikSettings(parseToml(text));
  // Traefik renders the file as a Go template first.
  const { documents, fault } = parseDocuments(text.replace(/\{\{.{0,200}?\}\}/gu, '$$'));
  return fault === null ? new TraefikSettings(flatten(documents, [])) : null;
}
