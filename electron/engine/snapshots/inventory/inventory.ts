/** The assets that a deployment's files refer to. Coverage is evaluated separately. */
import { isAbsolute, relative, sep } from 'node:path';
import type { CoverFile, CoverKind, Loss } from '../../../contract/cover.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { isFile, isFolder } from '../../base/files/file-access.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { Storage } from './disposable.ts';

export interface Asset {
  kind: CoverKind;
  name: string;
  /** The file or folder that contains the asset. */
  path?: string | undefined;
  /** Helps the user locate the asset, for example "Defined in .env." */
  hint?: string | undefined;
  /** Overrides the impact inferred from kind and name. Set from a system file. */
  loss?: Loss;
  /** For a volume, the id of the database whose files it contains. */
  dataOf?: string | undefined;
  /** Where workloads mount a volume. */
  mounts?: Storage['users'];
  /** The asset's path inside a Velero backup. */
  veleroMember?: string | undefined;
  /** The Kubernetes object that it is or that defines it, with an id as in a snapshot. */
  object?: { id: string; namespace: string | undefined };
  /** `containers` lists every name that a command can use to reach the database. */
  database?: { family: string; name?: string | undefined; containers?: string[] };
}

/** A scheduled backup command. In `target`, `*` is a placeholder for a date. */
export interface CopyJob {
  where: string;
  target: string | null;
  /** The output file inside a container, which a later command may copy to the host. */
  inContainer?: string | undefined;
  source: { path: string } | { database: string; isPartial: boolean };
}

export type ListedAsset = Asset & { id: string; usedBy: string[] };

export class Inventory {
  readonly assets = new Map<string, ListedAsset>();
  readonly jobs: CopyJob[] = [];
  /** The runbooks and coverage declarations from the system files that were read. */
  readonly runbooks: Runbook[] = [];
  /** The latest snapshot of each of those systems. */
  readonly snapshots: Snapshot[] = [];
  readonly statements: CoverFile = {};
  readonly unread = new Set<string>();
  readonly notes = new Set<string>();
  /** The folder that asset names are relative to. */
  readonly base: string;
  readonly #deployedAt: string;

  constructor(base: string, deployedAt = base) {
    this.base = base;
    this.#deployedAt = deployedAt.replace(/\/+$/u, '');
  }

  /** Adds an asset and returns its id. If the asset already exists, the first definition wins, but mounts add up. */
  add(asset: Asset, user?: string): string {
    const id = `${asset.kind}:${asset.name}`;
    const known = this.assets.get(id) ?? { ...asset, id, usedBy: [], mounts: [] };
    known.mounts = [...(known.mounts ?? []), ...(asset.mounts ?? [])];
    if (user !== undefined && !known.usedBy.includes(user)) known.usedBy.push(user);
    this.assets.set(id, known);
    return id;
  }

  addPath(path: string, user?: string, more: Partial<Asset> = {}): void {
    if (!SYSTEM_PATH.test(path)) this.add({ kind: kindOfPath(path), name: this.nameOf(path), path, ...more }, user);
  }

  nameOf(path: string): string {
    return isAbsolute(path) && isWithin(path, this.base) ? `./${relative(this.base, path).split(sep).join('/')}` : path;
  }

  pathOnServer(path: string): string {
    return this.nameOf(path)
      .replace(/^\.(?=\/)/u, () => this.#deployedAt)
      .replace(/\/+$/u, '');
  }
}

export function isWithin(path: string, folder: string): boolean {
  const way = relative(folder, path);
  return way.split(sep)[0] !== '..' && !isAbsolute(way);
}

/** These paths exist on any new server, so they need no backup. */
export const SYSTEM_PATH =
  /^\/(?:dev|proc|sys|(?:usr\/)?lib\/modules|(?:var\/)?run\/(?:dbus|udev)|etc\/(?:localtime|timezone))(?:\/|$)|\.sock$/u;

function kindOfPath(path: string): CoverKind {
  const name = path.split(/[/\\]/u).at(-1) ?? '';
  if (/\.(?:crt|cer|pem|p12|pfx|jks)$|^(?:certs?|ssl|tls|letsencrypt|acme\.json)$/iu.test(name)) return 'certificate';
  if (/\.env(?:\.|$)/u.test(name)) return 'env-file';
  if (/\.key$|secret|credential|passw|^\.(?:pgpass|my\.cnf)$/iu.test(name)) return 'secret';
  return attempt(() => isFile(path)) === true ||
    (attempt(() => isFolder(path)) !== true && /.\.[a-z]{2,6}$/u.test(name))
    ? 'file'
    : 'volume';
}
