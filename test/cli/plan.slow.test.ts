/** Tests the recovery plan on the command line: its content, and when its printed copy is out of date. */
import { hash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { fromHtml } from 'hast-util-from-html';
import type { Nodes } from 'hast';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { PlanGap, PlanStatus } from '../../electron/contract/recovery-plan.ts';
import { DAY_MS } from '../../electron/contract/wording.ts';
import { readPlanStatus } from '../../electron/engine/features/recovery-plan/plan-status.ts';
import { signRecoveryPlan } from '../../electron/engine/features/recovery-plan/build-plan.ts';
import { keyFingerprint } from '../../electron/engine/audit-log/journal/hash-to-words.ts';
import { recordNightlyRehearsal } from '../../electron/engine/rebuild/nightly-rehearsals.ts';
import { commandFolder, errorOf, wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { addCompany, linkSystem, PLANTED, runWell, SHOP_TITLE } from '../support/planned-company.ts';
import { tarOf } from '../support/snapshots.ts';
import { REBUILT } from '../support/system-row.ts';
import { openFolder } from '../support/till.ts';
import { useCheapCommitmentsStandIn, useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapCommitmentsStandIn();
useCheapScryptStandIn();

const cli = commandFolder();
const Saved = z.object({ path: z.string(), id: z.string(), systems: z.array(z.string()), gaps: z.array(PlanGap) });
const SNAPSHOT_SHARE = ['--key', 'snapshots', '--share', '1', '--by', 'Kim Lee'];

const NOTES = `blackstart: 1
system: wiki
title: Notes
secrets: { token: { sources: [{ file: FOLDER/token.txt }] } }
backups: { pages: { at: FOLDER/backups/pages-*.tar } }
places: { files: { folder: /srv/wiki } }
`;

function textOf(node: Nodes): string {
  if (node.type === 'text') return node.value;
  if (!('children' in node) || (node.type === 'element' && node.tagName === 'style')) return '';
  const isInline = node.type === 'element' && ['b', 'bdi', 'span', 'code', 'strong', 'a'].includes(node.tagName);
  return node.children.map(textOf).join('') + (isInline ? '' : '\n');
}

async function print(...args: string[]) {
  const saved = Saved.parse(JSON.parse(await runWell(cli, 'plan', '-o', 'plan.html', '--json', ...args)));
  const html = readFileSync(saved.path, 'utf8');
  return { ...saved, html, text: textOf(fromHtml(html)) };
}

async function check() {
  const result = await cli.run('plan', '--check', '--json');
  const status = PlanStatus.parse(result.json());
  expect(result.status).toBe(status.state === 'current' ? 0 : 1);
  return status;
}

async function readUncheckedStatus(): Promise<string> {
  const { status, stdout, stderr } = await cli.run('status');
  expect(status, stderr).toBe(1);
  return stdout;
}

async function edit(file: string, from: string, to: string): Promise<void> {
  const path = join(cli.folder, file);
  const text = readFileSync(path, 'utf8');
  expect(text).toContain(from);
  writeFileSync(path, text.replace(from, to));
  await linkSystem(cli, file.split('/')[0] ?? '');
}

function sealSnapshotKey(): Promise<string> {
  cli.write('snapshot.key', `${PLANTED.snapshotKey}\n`);
  const key = ['--key', 'snapshots', '--secret-file', 'snapshot.key', '--unused-key'];
  return runWell(cli, 'keys', 'create', ...key, '--people', 'Nina Berg', '--folder', 'sheets');
}

beforeAll(() => addCompany(cli));
afterAll(() => cli.remove());

it('has nothing to plan for the built-in examples', async () => {
  const fresh = commandFolder();
  onTestFinished(() => fresh.remove());
  await runWell(fresh, 'examples', 'show');
  expect(errorOf(await fresh.run('plan', '--json')).code).toBe('not-found');
});

it('does not count a failure, or a plan for a kit or an audit pack, as printed', async () => {
  for (const [status, ...args] of [
    [2, '-o', 'plan.docx'],
    [2, '--organisation', 'Two\nlines'],
    [2, '--check', '-o', 'plan.html'],
    [7, '-o', 'missing/plan.html'],
    [3, '-o', 'plan.pdf'],
  ] as const)
    expect((await cli.run('plan', ...args)).status, args.join(' ')).toBe(status);
  expect(existsSync(join(cli.folder, 'plan.pdf'))).toBe(false);
  const folder = openFolder(cli);
  await signRecoveryPlan(folder);
  await folder.close();
  expect((await check()).state).toBe('never-printed');
});

describe('the plan', () => {
  let plan: Awaited<ReturnType<typeof print>>;
  beforeAll(async () => {
    plan = await print('--organisation', 'Åcme & Söhne');
  });

  it('is signed, and shows the key fingerprint', async () => {
    await runWell(cli, 'report', 'verify', 'plan.html');
    cli.write('changed.html', plan.html.replace('960201', '960202'));
    expect((await cli.run('report', 'verify', 'changed.html')).status).toBe(1);
    expect(plan.text).toContain(keyFingerprint(readFileSync(join(cli.data, 'keys/device.vkey'), 'utf8').trim()));
  });

  it('puts a dependency first, although its RTO is longer', () => {
    expect(plan.systems).toEqual(['login', 'shop', 'wiki']);
  });

  it('has the real parameter values, and escapes user text', () => {
    for (const text of [
      'Disaster recovery plan: Åcme & Söhne',
      SHOP_TITLE,
      'Nina Berg (+44 1632 960201)',
      'ليلى حداد, Hosting <i>& Co</i>',
      's3://acme-backups/shop/uploads-*.tar.gz.age, endpoint https://s3.example.com',
      'sftp://wiki@nas.example.com/wiki',
      'rotate the passwords',
      'https://shop.example.com/ answers',
    ])
      expect(plan.text).toContain(text);
    expect(plan.html).not.toMatch(/<script|<i>&/u);
    expect(plan.html.match(/<\/style>/gu)).toHaveLength(1);
  });

  it('has no placeholder, secret, generated SQL or file of the laptop', () => {
    const { text } = plan;
    expect(
      text.match(/.*(?:\{\{(?!\s*(?:\.|json|range|end|index))|‹|\bTODO\b|<[a-z_-]+>(?!alert|"|&)).*/gu),
    ).toBeNull();
    expect(text.match(/.*(?:\bDO \$|\\gexec|\bpg_catalog\b|\binformation_schema\b).*/giu)).toBeNull();
    for (const absent of [...Object.values(PLANTED), cli.folder, `${homedir()}/`, 'system.yaml', 'contacts.yaml'])
      expect(text.split('\n').filter((line) => line.includes(absent))).toEqual([]);
  });

  it('states what is unknown or missing, with a fix', () => {
    expect(plan.text).toMatch(/Not measured\n1 d\nUnknown: no verified backup/u);
    expect(plan.text).not.toContain('Within the R');
    expect(plan.text).toContain('On this laptop, and lost with it');
    expect(plan.gaps).toEqual(
      expect.arrayContaining([
        expect.objectContaining({ code: 'kit', systems: [] }),
        expect.objectContaining({ code: 'key', text: expect.stringContaining('secret backup_key') }),
        expect.objectContaining({ systems: ['wiki'], text: expect.stringContaining('backup pages') }),
        expect.objectContaining({ code: 'key', text: expect.stringContaining('snapshot key of Login') }),
        expect.objectContaining({ code: 'not-rehearsed', systems: ['shop'] }),
        expect.objectContaining({ code: 'contacts', systems: ['login'] }),
        expect.objectContaining({ code: 'status', systems: ['shop'], fix: expect.stringContaining(SHOP_TITLE) }),
      ]),
    );
    expect(JSON.stringify(plan.gaps)).not.toMatch(/\b(?:of|for) shop\b(?! <)/iu);
    for (const { text, fix } of plan.gaps) expect(plan.text.split(`\n${text}\n${fix}\n`)).toHaveLength(2);
  });

  it('names the window, the backups and the SSH key on its first page, with one list of twelve words', () => {
    const [first] = plan.text.split('Device key fingerprint');
    expect(first).toMatch(/s3:\/\/acme-backups.*outside this laptop: pages of Wiki.*SSH key.*Recover from a kit/su);
    expect(first).toMatch(/checkpoint: \d+ \(QR code\)\n$/u);
  });
});

describe('the printed copy', () => {
  it('stays current after a newer backup and a nightly rehearsal, but not for more than a year', async () => {
    const before = await print();
    cli.write('wiki/backups/wiki-2026-10-02.tar', 'A newer backup.');
    const folder = openFolder(cli);
    recordNightlyRehearsal(folder.journal, { system: 'shop', outcome: 'pass', coverage: REBUILT, seconds: 4000 });
    const later = async (days: number) => (await readPlanStatus(folder, Date.now() + days * DAY_MS)).changes;
    expect([await later(364), await later(366)]).toEqual([[], [{ topic: 'age', system: null }]]);
    await folder.close();
    expect(await check()).toMatchObject({ state: 'current', id: before.id });
    expect(await readUncheckedStatus()).not.toContain('recovery plan');
    const after = await print();
    expect(after.id).toBe(before.id);
    expect(after.text).toContain('Åcme & Söhne');
    expect(after.text).toContain('full rehearsal on this laptop. Exceeds the RTO.');
  });

  it('names what has changed, also in the status', async () => {
    await edit('wiki/wiki.runbook.md', '@nas.example.com', '@vault.example.com');
    await edit('shop/contacts.yaml', '960201', '960999');
    const { summary } = await check();
    expect(summary).toMatch(/is out of date\. The backups of Wiki and the contacts changed\.$/u);
    expect(await readUncheckedStatus()).toContain(summary);
  });

  it.each([
    ['objectives', () => edit('login/system.yaml', 'rpo: 24h', 'rpo: 12h')],
    ['order', () => edit('shop/system.yaml', 'login', 'wiki')],
    ['secrets', sealSnapshotKey],
    [
      'keys',
      () => runWell(cli, 'keys', 'custodian', 'set', ...SNAPSHOT_SHARE, '--name', 'Ολυμπία', '--location', 'Bank'),
    ],
    ['keys', () => runWell(cli, 'keys', 'mark-lost', ...SNAPSHOT_SHARE, '--reason', 'Moved house')],
    ['removed', async () => rmSync(join(cli.folder, 'wiki/wiki.runbook.md'))],
  ])('is out of date after a change of topic %s', async (topic, change) => {
    await print();
    await change();
    expect((await check()).changes.map((one) => one.topic)).toContain(topic);
  });

  it('then says whose share must not be used', async () => {
    expect((await print()).text).toMatch(
      /one sealed copy\.\nShare\nCustodian\nLocation\s+.*\nΟλυμπία\nDo not use: lost/u,
    );
  });
});

it('names the kit and the secrets that it carries, and outlasts later kits and restore tests', async () => {
  const own = commandFolder({ BLACKSTART_CREDENTIALS: 'vault', VAULT: 'seven amber buoys drift slowly' });
  onTestFinished(() => own.remove());
  for (const name of ['notes', 'backups']) mkdirSync(join(own.folder, name));
  own.write('notes/system.yaml', NOTES.replaceAll('FOLDER', own.folder));
  own.write('token.txt', PLANTED.backupKey);
  own.write(
    'notes/wiki.runbook.md',
    wikiRunbook(
      `## Restore\n${wikiStep('restore', 'kind: restore\nbackup: pages\non: files')}${wikiStep('announce', 'kind: run\nrun: [announce]\nenv: { TOKEN: { secret: token } }')}`,
    ),
  );
  await linkSystem(own, 'notes');
  const night = async (day: string): Promise<void> => {
    writeFileSync(join(own.folder, 'backups', `pages-${day}.tar`), await tarOf({ 'pages/start.md': day }));
    await runWell(own, 'prove', '--all');
  };
  const pack = (...args: string[]) =>
    own.run('kit', 'pack', 'usb', '--no-program', '--vault-passphrase-env', 'VAULT', '--by', 'Kim Lee', ...args);
  await night('2026-10-01');
  await night('2026-10-02');
  await pack('--kept-at', 'The safe in room 2');
  const saved = Saved.parse(JSON.parse(await runWell(own, 'plan', '--json')));
  for (const path of [saved.path, join(own.folder, 'usb', 'recovery-plan.html')]) {
    const text = textOf(fromHtml(readFileSync(path, 'utf8')));
    expect(text).toMatch(/Use kit 1 of [\d-]+, or a later one\. Location: The safe in room 2\./u);
    expect(text).toContain('In the kit (secrets/wiki/token.age)');
    expect(text).toContain('No key shares open kit 1');
    expect(text).toContain(`Plan ID ${saved.id}`);
    const script = readFileSync(join(own.folder, 'usb', /^sha256sum (.+)/mu.exec(text)?.[1] ?? ''));
    expect(text.replaceAll(' ', '')).toContain(hash('sha256', script));
    expect(text).not.toContain(own.folder);
    expect(text).not.toContain('install-linux.sh');
  }
  await night('2026-10-03');
  await pack();
  await runWell(own, 'plan', '--check');
  await pack('--kept-at', 'The bank');
  expect((await own.run('plan', '--check')).stdout).toContain('The recovery kit’s location or contents changed.');
  await runWell(own, 'plan', '-o', 'without.html');
  await pack('--with-backups');
  expect((await own.run('plan', '--check')).status).toBe(1);
  expect(readFileSync(join(own.folder, 'usb', 'recovery-plan.html'), 'utf8')).toContain('In the kit: pages of Notes.');
});
