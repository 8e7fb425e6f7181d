/** Tests the secrets that a recovery after an attack lists, on a real data folder with real restores. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { NOTHING_SAID } from '../../../../electron/contract/closing.ts';
import { LATEST } from '../../../../electron/contract/incident-start.ts';
import { formatStolenSecrets } from '../../../../electron/cli/secrets-text.ts';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import { openDataFolder } from '../../../../electron/engine/data-folder/open/open-data-folder.ts';
import { confirmItem } from '../../../../electron/engine/features/return-to-normal/confirm-item.ts';
import { findNormalList } from '../../../../electron/engine/features/return-to-normal/find-item.ts';
import { concludeIncident } from '../../../../electron/engine/features/after-incident/close-incident.ts';
import { incidentReportText } from '../../../../electron/engine/features/after-incident/export-report.ts';
import { IncidentConductor } from '../../../../electron/engine/features/start-incident/conductor.ts';
import { listRestoredSecrets } from '../../../../electron/engine/rebuild/restored-secrets.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { SAMPLE_APP_KEY, sampleFile, sampleReading, storeSnapshot } from '../../../support/snapshots.ts';
import { runbookText, writeSystem } from '../../../support/system-folder.ts';
import { mergeByValue } from '../../../../electron/engine/audit-log/action-items/listed-secrets.ts';
import { examineSecrets } from '../../../../electron/engine/rebuild/examine-secrets.ts';

useCheapScryptStandIn();

const PASSPHRASE = 'olga olga olga';
const REASONS = { acknowledge_unsigned: 'A test', proceed_not_ready: 'A test' };
const STEPS = [
  { id: 'restore', kind: 'restore', backup: 'files', on: 'live' },
  { id: 'ask', kind: 'manual', confirm: 'It works.', budget: '1m', restores_service: true },
];
const TOKENS = Array.from({ length: 300 }, (_, index) => `PARTNER_NUMBER_${index + 100}_TOKEN`);

async function readShop() {
  const certificate = { path: '/etc/tls/all.crt', key_path: '/etc/tls/all.key', chain: '', key_matches: true };
  const server = { id: 'db', engine: 'postgres', version: null, administrator: 'postgres', port: 5432 } as const;
  return sampleReading({
    secrets: { APP_KEY: SAMPLE_APP_KEY, ...Object.fromEntries(TOKENS.map((name) => [name, 'hunter2'])) },
    files: ['/etc/tls/all.key', '/srv/shop/id_ed25519', '/srv/shop/id_ed25519.pub', '/srv/shop/jwt-public.key'].map(
      (path) => sampleFile(path, 'text'),
    ),
    deployment: {
      certificates: [{ ...certificate, in_data: null }],
      database_servers: [{ ...server, available_extensions: null, databases: [], accounts: ['postgres', 'shop_web'] }],
    },
  });
}

/** Shop and Wiki have snapshots and share a certificate. Login has none. All three read one secret from the keychain. */
async function prepareCompany() {
  const folder = mkdtempSync(join(tmpdir(), 'bs-rotation-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  writeFileSync(join(folder, 'page.txt'), 'a page');
  execFileSync('tar', ['-cf', join(folder, 'files-1.tar'), '-C', folder, 'page.txt']);
  for (const system of ['login', 'shop', 'wiki']) {
    mkdirSync(join(folder, system));
    const fields = {
      system,
      backups: { files: { at: join(folder, 'files-*.tar') } },
      places: { live: { folder: join(folder, system) } },
    };
    const secrets = { smtp_password: { sources: [{ env: 'SMTP_PASSWORD' }] } };
    writeSystem(join(folder, 'systems', system), fields, { [system]: runbookText(system, STEPS, { system, secrets }) });
  }
  const dataDir = join(folder, 'data');
  const data = openDataFolder({
    dataDir,
    runbookDirs: [join(folder, 'systems')],
    clock: systemClock(),
    nodePath: process.execPath,
    launcher: 'blackstart',
    env: { ...process.env, HOME: folder, SMTP_PASSWORD: 'the-smtp-password' },
  });
  const conductor = new IncidentConductor(data, { pace: 'auto' });
  onTestFinished(async () => {
    await conductor.close();
    await data.close();
  });
  const reading = await readShop();
  const snapshot = await storeSnapshot(dataDir, reading);
  const { certificates } = reading.deployment;
  await storeSnapshot(dataDir, await sampleReading({ secrets: {}, deployment: { certificates } }), { system: 'wiki' });
  await data.people.enroll({ name: 'Olga', roles: ['operator'], passphrase: PASSPHRASE });
  const settle = async () => {
    await conductor.whenIdle();
    for (const run of data.runs.liveRuns()) await run.whenIdle();
  };
  const start = async (systems: string[], is_attack: boolean) => {
    const request = { systems, is_attack, mode: 'live', restore_point: LATEST, outage_at: 'now' } as const;
    const { id } = await conductor.start({ ...request, ...REASONS, operator: 'olga', passphrase: PASSPHRASE });
    await settle();
    return id;
  };
  return { data, snapshot, start, settle, titles: () => data.actionItems.plan().findings.map(({ title }) => title) };
}

it('raises each secret once, as soon as the data is restored, and names it in the signed report', async () => {
  const { data, start, settle, titles } = await prepareCompany();
  const id = await start(['login', 'shop', 'wiki'], true);
  const runs = data.incidents.runs(id);
  expect(runs.map(({ restored, finished_at }) => [restored.length, finished_at])).toEqual(Array(3).fill([1, null]));
  const raised = titles();
  const words = raised.join(' ').split(/,? /u);
  for (const name of ['APP_KEY', ...TOKENS, '/etc/tls/all.crt', '/srv/shop/id_ed25519', 'shop_web', 'smtp_password'])
    expect(words.filter((word) => word === name)).toEqual([name]);
  expect(raised).toContain('Login: find and rotate its other secrets and certificates');
  expect(raised.length).toBeGreaterThan(12);

  const shop = runs.find(({ system }) => system === 'shop')?.id ?? '';
  await data.runs.executeCommand(shop, { do: 'abort', reason: 'Once more' });
  await settle();
  await data.runs.start({ id: 'shop', mode: 'live', params: {}, operator: 'olga', incident: id, ...REASONS }, 'auto');
  await settle();
  for (const run of data.runs.liveRuns()) await data.runs.executeCommand(run.id, { do: 'confirm', step: 'ask' });
  await settle();
  await concludeIncident(data, { id, by: 'Olga', passphrase: PASSPHRASE, answers: NOTHING_SAID });
  expect(titles()).toEqual(raised);

  const html = await incidentReportText(data, id, 'html');
  const { rotation = { secrets: [], incomplete: [] } } = data.reports.summaryOfIncident(id).incident ?? {};
  expect(data.reports.verify(Buffer.from(html)).ok).toBe(true);
  for (const { name } of rotation.secrets) expect(html).toContain(`>${name}<`);
  expect(html).toMatch(/After an attack.*Rotate the secrets and certificates.*incomplete for Login/u);
  expect(rotation.secrets.find(({ kind }) => kind === 'certificate')?.systems.toSorted()).toEqual(['shop', 'wiki']);
  expect(formatStolenSecrets(rotation)).toContain('    /srv/shop/id_ed25519 (Shop): the snapshot');
  const everything = [html, await incidentReportText(data, id, 'json'), ...raised].join();
  for (const value of [SAMPLE_APP_KEY, 'hunter2', 'the-smtp-password']) expect(everything).not.toContain(value);
  expect(findNormalList(data.journal, id)).toMatchObject({ done: 0, items: [{ id: 'rotation' }] });
  confirmItem(data, { incident: id, item: 'rotation', by: 'Olga', reason: 'All are new' });
  expect([findNormalList(data.journal, id)?.done, data.actionItems.plan().open]).toEqual([1, 0]);
  expect((await data.record.verify([])).problems).toEqual([]);
});

it('raises nothing if the incident is not an attack', async () => {
  const { data, start, titles } = await prepareCompany();
  const id = await start(['shop'], false);
  expect([data.incidents.runs(id)[0]?.restored.length, titles()]).toEqual([1, []]);
});

it('names the master key, the backup keys and the storage, without the credentials in its address', async () => {
  const { data, snapshot } = await prepareCompany();
  const { runbook } = data.library.find('login');
  const { system = expect.fail('no system file'), front } = runbook;
  const definition = {
    ...system.definition,
    master_key: { secret: 'APP_KEY' },
    places: { database: { postgres: 'shop', owner: '{{owner}}' } },
    backups: {
      uploads: { at: 'rest:https://writer:s3cr@t/x@nas.example:8000/shop', key: 'smtp_password' },
      dump: { at: 's3://company-backups/shop/*.dump', or_at: 'sftp:backup@vault.example:/shop' },
      pages: { at: 'rclone://offsite,secret_access_key=s3cret/shop' },
      local: { at: '/mnt/nas/shop/*.tar' },
    },
  };
  const restored = {
    runbooks: [{ ...runbook, front, system: { ...system, definition } }],
    values: { owner: 'shop_owner' },
    accounts: ['reporting'],
    system: 'shop',
  };
  const named = (from: typeof snapshot | null): string[] =>
    listRestoredSecrets({ ...restored, snapshot: from }).map(({ kind, name }) => `${kind} ${name}`);
  expect(named(snapshot)).toContain('master-key APP_KEY');
  expect(named(null)).toEqual([
    'database-account reporting',
    'database-account shop_owner',
    'backup-key smtp_password',
    'backup-access https://nas.example:8000',
    'backup-access s3://company-backups',
    'backup-access vault.example',
    'backup-access rclone://offsite',
  ]);
});

it('has one row for each value of all systems, and ids that depend on the snapshot key', async () => {
  const { data } = await prepareCompany();
  const { runbook } = data.library.find('login');
  const { system: own = expect.fail('no system file') } = runbook;
  const definition = { ...own.definition, master_key: { secret: 'APP_KEY' } };
  const list = async (system: string, secrets: Record<string, string>, key = 'first key') => {
    const files = [sampleFile('/etc/wireguard/wg0.conf', '[Interface]\nPrivateKey = abc\n')];
    const opened = await sampleReading({ secrets, files });
    const snapshot = await storeSnapshot(data.dataDir, opened, { system });
    const ofRun = new Map(Object.entries({ snapshot_key: key, smtp_password: 'hunter2' }));
    const restoredKeys = new Map([['/data/root.key', 'digest']]);
    const examination = await examineSecrets({ snapshot, opened, incident: 'one', ofRun, restoredKeys });
    const runbooks = [{ ...runbook, system: { ...own, definition } }];
    return {
      system,
      secrets: listRestoredSecrets({ system, snapshot, examination, runbooks, values: {}, accounts: [] }),
    };
  };
  const ofJobs = { SECRET_KEY: SAMPLE_APP_KEY, MYSQL_PWD: '"$DB_PASSWORD"', MAIL_PASS: 'hunter2', PIN_PW: '$ECRET1' };
  const lists = [await list('jobs', ofJobs), await list('git', { APP_KEY: SAMPLE_APP_KEY })];
  expect(mergeByValue(lists)).toMatchObject([
    { kind: 'master-key', where: '/srv/shop/.env (APP_KEY, SECRET_KEY)', systems: ['git', 'jobs'] },
    { kind: 'key-file', name: '/data/root.key' },
    { kind: 'key-file', name: '/etc/wireguard/wg0.conf' },
    { name: 'MAIL_PASS', where: '/srv/shop/.env; runbook login (smtp_password)' },
    { name: 'PIN_PW' },
  ]);
  const ids = (await list('other', ofJobs, 'second key')).secrets.flatMap(({ value_id }) => value_id ?? []);
  for (const text of [...ids, 'hunter2', SAMPLE_APP_KEY]) expect(JSON.stringify(lists)).not.toContain(text);
});
