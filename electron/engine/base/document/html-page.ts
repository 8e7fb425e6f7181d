/**
 * HTML wrapper for all reports and printouts: a single file with embedded fonts, no scripts and no external resources.
 */
import { readFileSync } from 'node:fs';
import { h } from 'hastscript';
import type { Element, ElementContent } from 'hast';
import { toHtml } from 'hast-util-to-html';
import { escapeInvisible } from '../../../contract/escape-invisible.ts';

/** The console's two fonts are embedded, so a report looks the same on a machine that does not have them. */
const FACES = [
  {
    family: 'Inter Variable',
    file: new URL('../../../../assets/fonts/inter-latin-wght-normal.woff2', import.meta.url),
  },
  {
    family: 'JetBrains Mono Variable',
    file: new URL('../../../../assets/fonts/jetbrains-mono-latin-wght-normal.woff2', import.meta.url),
  },
];
/** Only Latin is embedded. Other scripts fall back to the viewer's fonts. */
const RANGE =
  'U+0000-00FF,U+0131,U+0152-0153,U+02BB-02BC,U+02C6,U+02DA,U+02DC,U+0304,U+0308,U+0329,U+2000-206F,U+20AC,U+2122,U+2191,U+2193,U+2212,U+2215,U+FEFF,U+FFFD';

let faces: string | undefined;

/** Returns `@font-face` rules with data URLs. An unreadable font is skipped, because it must not fail the report. */
function fontFaces(): string {
  faces ??= FACES.map(({ family, file }) => face(family, file)).join('');
  return faces;
}

function face(family: string, file: URL): string {
  try {
    return `@font-face{font-family:"${family}";font-weight:100 900;src:url(data:font/woff2;base64,${readFileSync(file).toString('base64')}) format("woff2");unicode-range:${RANGE}}\n`;
  } catch {
    return '';
  }
}

const POLICY = "default-src 'none'; style-src 'unsafe-inline'; font-src data:";

const hasImage = (node: ElementContent): boolean =>
  node.type === 'element' && (node.tagName === 'img' || node.children.some(hasImage));

function escapeTree(node: ElementContent): ElementContent {
  if (node.type !== 'element') return { ...node, value: escapeInvisible(node.value) };
  const properties = Object.entries(node.properties).map(
    ([name, value]) => [name, typeof value === 'string' ? escapeInvisible(value) : value] as const,
  );
  return { ...node, properties: Object.fromEntries(properties), children: node.children.map(escapeTree) };
}

export function htmlPage(
  page: { title: string; css: string; meta?: Element[]; hasFonts?: boolean },
  body: Element[],
): string {
  const head = h('head', [
    h('meta', { charset: 'utf-8' }),
    h('meta', {
      'http-equiv': 'Content-Security-Policy',
      content: body.some(hasImage) ? `${POLICY}; img-src data:` : POLICY,
    }),
    ...(page.meta ?? []),
    h('title', page.title),
    h('style', (page.hasFonts === false ? '' : fontFaces()) + page.css),
  ]);
  return `<!doctype html>\n${toHtml(escapeTree(h('html', { lang: 'en' }, [head, h('body', body)])))}\n`;
}
