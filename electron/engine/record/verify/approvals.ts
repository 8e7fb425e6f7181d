/** The approvals in a record, each held against its signed note and against the key that its person had at that moment. */
import { hash } from 'node:crypto';
import type { Problems } from './problems.ts';
import { checkSignature, readPublicKey, readSignedText } from './signed-text.ts';
import { isRecord } from './strict-json.ts';

/** A note has a few hundred bytes. A larger file is not read. */
export const APPROVAL_NOTE_BYTES = 16 * 1024;
/** The digest of an empty list of commands. The note has `-` in its place. */
const NOTHING_SHOWN = hash('sha256', '[]');

/** What the note of an approval must say. */
export interface ApprovalClaim {
  run: string;
  step: string;
  person: string;
  role: string;
  /** Null where it is not known what was shown: a report does not say it. */
  shown: string | null;
}

export interface RecordedApproval extends ApprovalClaim {
  seq: number;
  /** The digest of the note. Null when the entry names none, or one that an earlier approval has used. */
  note: string | null;
  /** Null unless the person was enrolled then, with this name and this role. */
  vkey: string | null;
  /** In a tabletop exercise nothing runs, and nobody is asked for a passphrase. */
  isSimulated: boolean;
}

interface Entry {
  seq: number;
  run: string | null;
  type: string;
  data: Record<string, unknown>;
}

/** Takes the entries of one record, in order. */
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

  /** @param readNote null for a file that is missing or too large */
  async check(readNote: (sha256: string) => Promise<Uint8Array | null>, problems: Problems): Promise<void> {
    for (const approval of this.approvals) {
      const { seq, person, step, note, vkey, isSimulated } = approval;
      if (isSimulated || isApprovalSigned(approval, note === null ? null : await readNote(note), vkey)) continue;
      problems.add(
        'approval.signature',
        seq,
        `Entry ${seq} says that ${person} approved step ${step}, but it has no valid signature of that person for this step and run.`,
      );
    }
  }

  #takeApproval({ seq, run, data }: Entry): void {
    const { by, name, role, step, statement, signature } = data;
    const { name: enrolledName, roles, vkey } = this.#people.get(by) ?? {};
    const isEnrolled = enrolledName === name && Array.isArray(roles) && roles.includes(role);
    const [note, shown] = [digestOf(signature), digestOf(statement)];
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

/** Whether the note says exactly this. It names its own time, which nothing else holds. */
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
