/** Ranks the published ports by how likely each is to serve the application's pages. */
import { declaredImageOf, TLS_PORTS, type Workload } from '../../../../contract/snapshot.ts';
import { applicationOfImage, baseNameOf } from '../../../applications/detect.ts';

type Port = Pick<Workload['ports'][number], 'port' | 'inner_port'>;

const NOT_HTTP = Object.values({
  remoteAccess: [21, 22, 2222],
  mail: [25, 110, 143, 465, 587, 993, 995, 1025, 4190],
  shares: [111, 139, 445, 873, 2049],
  directories: [53, 389, 636],
  databases: [1433, 1521, 3306, 5432, 6033, 6379, 6432, 9042, 11_211, 26_379, 27_017, 33_060],
  brokers: [1883, 4222, 5672, 9092],
  monitoring: [514, 5044, 5140, 10_050, 10_051, 12_201],
  media: [1935, 3478],
}).flat();
const COMMON_HTTP = [80, 3000, 5000, 8000, 8080, 9000];

const SIDECARS = Object.values({
  tools: ['adminer', 'phpmyadmin', 'pgadmin', 'pgadmin4', 'flower', 'portainer'],
  mail: ['mailhog', 'mailpit', 'mailcatch', 'mailcatcher', 'maildev', 'smtp'],
  monitoring: ['exporter', 'metrics', 'prometheus', 'grafana', 'kibana'],
  backends: ['minio', 'rabbitmq', 'nats', 'meilisearch', 'solr', 'streaming', 'websocket'],
}).flat();
const WEB_NAME = /(?:^|[_.-])(?:web|webserver|www|ui|front(?:end)?|nginx)(?:$|[_.-])/u;

/** Returns true for a service that usually only supports an application, although it has pages of its own. */
export function isSidecar({ name, image }: Workload): boolean {
  const words = `${name}-${baseNameOf(image?.name ?? '')}`.split(/[_.-]/u);
  return words.some((word) => SIDECARS.includes(word));
}

export const isTls = ({ port, inner_port: inner }: Port): boolean =>
  TLS_PORTS.includes(port) || TLS_PORTS.includes(inner);

const describedPort = (workload: Workload): number | undefined => applicationOfImage(declaredImageOf(workload))?.port;

function portsOf(workload: Workload): Port[] {
  const described = describedPort(workload);
  if (described !== undefined && workload.privileges.includes('network_mode: host'))
    return [{ port: described, inner_port: described }];
  // Port 0 stands for one that the engine chooses anew on every start.
  const fixed = workload.ports.filter(({ protocol, port }) => protocol === 'tcp' && port !== 0);
  return fixed.filter(({ inner_port: inner }) => !NOT_HTTP.includes(inner));
}

/** Each sign outweighs all that follow it. */
function scoreOf(workload: Workload, port: Port, stated: readonly number[]): number {
  const isProxy = workload.role === 'proxy';
  const signs = [
    !isSidecar(workload),
    port.port === 443 || port.inner_port === 443 || (isProxy && isTls(port)),
    isProxy,
    stated.includes(port.port),
    port.inner_port === describedPort(workload),
    isTls(port),
    WEB_NAME.test(workload.name),
    port.inner_port === 80,
    COMMON_HTTP.includes(port.inner_port),
  ];
  return signs.reduce((score, sign) => 2 * score + Number(sign), 0);
}

/** @param stated The ports in the settings that hold the site's address. */
export function rankWebPorts(
  workloads: readonly Workload[],
  stated: readonly number[],
): (Port & { service: string })[] {
  return workloads
    .filter(({ role }) => role === 'proxy' || role === 'application')
    .flatMap((workload) =>
      portsOf(workload).map((port) => ({ workload, port, score: scoreOf(workload, port, stated) })),
    )
    .toSorted((a, b) => b.score - a.score)
    .map(({ workload, port }) => ({ ...port, service: workload.name }));
}
