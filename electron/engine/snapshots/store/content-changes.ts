/** Compares two snapshots by their decrypted content, where the digests in a manifest cannot be trusted. No side effects. */
import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { hasLayers, type Snapshot, type SnapshotChange } from '../../../contract/snapshot.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { compareSnapshots, isRoutine } from './changes.ts';
import type { ProductionState } from './describe-reading.ts';
import { imageLabel, type ImageStore } from './images.ts';
import { listStoredLayers } from './layer-images.ts';
import type { OpenedSnapshot } from './source.ts';

export interface SnapshotContent extends Pick<OpenedSnapshot, 'files' | 'values'> {
  snapshot: Snapshot;
}

export function otherChange(name: string): SnapshotChange {
  return { prerequisite: 'config', what: 'settings', name, before: '', after: '' };
}

/** These digests are fast and unsalted, so they must not be stored. No change contains one. */
function withOwnDigests({ snapshot, files, values }: SnapshotContent): ProductionState {
  return {
    ...snapshot,
    files: files.map(({ content, ...file }) => ({ ...file, size: content.length, hint: hash('sha256', content) })),
    secrets: Object.entries(values.secrets).map(([name, { value, found_in }]) => ({
      name,
      found_in,
      hint: hash('sha256', value),
    })),
    commands: Object.entries(values.workloads).map(([workload, { command }]) => ({
      workload,
      hint: hash('sha256', JSON.stringify(command)),
    })),
    database_settings: undefined,
    cluster_wide_digest: undefined,
    private_digest: '',
    settings_digest: '',
  };
}

/** The values that `compareSnapshots` does not name, keyed by their description. */
function describeValues({ snapshot, values }: SnapshotContent): Map<string, unknown> {
  return new Map<string, unknown>([
    ...Object.entries(values.workloads).map(
      ([name, { environment }]) => [`The environment of ${name}`, environment] as const,
    ),
    ...Object.entries(values.database_accounts).map(
      ([id, all]) => [`An account or setting of the database server ${id}`, all] as const,
    ),
    ['The package database, a host key or another part of the server’s setup', values.server],
    ['The history of Jobs and Helm releases', values.history],
    ['A deployed Git commit', snapshot.runtime.kind === 'kubernetes' ? snapshot.runtime.git_revisions : undefined],
  ]);
}

/** The store only has blobs that match their digest, while an image's id is the server's claim. */
function describeImages({ snapshot }: SnapshotContent): Map<string, unknown> {
  const whole = snapshot.images.filter((image) => !hasLayers(image));
  return new Map(whole.map(({ id }) => [id, snapshot.stored_images.find((stored) => stored.id === id)]));
}

const describePackage = (name: string): string => `The content of package ${name}`;

function describeLayers(images: ImageStore, { snapshot }: SnapshotContent): Map<string, unknown> {
  const layers = attempt(() => listStoredLayers(images, snapshot));
  if (layers === null) return new Map([['The copy of the server’s files', snapshot.stored_images]]);
  const grouped = Map.groupBy(layers, ({ kind, name }) =>
    kind === 'package' ? describePackage(name) : `The content of ${name || '/'}`,
  );
  return new Map([...grouped].map(([name, same]) => [name, same.map(({ kind, blob }) => [kind, blob.digest])]));
}

function listDiffering(before: Map<string, unknown>, after: Map<string, unknown>): string[] {
  return [...new Set([...before.keys(), ...after.keys()])].filter(
    (key) => !isDeepStrictEqual(before.get(key), after.get(key)),
  );
}

/** Leaves out renewed certificates. A data item or a database server sets owners and accounts, so it is not routine here. */
export function compareContent(
  images: ImageStore,
  accepted: SnapshotContent,
  later: SnapshotContent,
): SnapshotChange[] {
  // An object that the accepted snapshot could not read is installed like any other.
  const named = compareSnapshots(withOwnDigests(accepted), withOwnDigests(later), { withUnread: true }).filter(
    (change) => change.what === 'data' || change.what === 'database' || !isRoutine(change, accepted.snapshot),
  );
  const ofValues = listDiffering(describeValues(accepted), describeValues(later));
  const earlierImages = describeImages(accepted);
  const replaced = listDiffering(earlierImages, describeImages(later)).filter((id) => earlierImages.has(id));
  const ofImages = later.snapshot.images
    .filter(({ id }) => replaced.includes(id))
    .map((image) => `The content of image ${imageLabel(image)}`);
  const packages = new Set(named.flatMap(({ what, name }) => (what === 'package' ? describePackage(name) : [])));
  const ofLayers = listDiffering(describeLayers(images, accepted), describeLayers(images, later)).filter(
    (name) => !packages.has(name),
  );
  return [...named, ...[...ofValues, ...ofImages, ...ofLayers].map(otherChange)];
}
