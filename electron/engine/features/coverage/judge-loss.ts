/** Estimates the impact of losing an item from its kind and name, erring on the high side. No side effects. */
import type { Loss } from '../../../contract/cover.ts';
import type { ListedAsset } from '../../snapshots/inventory/inventory.ts';
import { disposableReason } from '../../snapshots/inventory/disposable.ts';
import { detectApplications } from '../../applications/detect.ts';

/** These keys cannot be regenerated, because existing data was encrypted or signed with them. */
const KEY_NAME =
  /CRYPT|CIPHER|FERNET|PASSPHRASE|RESTIC|BORG|UNSEAL|SALT|PEPPER|(?:APP|MASTER|SECRET|DATA|SIGNING)[_.-]?KEY/iu;
const RENEWED_NAME = /letsencrypt|certbot|acme/iu;

export function judgeLoss(asset: ListedAsset, all: readonly ListedAsset[]): Loss {
  const { kind, name, path, loss } = asset;
  if (loss !== undefined) return loss;
  const held = all.filter((other) => other.kind === 'secret' && path !== undefined && other.path === path);
  const holdsKey = held.some((secret) => secret.loss === 'key' || isKey(secret.name));
  switch (kind) {
    case 'database': {
      const volumes = all.filter(({ dataOf }) => dataOf === asset.id);
      // Without a volume, only its name can say that it is a cache.
      const stores = volumes.length > 0 ? volumes : [asset];
      return stores.every((store) => isDisposable(store, all)) ? 'time' : 'data';
    }
    case 'volume': {
      const declared = all.find(({ id }) => id === asset.dataOf)?.loss;
      return declared ?? (isDisposable(asset, all) ? 'time' : 'data');
    }
    case 'secret':
      return isKey(name) ? 'key' : 'setting';
    case 'env-file':
    case 'file':
      if (/\.(?:db|sqlite3?)$/u.test(name)) return 'data';
      return holdsKey ? 'key' : 'setting';
    case 'certificate':
      return RENEWED_NAME.test(name) ? 'time' : 'setting';
    case 'image':
      return 'time';
  }
}

/** `system add` proposes its exclusions by the same rule. */
function isDisposable({ name, mounts = [] }: ListedAsset, all: readonly ListedAsset[]): boolean {
  const images = all.filter(({ kind }) => kind === 'image').map((image) => image.name);
  return disposableReason({ name, users: mounts }, detectApplications(images)) !== null;
}

function isKey(name: string): boolean {
  return KEY_NAME.test(name) && !RENEWED_NAME.test(name);
}
