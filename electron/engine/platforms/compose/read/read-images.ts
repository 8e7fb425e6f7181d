/** Finds the images that a project needs on its host. */
import type { SnapshotGap } from '../../../../contract/snapshot.ts';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { gap } from '../../../snapshots/sources/gaps.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { type Container, type Image, parseImages } from './inspect.ts';
import type { Service } from './services.ts';

export async function imageNamed(host: ProductionHost, name: string): Promise<Image | null> {
  return parseImages(await host.ask('images', [name]))[0] ?? null;
}

/** Both the containers and the images are keyed by service. */
export async function readRunningImages(
  host: ProductionHost,
  containers: ReadonlyMap<string, Container>,
): Promise<{ images: Map<string, Image>; gaps: SnapshotGap[] }> {
  const ids = [...new Set([...containers.values()].map((container) => container.Image))];
  const found = parseImages(await host.ask('images', ids));
  // Podman prints nothing if one of the images is missing.
  if (found.length === 0) for (const id of ids) found.push(...parseImages(await host.ask('images', [id])));
  const images = new Map<string, Image>();
  const gaps: SnapshotGap[] = [];
  for (const [service, container] of containers) {
    const exact = found.find(({ Id }) => Id === container.Image);
    const image = exact ?? (await findRebuiltImage(host, container));
    if (image === null) continue;
    images.set(service, image);
    if (exact !== undefined || (await runsContentOf(host, container, image))) continue;
    const text = `The image that ${service} was created from is no longer on the host, so the current ${container.Config.Image} is stored, which may differ. Recreate the container, for example with "docker compose up -d --force-recreate".`;
    gaps.push(gap('images', 'warn', text));
  }
  return { images, gaps };
}

/** With the containerd store, a build without changes gives an image a new id, and keeps its time of creation. */
async function findRebuiltImage(host: ProductionHost, { Config, Created }: Container): Promise<Image | null> {
  const tagged = await imageNamed(host, Config.Image);
  return Date.parse(textAt(tagged?.inspected, 'Created') ?? '') <= Created ? tagged : null;
}

/** Only Docker 28 and later record the manifest of a container. */
async function runsContentOf(host: ProductionHost, { inspected }: Container, image: Image): Promise<boolean> {
  const manifest = textAt(inspected, 'ImageManifestDescriptor', 'digest');
  if (manifest === undefined) return false;
  const { stdout } = await host.ask('manifest', [image.Id, `${image.Os}/${image.Architecture}`]);
  return stdout.toString().trim() === manifest;
}

/** Adds the images of the service's `pre_start` hooks and image volumes. */
export async function withOtherImages(
  service: Service,
  find: (name: string) => Promise<Image | null>,
): Promise<Service> {
  const wanted = service.definition.otherImages;
  return {
    ...service,
    otherImages: await Promise.all(wanted.map(async (use) => ({ ...use, image: await find(use.name) }))),
  };
}

export function otherImageGaps({ name: service, otherImages }: Service): SnapshotGap[] {
  return otherImages.flatMap(({ name, usedBy, image }) => {
    const subject = `The image ${name}, which ${service} needs for ${usedBy},`;
    if (name.includes('@'))
      return gap(
        'images',
        'fail',
        `${subject} is named by its digest, which a loaded image lacks. Name it by its tag.`,
      );
    return image === null ? gap('images', 'fail', `${subject} was not found. Pull it, then refresh the snapshot.`) : [];
  });
}
