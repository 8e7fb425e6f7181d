/**
 * Copies keys, fingerprints, custodians and backups to another laptop's register. Verifications are not copied,
 * because that laptop did not witness them.
 */
import { hash } from 'node:crypto';
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import type { JournalEvent, JournalReader, NewEvent } from '../../audit-log/journal/journal.ts';
import { CopiedFact, type RegisteredBackupSet } from './events.ts';
import {
  type KeyRegisterState,
  type KeyVersion,
  type RegisteredKey,
  type ShareGeneration,
  currentGeneration,
  findGeneration,
  isUnchecked,
} from './register-state.ts';
import { reduceRegisterEvents } from './reduce-register.ts';
import { readRegister, toKeyEvent } from './register.ts';

/** `public_keys` has the OpenPGP public keys that enrollments refer to. */
const RegisterCopy = z.object({ facts: z.array(CopiedFact), public_keys: z.array(z.base64()) });
type RegisterCopy = z.infer<typeof RegisterCopy>;

const by = 'recovery kit';

/** @param isPortable Returns false for a backup that only exists on this laptop. */
export function formatRegisterCopy(
  journal: Pick<JournalReader, 'events' | 'blobs'>,
  isPortable: (set: RegisteredBackupSet) => boolean,
): string {
  const facts = listFacts(readRegister(journal)).filter(
    (fact) => fact.type !== 'escrow.set' || isPortable(fact.data.set),
  );
  const public_keys = publicKeysOf(facts).map((sha256) => Buffer.from(journal.blobs.read(sha256)).toString('base64'));
  return `${JSON.stringify({ facts, public_keys } satisfies RegisterCopy, null, 1)}\n`;
}

/** @throws EngineError `refused` */
export function parseRegisterCopy(text: string): RegisterCopy {
  const copy = RegisterCopy.safeParse(parseJson(text)).data;
  const digests = copy?.public_keys.map((key) => hash('sha256', Buffer.from(key, 'base64'))) ?? [];
  if (copy !== undefined && publicKeysOf(copy.facts).every((sha256) => digests.includes(sha256))) return copy;
  throw new EngineError('refused', 'The key register in the kit is missing or corrupt.', {
    hint: 'Pack the kit again.',
  });
}

const publicKeysOf = (facts: readonly CopiedFact[]): string[] =>
  facts.flatMap((fact) => (fact.type === 'escrow.enrolled' ? (fact.data.public_key?.sha256 ?? []) : []));

function listFacts(register: KeyRegisterState): CopiedFact[] {
  const ofKeys = [...register.keys.values()].flatMap(factsOfKey);
  const custodians = new Set(ofKeys.flatMap(({ data }) => ('custody' in data ? data.custody.custodian : [])));
  return [
    ...ofKeys,
    ...[...custodians].map((custodian): CopiedFact => {
      const away = register.away.get(custodian);
      const data = { custodian, away: away !== undefined, until: away?.until ?? null, by: away?.by ?? by };
      return { type: 'escrow.away', at: away?.at ?? null, data };
    }),
    ...[...register.revoked].map(([custodian, { at, ...why }]): CopiedFact => ({
      type: 'escrow.custodian-revoked',
      at,
      data: { custodian, ...why },
    })),
  ];
}

function factsOfKey({ key, versions, sets, seals }: RegisteredKey): CopiedFact[] {
  return [
    ...versions.flatMap((version): CopiedFact[] => {
      const facts = version.generations.flatMap((generation) => factsOfGeneration(version, generation));
      for (const seal of version.openedSeals)
        facts.push({ type: 'escrow.seal-opened', at: null, data: { key, version: version.version, seal } });
      if (version.retired === null) return facts;
      const { at, ...why } = version.retired;
      return [...facts, { type: 'escrow.retired', at, data: { key, version: version.version, ...why } }];
    }),
    ...[...sets.values()].map((set): CopiedFact => ({ type: 'escrow.set', at: null, data: { key, set, by } })),
    ...[...seals.values()].map((data): CopiedFact => ({ type: 'escrow.seal-seen', at: null, data })),
  ];
}

function factsOfGeneration(of: KeyVersion, current: ShareGeneration): CopiedFact[] {
  const { enrolled, enrolledAt, shares, shownToBe } = current;
  const { key, version, generation } = enrolled;
  const place = { key, version, generation };
  // A correction would replace the previous generation.
  const why = enrolled.why !== 'correction' ? enrolled.why : generation === 1 ? 'first' : 'resharing';
  const isConfirmed = current === currentGeneration(of) && shownToBe === null && !isUnchecked(of);
  const facts: CopiedFact[] = [
    {
      type: 'escrow.enrolled',
      at: enrolledAt,
      data: { ...enrolled, why },
      shown_to_be: isConfirmed ? 'right' : shownToBe,
    },
  ];
  for (const { x, slot, commitment, custody, knownTo, lostAt, destroyed } of shares.values()) {
    if (commitment !== null)
      facts.push({ type: 'escrow.shares', at: null, data: { ...place, shares: [{ slot, commitment }] } });
    if (custody !== null)
      facts.push({ type: 'escrow.custody', at: null, data: { ...place, x, custody, by }, known_to: knownTo ?? null });
    if (lostAt !== undefined) facts.push({ type: 'escrow.lost', at: lostAt, data: { ...place, x, reason: '', by } });
    if (destroyed !== null) {
      const { at, ...how } = destroyed;
      facts.push({ type: 'escrow.destroyed', at, data: { ...place, shares: [x], ...how } });
    }
  }
  return facts;
}

/**
 * Returns the events that bring this laptop's register up to date. A change made on this laptop stays until the other
 * laptop changes the same thing.
 * @param history The escrow events of this laptop.
 * @returns `ids` maps the id of each copied key to its id here.
 */
export function planRegisterCopy(
  history: readonly JournalEvent[],
  { facts }: RegisterCopy,
): { events: NewEvent[]; ids: Map<string, string> } {
  const register = reduceRegisterEvents(history);
  const ids = new Map<string, string>();
  for (const { data } of facts)
    if ('key' in data && !ids.has(data.key)) ids.set(data.key, chooseId(register, data.key, facts));
  const own = new Set(listFacts(register).map(toText));
  const copied = new Map(
    history
      .filter(({ type }) => type === 'escrow.copied')
      .map(({ data }) => CopiedFact.parse(data))
      .map((fact) => [subjectOf(fact), toText(fact)]),
  );
  const isNew = (fact: CopiedFact): boolean =>
    fact.type === 'escrow.enrolled'
      ? findGeneration(register, fact.data.key, fact.data.version, fact.data.generation) === null
      : !own.has(toText(fact)) && copied.get(subjectOf(fact)) !== toText(fact) && !endsOwnAbsence(fact, copied);
  const events = facts
    .map(({ data, ...fact }) =>
      CopiedFact.parse({ ...fact, data: 'key' in data ? { ...data, key: ids.get(data.key) } : data }),
    )
    .filter(isNew)
    .map((fact) => toKeyEvent('escrow.copied', fact));
  return { events, ids };
}

/** A custodian's return only matters if their absence was copied too. */
const endsOwnAbsence = (fact: CopiedFact, copied: ReadonlyMap<string, string>): boolean =>
  fact.type === 'escrow.away' && !fact.data.away && !copied.has(subjectOf(fact));

/** Parsing puts the fields in a fixed order. */
const toText = (fact: CopiedFact): string => JSON.stringify(CopiedFact.parse(fact));

function subjectOf({ type, data }: CopiedFact): string {
  return JSON.stringify([
    type,
    'key' in data ? data.key : data.custodian,
    'version' in data ? data.version : null,
    'generation' in data ? data.generation : null,
    'x' in data ? data.x : null,
    type === 'escrow.set' ? data.set.id : null,
    ...(type === 'escrow.seal-seen' ? [data.set] : []),
    ...(type === 'escrow.seal-opened' ? [data.seal] : []),
    'shares' in data ? data.shares : null,
  ]);
}

/** A different key with the same id, or the same key that was split again here, must not be overwritten. */
function chooseId(register: KeyRegisterState, key: string, facts: readonly CopiedFact[]): string {
  const ofKey = facts.filter(({ data }) => 'key' in data && data.key === key);
  for (let count = 0; ; count += 1) {
    const id = count === 0 ? key : `${key.slice(0, 56)}-kit${count === 1 ? '' : count}`;
    if (id !== key && facts.some(({ data }) => 'key' in data && data.key === id)) continue;
    const matches = ofKey.flatMap((fact) => compareWithOwn(register, id, fact));
    if (!register.keys.has(id) || (matches.length > 0 && matches.every(Boolean))) return id;
  }
}

/** Returns whether each fingerprint in the fact equals the one that this laptop has, if it has one. */
function compareWithOwn(register: KeyRegisterState, id: string, fact: CopiedFact): boolean[] {
  if (fact.type !== 'escrow.enrolled' && fact.type !== 'escrow.shares') return [];
  const own = findGeneration(register, id, fact.data.version, fact.data.generation);
  if (own === null) return [];
  if (fact.type === 'escrow.enrolled')
    return [own.enrolledAt === fact.at && own.enrolled.commitment?.digest === fact.data.commitment?.digest];
  return fact.data.shares.flatMap(({ commitment: { x, digest } }) => {
    const known = own.shares.get(x)?.commitment?.digest;
    return known === undefined ? [] : known === digest;
  });
}
