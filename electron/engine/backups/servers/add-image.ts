/**
 * Implements `kit add --container`: pulls an image, runs it once to check that it contains the server, and registers
 * it.
 */
import { basename } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { createPrivateFolder, writeFileDurably } from '../../base/files/durable-file.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { type AddedImage, imageNotePath, type PostgresImage } from './added-images.ts';
import { serversFolder } from './added-servers.ts';
import { engineVariablesOf } from './container-engine.ts';
import type { FetchContext } from './fetch-package.ts';
import { runSetupProgram } from './run-setup-program.ts';
import { describeImage, requireInImage } from './describe-image.ts';

const IMAGES = {
  postgres: { official: 'postgres', programs: ['postgres', 'initdb'] },
  mariadb: { official: 'mariadb', programs: ['mariadbd', 'mariadb-install-db', 'mariadb'] },
  mongodb: { official: 'mongo', programs: ['mongod', 'mongorestore'] },
};
export type ImageServer = keyof typeof IMAGES;

interface ImageRequest extends FetchContext {
  dataDir: string;
  version: string;
  engine: string;
  /** Overrides the official image. */
  image?: string | undefined;
}

/** Expands a name to include the registry, as Docker does. Podman does not assume a default registry. */
export function fullImageName(name: string): string {
  if (!/^[a-z\d][\w.:/@-]*$/iu.test(name) || name.includes('//'))
    throw new EngineError('usage', `"${name}" is not a valid image name.`, {
      hint: 'Use the same form as in a Compose file, such as postgis/postgis:16-3.5.',
    });
  if (/^(?:localhost|[^/]*[.:][^/]*)\//u.test(name)) return name;
  return `docker.io/${name.includes('/') ? '' : 'library/'}${name}`;
}

/** Pulls the image unless it is already present. The result includes the path of its metadata file. */
export async function addImage(server: ImageServer, request: ImageRequest): Promise<AddedImage & { note: string }> {
  const { dataDir, signal, version } = request;
  const image = fullImageName(request.image ?? `${IMAGES[server].official}:${version}`);
  const variables = engineVariablesOf(request.env);
  const env = { ...toolEnvironment(request.env, []), ...variables };
  const engine = findProgramPath(request.engine, env);
  if (engine === null)
    throw new EngineError('not-found', `The container engine ${request.engine} was not found on the PATH.`, {
      hint: 'Install Docker or Podman, and use --container docker or --container podman.',
    });
  const call = (hint: string, ...args: string[]): Promise<string> =>
    runSetupProgram([engine, ...args], { cwd: '/', env, signal }, hint);
  const pullHint = `Check that \`${basename(engine)} pull ${image}\` works for this account.`;
  const readId = (): Promise<string> => call(pullHint, 'image', 'inspect', '--format={{.Id}}', image);
  const id = await readId().catch(() => call(pullHint, 'pull', image).then(readId));
  const described = await describeImage(
    server === 'mariadb' ? 'mysql' : server,
    { engine, image, id, variables },
    { env, signal },
  );
  for (const program of IMAGES[server].programs) requireInImage(described, program);
  const postgres = server === 'postgres' ? requireVersion(described, version) : null;
  const added = { engine, image, id, variables, ...postgres };
  const note = imageNotePath(dataDir, postgres === null ? server : `postgres-${postgres.major}-${repositoryOf(image)}`);
  createPrivateFolder(serversFolder(dataDir));
  writeFileDurably(note, JSON.stringify(added));
  return { ...added, note };
}

/** Strips the registry and tag, for use in a file name. */
const repositoryOf = (image: string): string => image.replace(/^[^/]*\/|[:@].*/gu, '').replaceAll('/', '-');

function requireVersion(
  { image, major, folder, extensions }: PostgresImage,
  version: string,
): Omit<PostgresImage, keyof AddedImage> {
  if (major !== Number.parseInt(version, 10))
    throw new EngineError('usage', `The image ${image} contains PostgreSQL ${major}, not ${version}.`, {
      hint: `Use postgres@${major}, or specify a different image.`,
    });
  return { major, folder, extensions };
}
