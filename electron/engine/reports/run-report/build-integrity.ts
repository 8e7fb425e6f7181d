/** Builds section 14: evidence for the integrity of the audit log and its timestamps. */
import { z } from 'zod';
import type { CheckResult } from '../../../contract/readiness.ts';
import type { Report } from '../../../contract/report.ts';
import type { RunView } from '../../../contract/run.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { JournalEvent } from '../../audit-log/journal/journal.ts';
import type { RunFacts } from './run-facts.ts';
import { isAuditLogSource } from '../../../contract/time-sources.ts';

export interface RecordFacts {
  entries: number;
  head: { size: number; hash: string };
  /** The latest checkpoint signed by this device. */
  checkpoint: Report['integrity']['checkpoint'];
  witnessed?: Report['integrity']['witnessed'];
  /** Checkpoints between the first and last entry of the run. */
  checkpoints: readonly JournalEvent[];
  verified: boolean | null;
  /** The device's verifier key. */
  device: string;
  /** A description of how the device key is protected. */
  device_key?: string;
}

const Witnesses = z.array(z.object({ name: z.string(), skew_s: z.number() }));

export function buildIntegrity(
  record: RecordFacts,
  view: RunView,
  runbook: Runbook,
  facts: RunFacts,
  events: readonly JournalEvent[],
  checks: readonly CheckResult[],
): Report['integrity'] {
  return {
    entries: record.entries,
    head: record.head,
    checkpoint: record.checkpoint,
    witnessed: record.witnessed ?? [],
    checkpoints: record.checkpoints.map(({ seq, wall, data }) => ({
      seq,
      at: wall,
      reason: typeof data['reason'] === 'string' ? data['reason'] : '',
    })),
    signatures: [
      { what: 'this laptop', key: record.device },
      ...facts.runKeys.map((key) => ({ what: 'this run', key })),
    ],
    verified: record.verified,
    device: record.device.split('+')[0] ?? record.device,
    ...(record.device_key === undefined ? {} : { device_key: record.device_key }),
    clock: { ...clockSource(facts, checks), ...clockDrift(events), events: facts.clock },
    masked: Object.keys(runbook.front.secrets ?? {}),
    attachments: view.attachments,
    files_signed: true,
  };
}

/** A manual time attestation takes precedence over the automatic clock check. */
function clockSource(
  { attested }: RunFacts,
  checks: readonly CheckResult[],
): { source: string | null; offset_s: number | null } {
  if (attested !== null) return { source: attested.source, offset_s: attested.offset_ms / 1000 };
  for (const { kind, evidence, checked_at } of checks) {
    const witnesses = kind === 'clock' && checked_at !== null ? Witnesses.safeParse(evidence['witnesses']) : null;
    const outside = witnesses?.data?.find(({ name }) => !isAuditLogSource(name));
    if (outside !== undefined) return { source: outside.name, offset_s: outside.skew_s };
  }
  return { source: null, offset_s: null };
}

/** Uses only entries from the first boot, because uptime is not comparable across boots. */
function clockDrift(events: readonly JournalEvent[]): { wall_ms: number | null; monotonic_ms: number | null } {
  const [first] = events;
  const last = first === undefined ? undefined : events.filter(({ boot }) => boot === first.boot).at(-1);
  if (first === undefined || last === undefined || first === last) return { wall_ms: null, monotonic_ms: null };
  return { wall_ms: Date.parse(last.wall) - Date.parse(first.wall), monotonic_ms: last.up - first.up };
}
