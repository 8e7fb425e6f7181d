/** Estimates the impact of losing an item from its kind and name, erring on the high side. No side effects. */
import type { Loss } from '../../../contract/cover.ts';
import type { ListedAsset } from '../../snapshots/inventory/inventory.ts';

/** These keys cannot be regenerated, because existing data was encrypted or signed with them. */
const KEY_NAME =
  /CRYPT|CIPHER|FERNET|PASSPHRASE|RESTIC|BORG|UNSEAL|SALT|PEPPER|(?:APP|MASTER|SECRET|DATA|SIGNING)[_.-]?KEY/iu;
const REBUILT_NAME = /(?:^|[/_.-])(?:caches?|tmp|temp|logs?|node_modules|thumbnails|thumbs)$/iu;
const RENEWED_NAME = /letsencrypt|certbot|acme/iu;

export function judgeLoss(asset: ListedAsset, all: readonly ListedAsset[]): Loss {
  const { kind, name, path, dataOf, loss } = asset;
  if (loss !== undefined) return loss;
  const database = all.find(({ id }) => id === dataOf);
  if (database !== undefined) return judgeLoss(database, all);
  const held = all.filter((other) => other.kind === 'secret' && path !== undefined && other.path === path);
  const holdsKey = held.some((secret) => secret.loss === 'key' || isKey(secret.name));
  switch (kind) {
    case 'database':
    case 'volume':
      return REBUILT_NAME.test(name) ? 'time' : 'data';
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

function isKey(name: string): boolean {
  return KEY_NAME.test(name) && !RENEWED_NAME.test(name);
}
