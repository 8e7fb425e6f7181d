/** Checks which code the built CLI loads and where it caches it. Startup time depends on both, and varies too much to test. */
import { spawnSync } from 'node:child_process';
import {
  chownSync,
  cpSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { VERSION } from '../../electron/engine/base/platform/version.ts';
import { ensureBuilt } from '../../scripts/build.mjs';
import { BUILD, MODULES } from '../../scripts/places.mjs';
import { writeRunbook } from '../support/bench-figures.ts';

const folder = mkdtempSync(join(tmpdir(), 'blackstart-loaded-'));
const installed = join(folder, 'installed');
const engine = join(installed, 'build', 'engine');
const LIST_LOADED = `
  import { registerHooks } from 'node:module';
  registerHooks({ load: (url, context, next) => (console.error('loaded', url), next(url, context)) });`;

/** Runs an installed copy, and returns its output and the size of the bundle files that it loaded. */
function blackstart(args: readonly string[], home = folder): { stdout: string; stderr: string; kilobytes: number } {
  const { stdout, stderr } = spawnSync(
    process.execPath,
    ['--import', `data:text/javascript,${encodeURIComponent(LIST_LOADED)}`, join(engine, 'blackstart.mjs'), ...args],
    { encoding: 'utf8', env: { PATH: process.env['PATH'], HOME: home, BLACKSTART_DATA: join(folder, 'data') } },
  );
  const files = [...stderr.matchAll(/^loaded (file:.*\/build\/engine\/.*)$/gmu)].map(([, url = '']) => new URL(url));
  expect(files).not.toEqual([]);
  return { stdout, stderr, kilobytes: files.reduce((sum, file) => sum + statSync(file).size / 1000, 0) };
}

beforeAll(async () => {
  await ensureBuilt(['engine']);
  cpSync(join(BUILD, 'engine'), engine, { recursive: true });
  symlinkSync(MODULES, join(installed, 'node_modules'));
  mkdirSync(join(installed, 'runbooks'));
  blackstart(['rehearse', writeRunbook(join(installed, 'runbooks'), 1)]);
}, 120_000);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

// The whole engine has about 6,000 kB. If a limit is exceeded, see docs/dev/startup.md.
it.each([
  { command: '--version', prints: VERSION, limit: 30 },
  { command: 'status last', prints: 'finished: steps-1', limit: 1450 },
  { command: 'status', prints: 'Bench', limit: 2900 },
  { command: 'status bench', prints: 'The same, often', limit: 2900 },
  { command: 'window --help', prints: 'Chromium', limit: 1000 },
])('$command loads less than $limit kB of code', ({ command, prints, limit }) => {
  const { stdout, kilobytes } = blackstart(command.split(' '));
  expect(stdout.toLowerCase()).toContain(prints.toLowerCase());
  expect(kilobytes).toBeLessThan(limit);
});

it.each(['--version', '-V'])('%s names the build, and keeps the output that "kit update" compares', (flag) => {
  const { stdout, stderr } = blackstart([flag]);
  expect(stdout).toBe(`${VERSION}\n`);
  expect(stderr).toContain(`Build: ${readFileSync(join(engine, 'build.txt'), 'utf8')}\n`);
});

describe('the compile cache of an installation', () => {
  const cacheIn = (home: string): string => join(home, '.local/share/blackstart-programs/compiled');

  it('is stored in the home folder, replaces that of another version, and may be corrupt', () => {
    const home = join(folder, 'home');
    mkdirSync(join(cacheIn(home), '0.0.1'), { recursive: true });
    const { stdout } = blackstart(['status', 'last', '--json'], home);
    expect(readdirSync(cacheIn(home))).toEqual([VERSION]);
    expect(readdirSync(join(installed, 'build'))).toEqual(['engine']);
    const entries = globSync(join(cacheIn(home), VERSION, '*', '*'));
    expect(entries).not.toEqual([]);
    for (const entry of entries) writeFileSync(entry, readFileSync(entry).fill(7, 100));
    expect(blackstart(['status', 'last', '--json'], home).stdout).toBe(stdout);
  });

  it('is optional', () => {
    const home = join(folder, 'not-a-folder');
    writeFileSync(home, '');
    expect(blackstart(['status', 'last'], home).stdout).toContain('finished: steps-1');
  });

  it.runIf(process.getuid?.() === 0)("is not used in another account's home folder, as under sudo", () => {
    const home = join(folder, 'other');
    mkdirSync(home);
    chownSync(home, 1234, 1234);
    blackstart(['status', 'last'], home);
    expect(readdirSync(home)).toEqual([]);
    mkdirSync(join(cacheIn(home), VERSION), { recursive: true });
    chownSync(join(cacheIn(home), VERSION), 1234, 1234);
    blackstart(['status', 'last'], home);
    expect(readdirSync(join(cacheIn(home), VERSION))).toEqual([]);
  });
});
