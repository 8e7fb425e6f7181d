/** Runs the linter, with the project's configuration, on sample code. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { MODULES, ROOT } from '../../scripts/places.mjs';

const Report = z.object({
  diagnostics: z.array(z.object({ filename: z.string(), code: z.string(), message: z.string() })),
});
export type LintFinding = z.infer<typeof Report>['diagnostics'][number];

/** @param files code by path. The path decides which rules apply. */
export function lintFiles(files: ReadonlyMap<string, string>, ...flags: string[]): LintFinding[] {
  const root = mkdtempSync(join(tmpdir(), 'lint-'));
  try {
    for (const path of ['.oxlintrc.json', 'scripts/lint'])
      cpSync(join(ROOT, path), join(root, path), { recursive: true });
    for (const [path, code] of files) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), code);
    }
    const args = [join(MODULES, 'oxlint/bin/oxlint'), '--format=json', ...flags, ...files.keys()];
    const env = { ...process.env, OXLINT_TSGOLINT_PATH: join(MODULES, '.bin/tsgolint') };
    const { stdout } = spawnSync(process.execPath, args, { cwd: root, env, encoding: 'utf8' });
    return Report.parse(JSON.parse(stdout)).diagnostics;
  } finally {
    rmSync(root, { recursive: true });
  }
}

/** Lints each sample as a screen, and returns the messages of one of the project's own rules, by sample. */
export function lintSamples(rule: string, samples: readonly string[]): Map<string, string[]> {
  const files = new Map(samples.map((code, index) => [`renderer/src/screens/Sample${index}.tsx`, code]));
  const messages = new Map(samples.map((code) => [code, new Array<string>()]));
  for (const { filename, code, message } of lintFiles(files)) {
    const sample = files.get(filename);
    if (sample !== undefined && code === `house(${rule})`) messages.get(sample)?.push(message);
  }
  return messages;
}
