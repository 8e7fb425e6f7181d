/** Evidence that is too large for a journal entry is stored as a blob. */
import { hash } from 'node:crypto';
import { z } from 'zod';
import { Evidence } from '../../../contract/readiness.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { readBlobText } from '../../audit-log/journal/blob-text.ts';
import { parseJson } from '../../base/platform/attempt.ts';

const StoredEvidence = z.object({ full_evidence: z.object({ sha256: z.string() }) });

const MAX_FIELD_BYTES = 512;

/** The shortest fields come first, because verdicts depend on them, such as the level and the fault. */
export function keepShortFields<Value>(evidence: Readonly<Record<string, Value>>, room: number): Record<string, Value> {
  const fields = Object.entries(evidence).map((field) => ({ field, size: Buffer.byteLength(JSON.stringify(field)) }));
  const kept: [string, Value][] = [];
  let used = 0;
  for (const { field, size } of fields.toSorted((a, b) => a.size - b.size)) {
    used += size;
    if (size <= MAX_FIELD_BYTES && used <= room) kept.push(field);
  }
  return Object.fromEntries(kept);
}

/** Returns null if the blob is missing or corrupt. */
export function readFullEvidence({ blobs }: JournalReader, evidence: Evidence): Evidence | null {
  const digest = StoredEvidence.safeParse(evidence).data?.full_evidence.sha256;
  if (digest === undefined) return evidence;
  const text = readBlobText(blobs, digest) ?? '';
  return hash('sha256', text) === digest ? Evidence.parse(parseJson(text)) : null;
}
