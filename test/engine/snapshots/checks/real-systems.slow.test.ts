// @needs hosts, postgres, mariadb, docker
/** Checks snapshots of real Compose projects against backups that their own programs made. */
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { stringify } from 'yaml';
import { z } from 'zod';
import { RunDocument } from '../../../../electron/contract/run.ts';
import { SNAPSHOT_KEY } from '../../../../electron/contract/snapshot.ts';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import { createSecretStore } from '../../../../electron/engine/base/secrets/secret-store.ts';
import { openDataFolder } from '../../../../electron/engine/data-folder/open/open-data-folder.ts';
import { runReadinessChecks } from '../../../../electron/engine/data-folder/open/run-readiness-checks.ts';
import { findUncovered } from '../../../../electron/engine/snapshots/checks/judge-coverage.ts';
import { proposeMasterKey } from '../../../../electron/engine/snapshots/checks/master-key/propose-master-key.ts';
import { takeSnapshot } from '../../../../electron/engine/features/refresh/take-snapshot.ts';
import { saveSnapshotRecipient } from '../../../../electron/engine/snapshots/store/key.ts';
import { SnapshotStore } from '../../../../electron/engine/snapshots/store/store.ts';
import { openSource } from '../../../../electron/engine/platforms/open-source.ts';
import { BLACKSTART } from '../../../integration/command-line.ts';
import { commandFolder } from '../../../support/command-folder.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../../../support/hosts/host-lab.ts';
import type { Host } from '../../../support/hosts/host.ts';
import { loadImage } from '../../../support/hosts/images.ts';
import { GITEA, installGitea } from '../../../support/hosts/projects/gitea.ts';
import type { Project } from '../../../support/hosts/projects/project.ts';
import { installShop, SHOP } from '../../../support/hosts/projects/shop.ts';
import { installWordPress } from '../../../support/hosts/projects/wordpress.ts';
import { startRegistry } from '../../../support/hosts/registry.ts';
import { pathWithCompose } from '../../../support/hosts/roots.ts';
import { retried } from '../../../support/hosts/shell.ts';
import { rebuildFiles } from '../../../support/rebuild-files.ts';
import { filesWith } from '../../../support/secret-traces.ts';
import { SAMPLE_KEY, SAMPLE_RECIPIENT } from '../../../support/snapshots.ts';

const ALL_PASS = { backups: 'pass', keys: 'pass', tls: 'pass', images: 'pass', config: 'pass' };

let lab: HostLab;

beforeAll(async () => {
  lab = await startHostLab();
}, FIRST_START_MS);
afterAll(() => lab.close());

/** Backs the project up, and writes its system file with the proposed master key. */
async function addSystem(host: Host, project: Project) {
  const { name: system, hostName } = project;
  const env = { ...lab.env, PATH: await pathWithCompose(), KEY: SAMPLE_KEY };
  const cli = commandFolder(env);
  const books = join(cli.folder, system);
  const nas = join(cli.folder, 'nas');
  mkdirSync(books);
  saveSnapshotRecipient(cli.data, SAMPLE_RECIPIENT);
  const options = { dataDir: cli.data, runbookDirs: [books], clock: systemClock(), nodePath: process.execPath };
  let folder = openDataFolder({ ...options, launcher: BLACKSTART, env });
  onTestFinished(async () => {
    await folder.close();
    cli.remove();
  });
  const places = { server: { ssh: `root@${host.address}` } };
  const settings = { compose: system, on: 'server' };
  const store = new SnapshotStore(cli.data);
  const refresh = async () => {
    const source = openSource(folder, { settings, definition: { places }, baseDir: books });
    await takeSnapshot(folder, { system, source, by: null, signal: AbortSignal.timeout(200_000) });
    const snapshot = store.latest(system) ?? expect.fail('There is no snapshot.');
    store.recordAccepted(system, snapshot.id);
    return snapshot;
  };
  const snapshot = await refresh();
  await project.backUp(nas);
  const data = findUncovered(snapshot, [], []);
  const excluded = data.filter(({ name }) => name.startsWith('/var/backups'));
  const fields = {
    system,
    places,
    works: { http: `https://${hostName}/` },
    snapshot: { ...settings, exclude: Object.fromEntries(excluded.map(({ id }) => [id, 'The backups themselves'])) },
    master_key: proposeMasterKey({ deployment: snapshot, ...(await store.open(snapshot, SAMPLE_KEY)) }) ?? undefined,
    backups: { db: { at: join(nas, `${system}-db-*`) }, files: { at: join(nas, `${system}-files-*`) } },
  };
  const restores = data
    .filter((item) => !excluded.includes(item))
    .map(({ id, kind }) => ({ item: id, backup: kind === 'database' ? 'db' : 'files' }));
  for (const [name, text] of Object.entries(rebuildFiles(snapshot, fields, restores)))
    cli.write(join(system, name), text);
  return {
    data: cli.data,
    refresh,
    loseFirstSnapshot: () => rmSync(store.folderOf(snapshot), { recursive: true }),
    backUp: () => project.backUp(nas),
    async check(only: readonly string[] = Object.keys(ALL_PASS)) {
      const secrets = createSecretStore();
      secrets.put(SNAPSHOT_KEY, Buffer.from(SAMPLE_KEY), 'a test');
      const { runbook } = folder.library.find(join(books, `${system}-rebuild.runbook.md`));
      const report = await runReadinessChecks(folder, runbook, { only: only.map((one) => `snapshot-${one}`), secrets });
      const checks = report.checks.filter(({ id }) => only.some((one) => id === `snapshot-${one}`));
      const outcomes = Object.fromEntries(checks.map(({ id, outcome }) => [id.replace('snapshot-', ''), outcome]));
      const text = checks.map(({ summary }) => summary).join('\n');
      return { outcomes, text, state: report.state };
    },
    async rehearse() {
      await folder.close();
      const answers = cli.write('answers.yaml', stringify({ secrets: { [SNAPSHOT_KEY]: { env: 'KEY' } } }));
      const said = await cli.run(
        'rehearse',
        `${system}-rebuild`,
        '--runbooks',
        books,
        '--operator',
        'Kim',
        '--answers',
        answers,
        '--json',
      );
      folder = openDataFolder({ ...options, launcher: BLACKSTART, env });
      expect(said.stdout, said.stderr).not.toBe('');
      const { steps } = z.object({ run: RunDocument }).parse(said.json()).run;
      return new Map(steps.map((step) => [step.id, step]));
    },
  };
}

it("decrypts Gitea's own values, and catches a key that was changed", { timeout: FIRST_START_MS }, async () => {
  const host = await lab.startHost({ engine: 'docker' });
  const gitea = await addSystem(host, await installGitea(lab, host, await startRegistry(lab)));
  const { outcomes, text } = await gitea.check();
  expect(outcomes, text).toEqual(ALL_PASS);
  expect(text).toMatch(/decrypts 2 of 2 samples.*password of gitea fits/u);
  await host.run(
    `cd ${GITEA.folder}; sed -i 's/^SECRET_KEY=.*/SECRET_KEY=another-made-up-key/' .env; docker compose up --detach`,
  );
  await gitea.refresh();
  await gitea.backUp();
  expect(await gitea.check(['keys'])).toMatchObject({ outcomes: { keys: 'fail' }, state: 'NOT_READY' });
});

it('passes WordPress on MariaDB without a master key, also in a rehearsal', { timeout: FIRST_START_MS }, async () => {
  const host = await lab.startHost({ engine: 'docker' });
  const blog = await addSystem(host, await installWordPress(lab, host, await startRegistry(lab)));
  const { outcomes, text } = await blog.check();
  expect(outcomes, text).toEqual(ALL_PASS);
  expect(text).toContain('password of blog fits');
  const steps = await blog.rehearse();
  const failures = [...steps.values()].flatMap(({ reason }) => reason ?? []).join('\n');
  expect(JSON.stringify(steps.get('verify-data')?.assertions), failures).toContain('password of blog fits');
});

it(
  'catches an image without an extension, and does not load the dump into it',
  { timeout: FIRST_START_MS },
  async () => {
    const host = await lab.startHost({ engine: 'docker' });
    const shop = await addSystem(host, await installShop(lab, host));
    const { outcomes, text } = await shop.check();
    expect(outcomes, text).toEqual(ALL_PASS);
    expect(text).toContain('APP_KEY decrypts 1 of 1 sample from orders.card');
    expect(filesWith(shop.data, SHOP.card)).toEqual([]);
    await loadImage(host, 'postgres-without-contrib', 'postgres:15');
    await host.run(
      `cd ${SHOP.folder}; docker compose up --detach db; ${retried('docker compose exec -T db pg_isready -h 127.0.0.1')}`,
    );
    await shop.refresh();
    expect((await shop.check(['images'])).outcomes).toEqual({ images: 'pass' });
    shop.loseFirstSnapshot();
    expect((await shop.check(['images'])).outcomes).toEqual({ images: 'fail' });
    expect((await shop.rehearse()).get('restore-db')?.reason).toMatch(/extension citext.*No changes were made/u);
  },
);
