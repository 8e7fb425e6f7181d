import { stringify } from 'yaml';
import type { Host } from '../../host.ts';

export interface Service extends Record<string, unknown> {
  /** All but `default` are external. */
  networks?: string[];
}

/** Writes `/srv/NAME/compose.yaml`, and starts the project. */
export async function composeUp(
  host: Host,
  name: string,
  services: Record<string, Service>,
  volumes: readonly string[] = [],
): Promise<void> {
  const entries = Object.entries(services);
  const external = entries.flatMap(([, { networks = [] }]) => networks).filter((network) => network !== 'default');
  const file = {
    services: new Map(entries.map(([key, service]) => [key, { ...service, restart: 'unless-stopped' }])),
    ...(external.length > 0 && { networks: new Map(external.map((network) => [network, { external: true }])) }),
    ...(volumes.length > 0 && { volumes: new Map(volumes.map((volume) => [volume, {}])) }),
  };
  await host.write(`/srv/${name}/compose.yaml`, stringify(file, { aliasDuplicateObjects: false }));
  await host.run(`cd /srv/${name}; docker compose up --detach`);
}
