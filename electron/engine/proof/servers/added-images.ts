/**
 * MariaDB and MongoDB as container images. An engine is used only after a person has named it: it may run on another machine,
 * and restored rows would go there.
 */
import { basename, join } from 'node:path';
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import { createPrivateFolder, writeFileDurably } from '../../base/files/durable-file.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { serversFolder } from './added-servers.ts';
import type { FetchContext } from './fetch-package.ts';
import { runSetupProgram } from './run-setup-program.ts';

const OFFICIAL_IMAGES = { mariadb: 'mariadb', mongodb: 'mongo' };
export type ImageServer = keyof typeof OFFICIAL_IMAGES;

/** `id` is the digest of the image: a tag can move. */
const AddedImage = z.object({ engine: z.string(), image: z.string(), id: z.string() });
export type AddedImage = z.infer<typeof AddedImage>;

const noteOf = (dataDir: string, server: ImageServer): string => join(serversFolder(dataDir), `${server}-image.json`);

export function readAddedImage(dataDir: string, server: ImageServer): AddedImage | null {
  return AddedImage.safeParse(parseJson(tryReadText(noteOf(dataDir, server)) ?? '')).data ?? null;
}

/** Pulls the image unless the engine has it. */
export async function addImage(
  server: ImageServer,
  request: FetchContext & { dataDir: string; version: string; engine: string },
): Promise<AddedImage> {
  const { dataDir, signal } = request;
  const env = toolEnvironment(request.env, []);
  const engine = findProgramPath(request.engine, env);
  if (engine === null)
    throw new EngineError('not-found', `The container engine ${request.engine} was not found on the PATH.`);
  createPrivateFolder(serversFolder(dataDir));
  const image = `${OFFICIAL_IMAGES[server]}:${request.version}`;
  const hint = `Check that \`${basename(engine)} pull ${image}\` works for this account.`;
  const call = (...args: string[]): Promise<string> =>
    runSetupProgram([engine, ...args], { cwd: dataDir, env, signal }, hint);
  if ((await call('images', '--quiet', image)) === '') await call('pull', image);
  const added = { engine, image, id: await call('image', 'inspect', '--format', '{{.Id}}', image) };
  writeFileDurably(noteOf(dataDir, server), JSON.stringify(added));
  return added;
}
