/** Verifies each approval in an audit log against its signed note and the key that the approver had at the time. */
import { hash } from 'node:crypto';
import type { Problems } from './problems.ts';
import { checkSignature, readPublicKey, readSignedText } from './signed-text.ts';
import { isRecord } from './strict-json.ts';

/** Larger files are not read. A real note is a few hundred bytes. */
export const APPROVAL_NOTE_BYTES = 16 * 1024;
/** Digest of an empty command list, which the note represents as `-`. */
const NOTHING_SHOWN = hash('sha256', '[]');

/** The expected content of an approval note. */
export interface ApprovalClaim {
  run: string;
  step: string;
  person: string;
  role: string;
  /** Null if unknown. Reports do not include what was shown. */
  shown: string | null;
}

export interface RecordedApproval extends ApprovalClaim {
  seq: number;
  /** Digest of the note, or null if the entry has none or reuses the note of an earlier approval. */
  note: string | null;
  /** Null unless the person was enrolled at the time with this name and role. */
  vkey: string | null;
  /** True in a tabletop exercise, where nothing runs and no passphrase is requested. */
  isSimulated: boolean;
}

interface Entry {
  seq: number;
  run: string | null;
  type: string;
  data: Record<string, unknown>;
}

/** Collects approvals from the entries of one audit log, which must be passed in order. */
export class ApprovalReader {
  readonly approvals: RecordedApproval[] = [];
  readonly #people = new Map<unknown, Entry['data']>();
  readonly #modes = new Map<string | null, unknown>();
  readonly #usedNotes = new Set<string | null>();

  take(entry: Entry): void {
    const { run, type, data } = entry;
    if (type === 'person.enrolled') this.#people.set(data['id'], data);
    if (type === 'person.revoked') this.#people.delete(data['id']);
    if (type === 'run.created' && !this.#modes.has(run)) this.#modes.set(run, data['mode']);
    if (type === 'step.approved') this.#takeApproval(entry);
  }

  /** @param readNote resolves to null if the file is missing or too large */
  async check(readNote: (sha256: string) => Promise<Uint8Array | null>, problems: Problems): Promise<void> {
    for (const approval of this.approvals) {
      const { seq, person, step, note, vkey, isSimulated } = approval;
      if (isSimulated || isApprovalSigned(approval, note === null ? null : await readNote(note), vkey)) continue;
      problems.add(
        'approval.signature',
        seq,
        `Entry ${seq} records that ${person} approved step ${step}, but has no valid signature by that person for this step and run.`,
      );
    }
  }

  #takeApproval({ seq, run, data }: Entry): void {
    const { by, name, role, step, statement, signature } = data;
    const { name: enrolledName, roles, vkey } = this.#people.get(by) ?? {};
    const isEnrolled = enrolledName === name && Array.isArray(roles) && roles.includes(role);
    const note = digestOf(signature);
    const shown = digestOf(statement);
    this.approvals.push({
      seq,
      run: run ?? '',
      step: toText(step),
      person: toText(by),
      role: toText(role),
      shown: shown === NOTHING_SHOWN ? '-' : toText(shown),
      note: this.#usedNotes.has(note) ? null : note,
      vkey: isEnrolled ? toText(vkey) : null,
      isSimulated: signature === null && this.#modes.get(run) === 'tabletop',
    });
    this.#usedNotes.add(note);
  }
}

/**
 * Returns true if the note matches the claim exactly. The timestamp is taken from the note, because it is stored
 * nowhere else.
 */
export function matchesApproval({ run, step, person, role, shown }: ApprovalClaim, note: Uint8Array | null): boolean {
  const text = note === null ? undefined : readSignedText(note)?.text;
  const [, seen = '', at = ''] = /\nshown (\S+)\nat (\S+)\n$/u.exec(text ?? '') ?? [];
  return (
    text ===
    `blackstart/approval/v1\nrun ${run}\nstep ${step}\nperson ${person}\nrole ${role}\nshown ${shown ?? seen}\nat ${at}\n`
  );
}

export function isApprovalSigned(claim: ApprovalClaim, note: Uint8Array | null, vkey: string | null): boolean {
  const signed = note === null ? null : readSignedText(note);
  const key = readPublicKey(vkey ?? '');
  if (signed === null || key?.name !== `person/${claim.person}`) return false;
  return matchesApproval(claim, note) && checkSignature(signed, key) === 'good';
}

const toText = (value: unknown): string => (typeof value === 'string' ? value : '');

function digestOf(blob: unknown): string | null {
  const sha256 = isRecord(blob) ? toText(blob['sha256']) : '';
  return /^[0-9a-f]{64}$/u.test(sha256) ? sha256 : null;
}
