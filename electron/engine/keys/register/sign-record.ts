/** Signs verification records. A signature is a signed note that references the verification record by its digest. */
import { type Signer, signNote } from '../../base/signed-note/note.ts';
import { verifyNoteText } from '../../audit-log/people/people.ts';

export interface RecordStatement {
  /** The verification ID. */
  id: string;
  person: string;
  role: 'operator' | 'witness';
  /** Hex-encoded SHA-256 of the verification record. */
  record: string;
}

export function signRecord(statement: RecordStatement, signer: Signer): string {
  return signNote(textOf(statement), [signer]);
}

export function verifyRecordSignature(note: string, statement: RecordStatement, vkey: string): boolean {
  return verifyNoteText(note, textOf(statement), vkey);
}

function textOf({ id, person, role, record }: RecordStatement): string {
  return `blackstart/escrow-verification/v1\nverification ${id}\nperson ${person}\nrole ${role}\nrecord ${record}\n`;
}
