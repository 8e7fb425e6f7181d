/** One manifest whose assets are being listed. */
import type { Asset, Inventory } from '../../../snapshots/inventory/inventory.ts';
import type { DeploymentDocument } from '../../platform.ts';
import type { LiveObject } from './kubectl.ts';
import type { LiveObjects } from './live-objects.ts';

export interface Scope extends DeploymentDocument {
  inventory: Inventory;
  namespace: string | undefined;
  kind: string;
  name: string;
  user: string;
  /** The Services that select pods, in all given files. */
  services: ReadonlySet<string>;
  /** The manifest, and all manifests of its namespace, in the form in which a cluster lists them. */
  object: LiveObject;
  live: LiveObjects;
}

export function qualified({ namespace }: Scope, name: string): string {
  return namespace === undefined ? name : `${namespace}/${name}`;
}

/** A template can generate a value or take it from elsewhere, so a backup of the chart does not cover it. */
export function writtenIn({ inventory, file, isRendered }: Scope): Partial<Asset> {
  if (isRendered === true) return { hint: 'Rendered from a Helm chart and its values.' };
  return { path: file, hint: `Defined in ${inventory.nameOf(file)}.` };
}
