/** Tests runbooks and answers files as they are saved by editors, chat tools and other shells. */
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { lintRunbook } from '../../electron/engine/runbooks/format/lint.ts';
import { commandFolder, wikiRunbook, wikiStep } from '../support/command-folder.ts';

const here = commandFolder();
afterAll(() => here.remove());
const lint = (text: string) => lintRunbook(Buffer.from(text), 'wiki.runbook.md', { at: new Date() }).findings;
const SAY = 'kind: run\nrun: [date]';

it.each(['-xce', '-Eeuc', '-ceo, pipefail', '-c, -e'])('knows that a shell reads the text after bash %s', (flags) => {
  const step = wikiStep('list', `kind: run\nrun: [bash, ${flags}, 'ls $(cat /etc/a) /srv/*.gz']`);
  const rules = lint(wikiRunbook(`## Work\n${step}`)).map(({ rule }) => rule);
  expect(rules.filter((rule) => /shell|argv|relative|opaque/u.test(rule))).toEqual(['shell']);
});

it.each(['###two', '\\### two', '    ### two', '#### two'])('reports the line %j as an invalid heading', (heading) => {
  for (const before of ['', wikiStep('one', SAY)]) {
    const text = wikiRunbook(`## Work\n${before}${wikiStep('two', SAY).replace('### two', heading)}`);
    const errors = lint(text).filter(({ severity }) => severity === 'error');
    expect(errors.map(({ rule, line }) => [rule, text.split('\n')[line - 1]])).toEqual([['step-heading', heading]]);
  }
});

it('accepts any characters in pasted output, and still rejects them elsewhere', async () => {
  const step = wikiStep('ask', 'kind: run\nrun: [not-on-this-laptop]\nverify: [{ json: /rows, min: 2 }]');
  const runbook = here.write('wiki.runbook.md', wikiRunbook(`## Work\n${step}`));
  const statusWith = async (reason: string, output: string): Promise<number | null> => {
    const text = `failures: { ask: [{ do: done, by: Kim, reason: "${reason}", pasted: { exit_code: 0, output: "${output}" } }] }`;
    return (await here.run('rehearse', runbook, '--answers', here.write('a.yaml', text))).status;
  };
  const pasted = String.raw`\uFEFF{\"rows\":\u00A02}\r\n`;
  expect(await statusWith('Elsewhere', pasted)).toBe(0);
  expect(await statusWith(String.raw`Else\u202Ewhere`, pasted)).not.toBe(0);
});

it('warns in the line of a heading with a no-break space', () => {
  const text = wikiRunbook(`## Work\n${wikiStep('one', SAY).replace('### one', '###\u00a0one')}`);
  const found = lint(text).filter(({ rule }) => rule === 'step-heading');
  expect(found.map(({ severity, line }) => [severity, text.split('\n')[line - 1]])).toEqual([
    ['warning', '###\u00a0one'],
  ]);
});

it('prints the valid contacts, and names the faulty line', async () => {
  const audience = '```yaml audience\n{ id: team, people: contacts.yaml, channels: [phone] }\n```\n';
  mkdirSync(join(here.folder, 'own'));
  here.write('own/wiki.runbook.md', wikiRunbook(`${audience}## Work\n${wikiStep('one', SAY)}`));
  here.write('own/contacts.yaml', 'team:\n  - { name: Kim, phone: +441632960201 }\n  - Ada\n');
  expect((await here.run('--runbooks', 'own', 'plan', '-o', 'plan.html')).stdout).toContain('contacts.yaml:3');
  expect(readFileSync(join(here.folder, 'plan.html'), 'utf8')).toContain('+441632960201');
});
