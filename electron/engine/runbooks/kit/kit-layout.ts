/** The paths in a kit that `kit pack` writes. They are relative to the kit folder and use `/`. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { kitRoot } from '../../base/files/kit-folder.ts';
import { parseRepositoryAddress } from '../../../contract/repository-address.ts';

export const KIT_PATHS = {
  /** The public device key of the laptop that packed the kit. */
  signer: 'signer.vkey',
  /** What the kit carries, as `KitContents`. Kits from earlier releases do not have it. */
  contents: 'contents.json',
  /** The staging area of a pack. It is not part of the kit. */
  update: 'blackstart-update',
  /** Earlier releases left it in a kit whose packing was interrupted. */
  incomplete: 'INCOMPLETE',
  plan: 'recovery-plan.html',
  readme: 'README.txt',
  /** Used if the user has added a `README.txt`. */
  secondReadme: 'README-BLACKSTART.txt',
  addedRunbooks: 'runbooks/added',
  /** The SHA-256 of the encrypted files that those runbooks name, as JSON keyed by their path once they are decrypted. */
  namedFiles: 'runbooks/named-files.json',
  /** All other files that were next to those runbooks, each encrypted. */
  runbookData: 'runbook-data',
  /** Has the layout of the snapshots in a data folder. */
  snapshots: 'snapshots',
  /** The public key that everything in the kit is encrypted to. */
  recipient: 'snapshots/recipient.txt',
  /** The blobs of an OCI image layout. Those that end in `.age` are encrypted. */
  images: 'snapshots/images',
  /** The backups that `kit pack` has copied. An import leaves them on the drive. */
  backups: 'packed-backups',
  /** The backups that the user has added. */
  ownBackups: 'backups',
  baselines: 'baselines',
  secrets: 'secrets',
  /** What another laptop needs to continue the snapshots: their salt, and the keys of snapshots from other kits. */
  snapshotSecrets: 'secrets/snapshots.json.age',
  /** Test results, accepted findings and reference backups. The drive has it with the ending `.age`. */
  knowledge: 'secrets/test-results.json',
  /** The password and the login of the nightly server's repository. */
  repositoryAccess: 'secrets/kit-repository.json.age',
  /** Only a published kit has them. */
  results: 'results.json',
  /** The SSH host keys of the backup stores, in OpenSSH format. */
  knownHosts: 'known_hosts',
  escrow: 'escrow',
  /** Keys, custodians and fingerprints. It contains no secret. */
  register: 'escrow/register.json',
  tools: 'tools',
} as const;

export const LAYERS = `${KIT_PATHS.images}/blobs/sha256/`;

/** Returns the path that an encrypted blob has in a data folder, or null for any other file. */
export const plainLayerPath = (path: string): string | null =>
  path.startsWith(LAYERS) && /^[0-9a-f]{64}\.age$/u.test(path.slice(LAYERS.length))
    ? path.slice(0, -'.age'.length)
    : null;

/** Returns the path in the imported kit that a file of `runbookData` is decrypted to, or null for any other file. */
export const plainDataPath = (path: string): string | null =>
  path.startsWith(`${KIT_PATHS.runbookData}/`) && path.endsWith('.age')
    ? `${KIT_PATHS.addedRunbooks}${path.slice(KIT_PATHS.runbookData.length, -'.age'.length)}`
    : null;

/** A snapshot's file that is encrypted to another key than the kit's is encrypted once more, and gets a second ending. */
export const WRAPPED_ENDING = '.age.age';

export const staysOnDrive = (path: string): boolean => path.startsWith(`${KIT_PATHS.backups}/`);

export const kitSystemPath = (system: string): string => `${KIT_PATHS.snapshots}/systems/${system}`;

/** The folder with `snapshot.json`, `files.tar.age` and `values.json.age`. */
export const kitSnapshotPath = (system: string, id: string): string => `${kitSystemPath(system)}/${id}`;

/** `age -d` prints the value of the system's secret, without a trailing newline. */
export const secretPath = (system: string, secret: string): string => `${KIT_PATHS.secrets}/${system}/${secret}.age`;

export type StorageKind = 's3' | 'sftp' | 'rclone' | 'repository';

/** Returns the bucket, host or rclone remote of a backup's address, or null for a path. */
export function storeOf(at: string): { kind: StorageKind; name: string } | null {
  const host = parseRepositoryAddress(at)?.host;
  if (host !== undefined) return { kind: 'repository', name: host };
  const [, scheme = '', name = ''] = /^(\w+):\/\/(?:[^/]*@)?([^/:]+)/u.exec(at) ?? [];
  const kind = (['s3', 'sftp', 'rclone'] as const).find((known) => known === scheme.toLowerCase());
  return kind === undefined ? null : { kind, name };
}

/**
 * Returns the file with the credentials for a backup's address, or null for a path. `age -d` prints:
 *
 * - `s3://`: shell assignments of AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and of AWS_REGION and AWS_ENDPOINT_URL if
 *   they came with the keys
 * - `sftp://`: the private SSH key
 * - `rclone://`: an rclone configuration file
 * - the address of a restic or Borg repository: an rclone configuration file, or the private SSH key, if any, and shell
 *   assignments of the backend's variables
 */
export function storageSecretPath(system: string, at: string): string | null {
  const store = storeOf(at);
  return store && secretPath(system, `${store.kind}-${store.name.toLowerCase().replace(/[^\w.-]/gu, '_')}`);
}

/** The file that `keys export` would write for this key. */
export const publicHashesPath = (key: string): string => `${KIT_PATHS.escrow}/${key}.hashes`;

/** The folder with the stock programs for this platform. Their launchers are in `bin/`. */
export const STOCK_TOOLS_PATH = `${KIT_PATHS.tools}/${process.platform}-${process.arch}`;

/** Returns the folders searched for programs after PATH, because an installed program receives updates. */
export function stockToolFolders(dataDir: string): string[] {
  return [join(kitRoot(dataDir), STOCK_TOOLS_PATH, 'bin')].filter((folder) => existsSync(folder));
}
