import { createHash, X509Certificate, createPrivateKey } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { demoDataDir, prepareSampleData } from '../../../../electron/engine/features/demo/sample-data.ts';
import { openValue } from '../../../../electron/engine/features/demo/seal-value.ts';
import { filesWith } from '../../../support/secret-traces.ts';
import { sampleOptions, demoTool, makeMaterial, rebuiltKey, NOW, RUNBOOK_DIR, type Material } from './sample-data.ts';

let material: Material;
beforeAll(async () => {
  material = await makeMaterial();
});
afterAll(() => {
  rmSync(material.dataDir, { recursive: true, force: true });
});

const HOUR_MS = 3_600_000;

function digestOfTree(folder: string): string {
  const hash = createHash('sha256');
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true }).sort((a, b) =>
    join(a.parentPath, a.name).localeCompare(join(b.parentPath, b.name)),
  )) {
    if (entry.isFile()) hash.update(entry.name).update(readFileSync(join(entry.parentPath, entry.name)));
  }
  return hash.digest('hex');
}

describe('the sample data of the demo', () => {
  it('is stored in a separate data folder', () => {
    expect(demoDataDir('/data')).toBe(join('/data', 'first-drill'));
  });

  it('restores to a database of 500 orders whose API keys the master key decrypts', async () => {
    const to = material.path('restored.sqlite');
    const restored: unknown = JSON.parse(
      await demoTool(
        'restore',
        '--backup',
        material.path('backup/shop-latest.sqlite.age'),
        '--identity-file',
        material.path('kit/backup-identity.txt'),
        '--to',
        to,
      ),
    );
    expect(restored).toMatchObject({ tables: 4, integrity: 'ok' });
    expect(await demoTool('query', '--database', to, '--sql', 'SELECT count(*) FROM orders')).toBe('500\n');
    expect(await demoTool('query', '--database', to, '--sql', 'SELECT max(placed_at) FROM orders')).toBe(
      '2026-11-20T17:58:00.000Z\n',
    );
    expect(
      JSON.parse(
        await demoTool(
          'open-credential',
          '--database',
          to,
          '--name',
          'payments',
          '--master-key-file',
          material.masterKey,
        ),
      ),
    ).toEqual({ name: 'payments', opened: true, bytes: 32 });
    rmSync(to);
  });

  it("includes the previous day's backup", async () => {
    const to = material.path('restored.sqlite');
    await demoTool(
      'restore',
      '--backup',
      material.path('backup/shop-yesterday.sqlite.age'),
      '--identity-file',
      material.path('kit/backup-identity.txt'),
      '--to',
      to,
    );
    expect(await demoTool('query', '--database', to, '--sql', 'SELECT max(placed_at) FROM orders')).toBe(
      '2026-11-19T17:58:00.000Z\n',
    );
    rmSync(to);
  });

  it('has checksums that match its files', () => {
    for (const line of material.text('backup/SHA256SUMS').trim().split('\n')) {
      const [digest, name = ''] = line.split('  ');
      expect(
        createHash('sha256')
          .update(readFileSync(material.path(`backup/${name}`)))
          .digest('hex'),
      ).toBe(digest);
    }
  });

  it('has a canary that the master key decrypts', () => {
    expect(
      openValue(
        material.text('kit/canary.txt'),
        Buffer.from(readFileSync(material.masterKey, 'utf8').trim()),
      ).toString(),
    ).toBe('Demo shop canary');
  });

  it('has a CA-signed certificate for shop.example and 127.0.0.1 with a matching key', () => {
    const certificate = new X509Certificate(material.text('tls/server.crt'));
    expect(certificate.checkHost('shop.example')).toBe('shop.example');
    expect(certificate.checkIP('127.0.0.1')).toBe('127.0.0.1');
    expect(certificate.verify(new X509Certificate(material.text('tls/ca.crt')).publicKey)).toBe(true);
    expect(certificate.checkPrivateKey(createPrivateKey(material.text('tls/server.key')))).toBe(true);
  });

  it.runIf(process.platform !== 'win32')('keeps keys readable by their owner only', () => {
    for (const part of ['custodians/1-operations-lead.share', 'kit/backup-identity.txt', 'tls/server.key'])
      expect(statSync(material.path(part)).mode & 0o777).toBe(0o600);
  });
});

describe('the master key of the demo', () => {
  it('is stored only as shares, and any three of the five reconstruct it', async () => {
    const key = readFileSync(material.masterKey, 'utf8').trim();
    expect(await rebuiltKey(material.path('custodians'))).toBe(key);
    expect(filesWith(material.path('.'), key)).toEqual([]);
  });
});

describe('preparing the demo again', () => {
  it('does nothing if the sample data exists', async () => {
    const before = digestOfTree(material.path('.'));
    expect(await prepareSampleData(sampleOptions(material.dataDir, { now: NOW + HOUR_MS }))).toBe(false);
    expect(digestOfTree(material.path('.'))).toBe(before);
  });

  it('keeps corrupt sample data of any age, so that readiness can report it', async () => {
    const damaged = await makeMaterial();
    const backup = damaged.path('backup/shop-latest.sqlite.age');
    const bytes = readFileSync(backup);
    bytes.writeUInt8(bytes.readUInt8(400) ^ 1, 400);
    writeFileSync(backup, bytes);
    utimesSync(damaged.path('SHA256SUMS'), new Date(NOW), new Date(NOW));
    expect(await prepareSampleData(sampleOptions(damaged.dataDir, { now: NOW + 48 * HOUR_MS }))).toBe(false);
    expect(readFileSync(backup).equals(bytes)).toBe(true);
    rmSync(damaged.dataDir, { recursive: true });
  });

  it('regenerates sample data that is intact but stale', async () => {
    const old = await makeMaterial();
    utimesSync(old.path('SHA256SUMS'), new Date(NOW), new Date(NOW));
    expect(await prepareSampleData(sampleOptions(old.dataDir, { now: NOW + 13 * HOUR_MS }))).toBe(true);
    expect(readdirSync(old.dataDir)).toEqual(['shop']);
    rmSync(old.dataDir, { recursive: true });
  });

  it('regenerates everything on request', async () => {
    const some = await makeMaterial();
    const key = await rebuiltKey(some.path('custodians'));
    expect(await prepareSampleData(sampleOptions(some.dataDir, { fresh: true }))).toBe(true);
    expect(await rebuiltKey(some.path('custodians'))).not.toBe(key);
    rmSync(some.dataDir, { recursive: true });
  });

  it('cleans up after an interrupted attempt, and starts over', async () => {
    const some = await makeMaterial();
    rmSync(some.path('.'), { recursive: true });
    mkdirSync(join(some.dataDir, 'shop.new-0123456789ab', 'kit'), { recursive: true });
    mkdirSync(join(some.dataDir, 'shop.old-0123456789ab'));
    expect(await prepareSampleData(sampleOptions(some.dataDir))).toBe(true);
    expect(readdirSync(some.dataDir)).toEqual(['shop']);
    rmSync(some.dataDir, { recursive: true });
  });

  it('leaves no partial data if the generator fails', async () => {
    const some = await makeMaterial();
    const failing = sampleOptions(some.dataDir, {
      fresh: true,
      makeDatabase: () => Promise.reject(new Error('the disk is full')),
    });
    await expect(prepareSampleData(failing)).rejects.toThrow('the disk is full');
    expect(existsSync(some.path('SHA256SUMS'))).toBe(true);
    expect(await prepareSampleData(sampleOptions(some.dataDir))).toBe(false);
    expect(readdirSync(some.dataDir)).toEqual(['shop']);
    rmSync(some.dataDir, { recursive: true });
  });

  it('says so when the shipped program is missing', async () => {
    const some = await makeMaterial();
    await expect(
      prepareSampleData(sampleOptions(some.dataDir, { fresh: true, runbookDir: join(RUNBOOK_DIR, 'nowhere') })),
    ).rejects.toMatchObject({ code: 'not-found' });
    rmSync(some.dataDir, { recursive: true });
  });
});
