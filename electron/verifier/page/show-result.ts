/** Renders the result. File names come from an untrusted zip, so they are only ever inserted as text. */
import type { PackVerification } from '../../contract/audit-pack.ts';
import { escapeInvisible } from '../../contract/escape-invisible.ts';
import { decideVerdict, type Inspection } from '../verdict.ts';

const SYMBOLS = { verified: '✓', unconfirmed: '?', failed: '×' } as const;

function element(tag: string, className: string, ...content: (string | Node)[]): HTMLElement {
  const made = Object.assign(document.createElement(tag), { className });
  for (const part of content) made.append(typeof part === 'string' ? escapeInvisible(part) : part);
  return made;
}

function list(lines: readonly string[]): HTMLElement {
  const made = element('ul', '');
  for (const line of lines) made.append(element('li', '', line));
  return made;
}

export function renderNotice(text: string): HTMLElement {
  return element('p', 'result', text);
}

function describeSigned({ title, at, files }: NonNullable<PackVerification['signed']>): string {
  const time = new Date(at).toISOString().slice(0, 16).replace('T', ' ');
  return `${title}. Signed ${time} UTC.${files === 1 ? '' : ` ${files} files.`}`;
}

const ADVICE = {
  verified:
    'The result covers only what you selected, so read that copy. It does not say that the tests passed: the reports say that.',
  unconfirmed: 'Anyone can sign with a key of their own. Enter the twelve words that the sender gave you.',
  failed: 'Tell the sender, and ask for a new copy.',
} as const;

export function renderResult(selection: string, inspection: Inspection, expected: readonly string[]): HTMLElement {
  const { verdict, headline, signed, problems, ignored } = decideVerdict(inspection, expected);
  const needsAdvice = verdict !== 'unconfirmed' || (expected.length === 0 && inspection.vkey !== null);
  const summary = `Ignored files that Windows or macOS added: ${ignored.length}`;
  return element(
    'section',
    `result ${verdict}`,
    element('h2', '', `${SYMBOLS[verdict]} ${headline}`),
    ...(problems.length === 0 ? [] : [list(problems.map(({ message }) => message))]),
    element('p', '', `Selected: ${selection}`),
    // A forger writes the title too, so it is only shown once the key is confirmed.
    ...(signed === null || verdict !== 'verified' ? [] : [element('p', '', describeSigned(signed))]),
    ...(needsAdvice ? [element('p', 'note', ADVICE[verdict])] : []),
    ...(ignored.length === 0 ? [] : [element('details', 'note', element('summary', '', summary), list(ignored))]),
  );
}
