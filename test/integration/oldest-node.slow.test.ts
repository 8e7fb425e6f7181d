// @needs npm-registry, strace
/**
 * Tests an npm installation without a bundled Node, as on macOS, Windows and arm64, on the oldest supported Node
 * version.
 */
import { spawnSync } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { cpSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { generateHybridIdentity } from 'age-encryption';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ensureBuilt } from '../../scripts/build.mjs';
import { hasPinnedNode, isRecentEnough } from '../../scripts/node.mjs';
import { OUTSIDE_BUNDLES } from '../../scripts/outside-bundles.mjs';
import { MODULES, ROOT } from '../../scripts/places.mjs';
import { fetchOldestNode, OLDEST_NODE } from '../support/oldest-node.ts';

const home = mkdtempSync(join(tmpdir(), 'blackstart-oldest-node-'));
const installed = join(home, 'blackstart');
const launcher = join(installed, 'electron', 'cli', 'blackstart');
let node: string;

function run(program: string, ...words: string[]): { status: number | null; said: string } {
  const env = { PATH: `${dirname(node)}:/usr/bin:/bin`, HOME: home, LANG: 'C.UTF-8' };
  const { status, stdout, stderr } = spawnSync(program, words, { cwd: home, env, encoding: 'utf8' });
  return { status, said: `${stdout}${stderr}` };
}

function enroll(scheme: string, key: string | Buffer): ReturnType<typeof run> {
  writeFileSync(join(home, scheme), key, { mode: 0o600 });
  return run(launcher, 'keys', 'enroll', '--key', scheme, '--scheme', scheme, '--secret-file', scheme);
}

afterAll(() => rmSync(home, { recursive: true, force: true }));

describe.runIf(hasPinnedNode)(`on Node ${OLDEST_NODE}`, () => {
  beforeAll(async () => {
    await ensureBuilt(['engine']);
    node = fetchOldestNode();
    for (const part of ['build/engine', 'runbooks', 'assets', 'electron/cli/blackstart'])
      cpSync(join(ROOT, part), join(installed, part), { recursive: true });
    for (const name of OUTSIDE_BUNDLES) {
      mkdirSync(dirname(join(installed, 'node_modules', name)), { recursive: true });
      symlinkSync(join(MODULES, name), join(installed, 'node_modules', name));
    }
  });

  it('which is the oldest that the launcher accepts and the README names', () => {
    const [major, minor] = OLDEST_NODE.split('.').map(Number);
    expect([isRecentEnough(OLDEST_NODE), isRecentEnough(`${major}.${Number(minor) - 1}.0`)]).toEqual([true, false]);
    expect(readFileSync(join(ROOT, 'README.md'), 'utf8')).toContain(`elsewhere ${major}.${minor} `);
  });

  it('the demo passes, and every Node that it starts is that one', () => {
    const trace = join(home, 'trace');
    const traced = ['-f', '--successful-only', '--seccomp-bpf', '-e', 'trace=execve', '-o', trace];
    expect(run('strace', ...traced, launcher, 'exercises', 'first')).toEqual({
      status: 0,
      said: expect.stringMatching(/Recovery time:.+: met/u),
    });
    const programs = [...readFileSync(trace, 'utf8').matchAll(/execve\("([^"]+)"/gu)].map(([, path = '']) => path);
    const nodes = programs.filter((path) => basename(path) === 'node');
    expect(new Set(nodes)).toEqual(new Set([node]));
    expect(nodes.length).toBeGreaterThan(5);
  });

  it('the engine and its libraries import nothing that this Node lacks', () => {
    const imports = globSync(join(installed, 'build', 'engine', '*.mjs'))
      .flatMap((file) => [...readFileSync(file, 'utf8').matchAll(/^import [^{;]*\{([^}]+)\} from "([^"]+)"/gmu)])
      .filter(([, , module = '']) => isBuiltin(module))
      .flatMap(([, names = '', module]) => names.split(',').map((name) => [name.trim().split(' ')[0], module]));
    expect(imports.length).toBeGreaterThan(200);
    const lines = imports.map(([name, module], index) => `import { ${name} as name${index} } from '${module}';`);
    writeFileSync(join(home, 'imports.mjs'), lines.join('\n'));
    expect(run(node, '--no-warnings', 'imports.mjs')).toEqual({ status: 0, said: '' });
  });

  it('a post-quantum age key is checked', async () => {
    expect(enroll('age', `${await generateHybridIdentity()}\n`)).toMatchObject({ status: 0 });
  });

  it('a post-quantum key that this Node cannot read is not reported as corrupt', () => {
    const kem = generateKeyPairSync('ml-kem-768').privateKey;
    const dsa = generateKeyPairSync('ml-dsa-65').privateKey;
    expect(enroll('pkcs8', kem.export({ type: 'pkcs8', format: 'pem' })).said).toMatch(/Node\s24/u);
    expect(enroll('jwk', JSON.stringify(dsa.export({ format: 'jwk' }))).said).toMatch(/Node\s24/u);
  });
});
