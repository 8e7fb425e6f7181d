/** The state of recovery keys, shares and custodians, from which all views derive, and the questions that it answers. */
import { nameKey } from '../../audit-log/people/person-name.ts';
import {
  type KeyTestLevel,
  type ShareCommitment,
  cannotCheckEachOther,
  isWholeKeyFormat,
} from '../../../contract/recovery-keys.ts';
import type { Custody, SealState, ShareResult } from '../../../contract/key-register.ts';
import type { KeyTestStrength } from '../../../contract/known-answer.ts';
import type { z } from 'zod';
import type {
  KeyCombinedEvent,
  KeyCombineStartedEvent,
  KeyEnrolledEvent,
  KeyObtainedEvent,
  RegisteredBackupSet,
  KeyUsedEvent,
  KeyComparedEvent,
  SealSeenEvent,
  KeyVerifiedEvent,
  OtherKeyUsedEvent,
} from './events.ts';

export interface RegisteredShare {
  x: number;
  slot: string;
  file?: string; // Name of the file that the share was enrolled from.
  commitment: ShareCommitment | null; // Null if the share was not provided at enrollment.
  custody: Custody | null;
  /** The latest check, whether it passed or failed. */
  last: { at: string; level: KeyTestLevel; result: ShareResult } | null;
  /** Set once the share has matched in a verification. */
  wasRead?: true;
  seen: { at: string; seal: SealState; bag: string | null } | null;
  destroyed: { at: string; by: string; witness: string | null; how: string } | null;
  /** Cleared if the share turns up in a later verification. */
  lostAt?: string | undefined;
  /** A revoked custodian who held the share. Assigning it to someone else does not make them forget it. */
  knownTo?: string;
}

export interface ShareGeneration {
  generation: number;
  /** When the key reconstructed from this generation last decrypted a backup. */
  provenAt?: string;
  enrolledAt: string;
  /** When it came from a kit. Earlier verifications are unknown here, so nothing is due before this. */
  copiedAt?: string;
  supersededAt: string | null;
  enrolled: z.infer<typeof KeyEnrolledEvent>;
  shares: Map<number, RegisteredShare>;
  /**
   * Whether the commitments were later confirmed or disproved, by an additional share or by the shares from before a
   * re-split.
   */
  shownToBe: 'right' | 'wrong' | null;
}

export type SamplePosition = 'oldest' | 'newest' | 'given';
/** One test of a key version against a sample. */
export interface SampleAttempt {
  at: string;
  which: SamplePosition;
  name: string;
  opens: boolean | null;
  strength: KeyTestStrength;
  sampleSha256: string | null;
  /** The verification ID. */
  id?: string;
  kind?: string | undefined;
  size?: number | undefined;
  made_at?: string | undefined;
}

export type KeyUse = z.infer<typeof KeyUsedEvent> & { usedAt: string };

export type OtherKeyUse = z.infer<typeof OtherKeyUsedEvent> & { usedAt: string };

export interface KeyVersion {
  version: number;
  since: string;
  retired: { at: string; reason: string; by: string } | null;
  generations: ShareGeneration[]; // The current generation is last.
  /** The latest attempt per sample, keyed by set. Samples without a set are under `''`. */
  tried: Map<string, Map<SamplePosition, SampleAttempt>>;
  /**
   * The latest backup that a restore test tried this version on, keyed by backup series. It does not affect due dates.
   */
  used: Map<string, KeyUse>;
  /** The first restore test since this version's last use that used another key, keyed by backup series. */
  otherKeyUses: Map<string, OtherKeyUse>;
  /** Each conclusive test against a latest backup, keyed by set. Unlike `tried`, it covers every series of a set. */
  latestTried: Map<string, { name: string; opens: boolean; at: string }[]>;
  quorumAt: string | null; // When a quorum last reconstructed the key.
  quorumFailedAt: string | null;
  openedAt: string | null; // When the key last decrypted a sample.
  /** A change that makes L3 and L4 due before the end of their interval. */
  changed: { at: string; why: string } | null;
  /** When an earlier release last opened its own sample, which is no backup. */
  sampledAt?: string;
  /** Both ids of each Vault seal that it has opened. */
  openedSeals: Set<string>;
  drilledAt: string | null;
  rehearsed: Map<string, { at: string; run: string }>; // Keyed by set.
}

export interface RegisteredKey {
  key: string;
  title: string;
  witnesses: number;
  versions: KeyVersion[]; // Oldest first.
  sets: Map<string, RegisteredBackupSet>;
  opensKit: boolean;
  /** The seal of the latest Vault snapshot, keyed by set. */
  seals: Map<string, z.infer<typeof SealSeenEvent>>;
  /** The command that prints its current value. */
  source: readonly string[] | null;
  /** A comparison without a result does not replace one that found another value. */
  compared: (z.infer<typeof KeyComparedEvent> & { at: string }) | null;
  matchedAt: string | null;
  /** Folder to search for share files when none are entered. */
  sharesAt: string | null;
  fingerprints: Map<string, { fingerprint: string; at: string }>; // The fingerprint seen on the latest backup of each set.
}

export interface RegisteredVerification extends z.infer<typeof KeyVerifiedEvent> {
  at: string;
  signatures: { person: string; role: 'operator' | 'witness'; note: string; at: string }[];
}

export interface KeyRegisterState {
  keys: Map<string, RegisteredKey>;
  /** The organisation on the latest share sheets, keyed by key. Sheets are printed before their key is enrolled. */
  organisations: Map<string, string | undefined>;
  verifications: RegisteredVerification[]; // Oldest first.
  away: Map<string, { by: string; at: string; until: string | null }>;
  revoked: Map<string, { at: string; reason: string; by: string }>;
  openCeremonies: Map<string, { key: string; at: string }>;
  /** `ended` is null if a reconstruction started but recorded no result, so its outcome is unknown. */
  combines: Map<
    string,
    z.infer<typeof KeyCombineStartedEvent> & { at: string; ended: z.infer<typeof KeyCombinedEvent> | null }
  >;
  /** Samples that were decrypted in runs that are still in progress. */
  openedInRuns: Map<string, { key: string; version: number; set: string }[]>;
  obtained: (z.infer<typeof KeyObtainedEvent> & { at: string; run: string | null })[];
}

export function findVersion(register: KeyRegisterState, key: string, version: number): KeyVersion | null {
  return register.keys.get(key)?.versions.find((one) => one.version === version) ?? null;
}

export function findGeneration(
  register: KeyRegisterState,
  key: string,
  version: number,
  generation: number,
): ShareGeneration | null {
  return findVersion(register, key, version)?.generations.find((one) => one.generation === generation) ?? null;
}

/** Returns true if there is a commitment to verify the share against. */
export function hasCommitment({ enrolled }: ShareGeneration, share: RegisteredShare): boolean {
  return share.commitment !== null || (isWholeKeyFormat(enrolled.scheme) && enrolled.commitment !== null);
}

export function hasOpenedBackup({ openedAt, rehearsed, used }: KeyVersion): boolean {
  return openedAt !== null || rehearsed.size > 0 || [...used.values()].some(({ opens }) => opens);
}

/**
 * Returns true if the current shares were too few to cross-check at enrollment and have not been confirmed since, so
 * one may have a typo.
 */
export function isUnchecked(version: KeyVersion): boolean {
  const { enrolled, shares, shownToBe } = currentGeneration(version);
  const committed = [...shares.values()].filter(({ commitment }) => commitment !== null).length;
  if (shownToBe === 'right' || hasOpenedBackup(version)) return false;
  return cannotCheckEachOther(enrolled.scheme, enrolled.threshold, committed);
}

export function currentGeneration(version: KeyVersion): ShareGeneration {
  const last = version.generations.at(-1);
  if (last === undefined) throw new Error(`version ${version.version} has no shares`);
  return last;
}

/** Returns the latest version that is not retired, or the latest version if all are retired. */
export function currentVersion(key: RegisteredKey): KeyVersion {
  const current = key.versions.findLast(({ retired }) => retired === null) ?? key.versions.at(-1);
  if (current === undefined) throw new Error(`key ${key.key} has no versions`);
  return current;
}

/** A name counts in any letter case, and with or without its accents. */
export const isSameName = (name: string | undefined, other: string): boolean =>
  name !== undefined && nameKey(name) === nameKey(other);

export const isRevoked = ({ revoked }: KeyRegisterState, custodian: string): boolean =>
  revoked.keys().some((name) => isSameName(name, custodian));

export const isOutstanding = ({ destroyed, lostAt }: RegisteredShare): boolean =>
  destroyed === null && lostAt === undefined;

/** Tells the shares of one split from those of another. */
export const nameShares = ({ enrolledAt }: ShareGeneration): string => `the shares of ${enrolledAt.slice(0, 10)}`;
