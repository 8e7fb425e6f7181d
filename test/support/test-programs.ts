/**
 * Programs that tests spawn hundreds of times, to kill them or to inject disk faults. They are bundled like the engine,
 * because they would otherwise spend most of their run time loading sources.
 */
import { existsSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ensureBuilt } from '../../scripts/build.mjs';
import { withLock } from '../../scripts/lock.mjs';
import { BUILD, ROOT } from '../../scripts/places.mjs';

const SOURCES = {
  writer: 'test/support/record/writer.ts',
  control: 'test/support/record/control.ts',
  keeper: 'test/support/record/keeper.ts',
  'flip-bits': 'test/support/record/flip-bits.ts',
  'run-child': 'test/support/run-child.ts',
  'day-engine': 'test/support/day/day-engine.ts',
  'import-child': 'test/support/import-child.ts',
  'keychain-answers': 'test/fixtures/programs/keychain-answers.ts',
  'protect-key': 'test/fixtures/programs/protect-key.ts',
  'write-vault': 'test/fixtures/programs/write-vault.ts',
};
export type TestProgram = keyof typeof SOURCES;
/** Test helpers that these programs import. */
const HELPERS = [
  'test/support/s3-stand-in.ts',
  'test/support/stepped-clock.ts',
  'test/support/paper-sheets.ts',
  'test/support/day/messages.ts',
  'test/support/record/kept-work.ts',
  'test/support/record/snapshot-work.ts',
  'test/support/snapshots.ts',
];

const ENGINE = join(BUILD, 'engine');
/** At the same depth as the engine's build folder, so that relative paths resolve to the same files. */
const OUT = join(BUILD, 'test-programs');

async function bundle(): Promise<void> {
  const { build } = await import('vite');
  const { default: engine } = await import('../../scripts/vite.engine.config.ts');
  rmSync(OUT, { recursive: true, force: true });
  // The engine's chunk groups start from its own entry points, which this bundle does not have.
  const output = { ...engine.build?.rollupOptions?.output, codeSplitting: true };
  await build({
    ...engine,
    configFile: false,
    logLevel: 'warn',
    build: { ...engine.build, outDir: OUT, rollupOptions: { ...engine.build?.rollupOptions, input: SOURCES, output } },
  });
  for (const name of readdirSync(ENGINE))
    if (/-(?:child|worker)\.mjs$/u.test(name)) symlinkSync(join(ENGINE, name), join(OUT, name));
}

await ensureBuilt(['engine']);
await withLock('test-programs', async () => {
  const stamp = join(OUT, '.stamp');
  const changed = [...Object.values(SOURCES), ...HELPERS].map((source) => statSync(join(ROOT, source)).mtimeMs);
  const state = [readFileSync(join(ENGINE, '.stamp'), 'utf8'), ...changed].join(' ');
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === state) return;
  await bundle();
  writeFileSync(stamp, state);
});

/** Returns the path of the bundled script to run with Node. */
export const testProgram = (name: TestProgram): string => join(OUT, `${name}.mjs`);
