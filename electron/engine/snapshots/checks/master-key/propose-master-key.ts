/** Proposes the `master_key` of a new system, which a person then confirms. No side effects. */
import type { MasterKey } from '../../../../contract/system.ts';
import { applicationsOf } from '../../store/applications-of.ts';
import type { Reading } from '../../store/source.ts';
import type { ColumnValues } from './find-values.ts';
import { SCHEMES } from './schemes.ts';
import { findDecryptingSecret, isCiphertext, secretValues } from './try-secrets.ts';

/** These names state the purpose. SECRET_KEY and the like usually only sign sessions. */
const ENCRYPTS_DATA = /MASTER[_.-]?KEY$|(?:CRYPT(?:ION)?|(?<![a-z])ENC)[_.-]?(?:KEY|SECRET|SECRET_KEY)$/iu;
/** These keys belong to another service. */
const FOREIGN =
  /AWS|S3|MINIO|STRIPE|SMTP|MAIL|CAPTCHA|OAUTH|OIDC|API|ACCESS|PUSHER|REVERB|DROPBOX|MEILI|RESTIC|BACKUP/iu;
/** These keys encrypt nothing that is stored, or have been replaced. */
const TRANSIENT = /JWT|SESSION|COOKIE|CSRF|GOSSIP|(?<![a-z])(?:URL|OLD|PREVIOUS|FALLBACK)(?![a-z])/iu;

/** A pod's variable often has a more telling name than the entry of the Secret that fills it. */
function listAliases({ values }: Reading): { secret: string; alias: string }[] {
  const secrets = Object.entries(values.secrets).filter(([, { value }]) => value !== '');
  const variables = Object.values(values.workloads).flatMap(({ environment }) => Object.entries(environment));
  const filled = variables.flatMap(([alias, content]) =>
    secrets.filter(([, { value }]) => value === content).map(([secret]) => ({ secret, alias })),
  );
  return [...secrets.map(([secret]) => ({ secret, alias: secret })), ...filled];
}

function mayEncryptData(alias: string): boolean {
  const name = alias.replace(/^.*\//u, '');
  return !FOREIGN.test(name) && !TRANSIENT.test(name);
}

/**
 * Returns null if nothing suggests an answer.
 * @param columns Values from the system's backups.
 */
export function proposeMasterKey(reading: Reading, columns: readonly ColumnValues[] = []): MasterKey | null {
  const aliases = listAliases(reading);
  const descriptions = applicationsOf(reading.deployment, reading).flatMap(({ master_key: key }) => key ?? []);
  const described = descriptions
    .flatMap(({ secrets }) => secrets)
    .flatMap((name) => aliases.filter(({ alias }) => `/${alias.toLowerCase()}`.endsWith(`/${name.toLowerCase()}`)));
  const patterns = [...Object.values(SCHEMES).flatMap(({ secretName }) => secretName ?? []), ENCRYPTS_DATA];
  const named = patterns.flatMap((pattern) =>
    aliases.filter(({ alias }) => pattern.test(alias) && mayEncryptData(alias)),
  );
  const candidates = [...described, ...named].map(({ secret }) => secret);
  const secret = findDecryptingSecret(secretValues(reading.values.secrets), columns, candidates) ?? candidates[0];
  if (secret !== undefined) return { secret };

  const inData = descriptions.find(({ in_data }) => in_data !== undefined)?.in_data;
  if (inData !== undefined) return { none: inData };
  const reason = descriptions.find(({ none }) => none !== undefined)?.none;
  return reason === undefined || columns.some(isCiphertext) ? null : { none: reason };
}
