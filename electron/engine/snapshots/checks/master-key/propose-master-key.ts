/** Proposes the `master_key` of a new system, which a person then confirms. No side effects. */
import type { MasterKey } from '../../../../contract/system.ts';
import { applicationsOf } from '../../store/applications-of.ts';
import type { Reading } from '../../store/source.ts';
import type { ColumnValues } from './find-values.ts';
import { isCiphertext } from './schemes.ts';
import { findDecryptingSecret, secretValues } from './try-secrets.ts';

/** A pod's variable often has a more telling name than the entry of the Secret that fills it. */
function listAliases({ values }: Reading): { secret: string; alias: string }[] {
  const secrets = Object.entries(values.secrets).filter(([, { value }]) => value !== '');
  const variables = Object.values(values.workloads).flatMap(({ environment }) => Object.entries(environment));
  const filled = variables.flatMap(([alias, content]) =>
    secrets.filter(([, { value }]) => value === content).map(([secret]) => ({ secret, alias })),
  );
  return [...secrets.map(([secret]) => ({ secret, alias: secret })), ...filled];
}

/** Returns what the application files say about the master key, and the secrets that they name. */
function findDescribed(reading: Reading) {
  const aliases = listAliases(reading);
  const descriptions = applicationsOf(reading.deployment, reading).flatMap(({ master_key: key }) => key ?? []);
  const candidates = descriptions
    .flatMap(({ secrets }) => secrets)
    .flatMap((name) => aliases.filter(({ alias }) => `/${alias.toLowerCase()}`.endsWith(`/${name.toLowerCase()}`)))
    .map(({ secret }) => secret);
  return { descriptions, candidates };
}

/** Returns where the key is, if no setting has it and the application is known to keep it among its data. */
export function describeKeyInData(reading: Reading): string | undefined {
  const { descriptions, candidates } = findDescribed(reading);
  return candidates.length > 0 ? undefined : descriptions.find(({ in_data }) => in_data !== undefined)?.in_data;
}

/**
 * Returns null if no secret decrypts a value, and no application file says anything.
 * @param columns Values from the system's backups.
 * @param pattern Matches the name that a template expects.
 */
export function proposeMasterKey(
  reading: Reading,
  columns: readonly ColumnValues[] = [],
  pattern?: string,
): MasterKey | null {
  const { descriptions, candidates: described } = findDescribed(reading);
  const expected =
    pattern === undefined ? [] : listAliases(reading).filter(({ alias }) => new RegExp(pattern, 'iu').test(alias));
  const candidates = [...expected.map(({ secret }) => secret), ...described];
  const secret = findDecryptingSecret(secretValues(reading.values.secrets), columns, candidates) ?? candidates[0];
  const answer = descriptions.find((one) => one.answer !== undefined)?.answer;
  if (secret !== undefined) return answer !== undefined && described.includes(secret) ? { secret, answer } : { secret };

  const inData = describeKeyInData(reading);
  if (inData !== undefined) return { none: inData };
  const reason = descriptions.find(({ none }) => none !== undefined)?.none;
  return reason === undefined || columns.some(isCiphertext) ? null : { none: reason };
}
