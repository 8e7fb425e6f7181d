/** After `runbook sign`, a recovery must accept the files, however they came to this laptop. */
import { appendFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { EXIT } from '../../electron/contract/exit-codes.ts';
import { prepareLedger } from '../support/ledger.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const EDIT = { targets: { rto: '3h', rpo: '36h' } };

it('refuses an edited system before the pre-flight checks, and recovers it once it is signed', async () => {
  const ledger = prepareLedger();
  await ledger.add();
  await ledger.enroll();
  ledger.writeSystem(EDIT);
  await ledger.run('ready', 'ledger');
  for (const what of ['--all', 'ledger']) {
    const { status, stderr } = await ledger.recover(what);
    expect(status).toBe(EXIT.waiting);
    expect(stderr).toContain(`runbook add ${ledger.runbook} --sign`);
    expect(stderr).not.toMatch(/pre-flight|Recovery order/iu);
  }
  await ledger.run('runbook', 'sign', ledger.files);
  expect(await ledger.recover('--all')).toMatchObject({ status: 0 });
});

it('updates a copy from a folder above it, unless the edit has errors', async () => {
  const ledger = prepareLedger();
  await ledger.add({}, '--copy');
  ledger.writeSystem(EDIT);
  await ledger.run('runbook', 'sign', 'systems');
  const updated = { signature: { state: 'signed' }, runbook: { front: EDIT } };
  expect((await ledger.run('runbook', 'show', 'ledger', '--json')).json()).toMatchObject(updated);
  appendFileSync(ledger.runbook, '\n### Broken\n\n```yaml step\nid: broken\n```\n');
  expect((await ledger.run('runbook', 'sign', 'systems')).stdout).toContain('Not updated on this laptop');
});

it('trusts a file that is named by its path, until the next edit', async () => {
  const ledger = prepareLedger();
  const show = async () => (await ledger.run('runbook', 'show', ledger.runbook, '--json')).json();
  ledger.writeSystem();
  await ledger.run('runbook', 'sign', 'systems');
  expect(await show()).toMatchObject({ signature: { state: 'signed' } });
  ledger.writeSystem(EDIT);
  expect(await show()).toMatchObject({ signature: { state: 'unsigned' } });
});
