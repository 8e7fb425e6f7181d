// @needs ssss
/** Tests the terminal's default ceremony, its place in the calendar, and a re-split that keeps the details. */
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { commandFolder, wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { ageBackup, typedPage } from '../support/paper-sheets.ts';

const SLOW = { timeout: 120_000 };
const here = commandFolder();
const run = (words: string, ...more: string[]) => here.run(...words.split(' '), ...more);
const read = (path: string): string => readFileSync(join(here.folder, path), 'utf8');
const verify = () => run('keys verify --key shop --shares 1.txt 2.txt --json');
let canary: string;

beforeAll(async () => {
  mkdirSync(join(here.folder, 'canary'));
  here.write('identity.txt', await ageBackup(join(here.folder, 'canary')));
  canary = join(here.folder, 'canary', readdirSync(join(here.folder, 'canary'))[0] ?? '');
  await run(
    'keys create --key shop --secret-file identity.txt --people Nina,Tomas,Aylin --threshold 2 --folder sheets --organisation Joinery',
  );
  for (const x of [1, 2]) here.write(`${x}.txt`, typedPage(x, read(`sheets/sheet-${x}.html`)));
}, SLOW.timeout);
afterAll(() => here.remove());

it('reconstructs the key if there is nothing to decrypt', SLOW, async () => {
  expect((await verify()).json()).toMatchObject({ ok: true, level: 'L3', proofs: [] });
});

it('decrypts the canary of a runbook if the key has no backup', SLOW, async () => {
  const check = `\`\`\`yaml check\nid: canary\ntitle: The key opens the canary\nseverity: warning\nexpires: 7d\nkind: known-answer\nsecret: key\nanswer: { kind: age, file: ${canary} }\n\`\`\`\n`;
  const body = `## Readiness\n\n${check}\n## Work\n${wikiStep('told', 'kind: manual\nconfirm: Done')}`;
  const front =
    'secrets: { key: { sources: [{ escrow: shop }] } }\ndrills: [{ kind: tabletop, title: Walk-through, every: 30d }]\n';
  const added = await run('runbook add', here.write('wiki.runbook.md', wikiRunbook(body, front)));
  expect(added.status, added.stdout + added.stderr).toBe(0);
  expect((await verify()).json()).toMatchObject({ ok: true, proofs: [{ set: null, verdict: 'opens' }] });
});

it('decrypts the backups instead, once the key has any', SLOW, async () => {
  await run('keys backup-set --key shop --set daily --backups canary');
  expect((await verify()).json()).toMatchObject({ ok: true, proofs: [{ set: 'daily' }, { set: 'daily' }] });
});

it('lists ceremonies and exercises by due date, and exports one calendar', SLOW, async () => {
  const { stdout } = await run('exercises schedule --ics all.ics');
  const dates = stdout.match(/^\d{4}-\d\d-\d\d/gmu) ?? [];
  expect(dates).toEqual(dates.toSorted());
  expect(stdout).toMatch(/tabletop[^]*ceremony +shop: Key ceremony[^]*tabletop/u);
  expect((await run('exercises due')).stdout).toContain('shop: Key ceremony');
  const eventsOf = (text: string) => text.match(/^(?:UID|SUMMARY):.*$/gmu);
  expect(eventsOf((await run('keys ics -o -')).stdout)).toEqual(eventsOf(read('all.ics')));
  expect((await run('keys ics --key shop -o -')).stdout).not.toContain('Walk-through');
});

it('keeps the details in a re-split, and asks who replaces a leaver', SLOW, async () => {
  await run('keys custodian set --key shop --share 2 --name Tomas --role CFO --location Bank');
  await run('keys custodian revoke Nina --reason left');
  expect((await run('keys status')).stdout).toContain('keys create --key shop --reshare');
  const resplit = 'keys create --key shop --reshare --secret-file identity.txt --json --folder';
  expect(await run(resplit, 'none')).toMatchObject({ status: 2 });
  expect((await run(resplit, 'second', '--people', 'Tomas,Aylin,Mira,Jonas')).json()).toMatchObject({ threshold: 2 });
  expect((await run(resplit, 'third')).json()).toMatchObject({ threshold: 2, total: 4 });
  expect(read('third/sheet-1.html')).toContain('Joinery');
  const custody = { custodian: 'Tomas', role: 'CFO', place: 'Bank' };
  expect((await run('keys status --json')).json()).toMatchObject({
    keys: [{ versions: [{ shares: [{ custody }, {}, {}, {}] }] }],
  });
});
