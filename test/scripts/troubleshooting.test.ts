/** Holds the troubleshooting page, its table of codes and the program's messages together. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { COMMANDS } from '../../electron/cli/command-table.ts';
import { HELP_TOPICS } from '../../electron/contract/troubleshooting.ts';
import { ROOT } from '../../scripts/places.mjs';
import { commandFolder, errorOf, wikiRunbook, wikiStep } from '../support/command-folder.ts';

const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const page = read('docs/troubleshooting.md');
const topics = Object.keys(HELP_TOPICS);

it('the page has a section for each topic, and no topic hides a command', () => {
  expect(page.match(/(?<=^<a id=")[^"]+(?="><\/a>\r?\n### )/gmu)).toEqual(topics);
  expect(COMMANDS.filter(({ name }) => topics.includes(name))).toEqual([]);
});

it('each heading quotes a message that the source has', () => {
  const sources = globSync('electron/{cli,contract,engine}/**/*.ts', { cwd: ROOT }).map((path) =>
    read(path)
      .replaceAll(/^ *(?:\/\/|\/?\*).*$/gmu, '')
      .toLowerCase(),
  );
  const headings = page.match(/(?<=^### ).+/gmu) ?? [];
  const unquoted = headings.filter((heading) => {
    // Words in capitals are placeholders, and the text between them must be in one file.
    const parts = heading.split(/ ?\b[A-Z]{3,}\b ?/u).map((part) => part.toLowerCase());
    return !sources.some((source) => parts.every((part) => source.includes(part)));
  });
  expect(headings.length).toBeGreaterThanOrEqual(topics.length);
  expect(unquoted).toEqual([]);
});

it('an error, a failed restore test and a failed step name a section that "help" prints', async () => {
  const here = commandFolder();
  onTestFinished(() => here.remove());
  const helpLine = (topic: string): RegExp => new RegExp(`^  For help, run: .* -- help ${topic}$`, 'mu');
  expect((await here.run('prove', 'nothing.tar')).stderr).toMatch(helpLine('no-backup'));
  expect(errorOf(await here.run('prove', 'nothing.tar', '--json')).reason).toBe('no-backup');
  expect((await here.run('prove', here.write('shop.sql.gz', ''))).stdout).toMatch(helpLine('corrupt'));
  for (const [program, topic] of Object.entries({ false: 'failed-step', 'no-such-program': 'missing-program' })) {
    const runbook = here.write('w.runbook.md', wikiRunbook(wikiStep('load', `kind: run\nrun: ['${program}']`)));
    const { stdout, stderr } = await here.run('rehearse', runbook);
    expect(stdout + stderr).toMatch(helpLine(topic));
  }
  const { stdout } = await here.run('help', 'unreachable');
  expect(stdout).toMatch(/^### Could not connect to HOST\n[^]+### The repository ADDRESS is unreachable\n/u);
  expect(stdout).not.toContain('rejected the credentials');
  expect(stdout).toContain(`The manual is in ${join(ROOT, 'docs')}`);
});
