/** Replays a report's history after the run: added details, frozen revisions and signatures. */
import { z } from 'zod';
import {
  REPORT_FACT_FIELDS,
  REPORT_FACT_NAMES,
  ReportFacts,
  type FactCorrection,
  type Attribution,
} from '../../../contract/report-facts.ts';
import type { ReportSignature, RevisionSignatures } from '../../../contract/report-signature.ts';
import type { JournalEvent } from '../../audit-log/journal/journal.ts';

const Blob = z.object({ sha256: z.string(), size: z.int() });
/** `facts` references a blob that contains `ReportFacts` as JSON. */
const ReportCompletedEvent = z.object({ by: z.string(), facts: Blob, reason: z.string().nullable() });
/** `report` references the canonical JSON of the revision, so the blob's SHA-256 is the signed digest. */
const ReportIssuedEvent = z.object({ number: z.int(), at: z.string(), report: Blob });
/** The report in each format, including all signatures up to the one that this event adds. */
const ReportFiles = z.object({ html: Blob, json: Blob, md: Blob, csv: Blob });
export type ReportFiles = z.infer<typeof ReportFiles>;
const ReportSignedEvent = z.object({
  number: z.int(),
  person: z.string(),
  name: z.string(),
  role: z.string(),
  at: z.string(),
  enrolled_at: z.string(),
  vkey: z.string(),
  note: Blob,
  files: ReportFiles.optional(),
});

/** Events that do not make a revision stale: report events, action item updates and run key events. */
const NON_INVALIDATING_EVENTS: ReadonlySet<string> = new Set([
  'report.issued',
  'report.signed',
  'finding.changed',
  'run.key',
  'run.key-ended',
]);

export const outdatesRevision = ({ type }: JournalEvent): boolean => !NON_INVALIDATING_EVENTS.has(type);

export interface ReportRevision extends RevisionSignatures {
  /** True if nothing has been recorded for the run since the revision was frozen. */
  current: boolean;
  /** One entry per signature. Null for signatures from releases that did not store files. */
  files: (ReportFiles | null)[];
}

export interface ReportHistory {
  facts: ReportFacts;
  /** Attributions, keyed by report field. */
  said: Record<string, Attribution>;
  corrections: FactCorrection[];
  /** Oldest first. */
  revisions: ReportRevision[];
}

/** @param readText Returns the text of a blob referenced by an event, or null if it is missing. */
export function readReportHistory(
  events: readonly JournalEvent[],
  readText: (sha256: string) => string | null,
): ReportHistory {
  const history: ReportHistory = { facts: {}, said: {}, corrections: [], revisions: [] };
  for (const event of events) {
    if (event.type === 'report.completed') complete(history, event, readText);
    if (event.type === 'report.issued') issue(history, event);
    if (event.type === 'report.signed') sign(history, event, readText);
    if (outdatesRevision(event)) for (const revision of history.revisions) revision.current = false;
  }
  return history;
}

function complete(
  history: ReportHistory,
  { data, wall }: JournalEvent,
  readText: (sha256: string) => string | null,
): void {
  const { by, facts: blob, reason } = ReportCompletedEvent.parse(data);
  const facts = ReportFacts.parse(JSON.parse(readText(blob.sha256) ?? '{}'));
  for (const name of REPORT_FACT_NAMES) {
    if (facts[name] === undefined) continue;
    const before = history.facts[name];
    if (before !== undefined)
      history.corrections.push({
        field: REPORT_FACT_FIELDS[name],
        was: formatFact(before),
        now: formatFact(facts[name]),
        by,
        at: wall,
        reason,
      });
    history.said[REPORT_FACT_FIELDS[name]] = { by, at: wall };
  }
  history.facts = { ...history.facts, ...facts };
}

/** Flattens a value into a single line of text. */
export function formatFact(value: unknown): string {
  const flat = (part: unknown): string =>
    Array.isArray(part)
      ? part.map(flat).join('; ')
      : typeof part === 'object' && part !== null
        ? Object.values(part).map(flat).join(', ')
        : String(part);
  return flat(value);
}

function issue(history: ReportHistory, { data }: JournalEvent): void {
  const { number, report, at } = ReportIssuedEvent.parse(data);
  history.revisions.push({ number, sha256: report.sha256, issued_at: at, signatures: [], files: [], current: true });
}

function sign(history: ReportHistory, { data }: JournalEvent, readText: (sha256: string) => string | null): void {
  const { number, note, files = null, ...rest } = ReportSignedEvent.parse(data);
  const signature: ReportSignature = { ...rest, note: readText(note.sha256) ?? '' };
  const revision = history.revisions.find((one) => one.number === number);
  revision?.signatures.push(signature);
  revision?.files.push(files);
}

export function toRevisionSignatures({ number, sha256, issued_at, signatures }: ReportRevision): RevisionSignatures {
  return { number, sha256, issued_at, signatures };
}
