/**
 * Finds out under which names the nodes get the pushed images. The test uses a tag that only the new registry has, so
 * an old name only works through a mirror, and nothing is pulled from the internet.
 */
import { randomBytes } from 'node:crypto';
import { EngineError } from '../../../../contract/errors.ts';
import { shellWord } from '../../../../contract/quoting.ts';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { readLimits } from './admission.ts';
import { apply } from './apply.ts';
import { Cluster } from './cluster.ts';
import { type ImageContext, registryOf, samplesOf } from './images.ts';
import { describePod, type Fields, nameOf, recordsAt, RESTRICTED, statusesOf } from './objects.ts';
import { inPhase, LOGIN_SECRET, planObjects } from './planned-objects.ts';
import { type NamespaceLimits, POD_SIZES, withResources } from './pod-resources.ts';
import { findLogin, ownTag, repositoryOf } from './registry.ts';
import { podSpecOf } from '../pod-spec.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { waitUntil } from '../../../rebuild/wait-until.ts';
import { TEMPORARY_LABEL } from '../own-marks.ts';

const PULL_SECONDS = 600;
const PULL_ERRORS = /^(?:ErrImage|ImagePullBackOff|InvalidImageName|RegistryUnavailable|SignatureValidation)/u;

interface Attempt {
  /** The registry of the old site. */
  origin: string;
  image: string;
}

/** The default command does not exist, so nothing of the image runs. */
export function testPod(
  name: string,
  image: string,
  spec: Fields,
  limits: NamespaceLimits,
  command = ['/blackstart-pull-test'],
): Fields {
  const securityContext = { ...RESTRICTED, runAsUser: 65_534 };
  const container = {
    name: 'pull',
    image,
    imagePullPolicy: 'Always',
    command,
    securityContext,
  };
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { [TEMPORARY_LABEL]: 'pull' } },
    spec: {
      ...spec,
      containers: [container],
      restartPolicy: 'Never',
      automountServiceAccountToken: false,
      terminationGracePeriodSeconds: 1,
    },
  };
  return withResources(pod, POD_SIZES.test, limits);
}

export function outcomeOf(pod: Fields | undefined): 'pulled' | 'failed' | 'pending' {
  const [status] = pod === undefined ? [] : statusesOf(pod);
  const reason = textAt(status, 'state', 'waiting', 'reason');
  if (status === undefined || reason === 'ContainerCreating') return 'pending';
  return PULL_ERRORS.test(reason ?? '') ? 'failed' : 'pulled';
}

/** A new namespace admits no pod until its default service account exists. */
export async function waitForServiceAccount(context: ImageContext): Promise<void> {
  await waitUntil(context, 30, async () =>
    (await new Cluster(context).get(['serviceaccount/default'])).length > 0
      ? null
      : 'The namespace has no service account yet.',
  );
}

/** Returns why each pull failed, or null for one that succeeded. */
export async function tryPulls(
  context: ImageContext,
  images: readonly string[],
  spec: Fields,
): Promise<(string | null)[]> {
  if (images.length === 0) return [];
  const cluster = new Cluster(context);
  const names = images.map(() => `blackstart-pull-${randomBytes(3).toString('hex')}`);
  const limits = await readLimits(cluster);
  const pods = images.map((image, index) => testPod(names[index] ?? '', image, spec, limits));
  await waitForServiceAccount(context);
  await apply(context, pods);
  let found: (Fields | undefined)[] = [];
  await waitUntil(context, PULL_SECONDS, async () => {
    const all = await cluster.get(['pods'], [`--selector=${TEMPORARY_LABEL}=pull`]);
    found = names.map((name) => all.find((pod) => nameOf(pod) === name));
    const index = found.findIndex((pod) => outcomeOf(pod) === 'pending');
    return index < 0 ? null : describePod(found[index] ?? {});
  });
  // A pod that cannot pull keeps trying, and keeps its share of the quota.
  await cluster.ask(['delete', 'pods', '--ignore-not-found', '--force', '--grace-period=0', ...names]);
  return found.map((pod) => (outcomeOf(pod) === 'pulled' ? null : describePod(pod ?? {})));
}

export async function testRegistry(context: RebuildContext): Promise<Record<string, string>> {
  const planned = await planObjects(context);
  const own = inPhase(planned, 'config').filter(({ content }) =>
    /^kubernetes\.io\/docker/u.test(textAt(content, 'type') ?? ''),
  );
  const tolerations = inPhase(planned, 'workload').flatMap(({ content }) =>
    recordsAt(podSpecOf(content), 'tolerations'),
  );
  const secrets = own.map(({ name }) => name);
  return findPullNames(context, secrets, tolerations);
}

/**
 * @param secrets The namespace's own pull secrets.
 * @throws EngineError `bad` if the cluster cannot pull
 */
export async function findPullNames(context: ImageContext, secrets: readonly string[], tolerations: readonly Fields[]) {
  const snapshot = context.snapshot();
  const registry = registryOf(context);
  const login = findLogin(context, registry);
  const open = new Map(samplesOf(snapshot).map((sample) => [sample.name.registry, sample]));
  const renamed = new Array<string>();
  const tried = new Set<string>();
  let needsLogin = false;
  let last = '';
  const rounds = (login === null ? [false] : [false, true]).flatMap((withLogin) =>
    [false, true].map((isRenamed) => ({ withLogin, isRenamed })),
  );
  for (const { withLogin, isRenamed } of rounds) {
    const attempts = [...open].flatMap(([origin, { id, name }]): Attempt[] => {
      const image = `${isRenamed ? repositoryOf(registry, name) : `${origin}/${name.path}`}:${ownTag(snapshot, id)}`;
      const isUseless = tried.has(`${image} ${withLogin}`) || (withLogin && !image.startsWith(`${registry.host}/`));
      tried.add(`${image} ${withLogin}`);
      return isUseless ? [] : [{ origin, image }];
    });
    if (attempts.length === 0) continue;
    if (withLogin) await apply(context, [loginSecret(login ?? '')]);
    const imagePullSecrets = [...secrets, ...(withLogin ? [LOGIN_SECRET] : [])].map((name) => ({ name }));
    const images = attempts.map(({ image }) => image);
    const problems = await tryPulls(context, images, { imagePullSecrets, tolerations });
    for (const [index, { origin }] of attempts.entries()) {
      last = problems[index] ?? last;
      if (problems[index] !== null) continue;
      open.delete(origin);
      needsLogin ||= withLogin;
      if (isRenamed) renamed.push(origin);
      context.print(
        `Images from ${origin} ${isRenamed ? `are renamed to ${registry.address}/…` : 'keep their names.'}`,
      );
    }
  }
  if (open.size > 0)
    throw new EngineError('bad', `The cluster cannot pull from ${registry.host}. ${last}`, {
      hint: `Make the nodes reach and trust the registry, then retry. If it requires a login, run: skopeo login ${shellWord(registry.host)}`,
    });
  if (needsLogin) context.print(`The pods pull with this laptop's login, which is in the Secret ${LOGIN_SECRET}.`);
  return { renamed_registries: renamed.join(' '), pulls_with_login: String(needsLogin) };
}

export const loginSecret = (login: string): Fields => ({
  apiVersion: 'v1',
  kind: 'Secret',
  type: 'kubernetes.io/dockerconfigjson',
  metadata: { name: LOGIN_SECRET },
  data: { '.dockerconfigjson': Buffer.from(login).toString('base64') },
});
