// @needs hosts
/** Rebuilds a Compose project on empty hosts, from a snapshot of a real one. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { stringify } from 'yaml';
import { z } from 'zod';
import { type RunCommand, RunDocument } from '../../electron/contract/run.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { openDataFolder } from '../../electron/engine/data-folder/open/open-data-folder.ts';
import { checkRebuildTarget } from '../../electron/engine/features/test-targets/check-rebuild-target.ts';
import { takeSnapshot } from '../../electron/engine/features/refresh/take-snapshot.ts';
import { saveSnapshotRecipient } from '../../electron/engine/snapshots/store/key.ts';
import { SnapshotStore } from '../../electron/engine/snapshots/store/store.ts';
import { openSource } from '../../electron/engine/platforms/open-source.ts';
import { BLACKSTART } from '../integration/command-line.ts';
import { type CommandFolder, commandFolder } from '../support/command-folder.ts';
import { countCuts, cutConnectionOnce } from '../support/hosts/cut-connection.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { ATTACHMENT, composeCommand, inService, type Project } from '../support/hosts/projects/project.ts';
import { installShop, SHOP } from '../support/hosts/projects/shop.ts';
import { startRegistry } from '../support/hosts/registry.ts';
import { rebuildFiles } from '../support/rebuild-files.ts';
import { filesWith } from '../support/secret-traces.ts';
import { SAMPLE_KEY, SAMPLE_RECIPIENT } from '../support/snapshots.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';
import { sourceFolder } from '../support/source-folder.ts';

const ANYWAY = ['--acknowledge-unsigned', 'A test', '--proceed-not-ready', 'A test'];
const ANSWERS = {
  confirmations: { fence: {}, cutover: {}, 'confirm-data': {} },
  secrets: { snapshot_key: { env: 'KEY' } },
};
const ARCHIVE = '/var/backups/shop/wal';
const ANONYMOUS = '/srv/copy';
const EDGE_SUBNET = '172.29.7.0/24';

/** Names the proxy's image by digest, and adds the proxy to a network that Compose does not create. */
async function pinProxy(lab: HostLab, host: Host): Promise<void> {
  const registry = await startRegistry(lab);
  await registry.pullOn(host, 'nginx');
  await registry.host.destroy();
  await host.run(String.raw`cd ${SHOP.folder}; docker network create --subnet=${EDGE_SUBNET} edge
    pinned=$(docker image inspect --format '{{index .RepoDigests 0}}' nginx:1.22)
    sed -i "s|image: nginx:1.22|image: $pinned\n    networks: [default, edge]|" compose.yaml
    echo 'networks: { edge: { external: true } }' >>compose.yaml; grep 'image: nginx@sha256:' compose.yaml`);
}

const ENGINES = ['docker', 'podman'] as const;

describe.each(ENGINES)('a rebuild with %s', { timeout: FIRST_START_MS }, (engine) => {
  let lab: HostLab;
  let cli: CommandFolder;
  let old: Host;
  let shop: Project;
  let env: Record<string, string>;
  // The worker is not listed, as if it had been added to production later.
  const settings = { compose: 'shop', on: 'server', engine };
  const books = (): string => join(cli.folder, 'shop');
  const openFolder = () =>
    openDataFolder({
      dataDir: cli.data,
      runbookDirs: [books()],
      clock: systemClock(),
      nodePath: process.execPath,
      launcher: BLACKSTART,
      env,
    });
  const withAnswers = (words: string[], answers: object = {}): string[] => [
    ...words,
    '--operator',
    'Kim',
    '--runbooks',
    books(),
    '--answers',
    cli.write('answers.yaml', stringify({ ...ANSWERS, ...answers })),
  ];
  const recover = (host: Host): string[] => ['recover', 'shop', '--to', host.url, '--incident-start', 'now', ...ANYWAY];
  async function carry(words: string[], answers?: object): Promise<RunDocument> {
    const said = await cli.run(...withAnswers(words, answers), '--json');
    expect(said.stdout, said.stderr).not.toBe('');
    return z.object({ run: RunDocument }).parse(said.json()).run;
  }
  const stepOf = ({ steps }: RunDocument, id: string) => steps.find((step) => step.id === id);
  const abort = ({ id }: RunDocument) => cli.run('abort', id, '--reason', 'A test', '--by', 'Kim');

  function writeFiles(folder: string, { address }: Host, more: object = {}): void {
    const snapshot = new SnapshotStore(cli.data).latest('shop') ?? expect.fail('no snapshot');
    const at = (name: string) => ({ at: join(cli.folder, 'nas', `shop-${name}-*`) });
    const fields = {
      system: 'shop',
      places: { server: { ssh: `root@${address}` } },
      snapshot: settings,
      master_key: { secret: 'APP_KEY' },
      backups: { database: at('db'), files: at('files') },
      ...more,
    };
    const restores = [
      { backup: 'database', item: 'database:db/shop' },
      { backup: 'files', item: 'volume:uploads' },
      { backup: 'files', item: `volume:web${ANONYMOUS}` },
    ];
    for (const [name, text] of Object.entries(rebuildFiles(snapshot, fields, restores)))
      cli.write(join(folder, name), text);
  }

  /** It has no health check, because that would request the shop by its public name. */
  async function restoreInPlace(host: Host): Promise<void> {
    mkdirSync(join(cli.folder, 'in-place'));
    writeFiles('in-place', host);
    const steps = ['restore-db', 'restore-uploads', 'restore-web-srv-copy'];
    const answers = {
      confirmations: { works: {} },
      point_of_no_return: Object.fromEntries(steps.map((id) => [id, id])),
    };
    const said = await cli.run(
      'recover',
      'shop-restore',
      '--runbooks',
      join(cli.folder, 'in-place'),
      '--incident-start',
      'now',
      ...ANYWAY,
      '--operator',
      'Kim',
      '--answers',
      cli.write('in-place.yaml', stringify(answers)),
    );
    expect(said.status, `${said.stdout}${said.stderr}`).toBe(0);
  }

  /** With several files, podman-compose 1.0.3 prints the secrets in every command. */
  async function restartWithoutProjectName({ address }: Host): Promise<void> {
    const places = {
      server: { ssh: `root@${address}` },
      app: { compose: SHOP.folder, files: ['compose.yaml', 'compose.blackstart.yaml'], engine, on: 'server' },
      db: { container: 'db', on: 'app' },
    };
    const steps = [
      { id: 'stop', kind: 'stop', on: 'app', what: 'proxy', timeout: '30s' },
      {
        id: 'ask',
        kind: 'run',
        on: 'db',
        run: ['psql', '-U', 'shop', '-Atc', 'SELECT user'],
        verify: [{ stdout: { equals: 'shop' } }],
      },
      { id: 'start', kind: 'start', on: 'app', what: 'proxy', timeout: '30s' },
    ].map((step) => ({ ...step, budget: '1m' }));
    const runbooks = { 'shop-restart': runbookText('shop-restart', steps) };
    const plain = writeSystem(join(cli.folder, 'plain'), { places }, runbooks);
    const said = await cli.run(
      'recover',
      'shop-restart',
      '--runbooks',
      plain,
      '--incident-start',
      'now',
      ...ANYWAY,
      '--operator',
      'Kim',
      '--answers',
      cli.write('none.yaml', '{}\n'),
    );
    expect(said.status, `${said.stdout}${said.stderr}`).toBe(0);
  }

  beforeAll(async () => {
    lab = await startHostLab();
    env = { PATH: process.env['PATH'] ?? '', ...lab.env, KEY: SAMPLE_KEY, PASSWORD: "it's a secret" };
    cli = commandFolder(env);
    old = await lab.startHost({ engine });
    shop = await installShop(lab, old);
    if (engine === 'docker') await pinProxy(lab, old);
    // Production archives WAL, and binds its proxy to its own address.
    const archiving = `    command: [postgres, -c, archive_mode=on, -c, 'archive_command=cp %p /wal/%f']`;
    await old.write('/tmp/db.yaml', `${archiving}\n`);
    await old.run(`cd ${SHOP.folder}; install -d -m 777 ${ARCHIVE}
      sed -i "s/'443:443'/'${old.address}:443:443'/; /image: postgres/r /tmp/db.yaml" compose.yaml
      sed -i '/- db-data:/a\\      - ${ARCHIVE}:/wal' compose.yaml
      sed -i '/- uploads:/a\\      - ${ANONYMOUS}' compose.yaml
      ${composeCommand(old)} down; ${composeCommand(old)} up --detach`);
    await vi.waitFor(() => shop.logInAndOpenAttachment(old.address), { timeout: 60_000, interval: 1000 });
    await old.run(`${inService(old, 'shop', 'web').replace(' exec ', ' exec --user=0 ')} touch ${ANONYMOUS}/used`);
    await shop.backUp(join(cli.folder, 'nas'));
    await cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASSWORD');
    const places = { server: { ssh: `root@${old.address}` } };
    mkdirSync(books());
    saveSnapshotRecipient(cli.data, SAMPLE_RECIPIENT);
    const folder = openFolder();
    const source = openSource(folder, { settings, definition: { places }, baseDir: books() });
    await takeSnapshot(folder, { system: 'shop', source, by: 'Kim', signal: AbortSignal.timeout(200_000) });
    await folder.close();
    const store = new SnapshotStore(cli.data);
    const snapshot = store.latest('shop') ?? expect.fail('no snapshot');
    store.recordAccepted('shop', snapshot.id);
    const works = { http: `https://${SHOP.hostName}/`, contains: SHOP.order, within: '30s' };
    writeFiles('shop', old, { works });
  }, FIRST_START_MS);

  afterAll(async () => {
    await lab.close();
    cli.remove();
  });

  it.runIf(engine === 'docker')('lists all problems of an unsuitable host, and changes nothing', async () => {
    const unfit = await lab.startHost({ engine, diskMb: 100 });
    await unfit.startDaemon('squatter', '/usr/sbin/sshd -D -p 443 -o PidFile=none');
    const store = new SnapshotStore(cli.data);
    const snapshot = store.latest('shop') ?? expect.fail('no snapshot');
    const web = snapshot.workloads.find(({ name }) => name === 'web')?.image?.id ?? '';
    const layer = store.images.layerPaths(snapshot, web).at(-1) ?? '';
    renameSync(layer, `${layer}.away`);
    const run = await carry(recover(unfit)).finally(() => renameSync(`${layer}.away`, layer));
    expect(stepOf(run, 'check-target')?.reason).toMatch(
      /3 problems found.*shop\/web:latest has a missing layer.* free, and .*\n- Port 443\/tcp is in use/su,
    );
    expect(await unfit.run(`docker images --quiet; ls /srv`)).toBe('');
    await abort(run);

    await unfit.run(': > /root/.ssh/authorized_keys');
    const folder = openFolder();
    const { findings } = await checkRebuildTarget(folder, 'shop-rebuild', { server_login: `root@${unfit.address}` });
    await folder.close();
    expect(findings.filter(({ outcome }) => outcome !== 'pass')).toMatchObject([
      { about: 'key', outcome: 'warn' },
      { about: 'login', outcome: 'fail' },
    ]);
    await unfit.destroy();
  });

  it.runIf(engine === 'docker')('checks again if the address is changed to a host that holds the system', async () => {
    const empty = await lab.startHost({ engine });
    const { id } = await carry(recover(empty));
    const folder = openFolder();
    const live = await folder.runs.resume(id, { operator: 'Kim', pace: 'auto' });
    const change = { name: 'server_login', value: `root@${old.address}`, reason: 'A test', step: null, repeat: [] };
    for (const command of [
      { do: 'change', ...change },
      { do: 'secret', step: 'check-target', value: SAMPLE_KEY },
      { do: 'confirm', step: 'fence' },
      { do: 'retry', step: 'check-old-site', reason: 'A test' },
    ] satisfies RunCommand[]) {
      await folder.runs.executeCommand(id, command);
      await live.whenIdle();
    }
    const run = folder.runs.view(id);
    await folder.close();
    expect(['overwrite', 'install'].map((step) => stepOf(run, step)?.state)).toEqual(['waiting', 'pending']);
    expect(run.steps.find((step) => step.id === 'overwrite')?.asks).toMatchObject({
      confirm: expect.stringContaining('The target is the current production server of shop.'),
    });
    await abort(run);
    await empty.destroy();
  });

  it('waits for the old site to stop, resumes after lost connections and a kill, and serves the data', async () => {
    const fresh = await lab.startHost({ engine });
    await fresh.run('chown 7:7 /srv; chmod 751 /srv');
    const refused = await carry(recover(fresh));
    expect(stepOf(refused, 'check-target')?.state, JSON.stringify(refused.steps[0])).toBe('succeeded');
    expect(stepOf(refused, 'check-old-site')?.reason).toContain(`still answers at ${old.address} on port 443`);
    await old.destroy();
    const mails = lab.mail.messages.length;

    const load = 'load*';
    const up = "*' up '*web*";
    await cutConnectionOnce(fresh, engine, engine === 'docker' ? [load, up] : [load]);
    if (engine === 'podman') await cutConnectionOnce(fresh, 'podman-compose', [up]);
    await cutConnectionOnce(fresh, 'tar', ["*'-f - -C /'"]);

    const retry = { failures: { 'check-old-site': [{ do: 'retry', reason: 'It is off now', by: 'Kim' }] } };
    const argv = [...withAnswers(['resume', refused.id], retry), '--json-lines', '--data-dir', cli.data];
    const child = spawn(BLACKSTART, argv, { env, detached: true, stdio: ['ignore', 'pipe', 'inherit'] });
    let events = '';
    child.stdout.on('data', (chunk: Buffer) => {
      events += chunk.toString();
      if (/"step\.row-intent".*"row":"Load the dump/u.test(events) && child.pid !== undefined && !child.killed) {
        process.kill(-child.pid, 'SIGKILL');
        child.kill('SIGKILL');
      }
    });
    expect((await once(child, 'exit'))[1], events.slice(-3000)).toBe('SIGKILL');

    const run = await carry(['resume', refused.id]);
    expect(run.state, JSON.stringify(run.steps.filter(({ state }) => state !== 'succeeded'))).toBe('succeeded');
    expect(stepOf(run, 'restore-db')?.attempts).toBe(2);
    expect(run.rebuild?.comparison).toMatchObject({ measured_at: null, rows: [{ result: 'not-compared' }] });
    expect(await countCuts(fresh)).toBe(3);
    expect(run.steps.some(({ id, attempts }) => id.startsWith('load-') && attempts > 1)).toBe(true);
    for (const id of ['install', 'start']) expect(stepOf(run, id)?.attempts, id).toBeGreaterThan(1);
    if (engine === 'docker') {
      const format = '{{range .IPAM.Config}}{{.Subnet}}{{end}} {{range .Containers}}{{.Name}}{{end}}';
      expect(await fresh.run(`docker network inspect --format '${format}' edge`)).toBe(`${EDGE_SUBNET} shop-proxy-1\n`);
    }
    expect(await fresh.run(`${engine} volume ls --quiet --filter label=com.docker.compose.project`)).toContain(
      'uploads',
    );
    expect(await shop.logInAndOpenAttachment(fresh.address)).toBe(ATTACHMENT);
    expect(await fresh.run(`stat -c '%u %a' /srv ${SHOP.folder}/.env; ls ${ARCHIVE}`)).toBe('7 751\n0 600\n');
    const inDatabase = `${inService(fresh, 'shop', 'db')} psql -U shop -Atc`;
    expect(await fresh.run(`${inDatabase} "SELECT datname FROM pg_database WHERE datname ~ 'shop'"`)).toMatch(
      /^shop$/mu,
    );
    expect(await fresh.run(`${inDatabase} "SELECT datname FROM pg_database"`)).not.toContain('shop_');
    expect(lab.mail.messages).toHaveLength(mails);
    if (engine === 'podman') await restartWithoutProjectName(fresh);
    for (const secret of [SHOP.databasePassword, SHOP.appKey]) expect(filesWith(cli.data, secret)).toEqual([]);

    const { dns, paused = [] } = run.rebuild?.handover ?? {};
    expect(dns).toEqual([{ name: SHOP.hostName, type: 'A', old: old.address, new: fresh.address }]);
    expect(paused.map(({ name }) => name)).toEqual(['worker', 'WAL archiving of db']);
    expect((await cli.run('normal')).stdout).toContain('○ Verify the first new backup');
    expect(readFileSync(join(books(), 'system.yaml'), 'utf8')).toContain(`ssh: root@${fresh.address}`);
    const inWeb = inService(fresh, 'shop', 'web');
    expect(await fresh.run(`${inWeb} cat ${ANONYMOUS}/invoice.txt`)).toBe(ATTACHMENT);
    await fresh.run(`${inWeb} rm ${ANONYMOUS}/invoice.txt`);
    await restoreInPlace(fresh);
    expect(await fresh.run(`${inWeb} cat ${ANONYMOUS}/invoice.txt`)).toBe(ATTACHMENT);
    expect(await fresh.run(`${engine} ps --all`)).not.toContain('worker');

    if (engine === 'docker') {
      await fresh.run(`cd ${SHOP.folder}; docker compose up --detach --wait db`);
      expect(await fresh.run(`${inDatabase} 'SHOW archive_mode'`)).toBe('off\n');
      const definition = { places: { server: { ssh: `root@${fresh.address}` } } };
      const source = openSource(sourceFolder(env), { settings, definition, baseDir: books() });
      const { deployment, values } = await source.read(AbortSignal.timeout(200_000));
      expect(deployment).toMatchObject({ database_servers: [{ is_archiving: true }], gaps: [] });
      expect(values.workloads['db']?.command).not.toContain('archive_mode=off');
      await fresh.run(paused[1]?.release ?? 'false');
      await expect.poll(() => fresh.run(`${inDatabase} 'SHOW archive_mode'`)).toBe('on\n');
    }
    expect(await cli.run('normal', 'release', 'shop/worker', '--yes')).toMatchObject({ status: 0 });
    await vi.waitUntil(() => lab.mail.messages.length > mails, 20_000);

    const again = await carry(recover(fresh));
    expect(stepOf(again, 'overwrite')?.state).toBe('waiting');
  });
});
