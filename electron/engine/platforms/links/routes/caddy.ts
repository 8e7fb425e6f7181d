/** Reads the routes of Caddy from its Caddyfile. */

import { posix } from 'node:path';
import { withinLimits } from '../merge-needs.ts';
import {
  argsOf,
  CONFIG_LIMITS,
  findFirstFile,
  named,
  parseUpstream,
  type Directive,
  type ProxyFile,
  type ProxyReader,
  type Route,
  type Routing,
  type Upstream,
  DirectiveTree,
} from './route.ts';

const TOKEN = /#.*|"((?:[^"\\]|\\[^]){0,8000})"|`([^`]{0,8000})`|\n|\S+/gu;
const VARIABLE = /\{\$(\w{1,100})(?::([^}]{0,300}))?\}/gu;
/** Only these need their variables. Those of other directives often hold a token or a password hash. */
const ROUTING_DIRECTIVE = /^(?:reverse_proxy|php_fastcgi|forward_auth|to|host|import|https?_port|@.*)$/u;
/** With these, the running configuration does not come from the file. */
const OTHER_SOURCES = ['resume', 'reverse-proxy', 'docker-proxy'];
const ROOT_CERTIFICATES = ['/data', '/var/lib/caddy/.local/share', '/root/.local/share'].map(
  (folder) => `${folder}/caddy/pki/authorities/local/root.crt`,
);
const PRIVATE_NAME = /(?:^|\.)(?:localhost|local|internal|home\.arpa)$/u;

function parse({ path: file, text }: ProxyFile): Directive[] {
  const tree = new DirectiveTree();
  for (const [token, double, raw] of `${text}\n`.matchAll(TOKEN)) {
    if (token.startsWith('#') || (token === '\n' && tree.words.at(-1)?.endsWith(',') === true)) continue;
    if (['\n', '{', '}'].includes(token)) tree.end(token, file);
    else tree.words.push(double ?? raw ?? token);
  }
  return tree.top;
}

/** Replaces imports, snippets and variables. */
class Expansion {
  isComplete = true;
  readonly #reader: ProxyReader;
  readonly #snippets = new Map<string, Directive[]>();
  #count = 0;

  constructor(reader: ProxyReader) {
    this.#reader = reader;
  }

  async expand(block: readonly Directive[], given: readonly string[], isTop: boolean, depth = 0): Promise<Directive[]> {
    const expanded: Directive[][] = [];
    this.#count += block.length;
    for (const directive of block) {
      if (depth > CONFIG_LIMITS.depth || this.#count > CONFIG_LIMITS.directives) {
        this.isComplete = false;
        break;
      }
      const written = [directive.name, ...directive.args];
      const isRouting = isTop || ROUTING_DIRECTIVE.test(directive.name);
      const [name = '', ...args] = isRouting ? await this.#fill(written, given) : written;
      if (name.startsWith('(')) this.#snippets.set(name.slice(1, -1), directive.block);
      else if (name === 'import') {
        const imported = await this.#load(args[0] ?? '', directive.file);
        expanded.push(await this.expand(imported, args.slice(1), isTop, depth + 1));
      } else
        expanded.push([
          { ...directive, name, args, block: await this.expand(directive.block, given, false, depth + 1) },
        ]);
    }
    return expanded.flat();
  }

  async #load(source: string, from: string): Promise<Directive[]> {
    const snippet = this.#snippets.get(source);
    if (snippet !== undefined) return snippet;
    const files = await this.#reader.files(posix.resolve(from, '..', source));
    if (files === null) this.isComplete = false;
    return (files ?? []).flatMap(parse);
  }

  async #fill(words: readonly string[], given: readonly string[]): Promise<string[]> {
    const line = words
      .join(' ')
      .slice(0, 4_000)
      .replace(/\{args[.[](\d+|:)\]?\}/gu, (_, index: string) =>
        index === ':' ? given.join(' ') : (given[Number(index)] ?? ''),
      )
      .slice(0, 4_000);
    const values = new Map<string, string>();
    for (const [whole, name = '', fallback] of line.matchAll(VARIABLE))
      values.set(whole, (await this.#reader.variable(name)) || (fallback ?? whole));
    return line.replace(VARIABLE, (whole) => values.get(whole) ?? whole).split(/[\s,]+/u);
  }
}

export async function readCaddy(reader: ProxyReader): Promise<Routing> {
  const path = posix.resolve(reader.folder, reader.options.get('config') ?? reader.options.get('c') ?? 'Caddyfile');
  const hasOtherSource = path.endsWith('.json') || OTHER_SOURCES.some((option) => reader.options.has(option));
  const main = hasOtherSource ? undefined : await findFirstFile(reader, [path]);
  if (main === undefined) return { routes: [], isComplete: false };
  const expansion = new Expansion(reader);
  const config = await expansion.expand(parse(main), [], true);
  const options = named(config, '').flatMap(({ block }) => block);
  const routing: Routing = { routes: [], isComplete: expansion.isComplete };
  const privateNames: string[] = [];
  for (const { name, args, block, file } of listSites(config)) {
    const tls = argsOf(block, 'tls');
    const isPrivate = tls.includes('internal') || named(options, 'local_certs').length > 0;
    for (const address of [name, ...args].filter((word) => word !== '')) {
      const site = {
        ...parseSiteAddress(address, options, tls.length > 0),
        files: [file, ...tls.filter((arg) => arg.startsWith('/'))],
      };
      if (tls.length < 2) privateNames.push(...site.names.filter((host) => isPrivate || PRIVATE_NAME.test(host)));
      routing.routes.push(site);
      addHandlers(routing, site, block, []);
    }
  }
  const ownRoot = ['pki', 'ca', 'root'].reduce(
    (outer, name) => named(outer, name).flatMap(({ block }) => block),
    options,
  );
  const roots = [...argsOf(ownRoot, 'cert').map((file) => posix.resolve(reader.folder, file)), ...ROOT_CERTIFICATES];
  const root = privateNames.length === 0 ? undefined : await findFirstFile(reader, roots);
  const [chain] = /-----BEGIN CERTIFICATE-----[^-]{1,8000}-----END CERTIFICATE-----/u.exec(root?.text ?? '') ?? [];
  if (root !== undefined && chain !== undefined)
    routing.authority = { chain, path: root.path, names: withinLimits(privateNames) };
  return routing;
}

/** A single site needs no braces. */
function listSites(config: readonly Directive[]): Directive[] {
  const [first, ...rest] = config.filter(({ name }) => name !== '');
  if (first === undefined) return [];
  return first.block.length === 0 ? [{ ...first, block: rest }] : [first, ...rest];
}

function parseSiteAddress(address: string, options: readonly Directive[], hasTlsSettings: boolean): Route {
  const [, scheme, host = '', stated] = /^(?:(https?):\/\/)?([^:/]*)(?::(\d+))?/u.exec(address) ?? [];
  const [plain = '80'] = argsOf(options, 'http_port');
  const [secure = '443'] = argsOf(options, 'https_port');
  const port = stated ?? (scheme === 'http' ? plain : secure);
  const isTls =
    scheme === undefined ? port !== plain && (host !== '' || port === secure || hasTlsSettings) : scheme === 'https';
  const listeners = /^\d{1,5}$/u.test(port) ? [{ port: Number(port), isTls }] : [];
  return { names: host === '' ? [] : [host], path: '/', listeners, upstreams: [], guards: [], files: [] };
}

function withMatcher(route: Route, matcher: string, matchers: readonly Directive[]): Route {
  if (matcher.startsWith('/')) return { ...route, path: matcher.replace(/\*$/u, '') };
  const [defined] = named(matchers, matcher);
  if (defined === undefined) return route;
  const [name, ...args] = defined.args;
  const conditions = name === undefined ? defined.block : [{ ...defined, name, args }];
  const hosts = argsOf(conditions, 'host');
  const isPlain = conditions.every((condition) => ['host', 'path'].includes(condition.name));
  const path = argsOf(conditions, 'path')[0]?.replace(/\*$/u, '') ?? route.path;
  return { ...route, names: hosts.length > 0 ? hosts : route.names, path: isPlain ? path : null };
}

function addHandlers(
  routing: Routing,
  outer: Route,
  block: readonly Directive[],
  inherited: readonly Directive[],
): void {
  const upstreamsOf = ({ args, block: settings }: Directive): Upstream[] => {
    const parsed = [...args.filter((arg) => !/^[@/*]/u.test(arg)), ...argsOf(settings, 'to')].map(parseUpstream);
    if (parsed.length === 0 || parsed.includes(null)) routing.isComplete = false;
    return parsed.filter((address) => address !== null);
  };
  const matchers = [...block.filter(({ name }) => name.startsWith('@')), ...inherited];
  const guards = [...outer.guards, ...named(block, 'forward_auth').flatMap(upstreamsOf)];
  for (const directive of block) {
    const route = withMatcher({ ...outer, guards }, directive.args[0] ?? '', matchers);
    if (['handle', 'handle_path', 'route'].includes(directive.name))
      addHandlers(routing, route, directive.block, matchers);
    if (['reverse_proxy', 'php_fastcgi'].includes(directive.name))
      routing.routes.push({ ...route, upstreams: upstreamsOf(directive) });
    if (directive.name === 'forward_auth') routing.routes.push(route);
  }
}
