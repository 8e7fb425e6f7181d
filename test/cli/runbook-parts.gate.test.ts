/** Tests includes, parts and former IDs from the CLI, as a runbook author uses them. */
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { LintReport, Runbook, SignatureState } from '../../electron/contract/runbook.ts';
import { type CommandFolder, commandFolder, wikiRunbook, wikiStep } from '../support/command-folder.ts';

let here: CommandFolder;
beforeEach(() => {
  here = commandFolder();
  mkdirSync(join(here.folder, 'books'));
});
afterEach(() => here.remove());

const block = (word: string, yaml: string): string => `\n\`\`\`yaml ${word}\n${yaml}\n\`\`\`\n`;
const manual = (id: string, more = ''): string => wikiStep(id, `kind: manual\nconfirm: Done.\n${more}`);
const save = (body: string, front = ''): string => here.write('books/wiki.runbook.md', wikiRunbook(body, front));
const show = async (id = 'wiki-restore') =>
  z
    .object({ runbook: Runbook, signature: SignatureState })
    .parse((await here.run('runbook', 'show', id, '--runbooks', 'books', '--json')).json());
const errors = async (): Promise<string[]> =>
  LintReport.parse((await here.run('runbook', 'lint', 'books', '--json')).json()).files.flatMap(({ findings }) =>
    findings.filter(({ severity }) => severity === 'error').map(({ line, message }) => `${line}: ${message}`),
  );
const rehearse = (id: string, answers: object) =>
  here.run('rehearse', id, '--runbooks', 'books', '--answers', here.write('answers.yaml', JSON.stringify(answers)));

describe('an included file', () => {
  const include = block('include', 'file: shared.md');

  it('replaces its block, and editing it counts as a change to the runbook', async () => {
    save(manual('first') + include + manual('last'));
    here.write('books/shared.md', `\ufeff${manual('shared').replaceAll('\n', '\r\n')}`);
    await here.run('runbook', 'sign', 'books');
    const before = await show();
    expect(before.runbook.steps.map(({ needs }) => needs)).toEqual([[], ['first'], ['shared']]);
    here.write('books/shared.md', manual('other'));
    const after = await show();
    expect(after.runbook.steps[1]?.id).toBe('other');
    expect(after.runbook.sha256).not.toBe(before.runbook.sha256);
    expect([before.signature.state, after.signature.state]).toEqual(['signed', 'altered']);
  });

  it("has its errors reported by file and line, without shifting the runbook's line numbers", async () => {
    save(include + manual('last', 'needs: [lost]'));
    here.write('books/shared.md', manual('shared', 'needs: [gone]'));
    expect(await errors()).toEqual(['14: In shared.md, line 11: Unknown step: gone.', '27: Unknown step: lost.']);
  });

  it.each([
    ['missing.md', 'Cannot read missing.md'],
    ['../shared.md', 'without a path'],
    ['shared.md', 'includes another file'],
    ['wiki.runbook.md', 'has front matter'],
  ])('is refused: %s', async (file, why) => {
    here.write('books/shared.md', include);
    save(block('include', `file: ${file}`) + manual('last'));
    expect(await errors()).toEqual([expect.stringContaining(why)]);
  });
});

describe('a part', () => {
  const decide = wikiStep(
    'choose',
    'kind: decide\nquestion: Is {{host}} gone?\nas: way\noptions: { gone: { label: Gone } }',
  );
  const whole = manual('first') + decide + manual('last', 'when: way == "gone"');
  const front = 'params: { host: { type: host, required: true } }\n';
  const part = (more: string): string => block('part', `id: wiki-short\ntitle: Short\nsteps: [first, last]\n${more}`);

  it('runs by its ID, in order, without the parameters that only other steps need', async () => {
    save(whole + part('always: [last]'), front);
    expect((await show('wiki-short')).runbook.steps.map(({ needs }) => needs)).toEqual([[], ['first']]);
    expect(await rehearse('wiki-short', { confirmations: { first: {}, last: {} } })).toMatchObject({ status: 0 });
  });

  it('is listed below its runbook', async () => {
    save(whole + part('always: [last]'), front);
    expect((await here.run('runbook', 'list', '--runbooks', 'books')).stdout).toMatch(
      /wiki-restore.*\n {2}wiki-short/u,
    );
  });

  it('keeps the history of a known gap under its ID, even after the gap is removed', async () => {
    const text = whole + part('always: [last]');
    save(text + block('findings', '- { id: no-copy, title: No second copy }'), front);
    const finding = (...words: string[]) => here.run('action-items', ...words, '--runbooks', 'books');
    const changed = await finding(
      'change',
      'wiki-short/no-copy',
      '--owner',
      'storage',
      '--by',
      'Kim Lee',
      '--reason',
      'Theirs',
    );
    expect(changed.status, changed.stderr).toBe(0);
    const listed = async () => (await finding('list', '--runbook', 'wiki-short', '--json')).json();
    expect(await listed()).toMatchObject({ findings: [{ title: 'No second copy', owner: 'storage' }] });
    save(text, front);
    expect(await listed()).toMatchObject({ findings: [{ id: 'no-copy', owner: 'storage' }] });
  });

  it('stops its recovery clock at a step of its own', async () => {
    save(manual('first', 'restores_service: true') + manual('last') + part('restores_service: last'));
    const marked = async (id: string) =>
      (await show(id)).runbook.steps.filter((step) => step.block.restores_service === true).map((step) => step.id);
    expect([await marked('wiki-restore'), await marked('wiki-short')]).toEqual([['first'], ['last']]);
  });

  it('is refused when it depends on what it leaves out', async () => {
    save(whole + part(''), front);
    expect(await errors()).toEqual([expect.stringMatching(/In part wiki-short: .*way/u)]);
  });
});

describe('an answers file with former ids', () => {
  const made = (): boolean => existsSync(join(here.data, 'made'));
  beforeEach(() => {
    save(
      manual('look') +
        wikiStep('make', "kind: run\nrun: [touch, '{{data_dir}}/made']\npoint_of_no_return: true") +
        block('former-ids', "renamed: { 'inner/*': '*', create: make }\nremoved: [count, 'other/*']"),
    );
  });
  const confirmations = { 'inner/look': {}, count: {}, 'other/anything': {} };

  it('completes the run', async () => {
    const result = await rehearse('wiki-restore', { confirmations, point_of_no_return: { 'inner/create': 'create' } });
    expect([result.status, made()], result.stderr).toEqual([0, true]);
  });

  it.each([{ create: 'yes' }, { count: 'count' }])('passes no point of no return with %j', async (typed) => {
    await rehearse('wiki-restore', { confirmations, point_of_no_return: typed });
    expect(made()).toBe(false);
  });

  it('is still refused for an id that never existed', async () => {
    expect((await rehearse('wiki-restore', { notes: { 'inner/typo': 'x' } })).stderr).toContain('no step "inner/typo"');
  });
});
