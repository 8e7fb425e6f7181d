/** The header and the result line at the top of a page, and a short report that consists of those and its parts. */
import type { Element } from 'hast';
import { h } from 'hastscript';
import type { ReportPart } from './block.ts';
import type { Paper } from './paper.ts';
import { renderPart } from './render-part.ts';

export interface ReportSheet {
  title: string;
  sub: string;
  /** `answer` overrides the default "Met" or "Not met" label. */
  verdict: { met: boolean | null; sentence: string; answer?: string };
  parts: readonly ReportPart[];
}

export function sheetPaper({ title, sub, verdict, parts }: ReportSheet): Paper {
  return { title, body: [sheetHeader(title, sub), verdictLine(verdict), ...parts.flatMap(renderPart)] };
}

export function sheetHeader(heading: string, sub: string): Element {
  return h('header', [
    h('div', [h('h1', heading), h('p', { class: 'sub' }, sub)]),
    h('p', { class: 'brand' }, 'Blackstart'),
  ]);
}

/** Renders the result label followed by the summary sentence. */
export function verdictLine(verdict: ReportSheet['verdict']): Element {
  const { met, sentence } = verdict;
  return h('p', { class: ['verdict', met === null ? 'open' : met ? 'yes' : 'no'] }, [
    h('strong', verdictText(verdict)),
    h('span', sentence),
  ]);
}

export function verdictText({ met, answer }: ReportSheet['verdict']): string {
  return answer ?? (met === null ? 'Not assessed' : met ? 'Met' : 'Not met');
}
