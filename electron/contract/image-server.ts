/** Instead of a registry, this laptop can serve the images of a rebuild to the nodes of its cluster. */
import { z } from 'zod';
import { nameSystems } from './incident-open-items.ts';
import { shellWord } from './quoting.ts';

/** The value of the parameter `registry` that selects this laptop. `laptop@IP[:PORT]` also sets the address. */
export const LAPTOP = 'laptop';

export const formatServedRegistry = (address = ''): string => (address === '' ? LAPTOP : `${LAPTOP}@${address}`);

/** Returns null for a real registry, and an empty string if the address is to be detected. */
export function parseServedRegistry(registry: string): string | null {
  if (registry === LAPTOP) return '';
  return registry.startsWith(`${LAPTOP}@`) ? registry.slice(LAPTOP.length + 1) : null;
}

/** What a node needs in order to pull. The texts have a placeholder for the login, which only the script contains. */
export const NodeSetting = z.object({
  script: z.string(),
  removal_script: z.string(),
  registries: z.array(z.string()),
  containerd: z.string(),
  k3s: z.string(),
});
export type NodeSetting = z.infer<typeof NodeSetting>;

export const ImageServerView = z.object({
  /** `down` means that nobody stopped it, as after a reboot. */
  state: z.enum(['serving', 'down', 'stopped']),
  address: z.string(),
  systems: z.array(z.string()),
  /** The systems whose images are in no permanent registry yet. */
  needed_by: z.array(z.string()),
  setting: NodeSetting,
});
export type ImageServerView = z.infer<typeof ImageServerView>;

export function describeImageServer({ state, address, systems }: ImageServerView): string {
  const names = nameSystems(systems);
  if (state === 'serving') return `This laptop serves the images of ${names} on ${address}.`;
  return `The image server for ${names} on ${address} ${state === 'down' ? 'is not running' : 'was stopped'}.`;
}

export const warnOfDependence = (systems: readonly string[]): string =>
  `The images of ${nameSystems(systems)} are in no permanent registry yet. Without this laptop, a pod that has to pull its image cannot start.`;

export const MOVE_CAUTION =
  'Unless the nodes get the old image names from that registry, the workloads are changed to the new names. Their old pods stop before the new ones start, including databases, so expect a short outage.';

export const nodeCommand = (script: string): string => `ssh root@NODE sh < ${shellWord(script)}`;

export const NODE_SETTING_TEXTS = {
  install: 'Install the setting on each node:',
  containerd: ({ registries }: NodeSetting) =>
    `For containerd, it adds this to /etc/containerd/certs.d/REGISTRY/hosts.toml, for ${registries.join(', ')}:`,
  k3s: 'For k3s, it writes /etc/rancher/k3s/registries.yaml, and restarts k3s:',
};

const Request = z.strictObject({ by: z.string().trim().min(1).max(200) });

export const IMAGE_SERVER_METHODS = {
  'images.view': { params: z.strictObject({}), result: z.object({ server: ImageServerView.nullable() }) },
  'images.start': { params: Request.extend({ address: z.string().max(100) }), result: z.object({}) },
  'images.stop': { params: Request, result: z.object({}) },
} as const;
