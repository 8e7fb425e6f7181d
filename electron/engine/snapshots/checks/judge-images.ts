/** Checks that every image and program of a snapshot is on this laptop, and can run where production does. */
import type { RestoredTarget } from '../../../contract/check.ts';
import { imagesOf, type Snapshot, type SnapshotImage } from '../../../contract/snapshot.ts';
import { formatBytes, pluralize } from '../../../contract/wording.ts';
import { formatPlatform, ImageConfig } from '../../checks/readiness/image/image.ts';
import type { ProbeContext } from '../../checks/readiness/probe.ts';
import { imageLabel, type ImageStore } from '../store/images.ts';
import { CLAIM_PROGRAMS, findToolImage, PROBE_PROGRAMS } from '../store/tool-image.ts';
import { failed, type Statement, needsRefresh, notChecked, passed } from './statement.ts';
import { modelOf, runtimeFacts } from '../../runbooks/system-file/platforms/models.ts';
import { howToAddImage } from '../../../contract/setup-commands.ts';

/** A 64-bit processor also runs the 32-bit programs of its family. */
const ALSO_RUNS: Readonly<Record<string, string>> = { amd64: '386', arm64: 'arm' };

function runsOn(platform: string, host: string): boolean {
  const [os, processor] = platform.split('/');
  const [hostOs, hostProcessor = ''] = host.split('/');
  return os === hostOs && (processor === hostProcessor || processor === ALSO_RUNS[hostProcessor]);
}

export async function judgeImages(
  store: ImageStore,
  snapshot: Snapshot,
  { signal, progress }: Pick<ProbeContext, 'signal' | 'progress'>,
): Promise<Statement[]> {
  const { images, host } = snapshot;
  const problems = await store.verify(snapshot, {
    signal,
    onProgress: (image) => progress(`verifying ${imageLabel(image)}`),
  });
  // A source that cannot find one of a pod's images reports a gap.
  const absent = snapshot.workloads.filter(
    (workload) =>
      (workload.image === null && workload.is_running && modelOf(snapshot).requiresImages) ||
      imagesOf(workload).some((used) => !images.some(({ id }) => id === used.id)),
  );
  const ofNodes = runtimeFacts(snapshot).nodePlatforms ?? [];
  const platformOf = (image: SnapshotImage): string => {
    const config = image.kind === 'image' ? ImageConfig.safeParse(store.config(snapshot, image.id)).data : undefined;
    return config === undefined ? image.platform : formatPlatform(config);
  };
  const intact = images.filter((image) => !problems.some((problem) => problem.image.id === image.id));
  const findings = [
    ...problems.map(({ text, isEncrypted }) =>
      isEncrypted ? notChecked('secret-missing', `${text} Run: blackstart kit open`) : needsRefresh('fail', text),
    ),
    ...absent.map(({ name }) => needsRefresh('fail', `The snapshot has no image for ${name}.`)),
    ...intact.flatMap((image) => {
      const platform = platformOf(image);
      if (host === null || [host.platform, ...ofNodes].some((one) => runsOn(platform, one))) return [];
      return failed(
        `Image ${imageLabel(image)} is for ${platform}, but production is ${host.platform}. Deploy an image for that processor, and refresh the snapshot.`,
      );
    }),
  ];
  return findings.length > 0 ? findings : [passed(describeImages(snapshot), { images: images.length })];
}

/** A claim is filled through a temporary pod, and a new cluster can only pull what the snapshot has. */
export async function judgeToolImage(
  store: ImageStore,
  snapshot: Snapshot,
  targets: readonly RestoredTarget[],
): Promise<Statement[]> {
  const isNeeded = modelOf(snapshot).needsToolImage && targets.some(({ kind }) => kind === 'volume');
  if (!isNeeded || (await findToolImage(store, snapshot, CLAIM_PROGRAMS)) !== null) return [];
  return [
    failed(
      `No stored image has ${CLAIM_PROGRAMS.join(', ')}, so a rebuild cannot fill the volumes. ${howToAddImage(snapshot.system, 'busybox')}`,
    ),
  ];
}

/** A live rebuild does not need this image, so the check passes. The verdict names it as what a rehearsal lacks. */
export async function judgeProbeImage(store: ImageStore, snapshot: Snapshot): Promise<Statement[]> {
  const isNeeded = modelOf(snapshot).sandbox === 'namespace';
  if (!isNeeded || (await findToolImage(store, snapshot, PROBE_PROGRAMS)) !== null) return [];
  return [passed('No stored image can test the isolation of a sandbox.', { lacks_probe_image: true })];
}

function describeImages({ images, runtime }: Snapshot): string {
  const noun = modelOf({ runtime }).software;
  const size = formatBytes(images.reduce((sum, image) => sum + image.size, 0));
  const platforms = [...new Set(images.map(({ platform }) => platform))].join(', ');
  const { packages = [], storedPackages } = runtimeFacts({ runtime });
  if (storedPackages !== undefined)
    return `${pluralize(storedPackages.length, noun, `${noun}s`)} and the settings verified (${size}, ${platforms}).`;
  const stored =
    images.length === 0
      ? `No ${noun}s to store.`
      : `${pluralize(images.length, noun, `${noun}s`)} verified (${size}, ${platforms}).`;
  if (packages.length === 0) return stored;
  return `${stored} A new host needs ${pluralize(packages.length, 'package that is', 'packages that are')} not stored.`;
}
