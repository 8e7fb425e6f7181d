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
import { SKOPEO_VARIABLES } from '../../definition/rebuild/cluster-variables.ts';
import { formatImageName, type ImageName } from '../../snapshot/image-name.ts';
import { incomingFolder } from '../../snapshot/paths.ts';

export interface RegistryAccess {
  dataDir: string;
  env: Readonly<Record<string, string | undefined>>;
  /** The `.dockerconfigjson` of each pull secret. Any other registry gets this laptop's own login. */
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

function loginFor({ pullSecrets }: RegistryAccess, { registry, path }: ImageName): string | undefined {
  const entries = pullSecrets.flatMap((text) =>
    Object.entries(PullSecret.safeParse(parseJson(text)).data?.auths ?? {}),
  );
  const scopeOf = (key: string): string =>
    key.replace(/^https?:\/\/|\/(?:v[12]\/?)?$/gu, '').replace(/^(?:index|registry-1)\.docker\.io/u, 'docker.io');
  const [, login] =
    entries
      .filter(([key]) => `${registry}/${path}/`.startsWith(`${scopeOf(key)}/`))
      .toSorted(([a], [b]) => scopeOf(b).length - scopeOf(a).length)[0] ?? [];
  if (login === undefined) return undefined;
  return login.auth || Buffer.from(`${login.username ?? ''}:${login.password ?? ''}`).toString('base64');
}

/**
 * Runs `skopeo ARGS docker://IMAGE AFTER`.
 * @throws EngineError `not-found` if skopeo is not installed
 */
export async function runSkopeo(
  access: RegistryAccess,
  { args, image, after = [], timeoutMs }: { args: string[]; image: ImageName; after?: string[]; timeoutMs: number },
  signal: AbortSignal,
): Promise<Awaited<ReturnType<typeof runQuietly>>> {
  const env = toolEnvironment(access.env, SKOPEO_VARIABLES);
  if (findProgramPath('skopeo', env) === null)
    throw new EngineError('not-found', "skopeo is not installed. It copies a cluster's images from their registries.", {
      hint: 'Install the package skopeo, then try again.',
    });
  const auth = loginFor(access, image);
  // skopeo refuses a name that has both a tag and a digest.
  const source = `docker://${formatImageName(image.digest === null ? image : { ...image, tag: null })}`;
  return removeAfter(createPrivateTemporaryFolder(incomingFolder(access.dataDir), 4096), (cwd) => {
    const file = join(cwd, 'auth.json');
    if (auth !== undefined)
      writeFileSync(file, JSON.stringify({ auths: { [image.registry]: { auth } } }), { mode: 0o600 });
    // A signature policy decides what may run. Here images are only stored, by their digest.
    const argv = ['skopeo', '--insecure-policy', ...args, ...(auth === undefined ? [] : [`--authfile=${file}`])];
    return runQuietly([...argv, source, ...after], { cwd, env, signal, timeoutMs, marker: `skopeo/${cwd.slice(-12)}` });
  });
}
