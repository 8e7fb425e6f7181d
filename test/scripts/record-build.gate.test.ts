import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { describeSource } from '../../scripts/record-build.mjs';

it('names the commit of a checkout and of a source archive, and never guesses', () => {
  const root = mkdtempSync(join(tmpdir(), 'blackstart-source-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const env = { PATH: process.env['PATH'], GIT_COMMITTER_DATE: '2026-03-04T12:00:00Z' };
  const sh = (line: string): string => execFileSync('sh', ['-ec', line], { cwd: root, env, encoding: 'utf8' }).trim();
  for (const file of ['.gitattributes', 'scripts/archived-commit.txt']) cpSync(join(ROOT, file), join(root, file));
  // The tests themselves may run in a source archive, where the placeholder is already replaced.
  sh("echo '$Format:%h (%cs)$' > scripts/archived-commit.txt");
  expect(describeSource(root)).toBe('unknown');
  sh('git init -q; git add .; git -c user.name=Kim -c user.email=kim@example.invalid commit -qm First');
  const build = `${sh('git rev-parse --short HEAD')} (2026-03-04)`;
  expect(describeSource(root)).toBe(build);
  sh('git archive --prefix=unpacked/ HEAD | tar -xf -; echo >> .gitattributes');
  expect(describeSource(root)).toBe(`${build}, with local changes`);
  expect(describeSource(join(root, 'unpacked'))).toBe(`${build}, from a source archive`);
});
