/** Computes the canonical bytes that report signatures cover, and their digest. */
import { createHash } from 'node:crypto';
import { EngineError } from '../../../contract/errors.ts';
import { toCanonicalJson } from '../../base/files/canonical-json.ts';
import { isRecord } from '../../base/files/plain-data.ts';
import type { ReportSignature } from '../../../contract/report-signature.ts';

/**
 * Serialises the report without its signatures (`approval.signatures` empty, `approval.compliance` null), because each
 * signature contains the digest of the rest.
 */
export function bytesToSign(report: unknown): Buffer {
  const approval = isRecord(report) ? report['approval'] : undefined;
  if (!isRecord(report) || !isRecord(approval))
    throw new EngineError('refused', 'The file is not a valid report: the approval section is missing.', {
      hint: 'Check that the file is a Blackstart report.',
    });
  return Buffer.from(toCanonicalJson({ ...report, approval: { ...approval, signatures: [], compliance: null } }));
}

/** Returns the hex SHA-256 of `bytesToSign`. */
export function reportDigest(report: unknown): string {
  return createHash('sha256').update(bytesToSign(report)).digest('hex');
}

/**
 * The statement that a signer signs as a C2SP signed note. It binds the revision's digest to their role and the time.
 */
interface SignatureStatement extends Pick<ReportSignature, 'person' | 'name' | 'role' | 'at' | 'enrolled_at'> {
  run: string;
  revision: number;
  sha256: string; // Digest of the report's canonical bytes.
  /** The previous signed note for the same revision, or null for the first signature. */
  before: string | null;
}

/** Formats one `name value` line per field. Names must not contain line breaks. */
export function formatStatement(statement: SignatureStatement): string {
  const { run, revision, sha256, person, name, role, at, enrolled_at, before } = statement;
  const previous = before === null ? '-' : createHash('sha256').update(before).digest('hex');
  return `blackstart/report/v1\nrun ${run}\nrevision ${revision}\nsha256 ${sha256}\nperson ${person}\nname ${name}\nrole ${role}\nenrolled ${enrolled_at}\nat ${at}\nbefore ${previous}\n`;
}
