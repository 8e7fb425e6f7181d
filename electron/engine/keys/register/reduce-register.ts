/** A pure reducer from journal events to the state of the register. */
import { isWholeKeyFormat } from '../../../contract/recovery-keys.ts';
import { idsOfSeal } from '../../../contract/vault.ts';
import type { z } from 'zod';
import type { JournalEvent } from '../../audit-log/journal/journal.ts';
import {
  KEY_EVENTS,
  RUN_FINISHED,
  type CopiedFact,
  type KeyEnrolledEvent,
  type KeyEventType,
  type RegisteredBackupSet,
  type KeyComparedEvent,
  type SealSeenEvent,
  type KeyVerifiedEvent,
} from './events.ts';
import {
  type RegisteredShare,
  type ShareGeneration,
  type SamplePosition,
  type SampleAttempt,
  type KeyVersion,
  type RegisteredKey,
  type KeyRegisterState,
  findVersion,
  findGeneration,
  isSameName,
  isUnchecked,
  currentGeneration,
} from './register-state.ts';

export function emptyRegisterState(): KeyRegisterState {
  return {
    keys: new Map(),
    organisations: new Map(),
    verifications: [],
    away: new Map(),
    revoked: new Map(),
    openCeremonies: new Map(),
    combines: new Map(),
    openedInRuns: new Map(),
    obtained: [],
  };
}

/** @param registerState updated in place, so later calls only have to process new events */
export function reduceRegisterEvents(
  events: Iterable<JournalEvent>,
  registerState = emptyRegisterState(),
): KeyRegisterState {
  for (const event of events) {
    if (isKeyEvent(event.type)) take(registerState, event.type, event);
    else if (event.type === RUN_FINISHED) takeFinishedRun(registerState, event);
  }
  return registerState;
}

function isKeyEvent(type: string): type is KeyEventType {
  return Object.hasOwn(KEY_EVENTS, type);
}

/** A successful rehearsal or recovery counts as L5 for the sets whose backups the key decrypted during the run. */
function takeFinishedRun(register: KeyRegisterState, { run, wall, data }: JournalEvent): void {
  if (run === null || data['state'] !== 'succeeded') return;
  for (const { key, version, set } of register.openedInRuns.get(run) ?? [])
    findVersion(register, key, version)?.rehearsed.set(set, { at: wall, run });
  register.openedInRuns.delete(run);
}

type EventReducers = {
  [T in KeyEventType]: (register: KeyRegisterState, data: z.infer<(typeof KEY_EVENTS)[T]>, event: JournalEvent) => void;
};

function take<T extends KeyEventType>(
  register: KeyRegisterState,
  type: T,
  event: JournalEvent,
  data: unknown = event.data,
): void {
  const schemas: { [K in KeyEventType]: { parse(data: unknown): z.infer<(typeof KEY_EVENTS)[K]> } } = KEY_EVENTS;
  const taker: EventReducers[T] = TAKERS[type];
  taker(register, schemas[type].parse(data), event);
}

const TAKERS: EventReducers = {
  'escrow.printing': ({ organisations }, { key, organisation }) => void organisations.set(key, organisation),
  'escrow.enrolled': takeEnrolled,
  'escrow.shares': (registerState, { key, version, generation, shares }) => {
    const found = findGeneration(registerState, key, version, generation);
    for (const { slot, commitment, file } of shares) {
      const before = found?.shares.get(commitment.x);
      found?.shares.set(commitment.x, {
        ...(before ?? unseenShare(commitment.x)),
        slot,
        ...(file === undefined ? {} : { file }),
        commitment,
        last: found.enrolled.sheets === undefined ? { at: found.enrolledAt, level: 'L1', result: 'match' } : null,
      });
    }
  },
  'escrow.custody': takeCustody,
  'escrow.copied': takeCopied,
  'escrow.away': (registerState, { custodian, away, until, by }, { wall }) => {
    if (away) registerState.away.set(custodian, { by, at: wall, until });
    else registerState.away.delete(custodian);
  },
  'escrow.custodian-revoked': (registerState, { custodian, reason, by }, { wall }) => {
    registerState.revoked.set(custodian, { at: wall, reason, by });
    for (const version of heldBy(registerState, custodian)) {
      version.changed = { at: wall, why: `${custodian} left` };
      for (const share of currentGeneration(version).shares.values())
        if (isSameName(share.custody?.custodian, custodian)) share.knownTo = custodian;
    }
  },
  'escrow.custodian-reinstated': ({ revoked, keys }, { custodian }) => {
    for (const name of revoked.keys()) if (isSameName(name, custodian)) revoked.delete(name);
    const splits = [...keys.values()].flatMap(({ versions }) => versions.flatMap(({ generations }) => generations));
    for (const share of splits.flatMap(({ shares }) => [...shares.values()]))
      if (isSameName(share.knownTo, custodian)) delete share.knownTo;
  },
  'escrow.lost': (registerState, { key, version, generation, x }, { wall }) => {
    const found = findGeneration(registerState, key, version, generation);
    const share = found?.shares.get(x);
    if (share !== undefined) share.lostAt = wall;
    const owner = findVersion(registerState, key, version);
    if (owner !== null && found?.supersededAt === null) owner.changed = { at: wall, why: `share ${x} was lost` };
  },
  'escrow.destroyed': (registerState, { key, version, generation, shares, how, by, witness }, { wall }) => {
    const found = findGeneration(registerState, key, version, generation);
    for (const x of shares) {
      const share = found?.shares.get(x) ?? unseenShare(x);
      found?.shares.set(x, { ...share, destroyed: { at: wall, by, witness, how } });
    }
  },
  'escrow.retired': (registerState, { key, version, reason, by }, { wall }) => {
    const found = findVersion(registerState, key, version);
    if (found !== null) found.retired = { at: wall, reason, by };
  },
  'escrow.set': (registerState, { key, set }) => {
    const found = registerState.keys.get(key);
    if (set.samples?.endsWith(KEY_SAMPLE) === true) return markKitKey(registerState, { key });
    const before = found?.sets.get(set.id);
    // Results for one location say nothing about another.
    if (before !== undefined && locationOf(before) !== locationOf(set)) forgetResults(found, set.id);
    found?.sets.set(set.id, set);
  },
  'escrow.set-removed': (registerState, { key, set }) => {
    const found = registerState.keys.get(key);
    found?.sets.delete(set);
    forgetResults(found, set);
  },
  'escrow.place': (registerState, { key, folder }) => {
    const found = registerState.keys.get(key);
    if (found !== undefined) found.sharesAt = folder;
  },
  'escrow.fingerprint': (registerState, { key, set, fingerprint }, { wall }) =>
    void registerState.keys.get(key)?.fingerprints.set(set, { fingerprint, at: wall }),
  'escrow.verified': takeVerified,
  'escrow.verified-shares': takeVerifiedShares,
  'escrow.samples': takeSamples,
  'escrow.key-used': (registerState, use, { wall }) => {
    const used = findVersion(registerState, use.key, use.version)?.used;
    const before = used?.get(use.backup);
    if (before?.at === use.at || (use.made_at ?? '') >= (before?.made_at ?? ''))
      used?.set(use.backup, { ...use, usedAt: wall });
    if (!use.opens) return;
    // Decrypting an older backup does not show that the key is in use again.
    for (const { otherKeyUses } of registerState.keys.get(use.key)?.versions ?? [])
      if (use.at >= (otherKeyUses.get(use.backup)?.at ?? '')) otherKeyUses.delete(use.backup);
  },
  'escrow.other-key-used': (registerState, use, { wall }) => {
    for (const { otherKeyUses } of [...registerState.keys.values()].flatMap(({ versions }) => versions))
      if (!otherKeyUses.has(use.backup)) otherKeyUses.set(use.backup, { ...use, usedAt: wall });
  },
  'escrow.kit-key': markKitKey,
  'escrow.seal-opened': (registerState, { key, version, seal }) =>
    void findVersion(registerState, key, version)?.openedSeals.add(seal),
  'escrow.seal-seen': takeSeenSeal,
  'escrow.source': (registerState, { key, run }) => {
    const found = registerState.keys.get(key);
    if (found !== undefined) Object.assign(found, { source: run, compared: null });
  },
  'escrow.compared': takeCompared,
  'escrow.signed': (registerState, { id, person, role, note }, { wall }) =>
    void registerState.verifications.find((one) => one.id === id)?.signatures.push({ person, role, note, at: wall }),
  'escrow.ceremony': (registerState, { id, key }, { wall }) =>
    void registerState.openCeremonies.set(id, { key, at: wall }),
  'escrow.ceremony-step': () => undefined,
  'escrow.ceremony-ended': (registerState, { id }) => void registerState.openCeremonies.delete(id),
  'escrow.combining': (registerState, data, { wall }) =>
    void registerState.combines.set(data.id, { ...data, at: wall, ended: null }),
  'escrow.combined': (registerState, data) => {
    const begun = registerState.combines.get(data.id);
    if (begun !== undefined) begun.ended = data;
  },
  'escrow.obtained': (registerState, data, { wall, run }) => {
    registerState.obtained.push({ ...data, at: wall, run });
    const version = findVersion(registerState, data.key, data.version);
    if (version !== null && run !== null) version.drilledAt = wall;
  },
};

/** Earlier releases registered this file as the backup of the kit's key. */
const KEY_SAMPLE = 'key-sample.tar.age';

function markKitKey(register: KeyRegisterState, { key }: { key: string }): void {
  const found = register.keys.get(key);
  if (found !== undefined) found.opensKit = true;
}

/** A ceremony of an earlier release has only recorded the seal's first id. */
function takeSeenSeal(registerState: KeyRegisterState, seen: z.infer<typeof SealSeenEvent>): void {
  const found = registerState.keys.get(seen.key);
  found?.seals.set(seen.set, seen);
  for (const { openedSeals } of found?.versions ?? [])
    if (openedSeals.has(seen.seal.id)) for (const id of idsOfSeal(seen.seal)) openedSeals.add(id);
}

function takeCompared(
  register: KeyRegisterState,
  compared: z.infer<typeof KeyComparedEvent>,
  { wall }: JournalEvent,
): void {
  const key = register.keys.get(compared.key);
  if (key === undefined || (compared.result === 'not-checked' && key.compared?.result === 'different')) return;
  key.compared = { ...compared, at: wall };
  if (compared.result === 'same') key.matchedAt = wall;
}

const locationOf = ({ samples, newest }: RegisteredBackupSet): string | null => newest ?? samples;

function forgetResults(key: RegisteredKey | undefined, set: string): void {
  key?.fingerprints.delete(set);
  key?.seals.delete(set);
  for (const { tried, latestTried, rehearsed } of key?.versions ?? [])
    for (const results of [tried, latestTried, rehearsed]) results.delete(set);
}

function takeEnrolled(
  register: KeyRegisterState,
  enrolled: z.infer<typeof KeyEnrolledEvent>,
  { wall }: JournalEvent,
): void {
  const key: RegisteredKey = register.keys.get(enrolled.key) ?? {
    key: enrolled.key,
    title: enrolled.title,
    witnesses: enrolled.witnesses,
    versions: [],
    sets: new Map(),
    opensKit: false,
    seals: new Map(),
    source: null,
    compared: null,
    matchedAt: null,
    sharesAt: null,
    fingerprints: new Map(),
  };
  register.keys.set(enrolled.key, key);
  key.title = enrolled.title;
  key.witnesses = enrolled.witnesses;
  const generation: ShareGeneration = {
    generation: enrolled.generation,
    enrolledAt: wall,
    supersededAt: null,
    enrolled,
    shares: new Map(),
    shownToBe: enrolled.sheets === undefined ? null : 'right', // Shares generated by Blackstart cannot contain typos.
  };
  if (isWholeKeyFormat(enrolled.scheme) && enrolled.commitment !== null)
    generation.shares.set(1, {
      ...unseenShare(1),
      slot: 'the whole key',
      last: enrolled.sheets === undefined ? { at: wall, level: 'L3', result: 'match' } : null,
    });
  const known = key.versions.find(({ version }) => version === enrolled.version);
  if (known === undefined) {
    // That comparison was with the earlier versions.
    key.compared = null;
    key.versions.push({
      version: enrolled.version,
      since: wall,
      retired: null,
      generations: [generation],
      tried: new Map(),
      used: new Map(),
      otherKeyUses: new Map(),
      latestTried: new Map(),
      quorumAt: wall,
      quorumFailedAt: null,
      openedAt: null,
      changed: enrolled.why === 'rotation' ? { at: wall, why: 'the key was rotated' } : null,
      openedSeals: new Set(),
      drilledAt: null,
      rehearsed: new Map(),
    });
    return;
  }
  if (enrolled.why === 'correction') return takeCorrection(known, generation);
  if (!isUnchecked(known)) generation.shownToBe = 'right';
  for (const older of known.generations) older.supersededAt ??= wall;
  known.generations.push(generation);
  known.quorumAt = wall; // The new shares reconstructed the committed key at enrollment.
  known.changed = { at: wall, why: 'the key was re-split' };
}

/**
 * Handles a re-enrollment of the same shares. Custody is kept, and results based on the wrong commitments are
 * discarded.
 */
function takeCorrection(version: KeyVersion, generation: ShareGeneration): void {
  for (const { x, custody, seen } of version.generations.pop()?.shares.values() ?? [])
    if (custody !== null) generation.shares.set(x, { ...(generation.shares.get(x) ?? unseenShare(x)), custody, seen });
  version.generations.push(generation);
  version.quorumAt = generation.enrolledAt;
  version.quorumFailedAt = null;
  if (version.openedAt === null) for (const results of [version.tried, version.latestTried]) results.clear();
}

/** An enrollment counts as a verification only on the laptop that saw the shares. */
function takeCopied(register: KeyRegisterState, fact: CopiedFact, event: JournalEvent): void {
  const { data } = fact;
  const version = (): KeyVersion | null => ('version' in data ? findVersion(register, data.key, data.version) : null);
  const quorumAt = version()?.quorumAt ?? null;
  take(register, fact.type, { ...event, wall: fact.at ?? event.wall }, data);
  const owner = version();
  const found = owner?.generations.find(({ generation }) => 'generation' in data && generation === data.generation);
  if (owner === null || found === undefined) return;
  if (fact.type === 'escrow.enrolled') {
    owner.quorumAt = quorumAt;
    found.shownToBe = fact.shown_to_be;
    found.copiedAt = event.wall;
  }
  for (const share of found.shares.values()) {
    const isNew = fact.type === 'escrow.shares' && fact.data.shares.some(({ commitment }) => commitment.x === share.x);
    if (isNew || fact.type === 'escrow.enrolled') share.last = null;
    if (fact.type === 'escrow.custody' && fact.data.x === share.x && fact.known_to !== null)
      share.knownTo = fact.known_to;
  }
}

/** The first assignment of a share does not count as a change of custodian. */
function takeCustody(
  register: KeyRegisterState,
  { key, version, generation, x, custody }: z.infer<(typeof KEY_EVENTS)['escrow.custody']>,
  { wall }: JournalEvent,
): void {
  const found = findGeneration(register, key, version, generation);
  if (found === null) return;
  const share = found.shares.get(x) ?? unseenShare(x);
  const owner = findVersion(register, key, version);
  if (share.custody !== null && share.custody.custodian !== custody.custodian && owner !== null)
    owner.changed = {
      at: wall,
      why: `share ${x} was transferred from ${share.custody.custodian} to ${custody.custodian}`,
    };
  found.shares.set(x, { ...share, custody });
}

function takeVerified(
  register: KeyRegisterState,
  verified: z.infer<typeof KeyVerifiedEvent>,
  { wall }: JournalEvent,
): void {
  register.verifications.push({ ...verified, at: wall, signatures: [] });
  const version = findVersion(register, verified.key, verified.version);
  if (version === null) return;
  if (verified.quorum === true) version.quorumAt = wall;
  if (verified.quorum === false) version.quorumFailedAt = wall;
  const current = currentGeneration(version);
  if (verified.register_wrong === true) current.shownToBe = 'wrong';
  // Earlier releases did not record `unchecked`, so quorums that they verified stay verified.
  if (verified.quorum === true && verified.unchecked !== true && verified.generation === current.generation)
    current.shownToBe = 'right';
  const [share] = current.shares.values();
  // Verifying an unsplit key also counts as checking its single item, even if the verification has no row for it.
  if (share !== undefined && isWholeKeyFormat(current.enrolled.scheme) && verified.quorum !== null) {
    share.last = { at: wall, level: 'L3', result: verified.quorum ? 'match' : 'no-match' };
    if (verified.quorum) takeReading(register, current, share, verified, wall);
  }
}

/** The sheets of the kit's key are printed before there is a kit, so their fingerprint has to do. */
function takeReading(
  register: KeyRegisterState,
  generation: ShareGeneration,
  share: RegisteredShare,
  { key, level, quorum }: z.infer<typeof KeyVerifiedEvent>,
  wall: string,
): void {
  share.wasRead = true;
  share.lostAt = undefined;
  const isEnough = level === 'L4' || register.keys.get(key)?.opensKit === true;
  if (isEnough && quorum === true) generation.provenAt = wall;
}

function takeVerifiedShares(
  register: KeyRegisterState,
  { id, shares }: z.infer<(typeof KEY_EVENTS)['escrow.verified-shares']>,
  { wall }: JournalEvent,
): void {
  const verification = register.verifications.find((one) => one.id === id);
  if (verification === undefined) return;
  for (const { x, generation, result, level, seal, bag, new_bag, new_seal } of shares) {
    const found = findGeneration(register, verification.key, verification.version, generation);
    const share = found?.shares.get(x);
    // A share without a commitment can only match by being consistent with the committed shares, which confirms them.
    if (found !== null && result === 'match' && (share?.commitment ?? null) === null) found.shownToBe = 'right';
    if (share === undefined || verification.register_wrong === true) continue;
    if (result !== 'not-entered') share.last = { at: wall, level: level ?? 'L0', result };
    if (seal !== 'not-looked') share.seen = { at: wall, seal, bag: share.custody === null ? (new_bag ?? bag) : bag }; // Without a custodian, this is the only field that tracks the current bag.
    if (result === 'superseded') share.lostAt = undefined;
    if (result === 'match' && found !== null) takeReading(register, found, share, verification, wall);
    if (share.custody !== null && new_bag !== null)
      share.custody = { ...share.custody, bag: new_bag, seal: new_seal ?? share.custody.seal };
  }
}

function takeSamples(
  register: KeyRegisterState,
  { id, key, version, samples }: z.infer<(typeof KEY_EVENTS)['escrow.samples']>,
  { wall, run }: JournalEvent,
): void {
  const found = findVersion(register, key, version);
  const verification = register.verifications.findLast((one) => one.id === id);
  // Results obtained with a key other than the enrolled one do not apply to this version.
  if (found === null || verification?.quorum === false) return;
  const backups = samples.filter(({ name }) => name !== KEY_SAMPLE);
  if (backups.length === 0 && verification?.level === 'L4') {
    verification.level = 'L3';
    found.sampledAt = wall;
  }
  for (const { set, which, verdict, seal } of backups) {
    if (seal !== undefined && verdict === 'opens') for (const id of idsOfSeal(seal)) found.openedSeals.add(id);
    if (seal !== undefined && set !== null && which === 'newest') noteSeal(register, { key, set, seal });
  }
  for (const sample of backups) takeAttempt(found, sample, id, wall);
  const opened = backups
    .filter(({ verdict }) => verdict === 'opens')
    .map(({ set }) => ({ key, version, set: set ?? '' }));
  if (run !== null && opened.length > 0)
    register.openedInRuns.set(run, [...(register.openedInRuns.get(run) ?? []), ...opened]);
}

type Sample = z.infer<(typeof KEY_EVENTS)['escrow.samples']>['samples'][number];

function takeAttempt(found: KeyVersion, sample: Sample, id: string, wall: string): void {
  const { set, which, name, verdict, strength, sample_sha256, seal: _, is_indirect, is_detour, ...copy } = sample;
  const ofSet = found.tried.get(set ?? '') ?? new Map<SamplePosition, SampleAttempt>();
  found.tried.set(set ?? '', ofSet);
  const opens = verdict === 'cannot-tell' ? null : verdict === 'opens';
  const attempt = { ...copy, id, at: wall, which, name, opens, strength, sampleSha256: sample_sha256 };
  // An older copy in the kit says nothing about a backup that has rejected the key.
  if (is_detour === true && ofSet.get(which)?.opens === false) return;
  if (replacesAttempt(attempt, ofSet.get(which))) ofSet.set(which, attempt);
  if (set !== null && which === 'newest' && opens !== null && is_indirect !== true)
    found.latestTried.set(set, [...(found.latestTried.get(set) ?? []), { name, opens, at: wall }]);
  if (verdict === 'opens') found.openedAt = wall;
}

/** What the nightly run has found out about the same seal stays. */
function noteSeal(register: KeyRegisterState, seen: Omit<z.infer<typeof SealSeenEvent>, 'since' | 'older'>): void {
  const seals = register.keys.get(seen.key)?.seals;
  if (seals?.get(seen.set)?.seal.id !== seen.seal.id) seals?.set(seen.set, { ...seen, since: null, older: null });
}

/**
 * An inconclusive attempt does not clear a failure. Among several backups in a set, the worst result wins, then the
 * oldest backup.
 */
function replacesAttempt(attempt: SampleAttempt, before: SampleAttempt | undefined): boolean {
  if (before === undefined) return true;
  if (before.id !== attempt.id) return attempt.opens !== null || before.opens !== false;
  if (before.opens === attempt.opens) return (attempt.made_at ?? '') <= (before.made_at ?? '');
  return before.opens === true || attempt.opens === false;
}

function unseenShare(x: number): RegisteredShare {
  return { x, slot: `share ${x}`, commitment: null, custody: null, last: null, seen: null, destroyed: null };
}

function heldBy(register: KeyRegisterState, custodian: string): KeyVersion[] {
  return [...register.keys.values()]
    .flatMap(({ versions }) => versions)
    .filter((version) =>
      [...currentGeneration(version).shares.values()].some(({ custody }) => custody?.custodian === custodian),
    );
}
