/**
 * Audit log witnessing (C2SP cosignature/v1). A second laptop or a person cosigns a checkpoint with the time at which
 * they saw it, and the witnessed audit log stores the signature.
 *
 * A witness never signs two different histories of the same size, or an older state after a newer one. It does not see
 * the entries, so only `audit-log match` can confirm that a longer history extends a shorter one.
 */
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import type { CosignedCheckpoint, AuditLogMatch } from '../../../contract/audit-log.ts';
import type { Clock } from '../../base/platform/clock.ts';
import type { Journal, JournalReader } from '../journal/journal.ts';
import { cosignerVkey, cosignNote, openNote, parseVerifier, type Verifier } from '../../base/signed-note/note.ts';
import type { People } from '../people/people.ts';
import { parsePrintedCheckpoint } from '../verify/match-audit-log.ts';

const Blob = z.object({ sha256: z.string(), size: z.int() });
const WitnessedCheckpoint = z.object({
  origin: z.string(),
  size: z.int(),
  root: z.string(),
  by: z.string(),
  note: Blob,
});
const Witnessed = z.object({
  size: z.int(),
  root: z.string(),
  witnesses: z.array(z.object({ name: z.string(), at: z.string().nullable() })),
  note: Blob,
});

export interface CosignRequest {
  /** The checkpoint note from the other audit log. */
  note: string;
  /** Trusted keys for the other audit log: `trust/*.vkey` and any that the user specified. */
  trusted: readonly Verifier[];
  /** The registered person who signs. If omitted, the device key signs. */
  person?: { id: string; passphrase: string } | undefined;
}

export interface WitnessDeps {
  journal: Journal;
  people: People;
  clock: Clock;
}

/**
 * @throws EngineError `refused` if the note is not a checkpoint or is from an unknown audit log or this laptop's own,
 * or `bad` if it conflicts with a previously witnessed checkpoint
 */
export async function cosignCheckpoint(
  { journal, people, clock }: WitnessDeps,
  { note, trusted, person }: CosignRequest,
): Promise<CosignedCheckpoint> {
  const paper = parsePrintedCheckpoint(note);
  const { size, hash, origin } = paper;
  if (size === null || hash === null || origin === null)
    throw new EngineError('refused', 'The twelve words cannot be signed. A checkpoint file is required.', {
      hint: 'On the other laptop, run: blackstart audit-log checkpoint > checkpoint.note',
    });
  if (person === undefined && origin === journal.device.name)
    throw new EngineError('refused', 'This checkpoint is from this laptop, which cannot be its own witness.', {
      hint: 'Sign it on a second laptop, or have a registered person sign it with --as.',
    });
  const log =
    origin === journal.device.name
      ? [parseVerifier(journal.device.vkey)]
      : trusted.filter(({ name }) => name === origin);
  if (log.length === 0)
    throw new EngineError('refused', `The key for ${origin} is not trusted on this laptop.`, {
      hint: 'Copy keys/device.vkey from the data folder of that laptop. Pass the copy with --trust, or add it to the trust folder.',
    });
  openNote(note, log);
  refuseOtherHistory(journal, { origin, size, root: hash });
  const at = new Date(clock.now());
  const signer = person === undefined ? null : await people.unlock(person.id, person.passphrase);
  const cosigned = signer === null ? journal.cosign(note) : cosignNote(note, signer, Math.floor(at.getTime() / 1000));
  const blob = journal.blobs.put(Buffer.from(cosigned));
  const by = signer?.name ?? journal.device.name;
  journal.append({
    type: 'record.cosigned',
    run: null,
    actor: signer?.name ?? 'device',
    data: { origin, size, root: hash, by, note: { sha256: blob.sha256, size: blob.size } },
  });
  return {
    note: cosigned,
    origin,
    size,
    hash,
    by,
    vkey: signer?.cosignerVkey ?? cosignerKey(journal),
    at: at.toISOString(),
  };
}

/** Must run before any signer on this laptop cosigns another checkpoint of the same audit log. */
function refuseOtherHistory(
  journal: Pick<JournalReader, 'events'>,
  { origin, size, root }: { origin: string; size: number; root: string },
): void {
  const seen = [...journal.events({ types: ['record.cosigned'] })]
    .map(({ data }) => WitnessedCheckpoint.parse(data))
    .filter((one) => one.origin === origin);
  if (seen.some((one) => one.size === size && one.root !== root))
    throw new EngineError(
      'bad',
      `A different history of ${origin} with ${size} entries was previously witnessed on this laptop. That audit log was rewritten.`,
      { hint: 'Do not trust either history until the conflict has been investigated.' },
    );
  const newest = Math.max(0, ...seen.map((one) => one.size));
  if (size < newest)
    throw new EngineError(
      'bad',
      `This laptop previously witnessed ${newest} entries of ${origin}, but this checkpoint covers ${size}. The checkpoint is outdated, or that audit log was rolled back.`,
      { hint: 'Request the latest checkpoint. If that laptop does not have one, investigate the cause.' },
    );
}

/** Returns the device's witness key, which the other laptop adds to its trust folder. */
function cosignerKey({ device }: Journal): string {
  const { name, publicKey } = parseVerifier(device.vkey);
  return cosignerVkey(name, Buffer.from(publicKey, 'hex'));
}

/**
 * Stores a cosigned checkpoint of this audit log. It must match the log and have a valid signature by a known witness.
 * @throws EngineError `refused` otherwise
 */
export function recordWitnessedCheckpoint(journal: Journal, note: string, match: AuditLogMatch): AuditLogMatch {
  const { hash } = parsePrintedCheckpoint(note);
  const witnesses = match.signatures.filter(({ kind, holds }) => kind === 'witness' && holds === true);
  if (match.answer !== 'matches' || match.size === null || hash === null)
    throw new EngineError('refused', match.message, {
      hint: 'Provide a checkpoint file from this laptop that a witness has signed.',
    });
  if (witnesses.length === 0)
    throw new EngineError('refused', 'No known witness has signed this checkpoint.', {
      hint: 'Save the witness key as trust/NAME.vkey in the data folder. "audit-log cosign" prints the key when the witness signs.',
    });
  const blob = journal.blobs.put(Buffer.from(note));
  journal.append({
    type: 'record.witnessed',
    run: null,
    actor: 'device',
    data: {
      size: match.size,
      root: hash,
      witnesses: witnesses.map(({ name, time }) => ({ name, at: time })),
      note: { sha256: blob.sha256, size: blob.size },
    },
  });
  return match;
}

/** Lists the witnesses of this audit log and the entry count that each has signed. */
export function listWitnesses(
  journal: Pick<JournalReader, 'events'>,
): { size: number; name: string; at: string | null }[] {
  return [...journal.events({ types: ['record.witnessed'] })].flatMap(({ data }) => {
    const { size, witnesses } = Witnessed.parse(data);
    return witnesses.map(({ name, at }) => ({ size, name, at }));
  });
}
