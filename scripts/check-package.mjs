// `check-package.mjs FOLDER VKEY` verifies an unpacked application against its signed manifest, and exits with 1 on any
// mismatch.
import { existsSync, readFileSync } from 'node:fs';
import { parseVerifier } from '../electron/engine/base/signed-note/note.ts';
import { checkBundle } from './bundle-manifest.ts';

const [folder, key] = process.argv.slice(2);
if (folder === undefined || key === undefined) {
  process.stderr.write('usage: check-package.mjs FOLDER VKEY-OR-FILE\n');
  process.exit(2);
}
try {
  const problems = await checkBundle(folder, [parseVerifier(existsSync(key) ? readFileSync(key, 'utf8').trim() : key)]);
  for (const problem of problems) process.stdout.write(`${problem}\n`);
  if (problems.length === 0) process.stdout.write('All files match the signed manifest.\n');
  process.exitCode = problems.length === 0 ? 0 : 1;
} catch (error) {
  process.stdout.write(`${error.message}\n`);
  process.exitCode = 1;
}
