/** Applies random edits to a document, saves it, and opens it again, twice. */
import { cpSync, globSync, mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Draft, Item, Passage } from '../../../../electron/contract/editor/draft.ts';
import * as edits from '../../../../electron/contract/editor/edits.ts';
import { toPassage } from '../../../../electron/contract/editor/passages.ts';
import { ROOT } from '../../../../scripts/places.mjs';
import { newDraft, openSaved, planIn, saveIn, stepOf, temporaryFolder } from '../../../support/drafts.ts';
import { parseRunbook } from '../../../../electron/engine/runbooks/format/parse.ts';

const HEAD = '| Action | Owner | Time |\n| - | - | - |';
/** Each `W` becomes a word that occurs nowhere else. */
const TEXTS = [
  'Call W. Then wait for W, and W.',
  '- Check W\n  - and W\n  - and W',
  '3. Run `W --all` as **W**',
  '- [ ] Tick W',
  '```sh\nW list | grep W\nW restore <W>\n```',
  '```sh\n# W\ncd /srv/W\n./W "{{.W}}"\n```',
  '> Quote W & <b>W</b>',
  '### W is no step',
  'W\n---',
  '```yaml step\nid: W\nkind: manual\n```',
  '```sh\nW is never closed',
  '<pre>W',
  'A {{template W and a lone | pipe, ünïcode W',
  'row',
  'heading',
];
const KINDS = ['manual', 'approval', 'notification', 'decision', 'health-check'] as const;
const WORD = /word\d+x/gu;

type Edit = (items: readonly Item[], key: string, number: number, word: () => string) => readonly Item[];
const EDITS: Edit[] = [
  edits.makeStep,
  edits.makeStep,
  edits.makeText,
  edits.makeSectionText,
  edits.makeSectionSteps,
  edits.splitStep,
  edits.joinWithPrevious,
  (items, key) => edits.moveStep(items, key, 'up'),
  (items, key) => edits.moveStep(items, key, 'down'),
  (items, key, number) => edits.changeKind(items, key, KINDS[number % KINDS.length] ?? 'manual'),
  (items, key, _, word) => edits.addStep(items, key, word(), `Do *${word()}* # {{ now`),
  (items, key, _, word) => {
    const step = items.filter(edits.isStep).find((one) => one.key === key);
    return step?.kind === 'command'
      ? edits.changeStep(items, key, { rehearsal: `${step.rehearsal}\n${word()} -n` })
      : items;
  },
];

function wordsOf(items: readonly Item[]): string[] {
  const texts = items.map((item) => JSON.stringify({ ...item, key: null, answers: null }));
  return [...new Set(texts.join().match(WORD))].toSorted();
}

function toItem(text: string, word: () => string): Item {
  const key = `key-${word().slice(4)}`;
  if (text === 'heading') return { type: 'heading', key, depth: 2, text: `On ${word()}`, line: null, isRunbook: false };
  const row: Passage = { text: `| Do ${word()} | ${word()} | 5 min |`, head: HEAD, line: null };
  return { type: 'text', key, passage: text === 'row' ? row : toPassage(text.replaceAll('W', word)) };
}

const someEdits = fc.array(fc.tuple(fc.nat(EDITS.length - 1), fc.nat(99)), { maxLength: 25, size: 'max' });

it('loses no text, and keeps the steps in their order', { timeout: 120_000 }, async () => {
  const parent = temporaryFolder();
  const document = fc.array(fc.constantFrom(...TEXTS), { minLength: 1, maxLength: 14, size: 'max' });
  const property = fc.property(document, someEdits, someEdits, (texts, first, second) => {
    const folder = mkdtempSync(join(parent, 'run-'));
    let count = 0;
    const word = (): string => `word${(count += 1)}x`;
    let draft: Draft = newDraft(texts.map((text) => toItem(text, word)));
    for (const round of [first, second]) {
      let items: readonly Item[] = draft.items;
      for (const [which, number] of round) {
        const before = wordsOf(items);
        items = EDITS[which]?.(items, items[number % items.length]?.key ?? '', number, word) ?? items;
        expect(wordsOf(items)).toEqual(expect.arrayContaining(before));
      }
      const edited = [...items, stepOf(`End ${word()}`)];
      const { path, errors } = saveIn(folder, { ...draft, items: edited });
      draft = openSaved(path);
      const stepsOf = (all: readonly Item[]) => all.filter(edits.isStep).map(({ title }) => title.trim());
      expect(errors).toEqual([]);
      expect(wordsOf(draft.items)).toEqual(wordsOf(edited));
      expect(stepsOf(draft.items)).toEqual(stepsOf(edited));
    }
  });
  await fc.assert(property, { numRuns: 60 });
});

it('keeps every built-in runbook as it is', { timeout: 120_000 }, () => {
  const folder = temporaryFolder();
  cpSync(join(ROOT, 'runbooks'), folder, { recursive: true });
  const paths = globSync(join(folder, '*/*.runbook.md'));
  const linesOf = (text: string): string[] => text.split('\n').filter((line) => line !== '');
  expect(paths.length).toBeGreaterThan(15);
  for (const path of paths) {
    const text = planIn(folder, openSaved(path)).runbooks[0]?.text ?? '';
    expect(linesOf(text), path).toEqual(linesOf(readFileSync(path, 'utf8')));
    expect(parseRunbook(Buffer.from(text), path).runbook, path).not.toBeNull();
  }
});
