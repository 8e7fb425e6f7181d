/** Runs the Perl programs with which a recovery script plans the merge of a server. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';

type Files = Record<string, string | Buffer>;

/** Returns a function that reads a file of the result. */
export function runPlanner(name: string, args: readonly string[], sides: { production: Files; target: Files }) {
  const cwd = mkdtempSync(join(tmpdir(), 'planner-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const [side, files] of Object.entries(sides)) {
    mkdirSync(join(cwd, side));
    for (const [file, content] of Object.entries(files)) writeFileSync(join(cwd, side, file), content);
  }
  const program = join(ROOT, 'electron/engine/platforms/server/script', name);
  const { status, stderr } = spawnSync('perl', [program, ...args], {
    cwd,
    env: { PATH: process.env['PATH'] },
    encoding: 'utf8',
  });
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
  return (path: string): string => readFileSync(join(cwd, path), 'utf8');
}
