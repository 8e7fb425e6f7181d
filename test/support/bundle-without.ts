/** A copy of the built command line that lacks one application file. */
import { cpSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../integration/command-line.ts';

/** @returns The path of its launcher. */
export function bundleWithout(application: string, root: string): string {
  for (const path of ['build/engine', 'electron/cli/blackstart', 'package.json'])
    cpSync(join(ROOT, path), join(root, path), { recursive: true });
  for (const path of ['node_modules', 'runbooks', 'assets']) symlinkSync(join(ROOT, path), join(root, path));
  const entry = new RegExp(String.raw`^\t\{\n\t\t"name": "${application}",\n\t\t"documentation"[^]*?^\t\},?\n`, 'mu');
  const engine = join(root, 'build', 'engine');
  const chunks = readdirSync(engine).map((name) => join(engine, name));
  const catalogues = chunks.filter((path) => path.endsWith('.mjs') && entry.test(readFileSync(path, 'utf8')));
  if (catalogues.length === 0) throw new Error(`The bundle has no entry for ${application}.`);
  for (const path of catalogues) writeFileSync(path, readFileSync(path, 'utf8').replace(entry, ''));
  return join(root, 'electron', 'cli', 'blackstart');
}
