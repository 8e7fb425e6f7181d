/** Exports every kind of page, and verifies it on a laptop that has nothing but the device key or its fingerprint. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { DeviceKeyView } from '../../electron/contract/credentials.ts';
import { ReportVerification } from '../../electron/contract/report-signature.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { keyFingerprint } from '../../electron/engine/audit-log/journal/hash-to-words.ts';
import { openJournal } from '../../electron/engine/audit-log/journal/open-journal.ts';
import { inspectFile } from '../../electron/verifier/inspect-file.ts';
import { decideVerdict } from '../../electron/verifier/verdict.ts';
import { ROOT } from '../../scripts/places.mjs';
import { commandFolder, wikiRunbook, wikiStep, type CommandFolder } from '../support/command-folder.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { START_COMMAND } from '../support/start-command.ts';
import type { Mode } from '../../electron/contract/vocabulary.ts';
import { generateSigner } from '../support/generate-signer.ts';

useCheapScryptStandIn();

const ENV = { PASS: 'four quiet words here' };
const here = commandFolder(ENV);
const auditor = commandFolder();
const BOOK = wikiRunbook(`## Work\n${wikiStep('greet', 'kind: run\nrun: [echo, hello]\nrestores_service: true')}`);
const ids = { signed: '', draft: '', tabletop: '' };
let key: DeviceKeyView;

async function good(...argv: string[]): Promise<unknown> {
  const said = await here.run(...argv, '--json');
  expect(said.status, `${argv.join(' ')}\n${said.stdout}${said.stderr}`).toBe(0);
  return said.json();
}

async function run(mode: Mode, ...more: string[]): Promise<string> {
  await good(START_COMMAND[mode], 'wiki.runbook.md', '--operator', 'kim-lee', ...more);
  const report = await here.run('report', 'last', '--format', 'json');
  return z.object({ identity: z.object({ run: z.string() }) }).parse(JSON.parse(report.stdout)).identity.run;
}

async function verifyKey(): Promise<void> {
  mkdirSync(join(here.folder, 'shares'));
  const shares = [1, 2].map((x) => {
    // A line with a slope below 128 needs no reduction in GF(256) at x = 1 and x = 2.
    const ys = Array.from({ length: 32 }, (_, index) => (7 * index) ^ ((index + 40) * x));
    return here.write(`shares/${x}.txt`, `${Buffer.from([...ys, x]).toString('hex')}\n`);
  });
  await good('keys', 'enroll', '--key', 'master', '--scheme', 'vault', '--threshold', '2', '--from-dir', 'shares');
  await good('keys', 'verify', '--key', 'master', '--shares', ...shares);
  await good('keys', 'sign', 'last', '--as', 'kim-lee', '--role', 'operator', '--passphrase-env', 'PASS');
}

beforeAll(async () => {
  here.write('wiki.runbook.md', BOOK);
  await good('people', 'enroll', 'Kim Lee', '--role', 'operator', '--passphrase-env', 'PASS');
  ids.signed = await run('rehearsal');
  await good('report', 'sign', ids.signed, '--as', 'kim-lee', '--passphrase-env', 'PASS');
  ids.draft = await run('rehearsal');
  ids.tabletop = await run('tabletop', '--answers', here.write('table.yaml', 'exercise: {}'));
  await good('incident', 'open', 'Server lost', '--mode', 'rehearsal', '--by', 'Kim Lee');
  execFileSync('tar', ['-czf', 'site.tgz', 'wiki.runbook.md'], { cwd: here.folder });
  await good('prove', 'site.tgz');
  await verifyKey();
  key = z.object({ device_key: DeviceKeyView }).parse(await good('audit-log', 'key')).device_key;
}, 120_000);
afterAll(() => {
  here.remove();
  auditor.remove();
});

/** Each command ends with the option that names the file. */
const PAGES = {
  'signed run report': () => ['report', ids.signed, '-o'],
  'draft run report': () => ['report', ids.draft, '-o'],
  'draft after-action report': () => ['report', ids.tabletop, '-o'],
  'incident without a run': () => ['incident', 'report', 'last', '-o'],
  'test report': () => ['report', 'restore-test', 'last', '-o'],
  'annual summary': () => ['report', 'year', '-o'],
  'keys record': () => ['keys', 'record', 'last', '-o'],
  'custodian card': () => ['keys', 'card', '--key', 'master', '-o'],
  'facilitator guide': () => ['exercises', 'print', ids.tabletop, '--sheet'],
  'scenario handout': () => ['tabletop', 'show', 'ransomware', '--handout'],
};
type Kind = keyof typeof PAGES;

async function exportPage(from: CommandFolder, command: string[]): Promise<string> {
  const said = await from.run(...command, 'page.html');
  expect(said.status, said.stderr).toBe(0);
  return readFileSync(join(from.folder, 'page.html'), 'utf8');
}

async function verify(page: string, trust: string) {
  const file = auditor.write('page.html', page);
  const said = await auditor.run('report', 'verify', file, '--trust', trust, '--json');
  const { problems, device } = ReportVerification.parse(said.json());
  return { status: said.status, kinds: problems.map(({ kind }) => kind), device };
}

function keepForPictures(name: string, page: string): void {
  if (process.env['BLACKSTART_PICTURES'] === undefined) return;
  const folder = join(ROOT, 'screenshots', 'pages');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, `${name.replaceAll(' ', '-')}.html`), page);
}

describe.each(Object.entries(PAGES))('the %s', (name, command) => {
  it('verifies with the key or its fingerprint, but not with one changed byte', async () => {
    const page = await exportPage(here, command());
    keepForPictures(name, page);
    expect(page.split(key.fingerprint)).toHaveLength(2);
    expect(page.slice(page.indexOf('<body>'))).not.toMatch(/UNSIGNED|✓ valid/u);
    const intact = name.startsWith('draft') ? { status: 1, kinds: ['report.unsigned'] } : { status: 0, kinds: [] };
    const device = { name: key.name, known: true, fingerprint: key.fingerprint };
    for (const trust of [key.vkey, key.fingerprint.toUpperCase().replaceAll(' ', ', ')])
      expect(await verify(page, trust)).toEqual({ ...intact, device });
    expect(await verify(page, keyFingerprint(generateSigner(key.name).vkey))).toEqual({
      status: 1,
      kinds: ['signature.other-key', ...intact.kinds],
      device: { name: key.name, known: false },
    });
    const inBrowser = decideVerdict(await inspectFile(new Blob([page]), 'page.html'), [key.fingerprint]);
    expect(inBrowser.verdict).toBe(intact.status === 0 ? 'verified' : 'unconfirmed');
    expect(await verify(page.replace('<h1>', '<h2>'), key.vkey)).toMatchObject({
      status: 1,
      kinds: ['file.changed', ...intact.kinds],
    });
  });
});

it('distinguishes an intact draft from a modified one, and reports neither as valid', async () => {
  const page = await exportPage(here, PAGES['draft run report']());
  const say = async (text: string, ...trust: string[]): Promise<string> =>
    (await auditor.run('report', 'verify', auditor.write('draft.html', text), ...trust)).stdout;
  expect(await say(page, '--trust', key.vkey)).toMatch(/^The draft is intact, but NO person has signed it/u);
  expect(await say(page)).toMatch(/^The draft is intact, but its signer is NOT verified/u);
  expect(await say(page)).not.toContain(key.fingerprint);
  for (const changed of [`${page}<p>Approved</p>`, page.slice(0, page.lastIndexOf('<!--'))])
    expect(await say(changed, '--trust', key.vkey)).toMatch(/^The report is NOT valid/u);
});

it('signs a draft while another process holds the data folder, and the audit log stays intact', async () => {
  const journal = openJournal({ dataDir: here.data, clock: systemClock() });
  try {
    expect(await exportPage(here, PAGES['draft run report']())).toContain(key.fingerprint);
  } finally {
    journal.close();
  }
  await good('audit-log', 'verify');
});

describe('a page that cannot be signed', () => {
  const READ_ONLY: Kind[] = ['draft run report', 'incident without a run', 'facilitator guide', 'scenario handout'];

  function copyLaptop(): CommandFolder {
    const copy = commandFolder(ENV);
    onTestFinished(() => copy.remove());
    cpSync(here.data, copy.data, { recursive: true });
    return copy;
  }

  async function expectUnsigned(from: CommandFolder, kinds: Kind[], reason: string): Promise<void> {
    for (const kind of kinds) {
      const page = await exportPage(from, PAGES[kind]());
      keepForPictures(`unsigned ${kind}`, page);
      expect(page, kind).toContain(`UNSIGNED: ${reason}.`);
      expect(page, kind).not.toContain(key.fingerprint);
      expect((await verify(page, key.vkey)).status, kind).toBe(1);
    }
    expect((await verify(await exportPage(from, PAGES['signed run report']()), key.vkey)).status).toBe(0);
  }

  it('says that the device key was locked', async () => {
    const copy = copyLaptop();
    await copy.run('audit-log', 'protect-key', '--new-passphrase-env', 'PASS', '--by', 'Kim Lee');
    await expectUnsigned(copy, [...READ_ONLY, 'keys record', 'custodian card'], 'the device key was locked');
    const unlocked = ['--device-passphrase-env', 'PASS', '-o'];
    expect(await exportPage(copy, ['report', ids.draft, ...unlocked])).toContain(key.fingerprint);
  });

  it('says that the audit log could not be written', async () => {
    const copy = copyLaptop();
    // File permissions do not stop root, but a corrupt lock file stops every writer.
    writeFileSync(join(copy.data, 'lock'), 'This is not a lock file. '.repeat(50));
    await expectUnsigned(copy, READ_ONLY, 'the audit log could not be written');
  });
});
