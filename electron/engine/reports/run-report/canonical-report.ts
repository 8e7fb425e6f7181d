/** The bytes of a report that its signatures cover, and their digest. */
import { createHash } from 'node:crypto';
import { EngineError } from '../../../contract/errors.ts';
import { toCanonicalJson } from '../../base/files/canonical-json.ts';
import { isRecord } from '../../base/files/plain-data.ts';
import type { ReportSignature } from '../../../contract/report-signature.ts';

/**
 * What is signed: the report with no signatures in it (`approval.signatures` empty, `approval.compliance` null), since each
 * of them names the digest of the rest.
 */
export function bytesToSign(report: unknown): Buffer {
  const approval = isRecord(report) ? report['approval'] : undefined;
  if (!isRecord(report) || !isRecord(approval))
    throw new EngineError('refused', 'This is not a report: it has no approval group.', {
      hint: 'Check that the file is a report of Blackstart.',
    });
  return Buffer.from(toCanonicalJson({ ...report, approval: { ...approval, signatures: [], compliance: null } }));
}

/** SHA-256 in hex of `bytesToSign`. */
export function reportDigest(report: unknown): string {
  return createHash('sha256').update(bytesToSign(report)).digest('hex');
}

/** What a signer of a report signs, as a C2SP signed note: this revision, by its digest, in this role, at this time. */
interface SignatureStatement extends Pick<ReportSignature, 'person' | 'name' | 'role' | 'at' | 'enrolled_at'> {
  run: string;
  revision: number;
  sha256: string; // of the report's canonical bytes
  /** The note that was signed before this one under the same revision; null for the first. */
  before: string | null;
}

/** One `name value` line a field; a name holds no line break. */
export function formatStatement(statement: SignatureStatement): string {
  const { run, revision, sha256, person, name, role, at, enrolled_at, before } = statement;
  const previous = before === null ? '-' : createHash('sha256').update(before).digest('hex');
  return `blackstart/report/v1\nrun ${run}\nrevision ${revision}\nsha256 ${sha256}\nperson ${person}\nname ${name}\nrole ${role}\nenrolled ${enrolled_at}\nat ${at}\nbefore ${previous}\n`;
}
