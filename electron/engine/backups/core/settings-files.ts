/** Identifies restored files that contain an application's configuration or keys. */
import { type RestoredFile, commonFolder } from './restored-files.ts';
import { FOREIGN_FOLDERS } from '../names/folders.ts';
import type { FileList } from './file-list.ts';

const MAX_BYTES = 256 * 1024;
/** Maximum depth below the common folder. */
const DEEPEST = 4;
const MAX_FILES = 200;

const SETTINGS =
  /^(?:\.env(?:\.(?!example|sample|dist|template)[\w-]+)?|[^/]+\.env|app\.ini|airflow\.cfg|gitlab\.rb|[\w.-]*(?:config|configuration|settings|secrets?|compose)(?:\.[\w-]+)?\.(?:php|json|ya?ml|toml|ini|conf|py|xml)|[^/]+\.(?:conf|key|pem|p12|pfx|jks|keytab)|rsa_key[^/]*|id_(?:rsa|ed25519|ecdsa))$/iu;
/**
 * Ignores config files that are bundled with software or uploaded by users, and certificates, which are renewed often.
 */
const NOT_OURS =
  /(?:^|\/)(?:plugins|themes|apps|[^/]+\.git|tmp|letsencrypt|acme[^/]*|certs?|certificates|files)\/|(?:^|\/)(?:(?:full)?chain|cert|ca)[^/]*\.pem$/iu;

const isOurs = (path: string): boolean => !FOREIGN_FOLDERS.test(path) && !NOT_OURS.test(path);

/** Depends only on the file itself, so it can be called while an archive is streaming. */
export const mayBeSettings = ({ name, size }: Pick<RestoredFile, 'name' | 'size'>): boolean =>
  size <= MAX_BYTES && SETTINGS.test(name.slice(name.lastIndexOf('/') + 1));

/**
 * @param list files sorted by name
 * @returns the matching files, shallowest first
 */
export function findSettingsFiles(list: FileList): RestoredFile[] {
  const common = commonFolder(list);
  const depthOf = ({ name }: RestoredFile): number => name.slice(common.length).split('/').length;
  const found = list.filter(
    (file) => mayBeSettings(file) && depthOf(file) <= DEEPEST && isOurs(file.name.slice(common.length)),
  );
  return [...found].sort((a, b) => depthOf(a) - depthOf(b)).slice(0, MAX_FILES);
}
