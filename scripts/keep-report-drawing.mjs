// Keeps the way in which this version draws reports: `node scripts/keep-report-drawing.mjs`, once, before a release.
// A signed report is verified by drawing it again, so each released version's drawing stays in assets/report-drawings.
// For a build that shares its version with others, add its checkout and a name: `… keep-report-drawing.mjs FOLDER BUILD`.
import { readFileSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { rolldown } from 'rolldown';

const ROOT = resolve(process.argv[2] ?? fileURLToPath(new URL('..', import.meta.url)));
const KEPT = fileURLToPath(new URL('../assets/report-drawings/', import.meta.url));
const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));

/** Fonts lie beside the kept drawings, in assets. */
const fontKeeper = {
  name: 'fonts',
  transform: (code, id) =>
    code.replace(/new URL\(\s*'([./]+\/assets\/[^']+)'/gu, (_whole, place) => {
      const asset = relative(join(ROOT, 'assets'), resolve(dirname(id), place));
      return `new URL(${JSON.stringify(join('..', asset).split(sep).join('/'))}`;
    }),
};

const bundle = await rolldown({
  input: join(ROOT, 'electron/engine/reports/run-report/render-report.ts'),
  platform: 'node',
  plugins: [fontKeeper],
});
const file = join(KEPT, `${[version, ...process.argv.slice(3, 4)].join('+')}.cjs`);
await bundle.write({ file, format: 'cjs', minify: true, codeSplitting: false });
process.stdout.write(`${relative(process.cwd(), file)}\n`);
