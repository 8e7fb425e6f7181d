/** Follows a job's commands with the real read script, in a folder of this machine. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { NO_LINKS } from '../../../../electron/contract/links.ts';
import { ComposeProject } from '../../../../electron/contract/snapshot.ts';
import { findGlobalModules, moduleAt } from '../../../../electron/engine/platforms/jobs/read/global-modules.ts';
import { JobHost } from '../../../../electron/engine/platforms/jobs/read/job-host.ts';
import { ScriptWalk } from '../../../../electron/engine/platforms/jobs/read/script-walk.ts';
import { JOBS_SUBJECT } from '../../../../electron/engine/platforms/jobs/read/subject.ts';
import { listInstalledFiles } from '../../../../electron/engine/platforms/jobs/rebuild/installed-files.ts';
import { linkSystems } from '../../../../electron/engine/snapshots/links/link-systems.ts';
import { ProductionHost } from '../../../../electron/engine/snapshots/sources/production-host.ts';
import { sampleReading } from '../../../support/snapshots.ts';
import { sourceFolder } from '../../../support/source-folder.ts';

const folder = mkdtempSync(join(tmpdir(), 'job-needs-'));
afterAll(() => rmSync(folder, { recursive: true }));

const JOB = { name: 'sum', kind: 'crontab', file: join(folder, 'crontab'), user: 'root', schedule: 'daily' } as const;

function write(name: string, text = ''): string {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

function follow<T>(command: string, use: (walk: ScriptWalk, on: JobHost) => T | Promise<T>): Promise<T> {
  const access = { folder: sourceFolder({}), place: 'laptop' } as const;
  return ProductionHost.use(access, JOBS_SUBJECT, new AbortController().signal, async (host) => {
    const on = new JobHost(host);
    const walk = new ScriptWalk(on, (path) => !path.startsWith(folder));
    await walk.run({ ...JOB, isPaused: false, commands: [command], variables: { HOME: folder }, folder, settings: [] });
    return use(walk, on);
  });
}

describe.runIf(process.platform === 'linux')('a job', () => {
  it('lacks the images and Compose services that no system stores, and depends on no system', async () => {
    const files = [write('shop/compose.yaml')];
    const other = write('tools/run.yml');
    const script = `cd shop && docker compose exec -T web digest
      docker compose run --rm -e A=1 export
      docker-compose -f ../tools/run.yml up -d
      docker run --rm docker.io/shop/web:1.4.1 tidy
      nice docker run --rm -itv /a:/b --unheard-of plum -eB=2 tools/sync:2 now`;
    const needs = await follow(script, (walk) => walk.needs);
    const { deployment } = await sampleReading();
    const links = linkSystems([
      {
        system: 'shop',
        deployment: { ...deployment, runtime: ComposeProject.parse({ ...deployment.runtime, files }) },
      },
      { system: 'jobs', deployment: { ...deployment, links: { ...NO_LINKS, job_needs: needs } } },
    ]).get('jobs');
    expect([needs.length, links?.depends_on]).toEqual([5, []]);
    expect(links?.unmet.map(({ need }) => need.at)).toEqual([
      { compose_file: files, runs: 'export' },
      { compose_file: [other], runs: '' },
      { image: 'tools/sync:2' },
    ]);
  });

  it.each([
    'docker-compose -f shop/compose.yaml exec -T db pg_dump shop > /nas/shop.sql',
    "sh -c 'pg_dump shop' > /nas/shop.sql",
  ])('has the destination of its dump found in: %s', async (command) => {
    expect(await follow(command, (walk) => walk.backups)).toMatchObject([
      { kind: 'dump', destination: '/nas/shop.sql' },
    ]);
  });

  it('has a computed image reported, and the fixed host name of its backups read', async () => {
    const walk = await follow('docker run "$(pick)"; NAME=old; restic backup --host "$NAME" data', (done) => done);
    expect([walk.unresolved.size, walk.backups[0]?.hostName]).toEqual([1, 'old']);
  });

  it("needs the account's pip modules, unless it has a virtual environment", async () => {
    const script = write('sum.py', 'import os, abacus as a\nif a:\n    from slate.rows import add\n');
    for (const name of ['abacus/__init__.py', 'slate.py', 'unused.py'])
      write(`.local/lib/python3.99/site-packages/${name}`);
    await follow('date', async (walk, on) => {
      walk.paths.set(write('stand-in/bin/python3.99'), new Set(['program']));
      expect((await findGlobalModules(on, walk, [script])).map(moduleAt)).toEqual(['abacus', 'slate']);
      expect(await findGlobalModules(on, walk, [script, join(folder, 'stand-in')])).toEqual([]);
    });
  });

  it.runIf(existsSync('/etc/localtime'))('is not released in another time zone', async () => {
    const jobs = [{ ...JOB, files: [], programs: [], mounts: [], backup: null }];
    const { deployment } = await sampleReading({
      deployment: {
        runtime: { kind: 'jobs', jobs, accounts: [], groups: [], package_manager: null, time_zone: 'Antarctica/Troll' },
      },
    });
    // Its crontab is missing too, so the script changes nothing whatever it finds.
    const input = listInstalledFiles(deployment, [], () => false).at(-1)?.content ?? '';
    expect(spawnSync('sh', { input, encoding: 'utf8' }).stderr).toContain('timedatectl set-timezone Antarctica/Troll');
  });
});
