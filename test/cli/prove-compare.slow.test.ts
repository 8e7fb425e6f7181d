// @needs sqlite3
/**
 * Tests that each verified backup is compared with the previous one by `prove`, by a runbook check and by the nightly
 * run.
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { NightlyResult } from '../../electron/contract/nightly.ts';
import { RestoreTest } from '../../electron/contract/restore-test.ts';
import { commandFolder, wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { proveIn } from '../support/prove.ts';
import { filesWith } from '../support/secret-traces.ts';

const Compared = z.object({ proofs: z.tuple([RestoreTest, RestoreTest]), outcome: z.string() });
const KEY = 'APP_KEY=the-key-of-this-test';
const place = commandFolder();
const shell = (script: string): void =>
  void execFileSync('bash', ['-ec', script], { cwd: place.folder, stdio: 'pipe' });
const day = (age: number): string => new Date(Date.now() - age * 86_400_000).toISOString().slice(0, 10);
const rows = (table: string, count: number): string =>
  `CREATE TABLE ${table} AS WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${count}) SELECT i FROM n;`;
const kindsOf = ({ comparison }: RestoreTest): string[] | undefined =>
  comparison?.changes.map(({ kind, path }) => [...path, kind].join(' '));

/** Modifies the site and archives it as that night's backup. */
function pack(site: string, age: number, change = ':'): string {
  shell(`if [ ! -d ${site} ]; then
      mkdir -p ${site}/{uploads,cache} nas-${site}; echo ${KEY} > ${site}/.env
      for n in $(seq 12); do seq $n 90 > ${site}/uploads/$n.txt; echo $n > ${site}/cache/$n; done
      sqlite3 ${site}/app.sqlite3 "${rows('orders', 400)}${rows('users', 30)}${rows('sessions', 90)}"
    fi
    (cd ${site}; ${change})
    tar -czf nas-${site}/${site}-${day(age)}.tar.gz ${site}; touch -d '${age} days ago' nas-${site}/${site}-${day(age)}.tar.gz`);
  return `nas-${site}`;
}

afterAll(() => place.remove());

it('a runbook’s check without queries fails a database without rows', async () => {
  shell('sqlite3 hollow.db "CREATE TABLE orders(id)"');
  const check =
    '{ id: dump, title: The dump, kind: backup, engine: sqlite, at: hollow.db, level: restored, severity: blocker, expires: 1d, remedy: Fetch it again. }';
  const step = wikiStep('greet', 'kind: run\nrun: [echo, hello]\nverify:\n  - { stdout: { equals: hello } }');
  const runbook = place.write(
    'hollow.runbook.md',
    wikiRunbook(`\`\`\`yaml check\n${check}\n\`\`\`\n\n## Work\n${step}`),
  );
  expect((await place.run('ready', runbook, '--json')).json()).toMatchObject({ checks: [{ outcome: 'fail' }] });
});

describe('a backup compared with the previous one', () => {
  it('warns with both counts on every nightly run, until the change is accepted', async () => {
    expect((await proveIn(place, pack('shop', 3))).proof.comparison).toBeUndefined();
    const { status, proof } = await proveIn(
      place,
      pack('shop', 2, 'sqlite3 app.sqlite3 "DELETE FROM orders WHERE i > 32"'),
    );
    expect([status, proof.outcome, proof.tree?.parts[0]?.outcome]).toEqual([0, 'warn', 'warn']);
    expect(proof.comparison?.counts[0]).toMatchObject({ before: 400, now: 32, is_warning: true });
    expect(
      readFileSync(
        join(place.data, 'pages', readdirSync(join(place.data, 'pages')).find((name) => name.includes(proof.id)) ?? ''),
        'utf8',
      ),
    ).toContain('−92 %');

    const next = (await proveIn(place, pack('shop', 1))).proof;
    expect([next.outcome, next.comparison?.before?.name]).toEqual(['warn', `shop-${day(3)}.tar.gz`]);
    const id = next.comparison?.id ?? '';
    expect((await place.run('prove', 'nas-shop', '--no-save')).stdout).toContain(`prove --accept ${id}`);
    expect((await place.run('prove', '--accept', id, '--by', 'the operator')).status).toBe(0);
    const again = (await proveIn(place, 'nas-shop')).proof;
    expect([again.outcome, again.comparison?.is_accepted]).toEqual(['pass', true]);
    const last = (await proveIn(place, pack('shop', 0))).proof;
    expect([last.outcome, last.comparison?.before?.name]).toEqual(['pass', `shop-${day(1)}.tar.gz`]);
    expect((await place.run('prove', '--accept', 'abcdef12')).status).toBe(3);
  });

  it('is also compared in the nightly run, and no key or fingerprint reaches the audit log', async () => {
    await place.run('prove', pack('wiki', 1), '--save', '--no-rehearse', '--into', 'kept');
    pack('wiki', 0, 'echo APP_KEY=another > .env');
    const night = NightlyResult.parse(
      JSON.parse((await place.run('prove', '--all', '--older-every', '0', '--json')).stdout),
    );
    expect(night.backups).toMatchObject([
      { outcome: 'warn', summary: expect.stringMatching(/wiki\/\.env has changed.*prove --accept \w{8}/u) },
    ]);
    const counts = readdirSync(join(place.data, 'counts')).filter((name) => name.endsWith('.json'));
    const kept = readFileSync(join(place.data, 'counts', counts[0] ?? ''), 'utf8');
    const [, fingerprint = ''] = /"fingerprint":"(\w{64})"/u.exec(kept) ?? [];
    expect(filesWith(place.data, fingerprint).filter((path) => !path.includes('counts'))).toEqual([]);
    expect(
      [KEY, createHash('sha256').update(`${KEY}\n`).digest('hex')].flatMap((text) => filesWith(place.data, text)),
    ).toEqual([]);
  });

  it.each([
    ['lost', 'rm -r uploads .env', ['gone', 'gone']],
    ['hollow', 'truncate -s 0 uploads/*', ['emptied']],
    ['zeros', 'for f in uploads/*; do n=$(stat -c%s $f); head -c $n /dev/zero > $f; done', ['noise']],
    ['dropped', 'sqlite3 app.sqlite3 "DROP TABLE users"', ['dropped/app.sqlite3 gone']],
    ['nodump', 'rm app.sqlite3', ['gone']],
    [
      'usual',
      'rm -r cache uploads/[12].txt; sqlite3 app.sqlite3 "DELETE FROM sessions; DELETE FROM orders WHERE i > 380"',
      [],
    ],
  ])('--compare finds what happened to the site "%s"', async (site, change, kinds) => {
    pack(site, 1);
    const { stdout } = await place.run('prove', pack(site, 0, change), '--compare', '--json');
    const { proofs, outcome } = Compared.parse(JSON.parse(stdout));
    expect([outcome, kindsOf(proofs[1])]).toEqual([kinds.length === 0 ? 'pass' : 'warn', kinds]);
  });

  it('--compare accepts two paths, even if the archived folder has a different name', async () => {
    const earlier = pack('tmp.Ab3', 0);
    const later = pack('tmp.Xy7', 0, 'sqlite3 app.sqlite3 "DELETE FROM users"');
    const { stdout } = await place.run('prove', '--compare', earlier, later);
    expect(stdout).toMatch(/Rows in users +30 +0 +−100 %/u);
    expect(stdout).not.toContain('is missing');
  });
});
