/** Parses what Docker and Podman print for `inspect`. */
import { z } from 'zod';
import { EngineError } from '../../../../contract/errors.ts';
import type { SnapshotImage } from '../../../../contract/snapshot.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { lastWords } from '../../../base/tool/last-words.ts';
import type { HostAnswer } from '../../../snapshots/sources/script/read-script.ts';
import { isRecord } from '../../../base/files/plain-data.ts';
import { labelOf } from './container-labels.ts';
import { ROOT_HINT } from '../../../comparison/root-hint.ts';

const Text = z.string().catch('');
const Flag = z.boolean().catch(false);
/** Podman prints an entrypoint as one string. */
const Words = z
  .union([
    z.array(z.string()),
    z
      .string()
      .min(1)
      .transform((word) => [word]),
  ])
  .catch([]);
/** Podman omits the algorithm. */
const ImageId = z
  .string()
  .regex(/^(?:sha256:)?[0-9a-f]{64}$/u)
  .transform((id) => `sha256:${id.slice(-64)}`);
const Variables = Words.transform(
  (lines) =>
    new Map(
      lines
        .filter((line) => line.includes('='))
        .map((line) => [line.split('=', 1)[0] ?? '', line.slice(line.indexOf('=') + 1)]),
    ),
);
const Config = z.object({
  Image: Text,
  User: Text,
  Env: Variables,
  Cmd: Words,
  Entrypoint: Words,
  Labels: z.record(z.string(), z.string()).catch({}),
});

/** `inspected` is everything that the engine printed, for the fields that only a derived Compose file needs. */
const inspectedObject = <Shape extends z.ZodRawShape>(shape: Shape) =>
  z.preprocess(
    (value) => (isRecord(value) ? { ...value, inspected: value } : value),
    z.object({ ...shape, inspected: z.unknown().optional() }),
  );

const PortBindings = z.record(z.string(), z.array(z.object({ HostIp: Text, HostPort: Text })).catch([])).catch({});

const Container = inspectedObject({
  Id: z.string().regex(/^[0-9a-f]{64}$/u),
  Name: Text,
  Created: Text.transform((time) => Date.parse(time) || 0),
  Image: ImageId,
  State: z.object({ Running: Flag, StartedAt: Text }),
  Config,
  HostConfig: z.object({
    PortBindings,
    Privileged: Flag,
    CapAdd: Words,
    SecurityOpt: Words,
    NetworkMode: Text,
    PidMode: Text,
    IpcMode: Text,
    Devices: z.array(z.object({ PathOnHost: Text })).catch([]),
  }),
  GraphDriver: z.object({ Data: z.object({ UpperDir: Text }) }).catch({ Data: { UpperDir: '' } }),
  Mounts: z.array(z.object({ Type: Text, Name: Text, Source: Text, Destination: Text, RW: z.boolean() })).nullable(),
  NetworkSettings: z.object({
    Ports: PortBindings,
    Networks: z.record(z.string(), z.object({ Aliases: Words })).catch({}),
  }),
});
export type Container = z.infer<typeof Container>;

const Image = inspectedObject({
  Id: ImageId,
  RepoDigests: Words,
  Os: Text,
  Architecture: Text,
  Size: z.int().min(0).catch(0),
  Config: Config.nullish(),
});
export type Image = z.infer<typeof Image>;

const Volume = inspectedObject({
  Name: z.string(),
  Mountpoint: Text,
  Options: z.object({ device: Text }).catch({ device: '' }),
});
export type Volume = z.infer<typeof Volume>;

const Network = z.union([
  z
    .object({ IPAM: z.object({ Config: z.array(z.object({ Subnet: Text })).catch([]) }) })
    .transform(({ IPAM }) => IPAM.Config.map(({ Subnet }) => Subnet)),
  z
    .object({ subnets: z.array(z.object({ subnet: Text })).catch([]) })
    .transform(({ subnets }) => subnets.map(({ subnet }) => subnet)),
]);

export const jsonOf = ({ stdout }: HostAnswer): unknown => attempt((): unknown => JSON.parse(stdout.toString()));

export const parseImages = (answer: HostAnswer): Image[] => z.array(Image).safeParse(jsonOf(answer)).data ?? [];
export const parseVolumes = (answer: HostAnswer) => z.array(Volume).safeParse(jsonOf(answer)).data ?? [];
export const parseSubnets = (answer: HostAnswer): string[] =>
  z.array(Network).safeParse(jsonOf(answer)).data?.[0] ?? [];

export const NOT_INSTALLED = 127;

/**
 * Returns the containers of services, latest first. Those of `compose run` are left out.
 * @throws EngineError with the reason `no-engine`
 */
export function parseContainers(answer: HostAnswer, engine: string, address: string): Container[] {
  const containers = answer.status === 0 ? z.array(Container).safeParse(jsonOf(answer)).data : undefined;
  if (containers !== undefined)
    return containers
      .filter((one) => labelOf(one, 'oneoff').toLowerCase() !== 'true' && labelOf(one, 'service') !== '')
      .sort((a, b) => b.Created - a.Created);
  const name = engine === 'podman' ? 'Podman' : 'Docker';
  const reason = 'no-engine';
  if (answer.status === NOT_INSTALLED)
    throw new EngineError('not-found', `${name} is not installed on ${address}.`, {
      reason,
      hint: 'Check the address, and the field "snapshot.engine" in the system file.',
    });
  if (/permission denied/iu.test(answer.stderr))
    throw new EngineError('refused', `The account on ${address} has no access to ${name}.`, {
      reason,
      hint: `${ROOT_HINT} Or add the account to the docker group.`,
    });
  const detail = answer.status === 0 ? 'its answer is not valid' : lastWords(answer.stderr);
  throw new EngineError('bad', `${name} on ${address} could not list its containers (${detail}).`, {
    reason,
    hint: `Check that ${name} is running, then try again.`,
  });
}

/** Returns one container for each service. A running one is preferred, then the latest. */
export function containersByService(all: readonly Container[]): Map<string, Container> {
  const best = all.toSorted((a, b) => Number(b.State.Running) - Number(a.State.Running)).toReversed();
  return new Map(best.map((container) => [labelOf(container, 'service'), container]));
}

export function describeImage(image: Image, names: readonly string[]): SnapshotImage {
  return {
    id: image.Id,
    kind: 'image',
    names: [...new Set(names)].sort(),
    repo_digests: image.RepoDigests.toSorted(),
    platform: `${image.Os}/${image.Architecture}`,
    size: image.Size,
  };
}

/** Engines add a default registry, namespace and tag to the name that a Compose file gives. */
export function isSameImageName(a: string, b: string): boolean {
  const plain = (name: string): string =>
    name.replace(/^(?:docker\.io\/|localhost\/)?(?:library\/)?|:latest$|:[^/:@]+(?=@)/gu, '');
  return plain(a) === plain(b);
}
