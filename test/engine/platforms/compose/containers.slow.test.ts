// @needs hosts
/** Reads containers on a real host, runs the actions of their rebuild there, and reads them again. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { shellCommand } from '../../../../electron/contract/quoting.ts';
import { fillArgs } from '../../../../electron/engine/databases/load-commands.ts';
import { COMPOSE_PLATFORM } from '../../../../electron/engine/platforms/compose/platform.ts';
import type { ComposeSettings } from '../../../../electron/engine/platforms/compose/read/assemble.ts';
import { discover } from '../../../../electron/engine/platforms/discover.ts';
import { selectCandidate } from '../../../../electron/engine/platforms/select-candidate.ts';
import { switchCommand } from '../../../../electron/engine/runbooks/system-file/targets/compose.ts';
import type { Reading } from '../../../../electron/engine/snapshots/store/source.ts';
import { Host as RebuildHost } from '../../../../electron/engine/rebuild/host.ts';
import { SnapshotStore } from '../../../../electron/engine/snapshots/store/store.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../../../support/hosts/host-lab.ts';
import type { Host } from '../../../support/hosts/host.ts';
import { loadImage } from '../../../support/hosts/images.ts';
import { storeSnapshot } from '../../../support/snapshots.ts';
import { sourceFolder } from '../../../support/source-folder.ts';
import { sampleShop } from '../../rebuild/sample-shop.ts';
import { isLongRun } from '../../../support/property-seed.ts';
import { COMPOSE } from '../../../../electron/engine/platforms/compose/rebuild/rebuild-project.ts';
import { sampleRebuildContext } from '../../../support/rebuild-context.ts';

const { signal } = new AbortController();
const home = mkdtempSync(join(tmpdir(), 'containers-'));
const sample = await storeSnapshot(home, await sampleShop());
const IDLE = "stop_signal: SIGKILL, command: [sleep, '900']";
const RUN = 'docker run --detach --stop-signal SIGKILL';
let lab: HostLab;
let host: Host;

beforeAll(async () => {
  lab = await startHostLab();
  host = await lab.startHost({ engine: 'docker' });
  await loadImage(host, 'busybox');
}, FIRST_START_MS);
afterAll(async () => {
  await lab.close();
  rmSync(home, { recursive: true });
}, 120_000);

const folder = () => ({ ...sourceFolder(lab.env), dataDir: home });
const places = () => ({ server: { ssh: `root@${host.address}` } });
const requestOf = (settings: ComposeSettings) => ({ settings, definition: { places: places() }, baseDir: home });
const read = (settings: ComposeSettings) => COMPOSE_PLATFORM.openSource(folder(), requestOf(settings)).read(signal);
const textsOf = ({ files }: Reading): Record<string, string> =>
  Object.fromEntries(
    files.filter(({ kind }) => kind === 'file').map((file) => [file.path, Buffer.from(file.content).toString()]),
  );
const essenceOf = (reading: Reading) => [textsOf(reading), reading.deployment.workloads, reading.deployment.gaps];

const wholesOf = ({ inventory }: Awaited<ReturnType<typeof discover>>) =>
  Object.fromEntries(inventory?.items.map(({ id, part_of: whole }) => [id, whole]) ?? []);

const stopByName = (name: string): string =>
  shellCommand(fillArgs(switchCommand({ compose: '/absent', find_by: 'name' }, 'stop', [name]), {}));

async function readWithKey(settings: ComposeSettings): Promise<Reading> {
  const request = { ...requestOf(settings), system: settings.compose };
  const key = await COMPOSE_PLATFORM.prepareReadOnlyAccess(folder(), request, signal);
  if (!('script' in key)) throw new Error('not an SSH key');
  await host.write(key.script_path, key.script, '755');
  await host.run('cat >>/root/.ssh/authorized_keys', { input: `\n${key.authorized_keys}\n` });
  return read({ ...settings, identity: key.identity });
}

/** Runs the steps `install` and `start`, and returns the commands that release what is paused. */
async function rebuild(settings: ComposeSettings, reading: Reading): Promise<string[]> {
  const snapshot = { ...sample, ...reading.deployment };
  const context = sampleRebuildContext({
    settings,
    system: { system: 'shop', places: places() },
    store: new SnapshotStore(home),
    snapshot: () => snapshot,
    open: async () => reading,
    host: new RebuildHost(async ({ argv, input: given }) => {
      const input = given !== undefined && 'bytes' in given ? Buffer.from(given.bytes) : '';
      const stdout = await host.run(shellCommand(argv), { input });
      return { ok: true, isStarted: true, stdout, stderr: '', error: '' };
    }),
  });
  await COMPOSE.install(context);
  await COMPOSE.start(context);
  return COMPOSE.paused(context).map(({ release }) => release);
}

describe('containers on a host', { timeout: 240_000 }, () => {
  const board = { compose: 'board', on: 'server' };
  const kiosk = { compose: 'kiosk-container', container: 'kiosk', on: 'server' };
  let ofBoard: Reading;
  let ofKiosk: Reading;

  it('reads a container from docker run, which is no rival of the only project', async () => {
    const id = (await host.run("docker image inspect --format '{{.Id}}' busybox:1")).trim();
    await host.write(
      '/srv/board/compose.yaml',
      `services:
  web: { image: '${id}', ${IDLE}, volumes: ['/etc/timezone:/zone:ro'] }
  worker: { image: 'busybox:1', ${IDLE}, profiles: [jobs] }
`,
    );
    await host.run(String.raw`echo Asia/Seoul >/etc/timezone; cd /srv/board; docker compose --profile jobs up -d
      docker tag busybox:1 localhost/blackstart:shop-${id.slice(7, 19)}
      ${RUN} --name kiosk --restart always -p 8090:80 -v menu:/menu -e 'TOKEN=a$b "c"' -e on=yes --cap-drop MKNOD \
        --label com.docker.compose.project=board --label com.docker.compose.service=web --entrypoint sleep busybox:1 900
      docker network connect --alias menu board_default kiosk`);
    const found = await discover(folder(), { host: places().server }, signal);
    expect(selectCandidate(found, [], 'other')?.settings).toEqual(board);
    expect(selectCandidate(found, [], 'kiosk')?.settings).toEqual(kiosk);
    expect(wholesOf(found)).toMatchObject({ 'container:kiosk': null, 'container:board-web-1': 'project:board' });
    ofBoard = await read(board);
    ofKiosk = await readWithKey(kiosk);
    expect([...ofBoard.deployment.gaps, ...ofKiosk.deployment.gaps]).toEqual([]);
    expect(ofKiosk.deployment.data.map((item) => item.id)).toEqual(['volume:menu']);
    expect(await host.run(`${stopByName('kiosk')}; docker ps`)).not.toContain('kiosk');
  });

  it('does not stop one that the engine would delete with its volume', async () => {
    await host.run(`${RUN} --rm --name till -v /receipts busybox:1 sleep 900`);
    expect(await host.run(`${stopByName('till')} 2>&1 || echo refused`)).toMatch(/till would delete.*refused/su);
    expect(await host.run('docker stop till')).toContain('till');
  });

  it('rebuilds it before the owner of its network, although the subnet is taken', async () => {
    const subnet = (
      await host.run("docker network inspect -f '{{(index .IPAM.Config 0).Subnet}}' board_default")
    ).trim();
    await host.run(`docker rm -f board-web-1 board-worker-1; docker network rm board_default; rm -r /srv/board /etc/timezone
      docker network create --subnet ${subnet} taken`);
    const content = Buffer.from(`trust ${subnet}`);
    const needy = {
      ...ofKiosk,
      files: ofKiosk.files.map((file) => (file.kind === 'file' ? { ...file, content } : file)),
    };
    await expect(rebuild(kiosk, needy)).rejects.toThrow(`The network board_default needs the subnet ${subnet}`);
    await rebuild(kiosk, ofKiosk);
    expect(await host.run(`docker exec kiosk sh -c 'echo "$TOKEN $on"'`)).toBe('a$b "c" yes\n');
    expect(await host.run("docker rm $(docker ps -a -f name=before --format '{{.Names}}')")).toMatch(/^kiosk-before-/u);
    expect(essenceOf(await read(kiosk))).toEqual(essenceOf(ofKiosk));
  });

  it('keeps a job paused through a plain up, and releases it with the edited image', async () => {
    const [release = 'false'] = await rebuild(board, ofBoard);
    expect(await host.run('docker exec board-web-1 cat /zone')).toBe('Asia/Seoul\n');
    const workloads = ofBoard.deployment.workloads.map((one) => ({ ...one, is_running: one.name === 'web' }));
    expect(essenceOf(await read(board))).toEqual([textsOf(ofBoard), workloads, []]);
    const upgrade = `cd /srv/board; docker tag busybox:1 busybox:2; sed -i "s/image: '[^']*'/image: busybox:2/" compose.yaml`;
    const list = "docker ps -f name=board --format '{{.Names}} {{.Image}}' | sort";
    expect(await host.run(`${upgrade}; docker compose --profile jobs up -d; ${list}`)).toBe('board-web-1 busybox:2\n');
    for (const line of [release, release]) await host.run(line);
    expect(await host.run(list)).toBe('board-web-1 busybox:2\nboard-worker-1 busybox:2\n');
    expect(await host.run('ls /srv/board')).not.toContain('override');
    const { deployment } = await read(board);
    expect(deployment).toMatchObject({ runtime: { files: ['/srv/board/compose.yaml'] }, gaps: [] });
  });

  it("reads a stack from its manager's volume, or else from its containers", async () => {
    const settings = { compose: 'stack', on: 'server' };
    const text = `services: { app: { image: 'busybox:1', ${IDLE} }, mailer: { image: 'busybox:1', ${IDLE} } }\n`;
    const managed = '/var/lib/docker/volumes/managed/_data';
    await host.write('/data/compose/3/stack.yml', text);
    await host.run(`docker compose -p stack -f /data/compose/3/stack.yml up -d
      docker create --name manager-stand-in -v managed:/data busybox:1 true; mv /data/compose /root`);
    const derived = await read(settings);
    expect(derived.deployment).toMatchObject({ runtime: { origin: 'stack' }, gaps: [{ severity: 'warn' }] });
    await host.run(`mv /root/compose ${managed}`);
    const reading = await readWithKey(settings);
    expect(essenceOf(reading)).toEqual([{ '/data/compose/3/stack.yml': text }, derived.deployment.workloads, []]);
    await host.run('docker rm -f stack-app-1 stack-mailer-1');
    const [release = 'false'] = await rebuild(settings, reading);
    expect(await host.run('docker compose -p stack -f /data/compose/3/stack.yml up -d; docker ps')).not.toContain(
      'mailer',
    );
    expect(textsOf(await read(settings))).toEqual(textsOf(reading));
    expect(await host.run(`${release}; cat /data/compose/3/stack.yml`)).toBe(text);
  });
});

it.runIf(isLongRun)(
  'lists a container from podman run whose image names a project',
  { timeout: FIRST_START_MS },
  async () => {
    const other = await lab.startHost({ engine: 'podman' });
    await loadImage(other, 'busybox');
    const create = 'podman create --label com.docker.compose.project=board';
    await other.run(`${create} --name kiosk busybox:1 true
    ${create} --label com.docker.compose.container-number=1 --name web busybox:1 true`);
    const found = await discover(folder(), { host: { ssh: `root@${other.address}` } }, signal);
    expect(wholesOf(found)).toMatchObject({ 'container:kiosk': null, 'container:web': 'project:board' });
  },
);
