// @needs restic, borg
/** A system moves from the host "shop" to others, whose jobs write to the same storage. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { stageRequestOf } from '../../../electron/contract/step.ts';
import { HOUR_MS, iso } from '../../../electron/contract/wording.ts';
import { stageForStep } from '../../../electron/engine/restore/step/stage-for-step.ts';
import { plainRestore, type StepRestore } from '../../../electron/engine/restore/step/step-restore.ts';
import { createSecretStore } from '../../../electron/engine/base/secrets/secret-store.ts';
import { recogniseOwnBackup } from '../../../electron/engine/data-folder/open/list-restore-points.ts';
import { judgeNewBackups } from '../../../electron/engine/features/status/first-new-backup.ts';
import { hostsOfSystem } from '../../../electron/engine/snapshots/store/catalog.ts';
import { CheckedSystem, hoursAgo } from '../../support/checked-system.ts';
import { FolderReceiver } from '../../support/folder-receiver.ts';
import { resticInitStandIn } from '../../support/restic.ts';
import { sampleReading } from '../../support/snapshots.ts';
import { isLongRun } from '../../support/property-seed.ts';
import { useCheapScryptStandIn } from '../../support/scrypt.ts';

useCheapScryptStandIn();

const PASSWORD = 'password of the moved backups';
const JOBS = {
  restic: 'restic backup -q --no-cache --host "$HOST" --time "$DAY $TIME" $PATHS',
  borg: '[ -d "$BORG_REPO" ] || borg init -e none; borg create --timestamp "${DAY}T$TIME" "::$HOST-${DAY}T$TIME" $PATHS',
  tar: 'tar -cf "$NAS/$HOST-$EPOCH.tar" $PATHS; touch -d "@$EPOCH" "$NAS/$HOST-$EPOCH.tar"',
};

async function movingShop(tool: keyof typeof JOBS, stanza?: string) {
  const system = new CheckedSystem();
  const { folder, backups } = system;
  const cwd = join(backups, '..', 'server');
  const at = join(backups, tool === 'tar' ? 'shop-*.tar' : 'repository');
  if (tool === 'restic') resticInitStandIn(at, PASSWORD);
  await system.snapshot(await sampleReading(), hoursAgo(20));
  system.define(
    {
      places: { site: { folder: '/site', on: 'server' } },
      secrets: { password: { sources: ['prompt'] } },
      backups: { all: { at, stanza, max_age: '2d', holds: ['wiki'], key: tool === 'restic' ? 'password' : undefined } },
    },
    { site: { backup: 'all', only: 'site' } },
  );
  const { runbook } = system;
  const [request] = runbook.steps.flatMap(({ block }) => stageRequestOf(block) ?? []);
  if (request === undefined) throw new Error('The runbook restores nothing.');
  const secrets = createSecretStore();
  secrets.put('password', Buffer.from(PASSWORD), 'a test');
  const list = async () => {
    const backup = await recogniseOwnBackup(folder, request.backup, runbook, { held: secrets });
    if ('outcome' in backup) throw new Error(backup.summary);
    return backup.copies;
  };
  return {
    list,
    store: system.store,
    ages: async () => (await list()).map(({ made_at }) => Math.round((Date.now() - Date.parse(made_at)) / HOUR_MS)),
    move: (name: string, hours: number, is_rebuild = true) =>
      system.store.recordHosts('shop', [{ name, at: hoursAgo(hours), is_rebuild }]),
    backUp(HOST: string, hours: number, { PATHS = 'site wiki', files = 1 } = {}): void {
      rmSync(cwd, { recursive: true, force: true });
      for (const path of PATHS.split(' ')) {
        mkdirSync(join(cwd, path), { recursive: true });
        for (let index = 0; index < files; index += 1)
          writeFileSync(join(cwd, path, `page-${index}.txt`), `${HOST} ${hours}`);
      }
      const [DAY, TIME] = iso(hoursAgo(hours)).slice(0, 19).split('T');
      const storage = {
        NAS: backups,
        RESTIC_REPOSITORY: at,
        RESTIC_PASSWORD: PASSWORD,
        BORG_REPO: at,
        BORG_BASE_DIR: join(cwd, '..'),
      };
      const env = {
        ...process.env,
        ...storage,
        TZ: 'UTC',
        HOST,
        DAY,
        TIME,
        PATHS,
        EPOCH: String(hoursAgo(hours) / 1000),
      };
      execFileSync('sh', ['-ec', JOBS[tool]], { cwd, env, stdio: 'pipe' });
    },
    async check() {
      const { checks } = await system.run(['backup-all'], { known: { password: PASSWORD } });
      const { outcome, summary } = checks.find(({ id }) => id === 'backup-all') ?? {};
      const tests = folder.readiness.view(runbook).checks.filter(({ kind }) => kind === 'backup');
      return { outcome, summary, first: judgeNewBackups(tests, hoursAgo(8)).state };
    },
    /** Returns the text of the staged file, and the folders that were extracted. */
    restore(copy: string) {
      const hosts = hostsOfSystem(folder.dataDir, runbook.system?.definition);
      return folder.proofs.withContext({ at }, { secrets, hosts }, async (context) => {
        const read = new Set<string | undefined>();
        const live = mkdtempSync(join(folder.dataDir, 'live-'));
        const receiver = new FolderReceiver(live);
        const restore: StepRestore = {
          ...plainRestore(receiver),
          onOpened: async ({ restored }) => {
            for (const { name } of restored?.files?.list ?? []) read.add(name.split('/')[0]);
          },
        };
        const staged = await stageForStep({ ...request, copy }, restore, context);
        if ('outcome' in staged) throw new Error(staged.summary);
        receiver.swap(staged.facts);
        const text = execFileSync('sh', ['-c', 'cat *'], { cwd: live, encoding: 'utf8' });
        return { text, extracted: [...read] };
      });
    },
  };
}

it.each(['restic', 'tar'] as const)(
  'follows a %s series over two rebuilds, and takes nothing from other hosts',
  async (tool) => {
    const shop = await movingShop(tool);
    shop.backUp('spare', 11);
    shop.backUp('shop', 10);
    shop.move('spare.example.com', 8);
    shop.backUp('shop', 7);
    expect(await shop.check()).toEqual({
      outcome: 'pass',
      first: 'waiting',
      summary: expect.stringContaining('The system runs on spare.example.com'),
    });
    shop.backUp('spare', 6);
    shop.backUp('shop', 5);
    shop.backUp('staging', 4);
    expect(await shop.check()).toMatchObject({ outcome: 'pass', first: 'verified' });
    expect(await shop.ages()).toEqual([6, 10]);
    shop.move('third', 3);
    shop.backUp('spare', 2);
    expect((await shop.restore('latest')).text).toBe('spare 6');
    const oldest = await shop.restore((await shop.list()).at(-1)?.name ?? '');
    expect(oldest).toEqual({ text: 'shop 10', extracted: tool === 'tar' ? ['site', 'wiki'] : ['site'] });
  },
);

it.runIf(isLongRun)(
  'follows a Borg series that is named after the host, and extracts only the paths of a step',
  async () => {
    const shop = await movingShop('borg', 'shop-*');
    shop.backUp('shop', 10);
    shop.move('spare', 8);
    shop.backUp('spare', 6);
    shop.backUp('shop', 5);
    expect(await shop.restore('latest')).toEqual({ text: 'spare 6', extracted: ['site'] });
  },
);

it("follows a move that only a refresh has seen, but not into the new host's other job", async () => {
  const shop = await movingShop('restic', 'shop');
  shop.backUp('shop', 10, { PATHS: 'site wiki cache' });
  shop.backUp('spare', 7);
  shop.backUp('shop', 6, { PATHS: 'site wiki cache' });
  shop.backUp('spare', 5, { PATHS: 'home' });
  shop.move('spare', 1, false);
  expect(await shop.ages()).toEqual([7, 10]);
});

it('raises no alarm for a rebuild from older data, but does for a later loss', async () => {
  const shop = await movingShop('tar');
  shop.backUp('shop', 10, { files: 400 });
  await shop.check();
  shop.move('shop', 8);
  shop.backUp('shop', 6, { files: 120 });
  expect(await shop.check()).toMatchObject({ outcome: 'pass', first: 'verified' });
  shop.backUp('shop', 4, { files: 36 });
  expect((await shop.check()).outcome).toBe('warn');
});

it("takes backups under the old host's name once the new host's job is seen to set that name", async () => {
  const shop = await movingShop('restic');
  shop.backUp('shop', 10);
  shop.move('spare', 8);
  shop.backUp('shop', 6);
  shop.store.recordHosts('host-jobs', [{ name: 'shop', at: hoursAgo(9), backup_names: ['shop'] }]);
  expect(await shop.ages()).toEqual([10]);
  shop.store.recordHosts('host-jobs', [{ name: 'spare', at: hoursAgo(1), backup_names: ['shop'] }]);
  expect(await shop.check()).toEqual({
    outcome: 'pass',
    first: 'verified',
    summary: expect.stringContaining('writes under the name shop'),
  });
});
