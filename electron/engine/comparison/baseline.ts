/** A baseline is a dated measurement of production. Its file is gzipped JSON, and is as untrusted as production. */
import { gunzipSync, gzipSync } from 'node:zlib';
import { z } from 'zod';
import { EngineError } from '../../contract/errors.ts';
import { Id } from '../../contract/scalars.ts';
import { SnapshotId } from '../../contract/snapshot.ts';
import { formatBytes } from '../../contract/wording.ts';
import { attempt, parseJson } from '../base/platform/attempt.ts';
import { Measurement } from './measurement.ts';

export const BASELINE_LIMITS = { storedBytes: 16_000_000, jsonBytes: 64_000_000 } as const;

const StoredBaseline = z.object({
  format: z.literal(1),
  system: Id,
  snapshot: SnapshotId,
  measured_at: z.iso.datetime({ precision: 3 }),
  key: z.hex().length(64),
  measurement: Measurement,
});

/** Production as it was measured, before its snapshot is known. */
export interface MeasuredProduction {
  /** When the measurement started. */
  measured_at: string;
  /** The key of its digests. Each baseline passes it on to the next, so that they can be compared. */
  key: Buffer;
  measurement: Measurement;
}

export interface Baseline extends MeasuredProduction {
  system: string;
  /** The snapshot that production matched. */
  snapshot: string;
}

/** @throws EngineError `refused` if the baseline exceeds a limit */
export function encodeBaseline(baseline: Baseline): Buffer {
  const parsed = StoredBaseline.safeParse({ ...baseline, format: 1, key: baseline.key.toString('hex') });
  if (!parsed.success) {
    const [issue] = parsed.error.issues;
    throw refusal(`its ${issue?.path.join('.') ?? 'content'} is not valid (${issue?.message ?? ''})`);
  }
  const json = Buffer.from(JSON.stringify(parsed.data));
  if (json.length > BASELINE_LIMITS.jsonBytes) throw refusal(`it exceeds ${formatBytes(BASELINE_LIMITS.jsonBytes)}`);
  const bytes = gzipSync(json);
  if (bytes.length <= BASELINE_LIMITS.storedBytes) return bytes;
  throw refusal(`it exceeds ${formatBytes(BASELINE_LIMITS.storedBytes)} when compressed`);
}

/** Returns null if the bytes are corrupt or exceed a limit. */
export function decodeBaseline(bytes: Uint8Array): Baseline | null {
  const json = attempt(() => gunzipSync(bytes, { maxOutputLength: BASELINE_LIMITS.jsonBytes }));
  const stored = StoredBaseline.safeParse(parseJson(json?.toString() ?? '')).data;
  if (stored === undefined) return null;
  const { format: _format, key, ...rest } = stored;
  return { ...rest, key: Buffer.from(key, 'hex') };
}

function refusal(why: string): EngineError {
  return new EngineError('refused', `The baseline was not stored, because ${why}.`, {
    hint: 'List data that needs no backup under Exclusions in the system’s settings.',
  });
}
