/** Runs skopeo against the registries of a namespace. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { EngineError } from '../../../../contract/errors.ts';
import { parseJson } from '../../../base/platform/attempt.ts';
import { toolEnvironment } from '../../../base/tool/environment.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import { runQuietly } from '../../../base/tool/run-quietly.ts';
import { createPrivateTemporaryFolder, removeAfter } from '../../../base/tool/temporary-folder.ts';
import { CLUSTER_VARIABLES } from '../../../runbooks/system-file/cluster/cluster-variables.ts';
import { formatImageName, type ImageName } from '../../../snapshots/store/image-name.ts';
import type { Answer } from '../../../snapshots/store/kubectl.ts';
import { incomingFolder } from '../../../snapshots/store/paths.ts';
import { faultOf } from '../../../snapshots/store/skopeo-answers.ts';

export interface RegistryAccess {
  dataDir: string;
  /** Absent while a system is added. */
  system?: string | undefined;
  env: Readonly<Record<string, string | undefined>>;
  /** The `.dockerconfigjson` of each pull secret. This laptop's own login is tried last. */
  pullSecrets: readonly string[];
  /** Of the nodes, such as linux/amd64. */
  platform: string;
}

/** Only logins are taken from production. A `credHelpers` entry would name a program to run on this laptop. */
const PullSecret = z.object({
  auths: z.record(
    z.string(),
    z.object({ auth: z.string().optional(), username: z.string().optional(), password: z.string().optional() }),
  ),
});

/** Returns the logins that apply to the image, most specific first. */
function loginsFor({ pullSecrets }: RegistryAccess, { registry, path }: ImageName): string[] {
  const entries = pullSecrets.flatMap((text) =>
    Object.entries(PullSecret.safeParse(parseJson(text)).data?.auths ?? {}),
  );
  const scopeOf = (key: string): string =>
    key.replace(/^https?:\/\/|\/(?:v[12]\/?)?$/gu, '').replace(/^(?:index|registry-1)\.docker\.io/u, 'docker.io');
  const logins = entries
    .filter(([key]) => `${registry}/${path}/`.startsWith(`${scopeOf(key)}/`))
    .toSorted(([a], [b]) => scopeOf(b).length - scopeOf(a).length)
    .map(
      ([, { auth, username = '', password = '' }]) => auth || Buffer.from(`${username}:${password}`).toString('base64'),
    );
  return [...new Set(logins)];
}

/**
 * Runs `skopeo ARGS docker://IMAGE AFTER` with each login in turn, because a pull secret may have expired.
 * @throws EngineError `not-found` if skopeo is not installed
 */
export async function runSkopeo(
  access: RegistryAccess,
  { args, image, after = [], timeoutMs }: { args: string[]; image: ImageName; after?: string[]; timeoutMs: number },
  signal: AbortSignal,
): Promise<Answer> {
  const env = toolEnvironment(access.env, CLUSTER_VARIABLES);
  if (findProgramPath('skopeo', env) === null)
    throw new EngineError('not-found', "skopeo is not installed. It copies a cluster's images from their registries.", {
      hint: 'Install the package skopeo, then try again.',
    });
  // skopeo refuses a name that has both a tag and a digest.
  const source = `docker://${formatImageName(image.digest === null ? image : { ...image, tag: null })}`;
  const runWith = (auth?: string): Promise<Answer> =>
    removeAfter(createPrivateTemporaryFolder(incomingFolder(access.dataDir), 4096), (cwd) => {
      const file = join(cwd, 'auth.json');
      if (auth !== undefined)
        writeFileSync(file, JSON.stringify({ auths: { [image.registry]: { auth } } }), { mode: 0o600 });
      // A signature policy decides what may run. Here images are only stored, by their digest.
      const argv = ['skopeo', '--insecure-policy', ...args, ...(auth === undefined ? [] : [`--authfile=${file}`])];
      return runQuietly([...argv, source, ...after], {
        cwd,
        env,
        signal,
        timeoutMs,
        marker: `skopeo/${cwd.slice(-12)}`,
      });
    });
  for (const auth of loginsFor(access, image)) {
    const answer = await runWith(auth);
    const code = faultOf(answer)?.code;
    // Some registries report a private image as missing.
    if (code !== 'denied' && code !== 'missing') return answer;
  }
  return runWith();
}
