/** What the files of a deployment name, before anything is judged. */
import { isAbsolute, relative, sep } from 'node:path';
import type { CoverFile, CoverKind, Loss } from '../../../contract/cover.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { isFile, isFolder } from '../../base/files/file-access.ts';
import { attempt } from '../../base/platform/attempt.ts';

export interface Asset {
  kind: CoverKind;
  name: string;
  /** The file or folder that holds it. */
  path?: string | undefined;
  /** For a person who has to find it: "Its value is in .env." */
  hint?: string | undefined;
  /** Where a system file knows it better than kind and name tell. */
  loss?: Loss;
  /** Of a volume: the id of the database whose files it holds. */
  dataOf?: string | undefined;
  /** Its member in a backup by Velero. */
  veleroMember?: string | undefined;
  /** `containers`: each name by which a command reaches it. */
  database?: { family: string; name?: string | undefined; containers?: string[] };
}

/** A scheduled command that copies something. In `target`, `*` stands for a date. */
export interface CopyJob {
  where: string;
  target: string | null;
  /** The file that it writes inside a container, from where a later command may fetch it. */
  inContainer?: string | undefined;
  source: { path: string } | { database: string; isPartial: boolean };
}

export type ListedAsset = Asset & { id: string; usedBy: string[] };

export class Inventory {
  readonly assets = new Map<string, ListedAsset>();
  readonly jobs: CopyJob[] = [];
  /** Those of the system files that were read, and what they say about the items. */
  readonly runbooks: Runbook[] = [];
  readonly statements: CoverFile = {};
  readonly unread = new Set<string>();
  readonly notes = new Set<string>();
  /** The folder that names are relative to. */
  readonly base: string;
  readonly #deployedAt: string;

  constructor(base: string, deployedAt = base) {
    this.base = base;
    this.#deployedAt = deployedAt.replace(/\/+$/u, '');
  }

  /** What was said first about an asset stays. @returns its id */
  add(asset: Asset, user?: string): string {
    const id = `${asset.kind}:${asset.name}`;
    const known = this.assets.get(id) ?? { ...asset, id, usedBy: [] };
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

/** Every new server has these. */
const SYSTEM_PATH =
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
