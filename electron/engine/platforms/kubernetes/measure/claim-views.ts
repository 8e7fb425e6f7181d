/** Finds the containers through which a claim can be read. */
import { posix } from 'node:path';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import type { Obstacle } from '../../../snapshots/sources/measure/databases/measure-databases.ts';
import type { ListingHeader } from '../../../snapshots/sources/measure/files/listing-parser.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { containersOf, volumesOf } from '../pod-spec.ts';
import { type Fields, nameOf, recordsAt, statusesOf } from '../rebuild/objects.ts';
import type { Shells } from './pod-shells.ts';
import { isWithin } from '../../../comparison/files/paths.ts';

interface ClaimMount {
  pod: string;
  container: string;
  /** The path in the container. */
  target: string;
  /** The path in the claim: its subPath, or empty. */
  root: string;
  /** The subPath has a variable, so `root` is not known. */
  isExpanded: boolean;
  /** The paths in the claim on which the container has other mounts. */
  covered: string[];
}

export interface ClaimView extends ClaimMount {
  host: ProductionHost;
  header: ListingHeader;
}

type Placement = Pick<ClaimMount, 'target' | 'root'>;

export const pathInClaim = ({ target, root }: Placement, path: string): string =>
  root === '' ? path.slice(target.length + 1) : `${root}${path.slice(target.length)}`;

export const pathInContainer = ({ target, root }: Placement, path: string): string =>
  posix.join(target, path.slice(root.length));

export const shows = ({ root, covered }: ClaimMount, path: string): boolean =>
  isWithin(path, root) && !covered.some((folder) => isWithin(path, folder));

const targetOf = (mount: Fields): string => posix.resolve('/', textAt(mount, 'mountPath') ?? '');

function listMounts(pod: Fields, claim: string): ClaimMount[] {
  const volumes = volumesOf(pod).filter((volume) => textAt(volume, 'persistentVolumeClaim', 'claimName') === claim);
  const running = statusesOf(pod).filter((status) => recordsAt(status, 'state', 'running').length > 0);
  return containersOf(pod).flatMap((spec) => {
    const container = textAt(spec, 'name') ?? '';
    if (!running.some(({ name }) => name === container)) return [];
    const mounts = recordsAt(spec, 'volumeMounts');
    const own = mounts.filter((mount) => volumes.some(({ name }) => name === mount['name']));
    return own.map((mount) => {
      const target = targetOf(mount);
      const expression = textAt(mount, 'subPathExpr') ?? '';
      const root = posix.resolve('/', textAt(mount, 'subPath') ?? expression).slice(1);
      const inner = mounts.map(targetOf).filter((other) => other.startsWith(`${target}/`));
      const covered = inner.map((other) => pathInClaim({ target, root }, other));
      return { pod: nameOf(pod), container, target, root, covered, isExpanded: expression.includes('$(') };
    });
  });
}

async function openView(shells: Shells, mount: ClaimMount): Promise<ClaimView | Obstacle> {
  const advice = 'To compare the claim, mount it in a sidecar with BusyBox.';
  if (mount.isExpanded) return { reason: `It is mounted with subPathExpr. ${advice}` };
  const host = await shells.open(mount.pod, mount.container);
  if ('reason' in host) return host;
  const answer = (await host.ask('claim_reader')).stdout.toString().trim();
  if (!/^\d{1,11}(?: \d{1,10}){2,200}$/u.test(answer))
    return { reason: `The container ${mount.container} lacks programs (${answer.slice(0, 80)}). ${advice}` };
  const [seconds = 0, uid = 0, ...groups] = answer.split(' ').map(Number);
  return { ...mount, host, header: { at: seconds * 1000, ids: 2 ** 32, account: { uid, groups } } };
}

/** Returns views that do not overlap, and together show all that the running containers mount. Outer ones come first. */
export async function openClaim(
  shells: Shells,
  pods: readonly Fields[],
  claim: string,
): Promise<ClaimView[] | Obstacle> {
  const mounts = pods.flatMap((pod) => listMounts(pod, claim)).toSorted((a, b) => a.root.length - b.root.length);
  if (mounts.length === 0) return { reason: 'No running pod mounts it.' };
  const views: ClaimView[] = [];
  const failures: (Obstacle & { root: string })[] = [];
  const isShown = ({ root }: { root: string }): boolean => views.some((view) => shows(view, root));
  for (const mount of mounts) {
    if (isShown(mount)) continue;
    const view = await openView(shells, mount);
    if ('reason' in view) failures.push({ ...view, root: mount.root });
    else views.push(view);
  }
  return failures.find((failure) => !isShown(failure)) ?? views;
}
