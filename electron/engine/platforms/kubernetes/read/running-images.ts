/** Finds out which build of each image a namespace runs. A tag may have moved since its pods started. */
import type { SnapshotGap } from '../../../../contract/snapshot.ts';
import { listAt, textAt } from '../../../base/files/foreign-yaml.ts';
import { parseImageName, qualifyImageName } from '../../../snapshots/store/image-name.ts';
import { gap } from '../../../snapshots/sources/gaps.ts';
import type { LiveObject } from './kubectl.ts';
import type { LiveObjects } from './live-objects.ts';
import type { Container } from './pod-settings.ts';
import type { WantedImage } from './registry-images.ts';
import type { LiveWorkload } from './workloads.ts';
import { containersOf, imageVolumesOf } from '../pod-spec.ts';

export interface RunningImages {
  wanted: WantedImage[];
  ofContainer: ReadonlyMap<Container, WantedImage>;
  byName(name: string): WantedImage;
  gaps: SnapshotGap[];
}

type Running = WantedImage & { container: string };

function runningIn(pod: LiveObject): Running[] {
  const statuses = ['containerStatuses', 'initContainerStatuses'].flatMap((field) => listAt(pod, 'status', field));
  return containersOf(pod).flatMap((spec) => {
    const container = textAt(spec, 'name') ?? '';
    const imageId = statuses.flatMap((one) => (textAt(one, 'name') === container && textAt(one, 'imageID')) || [])[0];
    return imageId === undefined ? [] : { container, name: textAt(spec, 'image') ?? '', imageId };
  });
}

function isRollingOut(object: LiveObject): boolean {
  const count = (...path: string[]): number => Number(textAt(object, ...path) ?? 0);
  return (
    count('status', 'observedGeneration') < count('metadata', 'generation') ||
    count('status', 'updatedReplicas') < count('status', 'replicas') ||
    count('status', 'updatedNumberScheduled') < count('status', 'desiredNumberScheduled')
  );
}

const buildOf = ({ imageId }: WantedImage): string | undefined => imageId?.split('@').at(-1);
const tagOf = (name: string): string => parseImageName(name)?.tag ?? 'latest';

/**
 * @param operated The objects from which operators make pods.
 * @param idle The names of other images. No pod has to run them.
 * @param named The images that only a setting names.
 */
export function findRunningImages(
  workloads: readonly LiveWorkload[],
  operated: readonly LiveObject[],
  { idle, named }: Record<'idle' | 'named', readonly string[]>,
  live: LiveObjects,
): RunningImages {
  const runningUnder = (root: LiveObject): Running[] => live.podsAmong(live.partsOf(root)).flatMap(runningIn);
  const found = new Map<Container, WantedImage>();
  const others: WantedImage[] = operated.flatMap(runningUnder);
  const gaps: SnapshotGap[] = [];
  for (const { id, object, containers } of workloads) {
    const running = runningUnder(object);
    // An admission webhook may add sidecars, or send a pod to another registry.
    others.push(...running.filter(({ container }) => !containers.some(({ name }) => name === container)));
    for (const container of containers) {
      const { image } = container;
      const own = running.filter((one) => one.container === container.name);
      const latest = own.find(({ name }) => name === image || (!isRollingOut(object) && tagOf(name) === tagOf(image)));
      if (latest !== undefined) found.set(container, { name: image, imageId: latest.imageId });
      const earlier = own.filter((one) => latest === undefined || buildOf(one) !== buildOf(latest));
      others.push(...earlier);
      for (const { name } of earlier) {
        const text = `The rollout of ${id} is not finished: some of its pods still run ${name === image ? `an earlier build of ${name}` : `${name} instead of ${image}`}. Finish or undo the rollout, then refresh the snapshot.`;
        gaps.push(gap('images', 'warn', text));
      }
    }
  }
  // A registry has only one build for each tag, so what is idle gets the build that runs elsewhere.
  const running = [...found.values(), ...others];
  const byName = (name: string): WantedImage => running.find((one) => one.name === name) ?? { name, imageId: null };
  const all = workloads.flatMap(({ containers }) => containers);
  const ofContainer = new Map(all.map((container) => [container, found.get(container) ?? byName(container.image)]));
  const pods = operated.flatMap((root) => live.podsAmong(live.partsOf(root)));
  const mounted = [...workloads.map(({ object }) => object), ...pods].flatMap(imageVolumesOf);
  const unstarted = [...idle, ...mounted.map(({ reference }) => reference)];
  const needed = [...ofContainer.values(), ...others, ...unstarted.map(byName)];
  const optional = named
    .filter((name) => !needed.some((one) => qualifyImageName(one.name) === qualifyImageName(name)))
    .map((name) => ({ name, imageId: null, isOptional: true }));
  return { wanted: [...needed, ...optional], ofContainer, byName, gaps };
}
