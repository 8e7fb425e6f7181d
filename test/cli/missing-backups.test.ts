/** The status must not wait for the next test to report that a backup is gone. */
import { cpSync, mkdirSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { expect, it } from 'vitest';
import { prepareLedger } from '../support/ledger.ts';

it('reports a missing folder, an empty mount point and a dead link, and keeps the plan current', async () => {
  const ledger = prepareLedger();
  const { backups } = ledger;
  await ledger.add();
  await ledger.run('ready', 'ledger');
  await ledger.run('plan', '-o', 'plan.html');
  const expectMissing = async (text: string) =>
    expect(await ledger.status()).toMatchObject({
      verdict: 'not-ready',
      because: expect.stringContaining(text),
      lost_s: null,
      plan: { state: 'current' },
    });
  renameSync(backups, `${backups}-away`);
  await expectMissing(`${backups} does not exist`);
  mkdirSync(backups);
  await expectMissing(`${backups} is empty`);
  ledger.write('nas/NOT_MOUNTED', '');
  await expectMissing('nothing matches');
  rmSync(backups, { recursive: true });
  symlinkSync(`${backups}-drive`, backups);
  await expectMissing(`${backups} does not exist`);
  renameSync(`${backups}-away`, `${backups}-drive`);
  expect(await ledger.status()).toMatchObject({ verdict: 'data-only', plan: { state: 'current' } });
});

it('only warns while the second location has the backup', async () => {
  const ledger = prepareLedger();
  const { backups } = ledger;
  cpSync(backups, `${backups}2`, { recursive: true });
  await ledger.add({ backups: { books: { at: backups, or_at: { at: `${backups}2` } } } });
  await ledger.run('ready', 'ledger');
  rmSync(backups, { recursive: true });
  expect((await ledger.status()).verdict).toBe('at-risk');
});

it('exits with 1 only while a system is unchecked or not ready', async () => {
  const ledger = prepareLedger();
  await ledger.add();
  const readExitStatuses = async () => [
    (await ledger.run('status')).status,
    (await ledger.run('status', 'ledger')).status,
  ];
  expect(await readExitStatuses()).toEqual([1, 1]);
  await ledger.run('ready', 'ledger');
  expect(await readExitStatuses()).toEqual([0, 0]);
  rmSync(ledger.backups, { recursive: true });
  expect(await readExitStatuses()).toEqual([1, 1]);
});
