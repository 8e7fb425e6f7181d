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
const RestoredSecret = SecretToRotate.omit({ systems: true }).extend({ key: z.string() });
export type RestoredSecret = z.infer<typeof RestoredSecret>;

const SecretList = z.object({
  system: z.string(),
  is_complete: z.boolean(),
  /** Those that no earlier list of this system has. */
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

export function toRotation(lists: readonly SecretList[]): SecretRotation {
  const merged = new Map<string, SecretToRotate>();
  for (const { system, secrets } of lists)
    for (const { key, ...secret } of secrets) {
      const { systems, ...first } = merged.get(key) ?? { ...secret, systems: [] };
      merged.set(key, { ...first, systems: [...systems, system] });
    }
  const rank = ({ kind }: SecretToRotate): number => SecretKind.options.indexOf(kind);
  const systems = [...new Set(lists.map(({ system }) => system))];
  return {
    secrets: [...merged.values()].sort((a, b) => rank(a) - rank(b)),
    incomplete: systems.filter((system) => !lists.some((list) => list.system === system && list.is_complete)),
  };
}
