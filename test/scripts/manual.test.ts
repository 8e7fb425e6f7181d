/** Tests that the manual is accurate: links resolve, commands exist, and the engine accepts the examples. */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import type { Command } from 'commander';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { findSubcommand } from '../../electron/cli/cli-command.ts';
import { loadProgram } from '../../electron/cli/command-line.ts';
import { BackupFormatId, CheckBlock } from '../../electron/contract/check.ts';
import { StepBlock } from '../../electron/contract/step.ts';
import { KEY_EVENTS } from '../../electron/engine/keys/register/events.ts';
import { parseAnswers } from '../../electron/engine/recovery/run/manager/answers.ts';
import { FLOORS } from '../../scripts/dependency-rule.config.mjs';
import { PICTURES } from '../../scripts/manual-pictures.mjs';

const ROOT = resolve(import.meta.dirname, '..', '..');
const PAGES = [
  ...['README.md', 'ARCHITECTURE.md', 'CHANGELOG.md', 'SECURITY.md'].map((name) => join(ROOT, name)),
  ...globSync(join(ROOT, 'docs', '**', '*.md')).filter((path) => !path.endsWith('.runbook.md')),
];
const Package = z.object({ scripts: z.record(z.string(), z.string()) });
const read = (path: string): string => readFileSync(path, 'utf8');
const page = (name: string): string => read(join(ROOT, 'docs', name));
const withoutCode = (text: string): string =>
  text.replaceAll(/^(`{3,})[^`]*\n[\s\S]*?^\1$/gmu, '').replaceAll(/`[^`\n]*`/gu, '');
const blocks = (text: string, language: string): string[] =>
  [...text.matchAll(new RegExp(`^\`\`\`${language}\\n([\\s\\S]*?)^\`\`\`$`, 'gmu'))].map(([, code]) => code ?? '');

/** Returns a page's anchors: GitHub's slugs for its headings, plus any explicit anchors. */
function anchorsOf(text: string): Set<string> {
  const headings = [...text.replaceAll(/^(`{3,})[^`]*\n[\s\S]*?^\1$/gmu, '').matchAll(/^#+ (.+)$/gmu)].map(
    ([, title = '']) =>
      title
        .toLowerCase()
        .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
        .replaceAll(' ', '-'),
  );
  return new Set([...headings, ...[...text.matchAll(/<a id="([^"]+)">/gu)].map(([, id = '']) => id)]);
}

const program = await loadProgram(() => Promise.resolve());

/** Returns the problem with a command line, or null if all of its subcommands and options exist. */
function faultOf(line: string): string | null {
  const words = [...line.matchAll(/"[^"]*"|\S+/gu)].map(([word]) => word);
  let command: Command = program;
  for (const word of words) {
    const next = findSubcommand(command, word);
    if (next === undefined) break;
    command = next;
  }
  if (command.name() === 'tabletop') command = findSubcommand(command, 'run') ?? command; // Its default subcommand.
  if (command === program && !['--help', '--version'].includes(words[0] ?? ''))
    return `there is no command ${words[0] ?? ''}`;
  const known = [...command.options, ...program.options].flatMap(({ short, long }) => [short, long]);
  const unknown = words.find((word) => /^--?[a-z]/u.test(word) && word !== '--help' && !known.includes(word));
  return unknown === undefined ? null : `${command.name()} has no option ${unknown}`;
}

describe.each(PAGES.map((path) => [relative(ROOT, path), path]))('%s', (_name, path) => {
  const text = read(path);

  it('links only to existing files and headings', () => {
    const links = [...withoutCode(text).matchAll(/\]\((?!https?:)([^)#]*)(?:#([^)]+))?\)/gu)];
    const broken = links.filter(([, file = '', anchor]) => {
      const target = file === '' ? path : resolve(dirname(path), file);
      return !existsSync(target) || (anchor !== undefined && !anchorsOf(read(target)).has(anchor));
    });
    expect(broken.map(([link]) => link)).toEqual([]);
  });

  it('shows commands and options that exist', () => {
    const scripts = Object.keys(Package.parse(JSON.parse(read(join(ROOT, 'package.json')))).scripts);
    const lines = blocks(text, 'sh').flatMap((code) => code.split('\n'));
    const faults = lines.flatMap((line) => {
      const command = /(?:npm run -s blackstart --|(?:^|[ (])blackstart) ([^\s#][^#|>)]*)/u.exec(line)?.[1];
      const script = /^npm (?!install )(?:run (?:-s )?)?([a-z:]+)/u.exec(line)?.[1];
      if (script !== undefined && !scripts.includes(script)) return [`there is no npm script ${script}`];
      return command === undefined ? [] : (faultOf(command.split(' -- ')[0] ?? '') ?? []);
    });
    expect(faults).toEqual([]);
  });

  it('names only existing source files', () => {
    const named = [...text.matchAll(/`((?:electron|renderer|test|runbooks|docs)\/[\w./-]+)`/gu)].map(
      ([, file = '']) => file,
    );
    const paths = named.map((file) => file.replace(/NAME\/$/u, ''));
    // The engine also has a folder named runbooks.
    const exists = (file: string): boolean => ['', 'electron/engine'].some((top) => existsSync(join(ROOT, top, file)));
    expect(paths.filter((file) => !exists(file))).toEqual([]);
  });

  it('names only existing modules, relative to the source, the engine or the page', () => {
    const named = [...text.matchAll(/`([\w./-]+\.(?:ts|tsx|mjs))`/gu)].map(([, file = '']) => file);
    const places = ['', 'electron', 'electron/engine', 'renderer/src'].map((folder) => join(ROOT, folder));
    expect(named.filter((file) => !places.some((place) => existsSync(join(place, file))))).toEqual([]);
  });
});

const FOR_USERS = globSync(['README.md', 'CHANGELOG.md', 'SECURITY.md', 'docs/*.md'], { cwd: ROOT })
  .filter((name) => name !== join('docs', 'reference.md')) // Generated, and used for look-up only.
  .map((name) => read(join(ROOT, name)))
  .join('\n');

it('the manual has exactly the screenshots that "npm run pictures" takes', () => {
  const taken = new Set(
    Object.values(PICTURES).flatMap(({ shots }) => Object.keys(shots).map((name) => `${name}.png`)),
  );
  expect(new Set(FOR_USERS.match(/(?<=pictures\/)[\w-]+\.png/gu))).toEqual(taken);
  expect(new Set(globSync('*.png', { cwd: join(ROOT, 'docs', 'pictures') }))).toEqual(taken);
});

it.each(['backups.md', 'dev/spec/verdicts.md'])('%s names every kind of backup', (name) => {
  expect(BackupFormatId.options.filter((engine) => !page(name).includes(`\`${engine}\``))).toEqual([]);
});

it('the check on the page about writing runbooks is the one that runs', () => {
  expect(blocks(page('runbooks.md'), 'yaml check')).toEqual(
    blocks(page('examples/wiki/wiki.runbook.md'), 'yaml check'),
  );
});

it('the first example on the page about writing runbooks matches its files', () => {
  const text = page('runbooks.md');
  expect(blocks(text, 'yaml')[0]).toBe(page('examples/photos/system.yaml'));
  expect(text).toContain(`\n${page('examples/photos/photos.runbook.md')}\`\`\`\`\n`);
});

it('the page about writing runbooks names every kind of step and of check', () => {
  const text = page('runbooks.md');
  const kinds = [...StepBlock.options, ...CheckBlock.options].map(({ shape }) => shape.kind.value);
  expect(kinds.filter((kind) => !text.includes(`\`${kind}\``))).toEqual([]);
});

it('the answers shown in the manual are valid', () => {
  const tabletops = blocks(page('exercises.md'), 'yaml').filter((text) => text.startsWith('exercise:'));
  const shown = ['commands.md', 'dev/spec/tabletop.md'].flatMap((name) => blocks(page(name), 'yaml')).concat(tabletops);
  expect(shown.length).toBeGreaterThan(1);
  for (const text of shown) expect(() => parseAnswers(text, 'answers.yaml')).not.toThrow();
});

it('the escrow specification lists every escrow event', () => {
  const text = page('dev/spec/keys.md');
  expect(Object.keys(KEY_EVENTS).filter((type) => !text.includes(`\`${type}\``))).toEqual([]);
});

it("the architecture lists the engine's layers in their import order", () => {
  const [, section = ''] = read(join(ROOT, 'ARCHITECTURE.md')).split('### Engine layers');
  const named = [...section.matchAll(/^\| `([\w-]+)\/` \|/gmu)].map(([, layer]) => layer);
  expect(named).toEqual([...new Set(FLOORS.map((floor) => floor.split('/')[0]))]);
});
