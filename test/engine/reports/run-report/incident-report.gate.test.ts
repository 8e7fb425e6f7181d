/** Tests the one report of a live incident with several systems, on a real data folder. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { NOTHING_SAID } from '../../../../electron/contract/closing.ts';
import { IncidentReport } from '../../../../electron/engine/recovery/incident/incident-schema.ts';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import { openDataFolder } from '../../../../electron/engine/data-folder/open/open-data-folder.ts';
import { concludeIncident } from '../../../../electron/engine/features/after-incident/close-incident.ts';
import { incidentReportText } from '../../../../electron/engine/features/after-incident/export-report.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { runbookText, writeSystem } from '../../../support/system-folder.ts';

useCheapScryptStandIn();

const SYSTEMS = ['login', 'shop'];
const PASSPHRASE = 'one two three four';
const ASK = { id: 'ask', kind: 'manual', confirm: 'It works.', budget: '1m', restores_service: true };

async function openIncident() {
  const folder = mkdtempSync(join(tmpdir(), 'bs-incident-report-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  for (const system of SYSTEMS)
    writeSystem(
      join(folder, 'systems', system),
      { system, targets: { rto: '4h' }, places: { server: { ssh: 'root@srv1.invalid' } } },
      { [system]: runbookText(system, [ASK], { system }) },
    );
  const data = openDataFolder({
    dataDir: join(folder, 'data'),
    runbookDirs: [join(folder, 'systems')],
    clock: systemClock(),
    nodePath: process.execPath,
    launcher: 'blackstart',
    env: { ...process.env, HOME: folder },
  });
  onTestFinished(() => data.close());
  for (const name of ['Olga', 'Piet'])
    await data.people.enroll({ name, roles: ['operator', 'witness'], passphrase: PASSPHRASE });
  const outage_at = new Date(Date.now() - 600_000).toISOString();
  const { id } = data.incidents.open({ title: 'Server lost', mode: 'live', outage_at, by: 'Olga', runbooks: SYSTEMS });
  const start = async (system: string, operator: string, params = {}) => {
    const reasons = { acknowledge_unsigned: 'A test', proceed_not_ready: 'A test' };
    const run = await data.runs.start({ id: system, mode: 'live', params, operator, incident: id, ...reasons }, 'auto');
    await run.whenIdle();
    return run.id;
  };
  const finish = async (run: string) => {
    await data.runs.executeCommand(run, { do: 'confirm', step: 'ask' });
    await data.runs.live(run)?.whenIdle();
  };
  const sign = (run: string, person: string, role = 'operator') =>
    data.reports.sign(data.runs.view(run), { person, role, passphrase: PASSPHRASE });
  return { data, id, start, finish, sign, html: () => incidentReportText(data, id, 'html') };
}

it('has a page and the released JSON before any run', async () => {
  const { data, id, html } = await openIncident();
  expect(await html()).toMatch(/Login and Shop are still down.*Server lost.*No recovery was started/u);
  expect(IncidentReport.parse(JSON.parse(await incidentReportText(data, id, 'json')))).toMatchObject({
    headline: expect.stringContaining('0 of 2 systems were recovered'),
    summary: { systems: [{ rto_s: 14_400 }, { rto_s: 14_400 }] },
  });
});

it('has the attempts of every system, and is signed by the operator of any of them', async () => {
  const { data, id, start, finish, sign, html } = await openIncident();
  const login = await start('login', 'olga', { server_host: 'srv2.invalid' });
  await data.runs.executeCommand(login, { do: 'note', step: null, text: 'The <b>rack</b> is cold' });
  await finish(login);
  const shop = await start('shop', 'piet');
  await finish(shop);
  await expect(sign(shop, 'olga', 'witness')).rejects.toMatchObject({ code: 'refused' });
  const open = [{ title: 'Order a second server', owner: 'Piet', due: null }];
  await concludeIncident(data, { id, by: 'Olga', passphrase: PASSPHRASE, answers: { ...NOTHING_SAID, open } });
  expect(data.reports.verify(Buffer.from(await html()))).toMatchObject({
    ok: true,
    run: shop,
    signatures: [{ name: 'Olga' }],
  });
  expect(await html()).toContain('Login was restored on the new server srv2.invalid, instead of srv1.invalid.');
  expect(await html()).toContain('<li>Order a second server (Piet)</li>');
  expect(await html()).toMatch(/Attempt 1: Login.*Step 1.*The &#x3C;b>rack.*Attempt 2: Shop/u);

  const item = data.actionItems.plan().findings[0]?.id ?? '';
  data.actionItems.change({ id: item, by: 'Piet', reason: 'Ordered', set: { status: 'done' }, without_retest: 'None' });
  expect(data.reports.summaryOfIncident(id).incident?.action_items).toEqual([]);
  expect(data.reports.statusOfRun(shop).issued?.current).toBe(true);
});

it('becomes a draft again if another system continues after it was signed', async () => {
  const { data, start, finish, sign, html } = await openIncident();
  const login = await start('login', 'olga');
  const shop = await start('shop', 'olga');
  await finish(shop);
  await sign(shop, 'olga');
  expect(await html()).toMatch(/Login is still down.*Olga<\/div><span class="quiet">Operator, signed/u);
  await finish(login);
  expect(await html()).toMatch(/All 2 systems were recovered in 10 min.*Operator, not signed/u);
  expect(data.reports.verify(Buffer.from(data.reports.fileOfRun(shop, 'html', 1).text)).ok).toBe(true);
  expect((await sign(shop, 'olga')).issued).toMatchObject({ number: 2, current: true });
});
