/** Gives the Helm shop an immutable Secret that names one of its images, as an operator's plugin has. */
import { expect } from 'vitest';
import { type HelmShop, NAMESPACE } from '../projects/helm-shop.ts';
import type { Registry } from '../registry.ts';
import type { Cluster } from './cluster.ts';

const IMAGE = 'shop/web:1.4.1';

export async function addImageSetting({ kubectl, registry }: HelmShop): Promise<void> {
  const stringData = { SIDECAR_IMAGE: `${registry.address}/${IMAGE}` };
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'plugin' }, immutable: true, stringData };
  await kubectl(['create', '--filename=-'], { input: JSON.stringify(secret) });
}

export async function expectImageSettingAt(registry: Registry, cluster: Cluster): Promise<void> {
  const path = '--output=jsonpath={.data.SIDECAR_IMAGE}';
  const encoded = await cluster.kubectl(['get', 'secret/plugin', '-n', NAMESPACE, path]);
  expect(atob(encoded)).toContain(`${registry.address}/${IMAGE}@sha256:`);
}
