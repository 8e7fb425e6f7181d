/**
 * Writes secrets to files for tools that accept them in no other way. The files are owner-only and are on a
 * memory-backed file system if one is available.
 */
import { randomBytes } from 'node:crypto';
import {
  accessSync,
  constants,
  existsSync,
  fstatSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readdirSync,
  rmSync,
  statfsSync,
  writeSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { withFile } from '../../base/files/file-access.ts';
import { makeOwnedFolder, orphanedFolders } from '../../base/tool/owned-folder.ts';
import type { SecretHandle, SecretStore } from '../../base/secrets/secret.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { secretPaths } from '../../base/secrets/secret-paths.ts';

export interface SecretFile {
  /** Absolute path. It reveals only the secret's name. */
  path: string;
  /** Overwrites and deletes the file. Idempotent. */
  remove(): void;
}

const PREFIX = 'blackstart-secret';
/** `f_type` values from statfs(2). */
const MEMORY_FILESYSTEMS = new Set([0x01021994 /* tmpfs */, 0x858458f6 /* ramfs */]);

/** @param fallbackDir folder on disk, such as the run's folder, if no memory-backed folder exists */
export function writeSecretFile(secret: SecretHandle, fallbackDir: string): SecretFile {
  const folder = deliveryFolder(fallbackDir);
  const own = makeOwnedFolder(folder, PREFIX);
  const path = join(own, secret.name);
  try {
    writeFileSync(path, secret.bytes(), { flag: 'wx', mode: 0o600 }); // `wx` never overwrites a file or follows a symlink.
  } catch (error) {
    rmSync(own, { recursive: true, force: true });
    throw error;
  }
  secretPaths.add(path);
  const remove = (): void => {
    secretPaths.delete(path);
    removeFolder(own);
  };
  return { path, remove };
}

export interface SecretFiles {
  /** File paths, keyed by `secret_file:NAME`. */
  paths: Record<string, string>;
  remove(): void;
}

/** Writes those of the named secrets that the store has. */
export function writeSecretFiles(
  { secrets, runDir }: { secrets: Pick<SecretStore, 'get'>; runDir: string },
  names: readonly string[],
): SecretFiles {
  const delivered: SecretFile[] = [];
  const paths: Record<string, string> = {};
  const remove = (): void => delivered.forEach((file) => file.remove());
  try {
    for (const handle of names.flatMap((name) => secrets.get(name) ?? [])) {
      const file = writeSecretFile(handle, runDir);
      delivered.push(file);
      paths[`secret_file:${handle.name}`] = file.path;
    }
  } catch (thrown) {
    remove();
    throw thrown;
  }
  return { paths, remove };
}

/**
 * Removes secret folders whose owning process has crashed. Call this at every startup.
 * @returns the number of folders removed
 */
export function removeLeftoverSecretFiles(fallbackDir: string): number {
  const left = [...new Set([...memoryFolders(), fallbackDir])].flatMap((folder) => orphanedFolders(folder, PREFIX));
  left.forEach(removeFolder);
  return left.length;
}

function deliveryFolder(fallbackDir: string): string {
  const [memory] = memoryFolders();
  if (memory !== undefined) return memory;
  mkdirSync(fallbackDir, { recursive: true, mode: 0o700 });
  return fallbackDir;
}

function memoryFolders(): string[] {
  return [process.env['XDG_RUNTIME_DIR'], '/dev/shm'].flatMap((folder) =>
    folder !== undefined && folder.startsWith('/') && isMemory(folder) ? [folder] : [],
  );
}

function isMemory(folder: string): boolean {
  const isWritable = attempt(() => accessSync(folder, constants.W_OK | constants.X_OK)) !== null;
  return isWritable && attempt(() => MEMORY_FILESYSTEMS.has(statfsSync(folder).type)) === true;
}

function removeFolder(folder: string): void {
  if (!existsSync(folder)) return;
  for (const name of readdirSync(folder)) overwrite(join(folder, name));
  rmSync(folder, { recursive: true, force: true });
}

/** On disk, this helps only if the file system overwrites in place, and many do not. */
function overwrite(path: string): void {
  try {
    withFile(openSync(path, constants.O_WRONLY | constants.O_NOFOLLOW), (file) => {
      writeSync(file, randomBytes(fstatSync(file).size));
      ftruncateSync(file, 0);
    });
  } catch {
    // A tool may have deleted the file. The folder is removed either way.
  }
}

/**
 * Returns the secret as the value of an environment variable.
 * @throws EngineError `refused` if the secret is a recovery key or is not a valid variable value
 */
export function secretForEnvironment(secret: SecretHandle): string {
  if (!secret.mayUseEnv) {
    throw new EngineError(
      'refused',
      `The secret ${secret.name} is a recovery key and cannot be passed in an environment variable, where any process of the same user could read it.`,
      { hint: `Pass it as {{secret_file:${secret.name}}} or on stdin.` },
    );
  }
  const bytes = Buffer.from(secret.bytes());
  const text = bytes.toString('utf8');
  if (bytes.includes(0) || !Buffer.from(text).equals(bytes)) {
    throw new EngineError(
      'refused',
      `The secret ${secret.name} contains bytes that are not valid in an environment variable.`,
      {
        hint: `Pass it as {{secret_file:${secret.name}}} or on stdin.`,
      },
    );
  }
  return text;
}
