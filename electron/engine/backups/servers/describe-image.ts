/** Runs a database image once, confined, to find its server, version, programs and extensions. */
import { basename, posix } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import type { AddedImage, PostgresImage } from './added-images.ts';
import { ENGINE_MS, type EngineRequest, findContainerSetup } from './container-engine.ts';
import { runSetupProgram } from './run-setup-program.ts';

const DESCRIBE = scriptFile(new URL('./describe-image.sh', import.meta.url));
const NOBODY = { uid: 65534, gid: 65534 };

const PROGRAMS = {
  postgres: {
    servers: ['postgres'],
    tools: ['initdb', 'pg_controldata', 'pg_waldump', 'pg_checksums', 'pg_combinebackup'],
  },
  mysql: {
    servers: ['mariadbd', 'mysqld'],
    tools: ['mariadb-install-db', 'mariadb', 'mysql', 'mariadb-backup', 'mariabackup'],
  },
  mongodb: { servers: ['mongod'], tools: ['mongorestore'] },
  redis: { servers: ['valkey-server', 'redis-server'], tools: [] },
};
/** The id of a database engine whose restore test needs a server. */
export type ServerFamily = keyof typeof PROGRAMS;

/** Everything in it is reported by the image, and so is untrusted. */
export interface ServerImage extends PostgresImage {
  /** Paths inside the image. */
  programs: string[];
}

/** @throws EngineError if the image cannot run here, or lacks the server */
export async function describeImage(
  family: ServerFamily,
  added: AddedImage,
  request: EngineRequest,
): Promise<ServerImage> {
  const { engine, id, image } = added;
  const account = process.getuid?.() === 0 ? NOBODY : null;
  const { options, isMappedToRoot } = await findContainerSetup(added, account, request);
  if (family === 'postgres' && isMappedToRoot)
    throw new EngineError(
      'refused',
      "Rootless Docker shares your files only with the container's root user, and PostgreSQL does not run as root.",
      { hint: 'Use Podman, which also works without root.' },
    );
  const { servers, tools } = PROGRAMS[family];
  const hint = `Check that ${image} is the image of your database server, and that \`${basename(engine)} run\` works for this account.`;
  const command = ['-c', DESCRIBE, 'sh', servers.join(' '), ...tools];
  const printed = await runSetupProgram(
    [engine, 'run', ...options, id, ...command],
    { ...request, cwd: '/', timeoutMs: ENGINE_MS },
    hint,
  );
  const valuesOf = (field: string): string[] =>
    printed.split('\n').flatMap((line) => (line.startsWith(`${field} `) ? line.slice(field.length + 1) : []));
  const [version = ''] = valuesOf('version');
  const [folder = ''] = valuesOf('folder');
  const major = Number(/\s\D*(\d+)/u.exec(version)?.[1]);
  if (family === 'postgres' && major < 10)
    throw new EngineError('refused', `PostgreSQL ${major} is too old to use as a temporary server.`, {
      hint: 'Use version 10 or later, which can also restore older dumps.',
    });
  return { ...added, major, folder, programs: valuesOf('program'), extensions: valuesOf('extension') };
}

export function findInImage({ programs }: ServerImage, name: string): string | undefined {
  return programs.find((path) => posix.basename(path) === name);
}

/**
 * Returns the path of a program that has one of these names.
 * @throws EngineError `not-found`
 */
export function requireInImage(image: ServerImage, ...names: [string, ...string[]]): string {
  const [path] = names.flatMap((name) => findInImage(image, name) ?? []);
  if (path !== undefined) return path;
  throw new EngineError('not-found', `The image ${image.image} has no ${names[0]} on its PATH.`, {
    hint: "Use an image that includes the server's tools.",
  });
}
