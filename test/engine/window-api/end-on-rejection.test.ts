import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';

/** Mimics a utility process in Electron 37 and later, which only logs a warning on an unhandled rejection. */
const run = (program: string): { status: number | null; stdout: string; stderr: string } =>
  spawnSync(process.execPath, ['--unhandled-rejections=warn', '--input-type=module', '-e', program], {
    encoding: 'utf8',
    cwd: import.meta.dirname,
  });
const FORGOTTEN =
  'void Promise.reject(new Error("nobody hears this")); setTimeout(() => process.stdout.write("went on"), 200);';

it('an unhandled rejection stops the engine, and is reported', () => {
  expect(run(FORGOTTEN)).toMatchObject({ status: 0, stdout: 'went on' });
  const source = JSON.stringify(
    new URL('../../../electron/engine/window-api/end-on-rejection.ts', import.meta.url).href,
  );
  expect(
    run(`import { endOnUnhandledRejection } from ${source}; endOnUnhandledRejection(); ${FORGOTTEN}`),
  ).toMatchObject({ status: 1, stdout: '', stderr: expect.stringContaining('Error: nobody hears this') });
});
