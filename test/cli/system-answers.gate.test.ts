// @needs sqlite3
/** Tests a user-defined system: what `status` reports, and how the forms on its page edit its files. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { editSystem } from '../../electron/engine/features/editing/edit-system.ts';
import { addTill, openFolder, proveNights } from '../support/till.ts';

it('status says "Data only" of a system whose backups restore, and what its recovery time covers', async () => {
  const cli = await addTill();
  const status = async (): Promise<string> => (await cli.run('status', 'till')).stdout;
  expect(await status()).toMatch(/Till: Not checked\.[^]*Data loss: +unknown \(RPO 1 d\)/u);
  await cli.run('ready', 'till-restore');
  expect(await status()).toMatch(/Till: Data only\..*\n +Backups +OK[^]*Recovery time: not measured \(RTO 2 h\)/u);
  const { stdout } = await cli.run('rehearse', 'till-restore', '--by', 'Kim Lee');
  const [time = 'missing'] = /Recovery time: \d+ s, data restore only/u.exec(stdout) ?? [];
  expect(stdout).not.toMatch(/RTO.*: met|recovered/u);
  expect(await status()).toMatch(new RegExp(`Till: Data only\\.[^]*${time} \\(RTO 2 h\\)\\n +Data loss: +\\d`, 'u'));
  await cli.run('report', 'last', '-o', 'report.html');
  expect(readFileSync(join(cli.folder, 'report.html'), 'utf8')).toContain(`${time.replace(':', ' of Till:')}.`);
  expect((await cli.run('status', '--json')).json()).toMatchObject({
    systems: [{ system: 'till', verdict: 'data-only', rto_s: 7200 }],
  });
});

it('an edit changes only what was asked for and signs again, and a bad one changes nothing', async () => {
  const cli = await addTill();
  const read = (name: string): string => readFileSync(join(cli.folder, 'till', name), 'utf8');
  const before = read('system.yaml');
  const folder = openFolder(cli);
  const targets = { rto: '4 hours' };
  await expect(editSystem(folder, 'till', { targets, values: { db_path: 'here' } }, 'Kim Lee')).rejects.toThrow(
    'Invalid value for parameter db_path',
  );
  expect(read('system.yaml')).toBe(before);

  const contact = { name: 'Aylin Kaya', phone: '+49 30 5550123', email: '' };
  const edit = { targets, values: { db_path: '/srv/till.db' }, contacts: [contact] };
  expect(await editSystem(folder, 'till', edit, 'Kim Lee')).toBe(true);
  expect(read('system.yaml')).toBe(
    before.replace('rto: 2h', 'rto: 4h').replace(`${cli.folder}/till.db`, '/srv/till.db'),
  );
  expect(read('contacts.yaml')).toContain('Aylin Kaya');
  expect(folder.library.find('till-restore')).toMatchObject({
    signature: { state: 'signed' },
    runbook: { front: { targets: { rto: '4h' } }, audiences: [{ people: 'contacts.yaml#team' }] },
  });

  cli.write(
    'till/contacts.yaml',
    'team:\n  - { name: Ada, phone: +441632960202 }\n  - { name: Ben, phone: 01632960201 }\n',
  );
  await editSystem(folder, 'till', { contacts: [contact] }, 'Kim Lee');
  expect(read('contacts.yaml')).toMatch(/"\+441632960202".*"01632960201".*Aylin/su);
});

it('schedules an exercise, updates its interval, and rejects minutes mistyped for months', async () => {
  const cli = await addTill();
  const folder = openFolder(cli);
  const plan = (drill_every: string) => editSystem(folder, 'till', { drill_every }, 'Kim Lee');
  const drills = () => folder.library.find('till-restore').runbook.front.drills;
  await expect(plan('3m')).rejects.toMatchObject({ code: 'usage' });
  expect([await plan('3 months'), drills()]).toMatchObject([true, [{ kind: 'rehearsal', every: '3mo' }]]);
  expect([await plan('2 weeks'), drills()]).toMatchObject([true, [{ kind: 'rehearsal', every: '14d' }]]);
  expect([await plan(''), drills()]).toEqual([true, undefined]);
});

it('does not count a backup as verified if a check found most rows missing', async () => {
  const cli = await addTill();
  await proveNights(cli, [4821, 386]);
  expect((await cli.run('status', '--json')).json()).toMatchObject({
    systems: [{ lost_s: null }],
  });
});
