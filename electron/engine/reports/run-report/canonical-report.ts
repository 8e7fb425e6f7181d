/** The bytes of a report that its signatures cover, and their digest. */
import { createHash } from 'node:crypto';
import { EngineError } from '../../../contract/errors.ts';
import { toCanonicalJson } from '../../base/files/canonical-json.ts';
import { isRecord } from '../../base/files/plain-data.ts';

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
