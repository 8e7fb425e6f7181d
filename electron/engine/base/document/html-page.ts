/** What every report and paper is wrapped in: one HTML file with its fonts, which runs no script and loads nothing. */
import { h } from 'hastscript';
import type { Element } from 'hast';
import { toHtml } from 'hast-util-to-html';
import { fontFaces } from './fonts.ts';

/** For pages that are also read on a screen. */
export const VIEWPORT = h('meta', { name: 'viewport', content: 'width=device-width, initial-scale=1' });

const POLICY = "default-src 'none'; style-src 'unsafe-inline'; font-src data:";

export function htmlPage(page: { title: string; css: string; meta?: Element[] }, body: Element[]): string {
  const head = h('head', [
    h('meta', { charset: 'utf-8' }),
    h('meta', { 'http-equiv': 'Content-Security-Policy', content: POLICY }),
    ...(page.meta ?? []),
    h('title', page.title),
    h('style', fontFaces() + page.css),
  ]);
  return `<!doctype html>\n${toHtml(h('html', { lang: 'en' }, [head, h('body', body)]))}\n`;
}
