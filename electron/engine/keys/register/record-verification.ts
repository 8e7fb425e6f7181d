/**
 * Stores a verification. The full record for auditors goes into a blob, and the fields needed for the register state go
 * into events.
 */
import { flagsOf } from '../../../contract/judge-verification.ts';
import { z } from 'zod';
import { type NetworkStatus, VerificationRecord } from '../../../contract/key-register.ts';
import { EngineError } from '../../../contract/errors.ts';
import { canonicalJson } from '../../audit-log/journal/canonical.ts';
import type { NewEvent } from '../../audit-log/journal/journal.ts';
import { hashToWords } from '../../audit-log/journal/hash-to-words.ts';
import { commitmentToWords } from '../quorum/ask-quorum.ts';
import { inChunks } from '../../base/platform/in-chunks.ts';
import { isAboutDecryption, listKeyProblems } from './key-problems.ts';
import { withoutAddresses } from './network.ts';
import { findGeneration, findVersion, isUnchecked } from './register-state.ts';
import { reduceRegisterEvents } from './reduce-register.ts';
import { toKeyEvent, requireKey, requireVerification, type KeyRegisterHost } from './register.ts';
import { signRecord } from './sign-record.ts';
import { keyView } from './view-register.ts';

/** The results of a verification before they are recorded. */
export interface VerificationFindings
  extends
    Pick<VerificationRecord, 'id' | 'key' | 'version' | 'generation' | 'purpose' | 'operator' | 'witnesses'>,
    Pick<VerificationRecord, 'shares' | 'agreement' | 'quorum' | 'proofs' | 'level' | 'ok' | 'result' | 'deviations'> {
  beganAt: string;
  network: NetworkStatus | null;
  run: string | null;
  /** See `KeyVerifiedEvent`. */
  register_wrong?: boolean;
}

const Json = z.record(z.string(), z.json());

/**
 * Journals the verification record, and also writes a checkpoint if more than one share was verified.
 * @param more additional events for the same transaction
 */
export function recordVerification(
  host: KeyRegisterHost,
  findings: VerificationFindings,
  more: readonly NewEvent[] = [],
): { record: VerificationRecord; sha256: string } {
  const record = buildRecord(host, findings, stateAfterwards(host, findings));
  const { sha256, size } = host.journal.blobs.put(
    Buffer.from(canonicalJson(Json.parse(JSON.parse(JSON.stringify(record))))),
  );
  host.journal.appendAll([...eventsOf(host, { ...findings, doubts: record.doubts }, { sha256, size }), ...more]);
  if (findings.shares.length > 1 && findings.run === null) checkpoint(host, findings.id);
  return { record, sha256 };
}

/** The result stands although the device key is locked. The journal creates the checkpoint once it is unlocked. */
function checkpoint({ journal }: KeyRegisterHost, id: string): void {
  try {
    journal.checkpoint(`escrow verification ${id}`);
  } catch (thrown) {
    if (!(thrown instanceof EngineError) || thrown.code !== 'waiting') throw thrown;
  }
}

function eventsOf(
  host: KeyRegisterHost,
  findings: VerificationFindings & Pick<VerificationRecord, 'doubts'>,
  record: { sha256: string; size: number },
): NewEvent[] {
  const { id, key, version, generation, result, quorum, run, proofs } = findings;
  const proven =
    quorum === null || quorum.state === 'none' ? null : quorum.state === 'match' || quorum.state === 'self-proven';
  // Shares with an unknown number appear only in the blob.
  const numbered = findings.shares.flatMap(({ x, ...share }) =>
    x === null ? [] : [{ ...share, x, generation: share.generation ?? generation, bag: share.bag_found }],
  );
  const tried = proofs.map((proof) => ({
    ...proof,
    name: proof.name.slice(0, 300),
    ...(proof.via?.some(({ verdict }) => verdict === 'opens') && { is_indirect: true as const }),
    ...(proof.via?.some(({ verdict }) => verdict === 'cannot-tell') && { is_detour: true as const }),
  }));
  const known = findVersion(host.registerState(), key, version);
  const doubt = known !== null && isUnchecked(known) ? { unchecked: true } : {};
  // Each event's schema strips the fields that it does not define.
  return [
    toKeyEvent('escrow.verified', {
      ...findings,
      ...doubt,
      ...flagsOf(findings),
      result: result.slice(0, 500),
      quorum: proven,
      record,
    }),
    ...inChunks(numbered, 25).map((shares) => toKeyEvent('escrow.verified-shares', { id, shares })),
    ...inChunks(tried, 20).map((samples) => toKeyEvent('escrow.samples', { id, key, version, samples })),
  ].map((event) => ({ ...event, run }));
}

type StateAfterwards = Pick<VerificationRecord, 'next_due' | 'doubts'>;

/** Computes the next due dates and the remaining doubts by applying the results to a copy of the register. */
function stateAfterwards(host: KeyRegisterHost, findings: VerificationFindings): StateAfterwards {
  const now = host.clock.now();
  const wall = new Date(now).toISOString();
  const events = eventsOf(host, findings, { sha256: '', size: 0 }).map((event) => ({
    ...event,
    v: 1 as const,
    seq: 0,
    prev: '',
    id: '',
    wall,
    boot: '',
    up: 0,
  }));
  const registerState = reduceRegisterEvents(events, structuredClone(host.registerState()));
  const view = keyView(registerState, requireKey(registerState, findings.key), now);
  const due = view.due.filter(({ version }) => version === findings.version).map(({ what, at }) => ({ what, at }));
  const doubts = listKeyProblems([view])
    .filter((problem) => findings.ok && isAboutDecryption(problem))
    .map(({ text }) => text);
  return { next_due: due, ...(doubts.length === 0 ? {} : { doubts }) };
}

function buildRecord(
  host: KeyRegisterHost,
  findings: VerificationFindings,
  afterwards: StateAfterwards,
): VerificationRecord {
  const registerState = host.registerState();
  const key = requireKey(registerState, findings.key);
  const version = findVersion(registerState, findings.key, findings.version);
  const generation = findGeneration(registerState, findings.key, findings.version, findings.generation);
  if (version === null || generation === null)
    throw new EngineError('internal', `Key ${findings.key} has no version ${findings.version}.`);
  const { enrolled } = generation;
  const { size, hash } = host.journal.head;
  return VerificationRecord.parse({
    blackstart_escrow_verification: 1,
    ...findings,
    network: findings.network && withoutAddresses(findings.network),
    began_at: findings.beganAt,
    ended_at: new Date(host.clock.now()).toISOString(),
    key_purpose: enrolled.purpose,
    algorithm: enrolled.algorithm,
    commitment: enrolled.commitment?.digest ?? null,
    words: enrolled.commitment === null ? null : commitmentToWords(enrolled.commitment.digest),
    sets: [...new Set([...key.sets.keys(), ...findings.proofs.flatMap(({ set }) => set ?? [])])],
    scheme: enrolled.scheme,
    threshold: enrolled.threshold,
    total: enrolled.total,
    journal: { size, hash, words: size === 0 ? null : hashToWords(hash) },
    next_due: afterwards.next_due,
    doubts: afterwards.doubts,
    supersedes:
      registerState.verifications.findLast((one) => one.key === findings.key && one.version === findings.version)?.id ??
      null,
  } satisfies Record<keyof VerificationRecord, unknown>);
}

/**
 * Adds a person's signature to a verification record.
 * @throws EngineError `not-found` if the verification or person is unknown, or `refused` if the passphrase is wrong or
 * the person has already signed
 */
export async function signVerification(
  host: KeyRegisterHost,
  verification: string,
  who: { person: string; passphrase: string; role: 'operator' | 'witness' },
): Promise<void> {
  const found = requireVerification(host.registerState(), verification);
  if (found.signatures.some(({ person }) => person === who.person))
    throw new EngineError('refused', `${who.person} has already signed this verification.`, {
      hint: 'Ask the remaining participants to sign.',
    });
  const signer = await host.people.unlock(who.person, who.passphrase);
  const note = signRecord({ id: found.id, person: who.person, role: who.role, record: found.record.sha256 }, signer);
  host.journal.append(
    toKeyEvent('escrow.signed', { id: found.id, person: who.person, role: who.role, note }, `person/${who.person}`),
  );
}
