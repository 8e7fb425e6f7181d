/** Runs the demo through the CLI from an empty data folder to a report, and tests it with corrupted demo files. */
import { createHash, randomBytes } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { split } from 'shamir-secret-sharing';
import { Decrypter, Encrypter, identityToRecipient } from 'age-encryption';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { DEMO_APPROVER, DEMO_OPERATOR, DEMO_PASSPHRASE } from '../../electron/contract/demo.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { openDataFolder } from '../../electron/engine/data-folder/open/open-data-folder.ts';
import { enrollDemoKey } from '../../electron/engine/features/demo/enroll-demo-key.ts';
import { prepareSampleData } from '../../electron/engine/features/demo/sample-data.ts';
import { sealValue } from '../../electron/engine/features/demo/seal-value.ts';
import { findInstallation } from '../../electron/engine/base/tool/installation.ts';
import { sampleOptions, makeMaterial, RUNBOOK_DIR, type Material } from '../engine/features/demo/sample-data.ts';
import { ReadyAnswer, RunAnswer, stepOf, toResult } from './command-line.ts';
import { callCommand } from '../support/call-command.ts';
import { isLongRun } from '../support/property-seed.ts';
import { useCheapCommitmentsStandIn, useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();
useCheapCommitmentsStandIn();

const env = {
  PATH: process.env['PATH'] ?? '/usr/bin:/bin',
  HOME: process.env['HOME'] ?? '/',
  LANG: 'C.UTF-8',
  BLACKSTART_DEMO_PASSPHRASE: DEMO_PASSPHRASE,
};

let material: Material;
const command = async (...argv: string[]) =>
  toResult(await callCommand({ env, cwd: material.dataDir }, ...argv, '--data-dir', material.dataDir));
const rehearse = () => command('rehearse', 'first-drill', '--answers', join(RUNBOOK_DIR, 'answers.yaml'), '--json');
async function ready(): Promise<ReturnType<typeof ReadyAnswer.parse>> {
  const result = await command('ready', 'first-drill', '--json');
  return ReadyAnswer.parse(result.json());
}
const failed = (answer: ReturnType<typeof ReadyAnswer.parse>) =>
  answer.checks.filter(({ outcome }) => outcome === 'fail');

beforeAll(async () => {
  material = await makeMaterial();
  for (const { name, roles } of [DEMO_OPERATOR, DEMO_APPROVER]) {
    const enrolled = await command(
      'people',
      'enroll',
      name,
      ...roles.flatMap((role) => ['--role', role]),
      '--passphrase-env',
      'BLACKSTART_DEMO_PASSPHRASE',
    );
    expect(enrolled.status, enrolled.stderr).toBe(0);
  }
});
afterAll(() => {
  rmSync(material.dataDir, { recursive: true, force: true });
});

async function startAfresh(): Promise<void> {
  await prepareSampleData(sampleOptions(material.dataDir, { now: Date.now(), fresh: true }));
  await enroll();
}

/** Enrolls newly generated shares in the demo's register, as opening the demo does. */
async function enroll(): Promise<void> {
  const { node, launcher, runbooks } = findInstallation(process.execPath);
  const folder = openDataFolder({
    dataDir: material.dataDir,
    clock: systemClock(),
    nodePath: node,
    launcher,
    env,
    runbookDirs: [runbooks],
  });
  try {
    await enrollDemoKey(folder.escrow.host, material.path('.'));
  } finally {
    await folder.close();
  }
}

/** Flips one bit in a share's value, so that the share still parses. */
function flipBit(share: string): void {
  const bytes = Buffer.from(readFileSync(share, 'utf8'), 'base64');
  bytes.writeUInt8(bytes.readUInt8(5) ^ 1, 5);
  writeFileSync(share, bytes.toString('base64'));
}

describe('the demo', () => {
  beforeAll(startAfresh);

  it('is ready, with the backup and its key verified', async () => {
    const answer = await ready();
    expect(failed(answer)).toEqual([]);
    expect(answer.state).toBe('READY');
    expect(answer.checks.find(({ id }) => id === 'newest-backup')?.evidence.level).toBe('key-proven');
  });

  it('succeeds from end to end, well within its targets', async () => {
    const result = await rehearse();
    expect(result.status, result.stderr + result.stdout).toBe(0);
    const { run } = RunAnswer.parse(result.json());
    expect(run).toMatchObject({
      mode: 'rehearsal',
      state: 'succeeded',
      rto: { target_s: 600, met: true },
      rpo: { target_s: 86_400, met: true },
    });
    expect(run.steps.filter(({ state }) => state !== 'succeeded').map(({ id, state }) => [id, state])).toEqual([
      ['restore-previous', 'skipped'],
    ]);
    expect(run.steps.find(({ id }) => id === 'healthy')?.assertions.every(({ ok }) => ok)).toBe(true);
    const left = join(material.dataDir, 'scratch');
    expect(existsSync(left) ? readdirSync(left) : []).toEqual([]);
  });

  it('leaves an audit log that verifies', async () => {
    const result = await command('audit-log', 'verify', '--json');
    expect(result.status, result.stdout).toBe(0);
    expect(result.json()).toMatchObject({ ok: true, problems: [] });
  });

  it('ends in a report', async () => {
    const path = join(material.dataDir, 'report.html');
    const result = await command('report', 'last', '--format', 'html', '-o', path);
    expect(result.status, result.stderr).toBe(0);
    expect(readFileSync(path, 'utf8')).toContain('Demo: recover a web shop');
  });
});

describe('the demo fails', () => {
  beforeEach(startAfresh);
  const backup = () => material.path('backup/shop-latest.sqlite.age');

  it.runIf(isLongRun)('when a byte of the backup is flipped, and suspects a corrupt backup', async () => {
    const bytes = readFileSync(backup());
    bytes.writeUInt8(bytes.readUInt8(5_000) ^ 1, 5_000);
    writeFileSync(backup(), bytes);
    const answer = await ready();
    expect(answer.state).toBe('NOT_READY');
    expect(failed(answer)[0]).toMatchObject({ id: 'backup-whole', suspects: ['damaged-backup'] });
    const { run } = RunAnswer.parse((await rehearse()).json());
    expect(run.state).toBe('failed');
    expect(stepOf({ run }, 'backup-first').state).toBe('failed');
    expect(stepOf({ run }, 'restore-newest').state).toBe('pending');
  });

  it.runIf(isLongRun)('when the key was rotated, and suspects the wrong key', async () => {
    const rotated = randomBytes(32).toString('base64url');
    const names = readdirSync(material.path('custodians')).sort();
    (await split(new Uint8Array(Buffer.from(rotated)), 5, 3)).forEach((share, index) =>
      writeFileSync(material.path(`custodians/${names[index] ?? ''}`), Buffer.from(share).toString('base64')),
    );
    writeFileSync(material.path('kit/canary.txt'), sealValue('Demo shop canary', Buffer.from(rotated)));
    writeFileSync(material.path('kit/data-set-id.txt'), 'rotated\n');
    await enroll();
    const answer = await ready();
    expect(answer.state).toBe('NOT_READY');
    expect(failed(answer).map(({ id, suspects }) => [id, suspects[0]])).toEqual([['newest-backup', 'wrong-key']]);
    const { run } = RunAnswer.parse((await rehearse()).json());
    expect(run.state).toBe('failed');
    expect(stepOf({ run }, 'prove-key')).toMatchObject({ state: 'failed' });
    expect(stepOf({ run }, 'start-shop').state).toBe('pending');
  });

  it.runIf(isLongRun)('when a bit of a share is flipped, and names the share and who holds it', async () => {
    flipBit(material.path('custodians/2-security-officer.share'));
    const answer = await ready();
    expect(answer.state).toBe('NOT_READY');
    const escrow = failed(answer).find(({ id }) => id === 'escrow');
    expect(escrow).toMatchObject({ suspects: ['damaged-share'] });
    expect(escrow?.summary).toContain('Security officer');
    const { run } = RunAnswer.parse((await rehearse()).json());
    expect(run.state).toBe('failed');
    expect(stepOf({ run }, 'key-first')).toMatchObject({ state: 'failed' });
    expect(stepOf({ run }, 'key-first').reason).toContain('2-security-officer.share');
    expect(stepOf({ run }, 'take-key').state).toBe('pending');
  });

  it('when rows were dropped before the backup, and suspects the rows', async () => {
    await rewriteBackup(backup(), 'DELETE FROM orders WHERE id > 400;');
    const answer = await ready();
    expect(answer.state).toBe('NOT_READY');
    expect(failed(answer).map(({ id, suspects }) => [id, suspects[0]])).toEqual([['backup-restores', 'rows-missing']]);
    const { run } = RunAnswer.parse((await rehearse()).json());
    expect(run.state).toBe('failed');
    expect(stepOf({ run }, 'count-orders')).toMatchObject({ state: 'failed' });
    expect(stepOf({ run }, 'count-orders').assertions[0]).toMatchObject({ ok: false });
  });
});

/**
 * Simulates a backup taken after `sql` ran: decrypts it, applies the change, re-encrypts it and updates the checksums.
 */
async function rewriteBackup(path: string, sql: string): Promise<void> {
  const identity =
    material
      .text('kit/backup-identity.txt')
      .split('\n')
      .find((line) => line.startsWith('AGE-SECRET-KEY-')) ?? '';
  const decrypter = new Decrypter();
  decrypter.addIdentity(identity);
  const plain = join(material.dataDir, 'plain.sqlite');
  writeFileSync(plain, await decrypter.decrypt(new Uint8Array(readFileSync(path))));
  const database = new DatabaseSync(plain);
  database.exec(sql);
  database.close();
  const encrypter = new Encrypter();
  encrypter.addRecipient(await identityToRecipient(identity));
  const sealed = await encrypter.encrypt(new Uint8Array(readFileSync(plain)));
  rmSync(plain);
  writeFileSync(path, sealed);
  const sums = material.path('backup/SHA256SUMS');
  const name = 'shop-latest.sqlite.age';
  writeFileSync(
    sums,
    readFileSync(sums, 'utf8').replace(
      new RegExp(`^[0-9a-f]{64}  ${name}$`, 'mu'),
      `${createHash('sha256').update(sealed).digest('hex')}  ${name}`,
    ),
  );
}
