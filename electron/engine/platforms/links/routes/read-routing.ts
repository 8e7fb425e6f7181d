/** Reads the routes of a running proxy, from the files that its process sees. */

import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import type { Neighbour, Process } from '../neighbours.ts';
import { canReach, type ServerMap } from '../server-map.ts';
import { readCaddy } from './caddy.ts';
import { readNginx } from './nginx.ts';
import type { ProxyFile, ProxyReader, Routing } from './route.ts';
import { readTraefik } from './traefik.ts';
import { isSecretVariable } from '../../../../contract/secret-names.ts';

const READERS = new Map<string, (reader: ProxyReader, containers: readonly Neighbour[]) => Promise<Routing>>([
  ['nginx', readNginx],
  ['openresty', readNginx],
  ['caddy', readCaddy],
  ['traefik', readTraefik],
]);
const MAX_REQUESTS = 200;
const MAX_ROUTES = 5_000;

export async function readRouting(host: ProductionHost, server: ServerMap, proxy: Neighbour): Promise<Routing> {
  const process = proxy.processes.find(({ name }) => READERS.has(name));
  const read = READERS.get(process?.name ?? '');
  if (process === undefined || read === undefined) return { routes: [], isComplete: false };
  const reader = await openReader(host, process, 'container' in proxy.at ? 'container' : 'host');
  const routing = await read(
    reader,
    server.all.filter((other) => canReach(proxy, other)),
  );
  return routing.routes.length > MAX_ROUTES ? { routes: [], isComplete: false } : routing;
}

function parseOption(line: string): [string, string] {
  const [, name = '', value = ''] = /^-*([^ =]*)[ =]?(.*)/u.exec(line.trim()) ?? [];
  const key = name.startsWith('TRAEFIK_') ? name.split('_').slice(1).join('.') : name;
  return [key.toLowerCase(), value];
}

async function openReader(
  host: ProductionHost,
  { pid, name }: Process,
  root: 'host' | 'container',
): Promise<ProxyReader> {
  const { stdout } = await host.ask('proxy_options', [String(pid)]);
  const [folder = '', ...options] = stdout.toString().trim().split('\n');
  const answers = new Map<string, string | null>();
  const ask = async (verb: string, subject: string): Promise<string | null> => {
    if (!answers.has(subject) && answers.size < MAX_REQUESTS) {
      const answer = await host.ask(verb, [`${name}@${root}:${subject}`, String(pid)]);
      answers.set(subject, answer.status === 0 ? answer.stdout.toString() : null);
    }
    return answers.get(subject) ?? null;
  };
  return {
    folder: folder.startsWith('/') ? folder : '/',
    options: new Map(options.map(parseOption)),
    // Whatever is requested here, the read-only key of every application behind the proxy may read.
    variable: async (variable) =>
      isSecretVariable(variable) ? '' : ((await ask('proxy_variable', variable))?.trim() ?? ''),
    async files(pattern): Promise<ProxyFile[] | null> {
      const answer = await ask('proxy_files', pattern);
      if (answer === null) return null;
      return [...answer.matchAll(/\0([^\0]*)\0([^\0]*)/gu)].map(([, path = '', text = '']) => ({ path, text }));
    },
  };
}
