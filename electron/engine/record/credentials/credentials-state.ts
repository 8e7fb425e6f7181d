/** Which credentials were set on this laptop, and where they are kept: from the journal, which holds names only. */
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

/** The intent: durable before the keyring or the credential file is touched. */
export const CredentialChange = z.object({
  name: CredentialName,
  action: z.enum(['set', 'remove']),
  place: CredentialStore,
});
/** Its result; one without a result was cut off. */
export const CredentialChangeResult = CredentialChange.extend({
  outcome: z.enum(['done', 'nothing', 'failed']),
  why: z.string().nullable(),
});
const Placed = z.object({ setting: CredentialStoreSetting });

export interface CredentialsState {
  setting: CredentialStoreSetting | null;
  credentials: Credential[];
}

export function readCredentialsState(journal: Pick<JournalReader, 'events'>): CredentialsState {
  const known = new Map<string, Credential>();
  /** What was there when a change began. */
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

/** Until its result nobody knows which of the two values is there. */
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

/** One name can be kept in both places, when somebody changed the place between. */
function keyOf(name: string, place: CredentialStore): string {
  return `${place === 'vault' ? 'vault' : 'keyring'} ${name}`;
}

function personOf({ actor }: JournalEvent): string | null {
  return actor.startsWith('person/') ? actor.slice('person/'.length) : null;
}
