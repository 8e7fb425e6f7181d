/**
 * Records which secrets a run has restored after an attack. The journal keeps their names, because the snapshot that
 * they came from may be removed long before the report is read.
 */
import { z } from 'zod';
import { SecretKind, type SecretRotation, SecretToRotate } from '../../../contract/secret-rotation.ts';
import { toCanonicalJson } from '../../base/files/canonical-json.ts';
import { readBlobText } from '../journal/blob-text.ts';
import type { Journal, JournalReader, NewEvent } from '../journal/journal.ts';

const SECRETS_LISTED = 'finding.secrets-listed';
const Listed = z.object({ incident: z.string(), list: z.object({ sha256: z.string(), size: z.int() }) });

/** Systems that share a secret give it the same `key`. */
const RestoredSecret = SecretToRotate.omit({ systems: true }).extend({
  key: z.string(),
  /** Equal for equal values within an incident. It is an HMAC under the snapshot key, so it does not help to guess one. */
  value_id: z.string().optional(),
  /** It only names a variable, so there is nothing to rotate. */
  is_reference: z.literal(true).optional(),
});
export type RestoredSecret = z.infer<typeof RestoredSecret>;

const SecretList = z.object({
  system: z.string(),
  is_complete: z.boolean(),
  /** Those that no earlier list of this system has, or has without their value's id. */
  secrets: z.array(RestoredSecret),
  /** The action items that were raised with it, as RUNBOOK/ID. */
  items: z.array(z.string()),
});
export type SecretList = z.infer<typeof SecretList>;

export function toListingEvent({ blobs }: Journal, incident: string, run: string, list: SecretList): NewEvent {
  const { sha256, size } = blobs.put(Buffer.from(toCanonicalJson(list)));
  return { type: SECRETS_LISTED, run, actor: 'engine', data: { incident, list: { sha256, size } } };
}

/** Returns the lists of an incident, oldest first. Verifying the audit log reports a list that is missing. */
export function readSecretLists(journal: Pick<JournalReader, 'events' | 'blobs'>, incident: string): SecretList[] {
  return [...journal.events({ types: [SECRETS_LISTED] })]
    .map(({ data }) => Listed.parse(data))
    .filter((listed) => listed.incident === incident)
    .flatMap(({ list }) => readBlobText(journal.blobs, list.sha256) ?? [])
    .map((text) => SecretList.parse(JSON.parse(text)));
}

const rank = ({ kind }: Pick<SecretToRotate, 'kind'>): number => SecretKind.options.indexOf(kind);

/** Any other kind says more about a value than `secret` does, and a file is where it has to be changed. */
function precedence(one: RestoredSecret): number {
  return one.kind === 'secret' ? SecretKind.options.length + Number(!one.where.startsWith('/')) : rank(one);
}

/** Returns one row for each value. Its `where` has all locations, each with the other names that the value has there. */
export function mergeByValue(lists: readonly Pick<SecretList, 'system' | 'secrets'>[]): SecretToRotate[] {
  const byKey = new Map<string, RestoredSecret & SecretToRotate>();
  for (const { system, secrets } of lists)
    for (const one of secrets) {
      const known = byKey.get(one.key);
      byKey.set(one.key, { ...known, ...one, systems: [...(known?.systems ?? []), system] });
    }
  const all = [...byKey.values()].filter((one) => one.is_reference !== true);
  const rows = [...Map.groupBy(all, (one) => one.value_id ?? one.key).values()].flatMap((same) => {
    const [first] = same.sort((a, b) => precedence(a) - precedence(b));
    if (first === undefined) return [];
    const locations = [...Map.groupBy(same, ({ where }) => where)].map(([where, there]) => {
      const names = [...new Set(there.map(({ name }) => name))].join(', ');
      return names === first.name ? where : `${where} (${names})`;
    });
    const systems = [...new Set(same.flatMap((one) => one.systems))];
    return { kind: first.kind, name: first.name, where: locations.join('; '), systems };
  });
  return rows.sort((a, b) => rank(a) - rank(b));
}

/**
 * Returns an empty list unless the incident is an attack.
 * @param systems Defaults to all. A row also names the other systems that share its value.
 */
export function listStolenSecrets(
  { journal }: { journal: Pick<JournalReader, 'events' | 'blobs'> },
  incident: string,
  systems?: readonly string[],
): SecretRotation {
  const lists = readSecretLists(journal, incident);
  const isWanted = (system: string): boolean => systems?.includes(system) ?? true;
  const listed = [...new Set(lists.map(({ system }) => system))].filter(isWanted);
  return {
    secrets: mergeByValue(lists).filter((row) => row.systems.some(isWanted)),
    incomplete: listed.filter((system) => !lists.some((list) => list.system === system && list.is_complete)),
  };
}
