/** Derives the Compose fields for a container's networks, ports and shared namespaces. */
import { entriesAt, valueAt } from '../../../../base/files/foreign-yaml.ts';
import { containerName, isStandalone, labelOf } from '../container-labels.ts';
import type { Container, Image } from '../inspect.ts';
import { type Fields, type Settings, textsAt, withoutUnset } from './settings.ts';

/** Compose cannot join this network together with others, so a rebuild connects it afterwards. */
export const DEFAULT_BRIDGE = 'bridge';

const OWN_MODE = /^(?:host$|none$|container:)/u;

/** Returns nothing if the container only has the engine's default network, or none of its own. */
export function networkNamesOf({ HostConfig, NetworkSettings }: Container): string[] {
  const names = Object.keys(NetworkSettings.Networks);
  const isDefault = names.every((name) => [DEFAULT_BRIDGE, 'podman', 'slirp4netns', 'pasta'].includes(name));
  return isDefault || OWN_MODE.test(HostConfig.NetworkMode) ? [] : names;
}

/** @param siblings The containers of the same project. */
export function deriveNetworking(
  host: Settings,
  container: Container,
  image: Image | null,
  siblings: readonly Container[],
): Fields {
  const endpoints = valueAt(container.inspected, 'NetworkSettings', 'Networks');
  const all = networkNamesOf(container);
  const names = all.filter((name) => name !== DEFAULT_BRIDGE);
  const networks = names.map((name) => [name, deriveEndpoint(host, container, valueAt(endpoints, name))] as const);
  // On the default network, a link is printed as /OTHER:/SELF/ALIAS.
  const legacyLinks = host.list('Links').map((link) => link.replace(/^\/([^:]*):.*\//u, '$1:'));
  if (all.includes(DEFAULT_BRIDGE) && legacyLinks.length > 0) host.reject('Links');
  if (all.includes(DEFAULT_BRIDGE) && !isStandalone(container)) host.reject('Networks');
  const links = [...legacyLinks, ...names.flatMap((name) => textsAt(endpoints, name, 'Links'))];
  const mode = deriveNamespace(host, 'NetworkMode', siblings);
  const isOwnMode = mode !== '' && OWN_MODE.test(container.HostConfig.NetworkMode);
  return withoutUnset({
    ...host.copy({ dns: 'Dns', dns_opt: 'DnsOptions', dns_search: 'DnsSearch' }),
    ...derivePorts(host, container, image),
    ...(names.length > 0 ? { networks: Object.fromEntries(networks) } : { network_mode: isOwnMode ? mode : 'bridge' }),
    external_links: [...new Set(links)].toSorted(),
    extra_hosts: host.list('ExtraHosts').toSorted(),
    pid: deriveNamespace(host, 'PidMode', siblings),
    ipc: deriveNamespace(host, 'IpcMode', siblings),
  });
}

/** The id of another container means nothing on a new host. */
function deriveNamespace(host: Settings, setting: string, siblings: readonly Container[]): string {
  const mode = host.text(setting);
  const sibling = siblings.find(({ Id }) => mode === `container:${Id}`);
  if (sibling !== undefined) return `service:${labelOf(sibling, 'service')}`;
  if (!/^container:[0-9a-f]{12,64}$/u.test(mode)) return mode;
  host.reject(setting);
  // Its traffic may be meant for a VPN in the other container, so it must not get a route of its own.
  return setting === 'NetworkMode' ? 'none' : '';
}

function deriveEndpoint(host: Settings, container: Container, endpoint: unknown): Fields {
  const implied = [containerName(container), labelOf(container, 'service')];
  const aliases = textsAt(endpoint, 'Aliases').filter(
    (name) => !implied.includes(name) && !/^[0-9a-f]{12}$/u.test(name),
  );
  const fixed = host.nest(valueAt(endpoint, 'IPAMConfig'));
  return withoutUnset({
    ...fixed.copy({ ipv4_address: 'IPv4Address', ipv6_address: 'IPv6Address', link_local_ips: 'LinkLocalIPs' }),
    aliases: [...new Set(aliases)].toSorted(),
    driver_opts: valueAt(endpoint, 'DriverOpts'),
    gw_priority: valueAt(endpoint, 'GwPriority'),
  });
}

function derivePorts(host: Settings, { HostConfig, inspected }: Container, image: Image | null): Fields {
  host.skip('PortBindings');
  const bound = Object.entries(HostConfig.PortBindings).filter(([, bindings]) => bindings.length > 0);
  const ports = bound.flatMap(([inner, bindings]) =>
    bindings.map(({ HostIp, HostPort }) => {
      const address = HostIp.includes(':') ? `[${HostIp}]` : HostIp;
      return `${address}:${HostPort}:${inner}`.replace(/^:+/u, '');
    }),
  );
  const exposedBy = (owner: unknown): string[] => entriesAt(owner, 'Config', 'ExposedPorts').map(([port]) => port);
  const published = new Set(bound.map(([inner]) => inner));
  const unpublished = exposedBy(inspected).filter((port) => !published.has(port));
  if (host.take('PublishAllPorts') === true) return { ports: [...ports, ...unpublished].toSorted() };
  const inherited = new Set(exposedBy(image?.inspected));
  return { ports: ports.toSorted(), expose: unpublished.filter((port) => !inherited.has(port)) };
}
