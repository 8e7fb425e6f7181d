/** The `image` probe verifies every blob digest in a container image and checks that it is the expected image. */
import { statSync } from 'node:fs';
import { basename } from 'node:path';
import type { Evidence } from '../../../../contract/readiness.ts';
import { pluralize } from '../../../../contract/wording.ts';
import { readDockerArchive } from '../image/docker-archive.ts';
import { readOciImage } from '../image/oci-layout.ts';
import { type ImageReading, ImageFault, OtherImageFormat } from '../image/image.ts';
import { normalizeDigest } from '../../../backups/core/sums.ts';
import { fail, unknown, pass } from '../../../backups/core/outcome.ts';
import type { ProbeRunner } from '../probe.ts';

/**
 * `digest` is the manifest or manifest list digest for an OCI layout, and the config digest for a docker archive. The
 * format is detected from the file, and `format` only sets which one is tried first.
 */
export const probeImage: ProbeRunner<'image'> = async (probe, context) => {
  const path = context.resolve(probe.at);
  if (statSync(path, { throwIfNoEntry: false }) === undefined) return fail(`${path} does not exist.`, { path });
  let reading: ImageReading;
  try {
    const [first, second] =
      probe.format === 'oci' ? [readOciImage, readDockerArchive] : [readDockerArchive, readOciImage];
    const wanted = { platform: probe.platform, tag: probe.tag };
    reading = await first(path, wanted, context).catch(async (thrown: unknown) => {
      if (!(thrown instanceof OtherImageFormat)) throw thrown;
      return second(path, wanted, context).catch((again: unknown) => {
        throw again instanceof OtherImageFormat ? thrown : again;
      });
    });
  } catch (thrown) {
    if (!(thrown instanceof ImageFault)) throw thrown;
    return fail(`${basename(path)}: ${thrown.message}.`, { path });
  }
  const wanted = probe.digest === undefined ? null : normalizeDigest(probe.digest);
  const judged = reading.images.map((image) =>
    image.manifest === null ? [image.config] : [image.manifest, ...image.indexes],
  );
  const images =
    wanted === null ? reading.images : reading.images.filter((_, index) => judged[index]?.includes(wanted) === true);
  const shown = images[0] ?? reading.images[0];
  const platforms = [...new Set((images.length === 0 ? reading.images : images).map(({ platform }) => platform))].join(
    ', ',
  );
  const layers = images.reduce((sum, image) => sum + image.layers, 0);
  const evidence: Evidence = {
    path,
    manifest: shown?.manifest ?? null,
    config: shown?.config ?? null,
    platform: platforms,
    blobs: reading.blobs,
    layers,
    tags: reading.tags.slice(0, 20),
    images: images.length,
  };
  if (wanted !== null && images.length === 0) {
    return fail(
      `${basename(path)} is not the expected image: its ${shown?.manifest === null ? 'config' : 'manifest'} digest is ${(judged[0]?.[0] ?? 'unknown').slice(0, 12)}…, expected ${wanted.slice(0, 12)}….`,
      evidence,
    );
  }
  const absent = images.reduce((sum, image) => sum + image.absent, 0);
  if (absent > 0)
    return unknown(
      'online-only',
      `${basename(path)} is missing ${pluralize(absent, 'non-distributable layer', 'non-distributable layers')}, which must be downloaded from the vendor when the image is loaded. Load the image in advance on the host that will need it.`,
      evidence,
    );
  const many = images.length > 1 ? `${pluralize(images.length, 'image', 'images')}, ` : '';
  return pass(
    `${basename(path)} is intact: ${many}${pluralize(reading.blobs, 'blob', 'blobs')} verified, ${pluralize(layers, 'layer', 'layers')}, ${platforms}.`,
    evidence,
  );
};
