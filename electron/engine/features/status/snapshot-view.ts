/** Describes a system's latest snapshot for its page. It contains nothing from the encrypted part. */
import { X509Certificate } from 'node:crypto';
import type { ProductionComparison } from '../../../contract/production-comparison.ts';
import { imagesOf, type SnapshotCertificate, type SnapshotChange } from '../../../contract/snapshot.ts';
import type { SnapshotView } from '../../../contract/system-view.ts';
import { iso } from '../../../contract/wording.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { withVeleroNeed } from '../../snapshots/links/cluster-links.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import { compareSnapshots } from '../../snapshots/store/changes.ts';
import { listRequirements } from './requirements.ts';
import type { DiskSpace } from '../../../contract/disk-space.ts';
import { findProviders } from '../../snapshots/links/cluster-providers.ts';

export function viewSnapshot(
  dataDir: string,
  system: string,
  disk: DiskSpace | undefined,
  needsVelero: boolean,
  rebuild: ProductionComparison | null,
): SnapshotView | null {
  const catalog = new SnapshotCatalog(dataDir);
  const snapshot = catalog.latest(system);
  if (snapshot === null) return null;
  const { id, taken_at, host, workloads, images, files, certificates } = snapshot;
  const { last, confirmed } = catalog.history(system);
  const before = catalog.find(system, catalog.ids(system).findLast((one) => one < id) ?? '');
  const drift: SnapshotChange[] = last?.outcome === 'drifted' ? last.changes : [];
  return {
    id,
    taken_at,
    drift,
    requirements: listRequirements(
      withVeleroNeed(snapshot, needsVelero),
      disk,
      findProviders(catalog, snapshot),
      rebuild,
    ),
    confirmed_at: host === null ? null : (confirmed[id] ?? taken_at),
    changes: before === null ? [] : compareSnapshots(before, snapshot),
    certificates: certificates.map(viewCertificate),
    images: images.map((image) => ({
      ...image,
      workloads: workloads.filter((one) => imagesOf(one).some((used) => used.id === image.id)).map(({ name }) => name),
    })),
    files: files.filter(({ kind }) => kind !== 'folder').map(({ hint: _, ...file }) => file),
  };
}

function viewCertificate({
  path,
  chain,
  key_path,
  key_matches,
}: SnapshotCertificate): SnapshotView['certificates'][number] {
  const leaf = attempt(() => new X509Certificate(chain));
  const oneLine = (name = ''): string => name.replaceAll('\n', ', ');
  return {
    path,
    key_path,
    key_matches,
    names: leaf?.subjectAltName?.replace(/(?:DNS|IP Address):/gu, '') ?? oneLine(leaf?.subject),
    issuer: oneLine(leaf?.issuer),
    expires_at: leaf === null ? null : iso(Date.parse(leaf.validTo)),
  };
}
