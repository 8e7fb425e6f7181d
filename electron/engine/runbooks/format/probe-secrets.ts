/** Lists the secrets that a check needs. A `restore` step describes its backup as a check does, so it needs the same. */
import type { Probe } from '../../../contract/check.ts';
import type { FrontMatter } from '../../../contract/front-matter.ts';
import { isRecord } from '../../base/files/plain-data.ts';
import { passphraseSecretOf } from '../../base/secrets/key-passphrase.ts';
import { secretFilesIn } from '../../base/shell/template.ts';

/**
 * Only the declarations tell whether a key has a passphrase, and whether `credentials` names a secret or a profile.
 * @param fill Resolves the parameters in `credentials`.
 */
export function secretsOfProbe(
  probe: Probe,
  declared: Pick<FrontMatter, 'secrets'> | null,
  fill = (name: string): string => name,
): string[] {
  const keys = backupKeysOf(probe).flatMap((key) => [key, passphraseSecretOf(key)]);
  const named = secretNamesIn(probe).map((name) => fill(name).replace(/^secret:/u, ''));
  return [...new Set([...keys, ...named])].filter((name) => Object.hasOwn(declared?.secrets ?? {}, name));
}

function backupKeysOf(probe: Probe): string[] {
  if (probe.kind === 'snapshot') return (probe.restores ?? []).flatMap(({ backup }) => backupKeysOf(backup));
  return probe.kind === 'backup' && probe.cipher !== undefined ? [probe.cipher.secret] : [];
}

/** An object store's `credentials` field can also refer to a secret. */
export function secretNamesIn(value: unknown, field = ''): string[] {
  if (typeof value === 'string')
    return field === 'secret' || field === 'credentials' ? [value.replace(/^secret:/u, '')] : secretFilesIn(value);
  if (Array.isArray(value)) return value.flatMap((item) => secretNamesIn(item));
  if (!isRecord(value)) return [];
  return [...new Set(Object.entries(value).flatMap(([inner, item]) => secretNamesIn(item, inner)))].sort();
}
