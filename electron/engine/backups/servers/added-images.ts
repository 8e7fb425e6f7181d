/**
 * Registry of the database server images that the user has added.
 *
 *     DATA/servers/mariadb-image.json
 *     DATA/servers/postgres-16-postgis-postgis-image.json      one per major version and repository
 */
import { join } from 'node:path';
import { z } from 'zod';
import { namesInFolder, tryReadText } from '../../base/files/file-access.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { serversFolder } from './added-servers.ts';

const AddedImage = z.object({
  engine: z.string(),
  /** Display name. Earlier versions stored a short name. */
  image: z.string(),
  /** The image is started by this digest, because tags are mutable. */
  id: z.string(),
  /** Environment variables for the container engine, not for the container. */
  variables: z.record(z.string(), z.string()).default({}),
});
export type AddedImage = z.infer<typeof AddedImage>;

/** `folder` is the directory of the server binaries inside the image. */
const PostgresImage = AddedImage.extend({ major: z.int(), folder: z.string(), extensions: z.array(z.string()) });
export type PostgresImage = z.infer<typeof PostgresImage>;

export const imageNotePath = (dataDir: string, name: string): string =>
  join(serversFolder(dataDir), `${name}-image.json`);

const readNote = (dataDir: string, name: string): unknown => parseJson(tryReadText(imageNotePath(dataDir, name)) ?? '');

export function readAddedImage(dataDir: string, server: 'mariadb' | 'mongodb'): AddedImage | null {
  return AddedImage.safeParse(readNote(dataDir, server)).data ?? null;
}

export function listPostgresImages(dataDir: string): PostgresImage[] {
  return namesInFolder(serversFolder(dataDir))
    .toSorted()
    .flatMap((file) => /^(postgres-.+)-image\.json$/u.exec(file)?.[1] ?? [])
    .flatMap((name) => PostgresImage.safeParse(readNote(dataDir, name)).data ?? []);
}
