/** Describes production without the images that `docker save` wrote incompletely. No side effects. */
import { SNAPSHOT_LIMITS, type SnapshotGap, type SnapshotImage, type Workload } from '../../../contract/snapshot.ts';
import type { ProductionState } from './describe-reading.ts';
import { imageLabel } from './images.ts';

/** The containerd store does not download a layer that it has already unpacked, and `docker save` then succeeds without it. */
export const MISSING_LAYER_HINT =
  'The host can run this image, but lacks the archive of that layer. Download it there with "ctr --namespace moby content fetch REGISTRY/IMAGE:TAG", or rebuild the image without its cache, then try again.';

export const describeOmission = (image: SnapshotImage): string =>
  `Image ${imageLabel(image).slice(0, 500)} could not be copied, because a layer is missing.`;

export function withoutImages(state: ProductionState, ids: readonly string[] = []): ProductionState {
  const omitted = state.images.filter(({ id }) => ids.includes(id));
  if (omitted.length === 0) return state;
  const gaps = omitted.map((image): SnapshotGap => ({
    prerequisite: 'images',
    severity: 'fail',
    text: `${describeOmission(image)} ${MISSING_LAYER_HINT}`,
  }));
  return {
    ...state,
    workloads: state.workloads.map((workload) => withoutUses(workload, ids)),
    images: state.images.filter((image) => !omitted.includes(image)),
    gaps: [...gaps, ...state.gaps].slice(0, SNAPSHOT_LIMITS.items),
    omitted_images: omitted.map(({ id }) => id),
  };
}

function withoutUses(workload: Workload, ids: readonly string[]): Workload {
  const { image, other_images: others } = workload;
  return {
    ...workload,
    ...(image !== null && ids.includes(image.id) && { image: null, missing_image: image.name }),
    ...(others !== undefined && { other_images: others.filter(({ id }) => !ids.includes(id)) }),
  };
}
