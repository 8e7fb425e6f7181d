/** Reads the routes of nginx from its configuration files. */

import { posix } from 'node:path';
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

const MAIN_FILES = [
  '/etc/nginx',
  '/usr/local/openresty/nginx/conf',
  '/usr/local/nginx/conf',
  '/opt/bitnami/nginx/conf',
].map((folder) => `${folder}/nginx.conf`);
const TOKEN = /#.*|"((?:[^"\\]|\\[^]){0,8000})"|'((?:[^'\\]|\\[^]){0,8000})'|[;{}]|(?:\$\{\w+\}|[^\s;{}]){1,8000}/gu;
const PASS = /^(?:proxy|fastcgi|uwsgi|scgi|grpc)_pass$/u;

function parse({ path: file, text }: ProxyFile): Directive[] {
  const tree = new DirectiveTree();
  for (const [token, double, single] of text.matchAll(TOKEN)) {
    if (token.startsWith('#')) continue;
    if ([';', '{', '}'].includes(token)) tree.end(token, file);
    else tree.words.push(double ?? single ?? token);
  }
  return tree.top;
}

export async function readNginx(reader: ProxyReader): Promise<Routing> {
  const given = reader.options.get('c');
  const main = await findFirstFile(reader, given === undefined ? MAIN_FILES : [posix.resolve(reader.folder, given)]);
  if (main === undefined) return { routes: [], isComplete: false };
  const routing: Routing = { routes: [], isComplete: true };
  let count = 0;
  const expand = async (block: readonly Directive[], depth: number): Promise<Directive[]> => {
    const expanded: Directive[][] = [];
    count += block.length;
    for (const directive of block) {
      if (depth > CONFIG_LIMITS.depth || count > CONFIG_LIMITS.directives) {
        routing.isComplete = false;
        break;
      }
      if (directive.name === 'include') {
        const files = await reader.files(posix.resolve(main.path, '..', directive.args[0] ?? ''));
        if (files === null) routing.isComplete = false;
        expanded.push(await expand((files ?? []).flatMap(parse), depth + 1));
      } else expanded.push([{ ...directive, block: await expand(directive.block, depth + 1) }]);
    }
    return expanded.flat();
  };
  const config = await expand(parse(main), 0);
  for (const context of [...named(config, 'http'), ...named(config, 'stream')])
    for (const server of named(context.block, 'server')) addServer(routing, context, server);
  return routing;
}

/** Returns each location, after the server and the locations around it. */
function listLocations(outer: readonly Directive[]): Directive[][] {
  const inner = (outer.at(-1)?.block ?? []).filter(({ name }) => name === 'location' || name === 'if');
  return [[...outer], ...inner.flatMap((location) => listLocations([...outer, location]))];
}

/** The start page usually ends up in a named location, or in the one for PHP. */
function pathOf({ name, args, block }: Directive): string | null {
  const last = args.at(-1) ?? '';
  if (name !== 'location') return null;
  if (last.startsWith('@') || named(block, 'fastcgi_pass').length > 0) return '/';
  return args[0]?.startsWith('~') === true || named(block, 'internal').length > 0 ? null : last;
}

function listenersOf({ block }: Directive): Route['listeners'] {
  const all = named(block, 'listen');
  if (all.length === 0) return [{ port: 80, isTls: false }];
  return all
    .filter(({ args }) => !args.includes('quic') && !args.includes('proxy_protocol'))
    .map(({ args }) => {
      const port = Number(/(?:^|:)(\d+)$/u.exec(args[0] ?? '')?.[1] ?? 80);
      // One server's "ssl" applies to all others on its port.
      return { port, isTls: port === 443 || args.includes('ssl') };
    });
}

/** Returns null if the upstream depends on the request. */
function upstreamsOf(context: Directive, scopes: readonly Directive[]): Upstream[] | null {
  const written = scopes.at(-1)?.block.find(({ name }) => PASS.test(name))?.args[0];
  if (written === undefined) return [];
  const variables = new Map([
    ['$scheme', 'http'],
    ['$request_uri', '/'],
    ['$uri', '/'],
  ]);
  const fill = (text: string): string =>
    text.replace(/\$\{?(\w+)\}?/gu, (whole, name: string) => variables.get(`$${name}`) ?? whole).slice(0, 1_000);
  for (const { args } of scopes.flatMap(({ block }) => named(block, 'set')))
    variables.set(args[0] ?? '', fill(args[1] ?? ''));
  const address = parseUpstream(fill(written));
  if (address === null) return null;
  const group = named(context.block, 'upstream').find(({ args }) => args[0]?.toLowerCase() === address.host);
  if (group === undefined) return [{ ...address, isStatic: !written.includes('$') }];
  return named(group.block, 'server').flatMap(({ args }) => {
    const member = parseUpstream(args[0] ?? '');
    return member === null ? [] : { ...member, isStatic: !args.includes('resolve') };
  });
}

function addServer(routing: Routing, context: Directive, server: Directive): void {
  const tlsFiles = ['ssl_certificate', 'ssl_certificate_key'].flatMap(
    (name) => argsOf(server.block, name)[0] ?? argsOf(context.block, name),
  );
  const site = {
    names: argsOf(server.block, 'server_name').filter((name) => name !== '_' && name !== ''),
    listeners: context.name === 'http' ? listenersOf(server) : [],
    files: [server.file, ...tlsFiles.filter((path) => path.startsWith('/'))],
  };
  const locations = listLocations([server]);
  for (const scopes of locations) {
    const upstreams = upstreamsOf(context, scopes);
    if (upstreams === null) routing.isComplete = false;
    const guard = scopes.flatMap(({ block }) => argsOf(block, 'auth_request')).at(-1);
    const guards = locations
      .filter((other) => guard?.startsWith(other.at(-1)?.args.at(-1) ?? '\0') === true)
      .flatMap((other) => upstreamsOf(context, other) ?? []);
    const path = scopes.length === 1 ? '/' : pathOf(scopes.at(-1) ?? server);
    routing.routes.push({ ...site, path, upstreams: upstreams ?? [], guards });
  }
}
