/** What a report is made of before it has a format: parts of blocks, so that every format says the same. */
import { formatDuration, formatUtcDateTime, formatUtcTime } from '../../../contract/wording.ts';
import type { Attribution } from '../../../contract/report-facts.ts';

type ReportTone = 'good' | 'bad' | 'care' | 'quiet' | 'sim';
/** A word that carries a state: shape and word, so that it reads without colour. */
export interface StatusMark {
  tone: ReportTone;
  text: string;
}
/** Null: the record does not hold it. */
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
      /** Indexes of the rows that head the rows below them. */
      groups?: readonly number[];
    }
  | { kind: 'command'; stages: readonly (readonly string[])[] }
  | { kind: 'code'; text: string; label: string }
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

/** A list as one cell: "none" when it is empty, null when nobody said. */
export function formatList(values: readonly string[] | null): string | null {
  if (values === null) return null;
  return values.length === 0 ? 'none' : values.join(', ');
}

export function formatSpan(seconds: number | null): string | null {
  return seconds === null ? null : formatDuration(seconds);
}

/** `–` in tables of times, where an empty place says enough. */
export function formatReportTime(instant: string | null): string {
  return instant === null ? '–' : formatUtcTime(instant);
}

/** A date alone stays one. */
export function formatReportDateTime(instant: string | null): string | null {
  return instant === null || instant.length === 10 ? instant : formatUtcDateTime(instant);
}

/** A value with who said it, where a person did. */
export function withAttribution(value: string | null, said: Attribution | undefined): string | null {
  return value === null || said === undefined ? value : `${value} (said by ${said.by})`;
}

/** Labels with their values. */
export function pairs(rows: readonly (readonly [string, ReportCell])[]): ReportBlock {
  return { kind: 'pairs', rows };
}
