// @needs hosts, conda, restic, ssss
/** An application and its Vault come back on a second laptop, from the kit, its sheets and three unseal keys. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { parseDocument } from 'yaml';
import { z } from 'zod';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import { type Laptop, laptopFor } from '../support/hosts/laptop.ts';
import { ENROLL } from '../support/hosts/operator.ts';
import { DUMP } from '../support/hosts/projects/mill.ts';
import { startTill, TILL, type Till } from '../support/hosts/projects/till.ts';
import { pack, printSnapshotKey, writeSheets } from '../support/second-laptop.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { filesWith } from '../support/secret-traces.ts';
import { writeShares } from '../support/vault-server.ts';

useCheapScryptStandIn();

const inVault = (field: string) => ({ escrow: 'vault-unseal', vault: { path: 'secret/till', field } });
const snapshotName = (): string => `vault-${new Date().toISOString().replaceAll(/[:-]|\.\d+/gu, '')}.snap`;

describe('a site with Vault', { timeout: 2 * FIRST_START_MS }, () => {
  let lab: HostLab;
  let owner: Laptop;
  let colleague: Laptop;
  let old: Till;
  let sheets: Awaited<ReturnType<typeof printSnapshotKey>>;
  const at = (name: string): string => join(lab.folder, name);

  async function saveSnapshot(name: string): Promise<void> {
    await old.asRoot('vault operator raft snapshot save /tmp/vault.snap');
    await old.safe.run('cat /tmp/vault.snap; rm /tmp/vault.snap', { outputFile: at(`nas/safe/${name}`) });
  }

  function answersOf(laptop: Laptop): string {
    const folder = writeShares(join(laptop.folder, 'unseal'), old.shares.slice(1, 4));
    const given = { shares: [1, 2, 3].map((number) => join(folder, `${number}.txt`)) };
    const systems = {
      safe: { secrets: { vault_unseal_key: given } },
      'till-server': { secrets: { backup_key: given } },
    };
    return laptop.write(
      'answers.yaml',
      JSON.stringify({ confirmations: { review: {}, fence: {}, cutover: {} }, systems }),
    );
  }

  async function verdicts(): Promise<Record<string, string>> {
    const Row = z.object({ system: z.string(), verdict: z.string(), because: z.string() });
    const { systems } = z.object({ systems: z.array(Row) }).parse((await owner.run('system', 'list', '--json')).json());
    return Object.fromEntries(systems.map(({ system, verdict, because }) => [system, `${verdict}: ${because}`]));
  }

  beforeAll(async () => {
    lab = await startHostLab();
    // Only the nightly run has the password, so the kit does not get it.
    owner = laptopFor(lab, '--all');
    colleague = laptopFor(lab, '--all');
    return async () => {
      await lab.close();
      owner.remove();
      colleague.remove();
    };
  });

  it('is added, and a ceremony follows the unseal keys to both backups', async () => {
    old = await startTill(lab);
    for (const folder of ['nas/safe', 'dumps']) mkdirSync(at(folder), { recursive: true });
    await saveSnapshot(snapshotName());
    await old.till.run(`${DUMP}; cat /var/backups/all.sql`, { outputFile: at('dumps/all.sql') });
    const env = {
      PATH: process.env['PATH'],
      RESTIC_PASSWORD: TILL.backupPassword,
      RESTIC_REPOSITORY: at('nas/till'),
      HOME: lab.folder,
    };
    for (const words of [['init'], ['backup', 'dumps']])
      execFileSync('restic', ['-q', ...words], { cwd: lab.folder, env });

    const password = owner.write('password', TILL.backupPassword);
    for (const name of ['safe', 'till'] as const) {
      const options = ['--backups', at(`nas/${name}`), '--yes', '--sign', '--by', 'Kim', '--no-rehearse'];
      const added = await owner.run(
        'system',
        'add',
        '--all',
        '--from',
        old[name].url,
        ...options,
        ...(name === 'till' ? ['--passphrase-file', password] : []),
      );
      expect(added.stdout, added.stderr).toContain('Stored');
    }
    const file = join(owner.folder, 'till-server.system.yaml');
    const system = parseDocument(readFileSync(file, 'utf8'));
    system.setIn(['secrets', 'backup_key', 'sources'], [{ file: password }, inVault('backup_password')]);
    system.setIn(['secrets', 'master_key'], { sources: [inVault('master_key')] });
    system.setIn(['master_key'], { secret: 'master_key' });
    writeFileSync(file, system.toString());
    for (const runbook of ['till-server-rebuild', 'till-server']) {
      const signed = await owner.run('runbook', 'add', `${runbook}.runbook.md`, '--sign');
      expect(signed.status, signed.stderr).toBe(0);
    }

    const folder = writeShares(at('unseal'), old.shares);
    const enrolled = await owner.run(
      'keys',
      'enroll',
      '--key',
      'vault-unseal',
      '--scheme',
      'vault',
      '--threshold',
      '3',
      '--from-dir',
      folder,
    );
    expect(enrolled.status, enrolled.stdout + enrolled.stderr).toBe(0);
    expect(enrolled.stdout).toMatch(/decrypts vault-\S+\.snap.* in till/u);
  });

  it('is Ready after a rehearsal with the custodians, and stays so without them', async () => {
    const rehearsed = await owner.run('rehearse', '--all', '--answers', answersOf(owner));
    expect(rehearsed.status, rehearsed.stdout + rehearsed.stderr).toBe(0);
    expect(rehearsed.stdout + rehearsed.stderr).toMatch(
      /✓ Safe: Unseal Vault[^]*▶ Till Server: Start the application/u,
    );
    const night = await owner.run('prove', '--all');
    expect(night.status, night.stdout).toBe(0);
    expect(await verdicts()).toEqual({
      safe: expect.stringMatching(/^ready/u),
      'till-server': expect.stringMatching(/^ready/u),
    });
  });

  it('packs a kit without the secrets that are in Vault', async () => {
    sheets = await printSnapshotKey(owner);
    rmSync(join(owner.folder, 'password'));
    await pack(owner, at('kit'));
    owner.write('password', TILL.backupPassword);
    expect(readFileSync(at('kit/contents.json'), 'utf8')).not.toContain('backup_key');
  });

  it('is Not ready in the morning after a rekey', async () => {
    const keys = old.shares.slice(0, 3).join(' ');
    await old.asRoot(`nonce=$(vault operator rekey -init -key-shares=5 -key-threshold=3 -format=json | sed -n 's/.*"nonce": "\\(.*\\)".*/\\1/p')
for key in ${keys}; do vault operator rekey -nonce=$nonce $key; done`);
    const rekeyed = snapshotName();
    await saveSnapshot(rekeyed);
    const night = await owner.run('prove', '--all');
    expect(night.status).toBe(1);
    expect(await verdicts()).toEqual({
      safe: expect.stringMatching(/^not-ready: .*Vault was rekeyed/u),
      'till-server': expect.stringMatching(/^not-ready/u),
    });
    rmSync(at(`nas/safe/${rekeyed}`));
  });

  it('is recovered by a colleague, and the application decrypts its data', async () => {
    owner.remove();
    const targets: string[] = [];
    const fresh = [];
    for (const host of [old.safe, old.till]) {
      await host.destroy();
      fresh.push(await lab.startHost({ debian: 13, systemd: 'bare' }));
      targets.push('--to', `${host.address}=${fresh.at(-1)?.url}`);
    }
    const trust = ['--trust', at('kit/signer.vkey'), '--shares', ...writeSheets(colleague, sheets.slice(1, 4))];
    const setUp = await colleague.run('kit', 'setup', at('kit'), ...trust);
    expect(setUp.status, setUp.stderr).toBe(0);
    await colleague.run(...ENROLL);
    const start = [
      '--incident-start',
      'now',
      '--operator',
      'Kim',
      '--answers',
      answersOf(colleague),
      '--proceed-not-ready',
      'A new laptop',
    ];
    const { status, stdout, stderr } = await colleague.run('recover', '--all', ...targets, ...start);
    expect(status, stdout + stderr).toBe(0);
    expect(await (await fetch(`http://${fresh[1]?.address}:8080/`)).text()).toBe(TILL.card);

    await colleague.run('incident', 'report', '--output', 'report.html');
    const report = readFileSync(join(colleague.folder, 'report.html'), 'utf8');
    expect(report).toMatch(/Recovery kit 1 was opened by [^<]*, with the shares of /u);
    for (const secret of [TILL.masterKey, TILL.backupPassword, ...old.shares]) {
      expect(filesWith(colleague.data, secret)).toEqual([]);
      expect(report + stdout + stderr).not.toContain(secret);
    }
  });
});
