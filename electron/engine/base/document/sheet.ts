/** A short report in the style of a run report: self-contained, without scripts, and with the result at the top. */
import type { Element } from 'hast';
import { h } from 'hastscript';
import type { ReportPart } from './block.ts';
import { renderPart } from './render-part.ts';
import { REPORT_CSS } from './style.ts';
import { htmlPage, VIEWPORT } from './html-page.ts';

export interface ReportSheet {
  title: string;
  /** Banner at the top of the page, or null for a live recovery. */
  banner: string | null;
  heading: string;
  sub: string;
  /** `answer` overrides the default "Met" or "Not met" label. */
  verdict: { met: boolean | null; sentence: string; answer?: string };
  parts: readonly ReportPart[];
}

export function sheetHtml({ title, banner, heading, sub, verdict, parts }: ReportSheet): string {
  const main = h('main', [
    ...(banner === null ? [] : [h('p', { class: 'exercise' }, banner)]),
    sheetHeader(heading, sub),
    verdictLine(verdict),
    ...parts.flatMap(renderPart),
  ]);
  return htmlPage({ title: title, css: REPORT_CSS, meta: [VIEWPORT] }, [main]);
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
