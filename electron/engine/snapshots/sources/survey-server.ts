/** Reads what only a new system needs to know about its server: who terminates TLS, and how old the secrets are. */
import type { TlsSurvey } from '../../../contract/add-system.ts';
import { type Deployment, TLS_PORTS } from '../../../contract/snapshot.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { runtimeFacts } from '../../runbooks/system-file/platforms/models.ts';
import { proxiedTlsNames, whyWithoutTls } from '../checks/judge-proxied-tls.ts';
import { mayTerminateTls } from '../checks/judge-tls.ts';
import type { Reading } from '../store/source.ts';
import type { HostAccess } from './host-access.ts';
import { ProductionHost } from './production-host.ts';
import type { Subject } from './script/read-script.ts';

export interface ServerSurvey {
  tls: TlsSurvey;
  /** When the files that have each secret were last written, and when their folders were created (0 if unknown). */
  secrets: { name: string; at: number; installed_at: number }[];
}

interface Listener {
  address: string;
  port: number;
  /** The container or the process, or empty. */
  owner: string;
}

export const SURVEY: Subject = {
  verbs: scriptFile(new URL('./script/survey-verbs.sh', import.meta.url)),
  variables: {},
};
/** SSH, SMTP, DNS, SMB and SQL servers never start with a handshake, and some of them ban a client that sends one. */
const SPARED_PORTS = [22, 25, 53, 139, 445, 587, 3306, 5432];
const MAX_LISTENERS = 200;

export const NOT_SURVEYED: ServerSurvey = { tls: { ends: 'unknown', listeners: [] }, secrets: [] };

export async function surveyServer(
  access: HostAccess | null,
  reading: Reading,
  signal: AbortSignal,
): Promise<ServerSurvey> {
  const { deployment } = reading;
  const isInCluster = runtimeFacts(deployment).cluster !== undefined;
  if (isInCluster && whyWithoutTls(deployment) !== null && !(await mayTerminateTls(deployment)))
    return { ...NOT_SURVEYED, tls: { ends: 'for-others', listeners: [] } };
  if (access === null) return NOT_SURVEYED;
  return ProductionHost.use(access, SURVEY, signal, async (host) => ({
    tls: await surveyTls(host, deployment),
    secrets: await dateSecrets(host, reading),
  }));
}

/** The kernel writes an address as little-endian words in hex. */
function decodeAddress(hex: string): string {
  const bytes = Buffer.from(hex, 'hex').swap32();
  if (bytes.length === 4) return bytes.join('.');
  return new URL(`http://[${bytes.toString('hex').replace(/.{4}(?!$)/gu, '$&:')}]`).hostname;
}

/** Returns one listener for each port that can be reached from outside the server. */
function parseListeners(listing: string): Listener[] {
  const processes = [...listing.matchAll(/^LISTEN +\d+ +\d+ +\S+:(\d+) .*?\(\("([\w .-]{1,40})"/gmu)];
  const sockets = [...listing.matchAll(/^ *\d+: ([\dA-F]{8}|[\dA-F]{32}):([\dA-F]{4}) /gmu)].map(
    ([, address = '', hex = '']) => {
      const port = Number.parseInt(hex, 16);
      const owner = processes.find(([, listed]) => Number(listed) === port)?.[2] ?? '';
      return { address: decodeAddress(address), port, inner: port, owner };
    },
  );
  const forwarded = [...listing.matchAll(/^container (\S{1,100}) (.*)$/gmu)].flatMap(([, name = '', ports = '']) =>
    [...ports.matchAll(/([\d.]{7,15}):(\d{1,5})[\d-]{0,6}->(\d{1,5})[\d-]{0,6}\/tcp/gu)].map(
      ([, address = '', port, inner]) => ({
        address,
        port: Number(port),
        inner: Number(inner),
        owner: `container ${name}`,
      }),
    ),
  );
  const reachable = [...forwarded, ...sockets].filter(({ address }) => !/^127\.|^\[::(?:1\]|ffff:7f)/u.test(address));
  return [...Map.groupBy(reachable, ({ port }) => port).values()]
    .flatMap((same) => same.slice(0, 1))
    .filter(({ inner, owner }) => !SPARED_PORTS.includes(inner) && owner !== 'sshd');
}

const LOOPBACK_OF_WILDCARD = new Map([
  ['0.0.0.0', '127.0.0.1'],
  ['[::]', 'localhost'],
]);

const endpointOf = ({ address, port }: Listener): string => `${LOOPBACK_OF_WILDCARD.get(address) ?? address}:${port}`;

/** Returns null unless the configuration shows where TLS ends. */
export async function findTlsEnd(deployment: Deployment): Promise<TlsSurvey['ends'] | null> {
  if (proxiedTlsNames(deployment).length > 0) return 'at-proxy';
  const hasAuthority = deployment.links?.proxies.some(({ authority }) => authority !== undefined) === true;
  if (hasAuthority && deployment.certificates.length === 0) return 'local-ca';
  return (await mayTerminateTls(deployment)) ? 'in-system' : null;
}

async function surveyTls(host: ProductionHost, deployment: Deployment): Promise<TlsSurvey> {
  const ends = await findTlsEnd(deployment);
  if (ends !== null) return { ends, listeners: [] };
  const [engine = ''] = runtimeFacts(deployment).containerLookup ?? [];
  const listing = await host.ask('listeners', [engine]);
  const all = parseListeners(listing.stdout.toString());
  if (listing.status !== 0 || all.length > MAX_LISTENERS) return NOT_SURVEYED.tls;
  const lines = (await host.ask('handshakes', all.map(endpointOf))).stdout.toString().split('\n');
  const answers = (listener: Listener, result: string): boolean => lines.includes(`${endpointOf(listener)} ${result}`);
  const listeners = all.filter((listener) => answers(listener, 'tls')).map(({ port, owner }) => ({ port, owner }));
  const ownPorts = deployment.workloads.flatMap(({ ports }) => ports.map(({ port }) => port));
  if (listeners.some(({ port }) => ownPorts.includes(port))) return { ends: 'in-system', listeners };
  const isUnused = whyWithoutTls(deployment) !== null;
  if (listeners.length > 0) return { ends: isUnused ? 'for-others' : 'on-server', listeners };
  // A proxy may drop a handshake for an unknown name, so silence on a port for HTTPS proves nothing.
  const isPlain = (listener: Listener): boolean =>
    answers(listener, 'plain') || (answers(listener, 'silent') && !TLS_PORTS.includes(listener.port));
  if (all.every(isPlain)) return { ends: 'nowhere', listeners };
  return { ends: isUnused ? 'for-others' : 'unknown', listeners };
}

async function dateSecrets(host: ProductionHost, { files, values }: Reading): Promise<ServerSurvey['secrets']> {
  const contents = files.map(({ path, content }) => ({ path, bytes: Buffer.from(content) }));
  const sources = Object.entries(values.secrets).map(([name, { value, found_in: origin }]) => {
    if (origin.startsWith('/')) return { name, paths: [origin] };
    return { name, paths: contents.filter(({ bytes }) => bytes.includes(value)).map(({ path }) => path) };
  });
  const times = new Map<string, number>();
  const births = new Map<string, number>();
  const readTime = async (path: string): Promise<void> => {
    const { stdout } = await host.ask('modified', [path]);
    const [written = '', born = ''] = stdout.toString().split('\n');
    times.set(path, Number.parseInt(written, 10) * 1000);
    births.set(path, Number.parseInt(born, 10) * 1000 || 0);
  };
  await Promise.all([...new Set(sources.flatMap(({ paths }) => paths))].map(readTime));
  return sources
    .map(({ name, paths }) => ({
      name,
      at: Math.max(...paths.map((path) => times.get(path) ?? Number.NaN)),
      installed_at: Math.min(...paths.map((path) => births.get(path) ?? 0)),
    }))
    .filter(({ at }) => Number.isFinite(at));
}
