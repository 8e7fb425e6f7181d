/**
 * Manages the people enrolled on this laptop. Each has a signing key protected by their passphrase, so approvals work
 * without any identity provider and can be verified by anyone later. All state is in the journal.
 */
import { z } from 'zod';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { EngineError } from '../../../contract/errors.ts';
import { Person } from '../../../contract/audit-log.ts';
import type { Journal, JournalEvent, JournalReader } from '../journal/journal.ts';
import { normalizePassphrase } from '../../base/files/typed-secret.ts';
import {
  generateSeed,
  openNote,
  parseVerifier,
  signerFromSeed,
  signNote,
  type Signer,
} from '../../base/signed-note/note.ts';
import { SealedKey, sealWithPassphrase, openWithPassphrase } from '../../base/secrets/seal.ts';
import { parsePersonName, personId, personIdAmong } from './person-name.ts';

/** `seal` is the Ed25519 seed, encrypted with a scrypt-derived key. */
export const Enrolled = z.object({
  id: z.string(),
  name: z.string(),
  roles: z.array(z.string()),
  vkey: z.string(),
  seal: SealedKey,
});
const Revoked = z.object({ id: z.string() });
const Endorsed = z.object({ id: z.string(), by: z.string(), note: z.string() });

const TYPES = ['person.enrolled', 'person.revoked', 'person.endorsed'] as const;
const SHORTEST_PASSPHRASE = 8;
const ROLE = /^[a-z][a-z0-9-]{0,63}$/u;

/** A person, with fields that only the engine uses. */
export interface EnrolledPerson extends Person {
  seal: SealedKey;
  /** IDs of previously registered people who endorsed this enrollment. */
  endorsedBy: string[];
}

export interface Enrolment {
  name: string;
  roles: readonly string[];
  passphrase: string;
}

/** @param people existing state to update, so repeated calls process only new events */
function reducePeople(
  events: Iterable<JournalEvent>,
  people = new Map<string, EnrolledPerson>(),
): Map<string, EnrolledPerson> {
  for (const event of events) {
    if (event.type === 'person.enrolled') {
      const { seal, ...person } = Enrolled.parse(event.data);
      people.set(person.id, { ...person, seal, enrolled_at: event.wall, revoked_at: null, endorsedBy: [] });
    }
    if (event.type === 'person.revoked') {
      const person = people.get(Revoked.parse(event.data).id);
      if (person !== undefined) person.revoked_at = event.wall;
    }
    if (event.type === 'person.endorsed') {
      const { id, by, note } = Endorsed.parse(event.data);
      const person = people.get(id);
      const endorser = people.get(by);
      if (
        person !== undefined &&
        endorser?.revoked_at === null &&
        verifyNoteText(note, endorsementText(person), endorser.vkey)
      )
        person.endorsedBy.push(by);
    }
  }
  return people;
}

export function readPeople(journal: Pick<JournalReader, 'events'>): Map<string, EnrolledPerson> {
  return reducePeople(journal.events({ types: TYPES }));
}

/** Returns the people without key material, for display in the window and the CLI. */
export function withoutKeys(people: ReadonlyMap<string, EnrolledPerson>): Person[] {
  return [...people.values()]
    .map((person) => Person.parse(person))
    .sort((a, b) => compareCodeUnits(sortKey(a), sortKey(b)));
}

/** Ignores case and accents. Loading a collator would slow down `status`. */
const sortKey = ({ name }: Person): string =>
  name
    .normalize('NFD')
    .replace(/[\u0300-\u036f]/gu, '')
    .toLowerCase();

/**
 * Returns true if the person can approve in a run whose incident started at `outageAt`. A person enrolled after that
 * time needs an endorsement from someone who was enrolled before it.
 */
export function mayApprove(people: ReadonlyMap<string, EnrolledPerson>, id: string, outageAt: string | null): boolean {
  const person = people.get(id);
  if (person === undefined || person.revoked_at !== null) return false;
  if (outageAt === null || !isEnrolledAfter(person, outageAt)) return true;
  return person.endorsedBy.some((by) => {
    const endorser = people.get(by);
    return endorser !== undefined && endorser.revoked_at === null && !isEnrolledAfter(endorser, outageAt);
  });
}

/**
 * Returns true if anyone, revoked or not, was enrolled before the incident. Otherwise no one could ever approve or
 * endorse.
 */
export function someoneEnrolledBefore(people: ReadonlyMap<string, EnrolledPerson>, outageAt: string | null): boolean {
  return outageAt === null || [...people.values()].some((person) => !isEnrolledAfter(person, outageAt));
}

function isEnrolledAfter(person: Person, outageAt: string): boolean {
  return Date.parse(person.enrolled_at) > Date.parse(outageAt);
}

/** Called with each passphrase that has been verified. */
type OnUnlocked = (id: string, passphrase: string) => Promise<void>;

export function createPeople(journal: Journal, onUnlocked?: OnUnlocked): People {
  return new People(journal, onUnlocked);
}

export class People {
  readonly #journal: Journal;
  readonly #people = new Map<string, EnrolledPerson>();
  readonly #onUnlocked: OnUnlocked | undefined;
  #seen = 0;

  constructor(journal: Journal, onUnlocked?: OnUnlocked) {
    this.#journal = journal;
    this.#onUnlocked = onUnlocked;
  }

  list(): Person[] {
    return withoutKeys(this.all());
  }

  /** Returns all people by ID, including revoked ones. */
  all(): ReadonlyMap<string, EnrolledPerson> {
    const { size } = this.#journal.head;
    if (size > this.#seen) reducePeople(this.#journal.events({ after: this.#seen, types: TYPES }), this.#people);
    this.#seen = size;
    return this.#people;
  }

  find(id: string): EnrolledPerson | null {
    return this.all().get(id) ?? null;
  }

  /** Finds a person by ID or by name as typed. */
  findNamed(named: string): EnrolledPerson | null {
    return this.find(this.idOf(named));
  }

  /** Resolves a name or ID to an ID, even if the person is not enrolled. */
  idOf(named: string): string {
    return personIdAmong(named, this.all());
  }

  /**
   * @throws EngineError `refused` if the passphrase is weak, the name or a role is invalid, or the person is already
   * enrolled
   */
  async enroll({ name: typedName, roles, passphrase }: Enrolment): Promise<Person> {
    const name = parsePersonName(typedName);
    const id = this.idOf(name);
    checkRoles(roles);
    if (this.find(id)?.revoked_at === null)
      throw new EngineError('refused', `${name} is already registered as ${id}.`, {
        hint: 'Revoke that person first, or use a different name, for example with a middle name.',
      });
    const typed = normalizePassphrase(Buffer.from(passphrase), 'The passphrase').toString('utf8');
    if (typed.length < SHORTEST_PASSPHRASE)
      throw new EngineError(
        'refused',
        `The passphrase must have at least ${SHORTEST_PASSPHRASE} characters, but has ${typed.length}.`,
        { hint: 'Use four unrelated words, which are easy to type and hard to guess.' },
      );
    const seed = generateSeed();
    const signer = signerFromSeed(`person/${id}`, seed);
    const seal = await sealWithPassphrase(seed, Buffer.from(typed), id);
    seed.fill(0);
    this.#journal.append({
      type: 'person.enrolled',
      run: null,
      actor: `person/${id}`,
      data: { id, name, roles: [...roles], vkey: signer.vkey, seal },
    });
    return Person.parse(this.find(id));
  }

  /**
   * A revoked person remains in the audit log but loses all permissions.
   * @throws EngineError `not-found` if the ID is unknown
   */
  async revoke(id: string): Promise<void> {
    this.require(id);
    this.#journal.append({ type: 'person.revoked', run: null, actor: 'device', data: { id } });
    return Promise.resolve();
  }

  /**
   * Returns the person's signer.
   * @throws EngineError `not-found` if the ID is unknown, or `refused` if the person is revoked or the passphrase is
   * wrong
   */
  async unlock(id: string, passphrase: string): Promise<Signer> {
    const person = this.require(id);
    const seed = await openWithPassphrase(person.seal, Buffer.from(passphrase), id);
    if (seed === null)
      throw new EngineError('refused', `Incorrect passphrase for ${person.name}.`, {
        reason: 'wrong-passphrase',
        hint: 'Check Caps Lock and the keyboard layout, then try again.',
      });
    await this.#onUnlocked?.(id, passphrase);
    return signerFromSeed(`person/${id}`, seed);
  }

  /** Records that an existing approver endorses a person who was enrolled after the incident start. */
  async endorse(id: string, by: string, passphrase: string): Promise<void> {
    const person = this.require(id);
    if (id === by)
      throw new EngineError('refused', 'You cannot confirm your own identity.', {
        hint: 'Ask someone who was registered before the incident started.',
      });
    const signer = await this.unlock(by, passphrase);
    const note = signNote(endorsementText(person), [signer]);
    this.#journal.append({ type: 'person.endorsed', run: null, actor: `person/${by}`, data: { id, by, note } });
  }

  /** @throws EngineError `not-found` if the ID is unknown, or `refused` if the person is revoked */
  require(id: string): EnrolledPerson {
    const person = this.find(id);
    if (person === null)
      throw new EngineError('not-found', `"${id}" is not registered.`, {
        hint: 'To list registered people, run: blackstart people list',
      });
    const refusal = revokedRefusal(person);
    if (refusal !== null) throw refusal;
    return person;
  }
}

/** Returns an error for a revoked person, or null if the person is active or not enrolled. */
export function revokedRefusal(person: EnrolledPerson | null): EngineError | null {
  return person === null || person.revoked_at === null
    ? null
    : new EngineError('refused', `The registration of ${person.name} was revoked at ${person.revoked_at}.`, {
        hint: 'Specify another person, or add this person again.',
      });
}

/** Returns the actor for an event: the named person, or the engine if no name is given. */
export function toActorId(name: string | undefined): string {
  return name === undefined || name.trim() === '' ? 'engine' : `person/${personId(name)}`;
}

function checkRoles(roles: readonly string[]): void {
  const bad = roles.find((role) => !ROLE.test(role));
  if (bad !== undefined)
    throw new EngineError('refused', `"${bad}" is not a valid role name.`, {
      hint: 'Use only a-z, 0-9 and "-", for example vp-engineering.',
    });
  if (roles.length === 0)
    throw new EngineError('refused', 'At least one role is required.', {
      hint: 'Add a role, for example operator.',
    });
}

/**
 * The statement that an approver signs: the run, the step, their role and what they were shown. Each value is a single
 * line.
 */
export interface ApprovalStatement {
  run: string;
  step: string;
  person: string;
  role: string;
  /** SHA-256 of the resolved, masked command that was shown, or `-` if the step runs nothing. */
  shown: string;
  at: string; // RFC 3339 in UTC.
}

/** Returns a signed note: `blackstart/approval/v1`, followed by one `name value` line per field. */
export function signApproval({ run, step, person, role, shown, at }: ApprovalStatement, signer: Signer): string {
  const text = `blackstart/approval/v1\nrun ${run}\nstep ${step}\nperson ${person}\nrole ${role}\nshown ${shown}\nat ${at}\n`;
  return signNote(text, [signer]);
}

/** The statement that both operators sign at a handover: the run, the two operators and the handover notes. */
export interface HandoverStatement {
  run: string;
  outgoing: string;
  incoming: string;
  /** SHA-256 of the handover notes. */
  statement: string;
  at: string; // RFC 3339 in UTC.
}

/** Returns a `blackstart/handover/v1` note signed by both operators. */
export function signHandover(statement: HandoverStatement, signers: readonly [Signer, Signer]): string {
  return signNote(handoverText(statement), signers);
}

function handoverText({ run, outgoing, incoming, statement, at }: HandoverStatement): string {
  return `blackstart/handover/v1\nrun ${run}\noutgoing ${outgoing}\nincoming ${incoming}\nstatement ${statement}\nat ${at}\n`;
}

/** Returns true if the note matches the statement exactly and is signed by both keys. */
export function verifyHandover(note: string, statement: HandoverStatement, vkeys: readonly [string, string]): boolean {
  return vkeys.every((vkey) => verifyNoteText(note, handoverText(statement), vkey));
}

/** An endorsement covers the person's key, so it does not apply to a later enrollment under the same name. */
function endorsementText({ id, vkey }: Person): string {
  return `blackstart/endorsement/v1\nperson ${id}\nvkey ${vkey}\n`;
}

/** Returns true if the note has exactly this text and is signed by this key. */
export function verifyNoteText(note: string, text: string, vkey: string): boolean {
  try {
    return openNote(note, [parseVerifier(vkey)]).text === text;
  } catch (thrown) {
    if (thrown instanceof EngineError) return false;
    throw thrown;
  }
}
