/** The styles shared by signed reports, and the footer that links them to the audit log. */
import type { Element } from 'hast';
import { h } from 'hastscript';
import { htmlPage, VIEWPORT } from '../../base/document/html-page.ts';
import { qrPicture } from '../../base/document/qr-picture.ts';
import { REPORT_CSS } from '../../base/document/style.ts';
import type { Journal } from '../../record/journal/journal.ts';
import { VERSION } from '../../base/platform/version.ts';
import { SIGNED_PAGE_META, signPage } from './signed-page.ts';

const PAPER_CSS = `
h1,.sub,.finding{overflow-wrap:anywhere} h2{font-size:13px;margin:1rem 0 .3rem} .sub{margin-top:.4rem}
.results{margin-top:.9rem} .sheet dl{grid-template-columns:6.5rem 1fr} .sheet>section:last-of-type{margin-bottom:.8rem}
table,.results .value{font-variant-numeric:normal} dd{white-space:pre-line}
.finding{border-left:3px solid;padding:.1rem .6rem;margin-top:.5rem}
.counts{table-layout:fixed} .counts td{white-space:nowrap;overflow:hidden;text-overflow:ellipsis} .counts td:first-child{font-weight:550}
.counts :is(td,th):nth-child(2){text-align:right;width:25%} .counts :is(td,th):nth-child(3){padding-left:1rem;width:19%}
.target{height:14px;margin:.5rem 0 .3rem;border:1px solid var(--t1);background:repeating-linear-gradient(-45deg,var(--line) 0 1px,#fff 1px 5px)}
.target i{display:block;height:100%;min-width:2px;background:var(--t1)}
.seal{align-items:flex-end} .seal .by-hand{width:13rem} .foot .small{overflow-wrap:anywhere}
`;

export interface Paper {
  title: string;
  body: Element[];
  css?: string;
  /** Starts on a new page, after the signature. */
  appendix?: Element[];
}

/** @throws EngineError `waiting` if the device key is locked. */
export function signPaper(journal: Journal, { title, body, css = '', appendix = [] }: Paper): string {
  const { note, size, words } = journal.checkpoint('signed report');
  const foot = h('div.foot', [
    h('div.seal', [
      qrPicture(note, 'QR code of the signed audit log checkpoint'),
      h('div.grow', [h('p.quiet', `Audit log checkpoint, ${size} entries`), h('p.words', `${size} ${words}`)]),
      h('div.by-hand', [h('div.sig'), h('p.quiet', 'Name, date, signature')]),
    ]),
    h('p.small.quiet', `Signed with device key ${journal.device.vkey}`),
    h('p.small.quiet', `To verify the HTML file: blackstart report verify FILE · Blackstart ${VERSION}`),
  ]);
  const meta = [VIEWPORT, h('meta', { name: SIGNED_PAGE_META, content: '1' })];
  const main = h('main', [h('div.sheet', [...body, foot]), ...(appendix.length > 0 ? [h('div.page', appendix)] : [])]);
  return signPage(journal, title, htmlPage({ title, css: REPORT_CSS + PAPER_CSS + css, meta }, [main]));
}

export function section(title: string, content: readonly Element[]): Element {
  return h('section', [h('h2', title), ...content]);
}
