/** Evidence that is too large for a journal entry is stored as a blob. */
import { hash } from 'node:crypto';
import { z } from 'zod';
import { Evidence } from '../../../contract/readiness.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { readBlobText } from '../../audit-log/journal/blob-text.ts';
import { parseJson } from '../../base/platform/attempt.ts';

const StoredEvidence = z.object({ full_evidence: z.object({ sha256: z.string() }) });

/** Returns null if the blob is missing or corrupt. */
export function readFullEvidence({ blobs }: JournalReader, evidence: Evidence): Evidence | null {
  const digest = StoredEvidence.safeParse(evidence).data?.full_evidence.sha256;
  if (digest === undefined) return evidence;
  const text = readBlobText(blobs, digest) ?? '';
  return hash('sha256', text) === digest ? Evidence.parse(parseJson(text)) : null;
}
