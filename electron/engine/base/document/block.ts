/** Format-independent report model. All output formats are rendered from these blocks, so their content is the same. */
import { formatDuration, formatUtcDateTime, formatUtcTime } from '../../../contract/wording.ts';
import type { Attribution } from '../../../contract/report-facts.ts';

type ReportTone = 'good' | 'bad' | 'care' | 'quiet' | 'sim';
/** A status with both a symbol and a label, so it is readable without colour. */
export interface StatusMark {
  tone: ReportTone;
  text: string;
}
/** Null means that the value is not in the audit log. */
export type ReportCell = string | number | null | StatusMark;

export type ReportBlock =
  | { kind: 'title'; text: string }
  | { kind: 'text'; text: string; quiet?: boolean }
  | { kind: 'pairs'; rows: readonly (readonly [string, ReportCell])[] }
  | {
      kind: 'table';
      head: readonly string[];
      rows: readonly (readonly ReportCell[])[];
      none: string;
      steps?: boolean;
      /** Indexes of the rows that are group headers. */
      groups?: readonly number[];
    }
  | { kind: 'command'; stages: readonly (readonly string[])[] }
  | { kind: 'code'; text: string; label: string }
  /** `jpeg` is in base64. */
  | { kind: 'image'; jpeg: string; label: string }
  | { kind: 'qr'; text: string; label: string; words: string };

export interface ReportPart {
  id: string;
  title: string;
  blocks: readonly ReportBlock[];
}

export const NOT_RECORDED = 'not recorded';

const SHAPES: Readonly<Record<ReportTone, string>> = { good: '✓', bad: '×', care: '!', quiet: '', sim: '⬡' };

export function statusMark(tone: ReportTone, words: string, shape = SHAPES[tone]): StatusMark {
  return { tone, text: `${shape} ${words}`.trim() };
}

/** Formats a list as one cell. Returns "none" for an empty list, and null if no list was provided. */
export function formatList(values: readonly string[] | null): string | null {
  if (values === null) return null;
  return values.length === 0 ? 'none' : values.join(', ');
}

export function formatSpan(seconds: number | null): string | null {
  return seconds === null ? null : formatDuration(seconds);
}

/** Returns `–` for a missing time, which is clear enough in a table of times. */
export function formatReportTime(instant: string | null): string {
  return instant === null ? '–' : formatUtcTime(instant);
}

/** A date without a time is returned unchanged. */
export function formatReportDateTime(instant: string | null): string | null {
  return instant === null || instant.length === 10 ? instant : formatUtcDateTime(instant);
}

/** Appends the name of the user who provided the value, if any. */
export function withAttribution(value: string | null, said: Attribution | undefined): string | null {
  return value === null || said === undefined ? value : `${value} (reported by ${said.by})`;
}

/** Creates a block of label-value pairs. */
export function pairs(rows: readonly (readonly [string, ReportCell])[]): ReportBlock {
  return { kind: 'pairs', rows };
}
