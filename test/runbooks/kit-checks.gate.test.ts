// @needs skopeo
/** Runs the key, TLS, image and configuration checks of AKKO, Kredete and Veza against a kit, intact and broken. */
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ReadinessReport } from '../../electron/contract/readiness.ts';
import { writeOciLayout } from '../../electron/engine/features/demo/oci-layout.ts';
import { filesBelow, sumsOf, writeCertificates } from '../../electron/engine/features/demo/sample-folder.ts';
import { commandFolder } from '../support/command-folder.ts';
import { prerequisiteOf } from '../../electron/contract/prerequisites.ts';

const HOSTNAME = 'app.example.test';
/** The test vector of github.com/fernet/spec. */
const FERNET = {
  key: 'cw_0x689RpI-jtRR7oE8h_eQsKImvJapLeSbXpwF4e4=',
  token: 'gAAAAAAdwJ6wAAECAwQFBgcICQoLDA0ODy021cpGVWKZ_eEwCGM4BLLF_5CV9dOPmrhuVUPgJobwOz7JcbmrR64jVmpU4IwqDA==',
};
/** Answers like the Vault client, which prints the status code of a rejected token. */
const VAULT = `#!/bin/sh
[ "$VAULT_TOKEN $*" = 'valid-token kv get -field=database-url secret/veza/production' ] && exit
echo 'Code: 403. Errors: permission denied' >&2; exit 2
`;

function write(path: string, content: string | Buffer, mode = 0o600): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content, { mode });
}

const otherKey = (): string => randomBytes(32).toString('base64');

async function writeTls(kit: string, name: string): Promise<void> {
  const tls = join(kit, 'tls');
  mkdirSync(tls, { recursive: true });
  await writeCertificates(tls, { names: [name], addresses: [], now: Date.now() });
  for (const ending of ['crt', 'key']) renameSync(join(tls, `server.${ending}`), join(tls, `tls.${ending}`));
}

const writeImage = (folder: string): Promise<string> =>
  writeOciLayout(folder, { tag: 'v1', files: { app: randomBytes(4096).toString('hex') }, entrypoint: ['/app'] });

function writeRepository(kit: string, script: string): void {
  write(join(kit, 'repository', script), 'echo ok\n');
  write(join(kit, 'repository', 'SHA256SUMS'), sumsOf(join(kit, 'repository'), []));
}

function writeBundle(path: string): void {
  const clone = `${path}.clone`;
  write(join(clone, 'deployment.yaml'), 'kind: Deployment\n');
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=Test', '-c', 'user.email=test@example.test', ...args], { cwd: clone });
  git('init', '--quiet', '--initial-branch=main');
  git('add', '.');
  git('commit', '--quiet', '--message=Add the manifests');
  git('bundle', 'create', '--quiet', path, 'main');
}

const truncate = (path: string): void => write(path, readFileSync(path).subarray(0, -8));

function truncateLayer(folder: string): void {
  const paths = filesBelow(folder).map((name) => join(folder, name));
  truncate(paths.toSorted((a, b) => statSync(b).size - statSync(a).size)[0] ?? expect.fail('no image'));
}

interface Example {
  /** The IDs of the checks, by runbook. */
  checks: Record<string, string[]>;
  params(kit: string): Record<string, string>;
  fill(kit: string): Promise<void>;
  /** Breaks everything except the certificate. */
  damage(kit: string): void;
}

const akko: Example = {
  checks: { 'akko-full-cluster': ['airflow-key', 'certificate', 'images-in-kit', 'programs'] },
  params: (kit) => ({ domain: HOSTNAME, repository: join(kit, 'repository') }),
  async fill(kit) {
    write(join(kit, 'airflow-fernet-key'), `${FERNET.key}\n`);
    write(join(kit, 'airflow-canary'), `${FERNET.token}\n`);
    writeRepository(kit, 'tests/post-deploy/run-all.sh');
    // The runbook pushes the images with skopeo sync, which reads one folder per image.
    await writeImage(join(kit, 'layout'));
    mkdirSync(join(kit, 'images', 'akko'), { recursive: true });
    execFileSync('skopeo', ['--insecure-policy', 'copy', '-q', 'oci:layout:v1', 'dir:images/akko/web:v1'], {
      cwd: kit,
    });
  },
  damage(kit) {
    write(join(kit, 'airflow-fernet-key'), otherKey().replaceAll('+', '-').replaceAll('/', '_'));
    truncateLayer(join(kit, 'images'));
    write(join(kit, 'repository', 'tests/post-deploy/run-all.sh'), 'exit 0\n');
  },
};

const kredete: Example = {
  checks: { 'kredete-full-recovery': ['certificate', 'images', 'repository', 'configuration'] },
  params: () => ({ public_name: HOSTNAME }),
  async fill(kit) {
    await writeImage(join(kit, 'images'));
    writeRepository(kit, 'scripts/dr-smoke-test.sh');
    writeBundle(join(kit, 'configuration.bundle'));
  },
  damage(kit) {
    truncateLayer(join(kit, 'images'));
    write(join(kit, 'repository', 'scripts/dr-smoke-test.sh'), 'exit 0\n');
    truncate(join(kit, 'configuration.bundle'));
  },
};

const veza: Example = {
  checks: {
    'veza-cluster-failover': ['vault-login', 'certificate', 'git-copy'],
    'veza-deployment-rollback': ['image'],
  },
  params: (kit) => ({ public_name: HOSTNAME, bundle: join(kit, 'veza.bundle'), kit_image: join(kit, 'image') }),
  async fill(kit) {
    write(join(kit, 'vault-token'), 'valid-token\n');
    await writeImage(join(kit, 'image'));
    writeBundle(join(kit, 'veza.bundle'));
  },
  damage(kit) {
    write(join(kit, 'vault-token'), 'revoked\n');
    truncateLayer(join(kit, 'image'));
    truncate(join(kit, 'veza.bundle'));
  },
};

describe.each(Object.entries({ akko, kredete, veza }))('the kit of %s', (_, example) => {
  it('passes each check when it is intact, and fails each when it is broken', { timeout: 120_000 }, async () => {
    const home = commandFolder();
    const cli = commandFolder({ HOME: home.folder, PATH: [home.folder, process.env['PATH']].join(delimiter) });
    onTestFinished(() => [home, cli].forEach((one) => one.remove()));
    write(join(home.folder, 'vault'), VAULT, 0o755);
    const kit = join(home.folder, 'kit');
    const params = Object.entries({ kit, ...example.params(kit) });

    async function check(): Promise<ReadinessReport['checks']> {
      const results: ReadinessReport['checks'] = [];
      for (const [runbook, ids] of Object.entries(example.checks)) {
        const options = [...params.map((pair) => `--param=${pair.join('=')}`), ...ids.map((id) => `--only=${id}`)];
        const result = await cli.run('ready', runbook, ...options, '--json');
        expect(result.stdout, result.stderr).not.toBe('');
        results.push(...ReadinessReport.parse(result.json()).checks.filter(({ id }) => ids.includes(id)));
      }
      return results;
    }

    await writeTls(kit, HOSTNAME);
    await example.fill(kit);
    const intact = await check();
    // The keys of Kredete are in escrow instead of the kit.
    const inKit = ['tls', 'images', 'config', ...(example === kredete ? [] : ['keys'])];
    expect(new Set(intact.map(prerequisiteOf))).toEqual(new Set(inKit));
    expect(intact.filter(({ outcome }) => outcome !== 'pass')).toEqual([]);

    await writeTls(kit, 'other.example.test');
    example.damage(kit);
    const broken = await check();
    expect(broken).toHaveLength(Object.values(example.checks).flat().length);
    expect(broken.filter(({ outcome }) => outcome !== 'fail')).toEqual([]);
  });
});
