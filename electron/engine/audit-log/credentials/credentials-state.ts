/**
 * Derives from the journal which credentials are set on this laptop and in which store. The journal contains only their
 * names.
 */
import { z } from 'zod';
import {
  CredentialName,
  CredentialStore,
  CredentialStoreSetting,
  type Credential,
} from '../../../contract/credentials.ts';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import type { JournalEvent, JournalReader } from '../journal/journal.ts';

export const CREDENTIAL_CHANGE_STARTED = 'credential.changing';
export const CREDENTIAL_CHANGE_FINISHED = 'credential.changed';
export const CREDENTIAL_STORE_CHOSEN = 'credentials.placed';
export const CREDENTIAL_OWNER_SET = 'credentials.owned';

/** The intent, which is journaled before the keyring or credential file is modified. */
const CredentialChange = z.object({
  name: CredentialName,
  action: z.enum(['set', 'remove']),
  place: CredentialStore,
});
/** The result of a change. An intent without a result was interrupted. */
const CredentialChangeResult = CredentialChange.extend({
  outcome: z.enum(['done', 'nothing', 'failed']),
  why: z.string().nullable(),
});
const Placed = z.object({ setting: CredentialStoreSetting });
const Owned = z.object({ person: z.string().nullable() });

/** Returns the ID of the person whose passphrase is also that of the credential file. */
export function readOwner(journal: Pick<JournalReader, 'events'>): string | null {
  const last = [...journal.events({ types: [CREDENTIAL_OWNER_SET] })].at(-1);
  return last === undefined ? null : Owned.parse(last.data).person;
}

export interface CredentialsState {
  setting: CredentialStoreSetting | null;
  credentials: Credential[];
}

export function readCredentialsState(journal: Pick<JournalReader, 'events'>): CredentialsState {
  const known = new Map<string, Credential>();
  /** State of each credential before its change started. */
  const before = new Map<string, Credential | undefined>();
  let setting: CredentialStoreSetting | null = null;
  for (const event of journal.events({
    types: [CREDENTIAL_CHANGE_STARTED, CREDENTIAL_CHANGE_FINISHED, CREDENTIAL_STORE_CHOSEN],
  })) {
    if (event.type === CREDENTIAL_STORE_CHOSEN) setting = Placed.parse(event.data).setting;
    if (event.type === CREDENTIAL_CHANGE_STARTED) takeIntent(known, before, event);
    if (event.type === CREDENTIAL_CHANGE_FINISHED) takeResult(known, before, event);
  }
  return { setting, credentials: [...known.values()].sort((one, other) => compareCodeUnits(one.name, other.name)) };
}

type Known = Map<string, Credential>;

/** Until the result is recorded, the store may hold either the old or the new value. */
function takeIntent(known: Known, before: Map<string, Credential | undefined>, event: JournalEvent): void {
  const { name, place, action } = CredentialChange.parse(event.data);
  const key = keyOf(name, place);
  const there = known.get(key);
  before.set(key, there);
  if (there !== undefined || action === 'set')
    known.set(key, { ...(there ?? { name, place, at: event.wall, by: personOf(event) }), state: 'unknown' });
}

function takeResult(known: Known, before: ReadonlyMap<string, Credential | undefined>, event: JournalEvent): void {
  const { name, place, action, outcome } = CredentialChangeResult.parse(event.data);
  const key = keyOf(name, place);
  const there = before.get(key);
  if (outcome === 'failed' && there !== undefined) known.set(key, there);
  else if (outcome === 'failed' || action === 'remove') known.delete(key);
  else known.set(key, { name, place, at: event.wall, by: personOf(event), state: 'kept' });
}

/** A name can exist in both stores if the user switched stores in between. */
function keyOf(name: string, place: CredentialStore): string {
  return `${place === 'vault' ? 'vault' : 'keyring'} ${name}`;
}

function personOf({ actor }: JournalEvent): string | null {
  return actor.startsWith('person/') ? actor.slice('person/'.length) : null;
}
