// @needs conda, postgres
/**
 * Takes a PostgreSQL 18 dump written with `>` from its restore test in the window to a live recovery into a database.
 */
import { execFileSync } from 'node:child_process';
import { rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { withAddedServers } from '../../electron/engine/databases/postgres/server/find-postgres.ts';
import { startTempPostgres } from '../../electron/engine/databases/postgres/server/temp-postgres.ts';
import { CHOOSE, CHOSEN, KEEP, TABLES } from '../../renderer/src/screens/restore-test/texts.ts';
import { NO_RETURN } from '../../renderer/src/screens/run/dialogs/texts.ts';
import { WARNINGS } from '../../renderer/src/screens/start/texts.ts';
import { DOWNLOAD_MS } from '../support/conda-programs.ts';
import { folderWithServer } from '../support/kit-server.ts';
import { driveRun } from '../support/drive-console.ts';
import { launchConsole } from '../support/electron.ts';
import { enrol, write } from '../support/fill-in.ts';
import { goTo, goToProve } from '../support/go-to.ts';
import { makeBench } from '../support/probe.ts';
import { answerStart, submitStart } from '../support/start-run.ts';
import { TEXTS } from '../support/texts.ts';
import { ADD_SYSTEM, ANSWERS, NIGHTLY, SETTINGS } from '../../renderer/src/screens/add-system/texts.ts';

const OPERATOR = { name: 'Test Operator', roles: 'operator', passphrase: 'amber buoys drift slowly' };

describe('a dump of PostgreSQL 18 in the window', () => {
  it('is verified, and restored into a database', { timeout: DOWNLOAD_MS }, async () => {
    const place = await folderWithServer('postgres@18');
    onTestFinished(place.remove);
    const bench = makeBench();
    onTestFinished(() => bench.remove());
    const PATH = withAddedServers(process.env['PATH'] ?? '', place.data).join(':');
    const context = bench.context({ env: { ...bench.context().env, PATH } });
    const server = await startTempPostgres(context, { database: 'shop', major: 18 });
    onTestFinished(() => server.stop());
    await server.query('CREATE TABLE orders AS SELECT n AS id FROM generate_series(1, 1342) n');
    const env = { PGHOST: server.host, PGUSER: server.user };
    const pgDump = join(server.programs.folder, 'pg_dump');
    execFileSync('sh', ['-c', '"$0" -Fc shop > shop.dump', pgDump], { cwd: place.folder, env });
    await server.query('DROP TABLE orders');

    // If no host is given, the conda-forge clients look for the socket in /tmp.
    const port = String(20_000 + (process.pid % 10_000));
    symlinkSync(join(server.host, `.s.PGSQL.${server.port}`), `/tmp/.s.PGSQL.${port}`);
    onTestFinished(() => rmSync(`/tmp/.s.PGSQL.${port}`));

    const opened = await launchConsole({ dataDir: place.data });
    onTestFinished(() => opened.close());
    const { page } = opened;
    const button = (name: string) => page.getByRole('button', { name });
    await goTo(page, 'Settings');
    await enrol(page, OPERATOR);
    await goToProve(page);
    await page.getByPlaceholder(CHOOSE.example).fill(join(place.folder, 'shop.dump'));
    await button(CHOOSE.open).click();
    await button(CHOSEN.start).click();
    await page.getByRole('heading', { name: KEEP.checks }).waitFor({ timeout: 90_000 });
    expect(await page.getByRole('region', { name: TABLES.label }).innerText()).toMatch(/orders\s+1,342/u);
    await button('Save as system').click();
    await page.getByLabel(NIGHTLY.offer('')).uncheck();
    await page.getByLabel(SETTINGS.into, { exact: true }).fill(join(place.folder, 'own'));
    await page.getByLabel(ANSWERS.login.port, { exact: true }).fill(port);
    await page.getByLabel(ANSWERS.login.user).fill(server.user);
    await button(ADD_SYSTEM.add).click();
    await page.getByText('A rehearsal never touches the live system').waitFor({ timeout: 90_000 });

    const screen = await answerStart(page, { runbook: 'shop-restore', mode: 'live', outage: new Date().toISOString() });
    await write(page, screen.getByLabel(TEXTS.passphrase), OPERATOR.passphrase);
    await write(page, screen.getByLabel(WARNINGS.whyUnsigned), 'Written a minute ago');
    await submitStart(page);
    await driveRun(page, { ...OPERATOR, stopAt: /^Run step 2/u }, 30_000);
    await write(page, page.getByLabel(NO_RETURN.confirm('restore-database')), 'restore-database');
    await driveRun(page, OPERATOR, 60_000);
    expect(await server.query('SELECT count(*) FROM orders')).toBe('1342');
  });
});
