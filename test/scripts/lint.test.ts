import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { lintFiles } from '../support/lint-samples.ts';

const VIOLATIONS = [
  ['typescript(no-floating-promises)', 'electron/engine/promise.ts', 'Promise.resolve(1);'],
  ['typescript(no-unsafe-return)', 'electron/engine/unsafe.ts', "export const read = (): string => JSON.parse('1');"],
  ['typescript(no-explicit-any)', 'electron/engine/any.ts', 'export let value: any;'],
  ['typescript(consistent-type-assertions)', 'test/cast.ts', 'export const cast = (a: unknown) => a as string;'],
  ['house(named-exports)', 'electron/engine/default.ts', 'export default 1;'],
  ['house(no-journal-write)', 'electron/cli/commands/write.ts', 'journal.append(event);'],
  ['house(no-literal-spread)', 'electron/engine/fields.ts', 'export const point = { ...{ x: 1, y: 2 }, z: 3 };'],
  ['house(no-literal-spread)', 'scripts/args.mjs', "export const args = ['tar', ...['-f', '-']];"],
  ['house(no-tuple-declaration)', 'test/pair.ts', 'export const [width, height] = [1280, 800];'],
  ['house(no-tuple-declaration)', 'test/constant-pair.ts', 'export const [width, height] = [1280, 800] as const;'],
  ['house(codes-decide)', 'electron/engine/wording.ts', "error.message.includes('not found');"],
  ['eslint(max-lines)', 'electron/engine/long.ts', 'Date.now();\n'.repeat(501)],
  ['eslint(no-undef)', 'scripts/typo.mjs', 'proces.exit(1);'],
  ['react-hooks(rules-of-hooks)', 'renderer/src/Hook.tsx', 'export function Hook({ a }) { if (a) useState(); }'],
] as const;

const findings = lintFiles(new Map(VIOLATIONS.map(([, path, code]) => [path, code])), '--type-aware');

it.each(VIOLATIONS)('the linter reports %s in %s', (code, filename) => {
  expect(findings).toContainEqual(expect.objectContaining({ code, filename }));
});

it('no comment disables the linter', () => {
  const args = ['-rlE', '(ox|es)lint-disable', 'electron', 'renderer', 'scripts', 'test'];
  expect(spawnSync('grep', args, { cwd: ROOT, encoding: 'utf8' })).toMatchObject({ status: 1, stdout: '' });
});
