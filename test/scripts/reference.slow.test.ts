import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { commandFolder } from '../support/command-folder.ts';

it('docs/reference.md is up to date; to regenerate it, run "npm run reference"', { timeout: 480_000 }, () => {
  const here = commandFolder();
  onTestFinished(() => here.remove());
  const fresh = join(here.folder, 'reference.md');
  execFileSync(process.execPath, ['--no-warnings', join(ROOT, 'test', 'reference', 'write-reference.ts'), fresh]);
  const page = readFileSync(fresh, 'utf8');
  const [, recover = ''] = /^### recover$([^#]+)/mu.exec(page) ?? [];
  expect(recover).toContain('`blackstart recover [SYSTEM...]`: Start a live recovery');
  expect(recover).toContain('- `SYSTEM`: system names');
  expect(recover).toContain('- `--incident-start TIME`: ');
  expect(recover).toContain('JSON: `run`, or `incident outcome`');
  expect(page, 'an argument or option without an explanation').not.toMatch(/^- \S*`[^`]+`\S*: *$/mu);
  expect(page).toMatch(/^\| `run[ `].* rto rpo /mu);
  expect(page.match(/^\| `proposal[ `].*\| system add \|/gmu), 'of one system, and of a server').toHaveLength(2);
  expect(readFileSync(join(ROOT, 'docs', 'reference.md'), 'utf8').replaceAll('\r\n', '\n')).toBe(page);
});
