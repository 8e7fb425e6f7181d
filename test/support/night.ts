/**
 * A shop whose recovery goes wrong in four ways: the latest backup is truncated, the port in its system file is wrong,
 * the application needs a role that is in no dump, and one step is slow enough for Blackstart to be killed during it.
 */
import { existsSync, mkdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { Report } from '../../electron/contract/report.ts';
import { type CommandFolder, commandFolder } from './command-folder.ts';
import { startSource } from './postgres.ts';
import { makeBench } from './probe.ts';

export const NINA = { name: 'Nina Vogt', passphrase: 'nina opens the shop' };
export const ROLE_PASSWORD = "the web's own password";
const HOUR_MS = 3_600_000;

/** Its paths are not relative to the runbook's folder, because the signature would then cover the cache. */
const runbookIn = (folder: string): string => `---
blackstart: 1
id: shop-restore
title: Restore the shop
system: shop
severity: high
scenario: The server of the shop is lost.
---

## Restore

### Restore the database

\`\`\`yaml step
{ id: restore, kind: restore, backup: database, on: db, replace: false }
\`\`\`

### Fill the cache

\`\`\`yaml step
id: cache
kind: run
budget: 1m
modes: { rehearsal: skip }
run: ['${folder}/fill-cache']
verify: [{ title: The cache is there, file: '${folder}/cache', exists: true }]
\`\`\`

### Does the shop work?

\`\`\`yaml step
{ id: works, kind: check, check: works, restores_service: true }
\`\`\`
`;

export interface NightlyRun {
  cli: CommandFolder;
  port: string;
  copies: { proven: string; cutOff: string };
  /** Resolves once the slow step has started. Call `finishSlowStep` to let it finish. */
  slowStepBegun(): Promise<void>;
  finishSlowStep(): Promise<void>;
  ask(sql: string): Promise<string>;
  read(file: string): string;
  report(): Promise<Report>;
}

export async function prepareNight(): Promise<NightlyRun> {
  const bench = makeBench();
  const newest = new Date(Date.now() - 7 * HOUR_MS).toISOString();
  const source = await startSource(
    bench,
    `CREATE TABLE orders(id int, created_at timestamptz); INSERT INTO orders SELECT n, '${newest}' FROM generate_series(1, 2400) n;
    CREATE ROLE reporting; GRANT SELECT ON orders TO reporting`,
  );
  const cli = commandFolder({ NINA: NINA.passphrase });
  onTestFinished(async () => {
    await source.server.stop();
    cli.remove();
  });
  const at = (name: string): string => join(cli.folder, name);
  for (const folder of ['backups', 'shop']) mkdirSync(at(folder));
  const dump = source.dump(['--format=custom']);
  await source.server.query('DROP OWNED BY reporting; DROP ROLE reporting', 'ampora');
  const save = (bytes: Buffer, hoursAgo: number): string => {
    const made = new Date(Date.now() - hoursAgo * HOUR_MS);
    const name = `shop-${made.toISOString().slice(0, 16).replace(':', '')}.dump`;
    writeFileSync(at(`backups/${name}`), bytes);
    utimesSync(at(`backups/${name}`), made, made);
    return name;
  };
  const { host, port, user } = source.server;
  cli.write(
    'shop/system.yaml',
    `blackstart: 1
system: shop
title: Web shop
owner: platform
reviewed: 2026-10-01
targets: { rto: 2h, rpo: 24h }
backups:
  database: { at: ${at('backups')}/shop-*.dump, rows: { orders: 2000 }, newest: SELECT max(created_at) FROM orders }
places:
  db: { postgres: shop, host: ${host}, port: ${port + 1}, user: ${user} } # the spare server
works: { run: [psql, -XAt, --username=shop_web, -c, SELECT count(*) FROM orders], on: db, expect: { min: 2000 }, within: 1s }
`,
  );
  cli.write('shop/shop-restore.runbook.md', runbookIn(cli.folder));
  // Killing Blackstart stops the step's program, but the detached work continues, like a job on a remote server.
  const job = 'touch begun; until [ -e go-on ]; do sleep 0.1; done; touch cache';
  const slow = `#!/bin/sh\ncd ${cli.folder}; setsid --fork --wait env -i /bin/sh -c '${job}' > /dev/null 2>&1\n`;
  writeFileSync(at('fill-cache'), slow, { mode: 0o755 });
  onTestFinished(() => void (existsSync(cli.folder) && writeFileSync(at('go-on'), '')));
  const proven = save(dump, 6);
  for (const argv of [
    ['people', 'enroll', NINA.name, '--role', 'operator', '--passphrase-env', 'NINA'],
    ['runbook', 'add', at('shop'), '--link', '--sign', '--by', NINA.name],
    ['ready', 'shop-restore'],
  ]) {
    const { status, stdout, stderr } = await cli.run(...argv);
    expect(status, stdout + stderr).toBe(0);
  }
  const appears = (name: string) => expect.poll(() => existsSync(at(name)), { timeout: 60_000 }).toBe(true);
  return {
    cli,
    port: String(port),
    copies: { proven, cutOff: save(dump.subarray(0, dump.length / 3), 1) },
    slowStepBegun: () => appears('begun'),
    async finishSlowStep() {
      writeFileSync(at('go-on'), '');
      await appears('cache');
    },
    ask: (sql) => source.server.query(sql, 'shop'),
    read: (file) => readFileSync(at(file), 'utf8'),
    async report() {
      await cli.run('report', 'last', '--format', 'json', '-o', at('report.json'));
      return Report.parse(JSON.parse(readFileSync(at('report.json'), 'utf8')));
    },
  };
}
