/**
 * Records a release's systems with their snapshots, baselines, health checks and read-only access, a kit with backups, a
 * recovery plan, an audit pack and an interrupted rebuild. Run it like `record-release.ts`. It needs test hosts, Docker
 * and PostgreSQL.
 */
import { hash } from 'node:crypto';
import { cpSync, globSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseDocument } from 'yaml';
import { z } from 'zod';
import { startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { startCluster } from '../support/hosts/kubernetes/cluster.ts';
import { tarOf, tarOfVolume } from '../support/hosts/projects/project.ts';
import { condaProgram } from '../support/hosts/roots.ts';
import { runProgram, type Streams, SYSTEM_PATH } from '../support/hosts/shell.ts';
import { KUBERNETES_PROGRAMS } from '../support/kubernetes-programs.ts';
import { typedPage } from '../support/paper-sheets.ts';
import { packHome } from './archives.ts';
import { IN_KIOSK, installKiosk, KIOSK_HOST } from './production-cluster.ts';
import {
  allowOnlyReadOnlyKeys,
  deployBoard,
  installJob,
  installLedger,
  installPantry,
  NOTICE,
  routeRecordedAddresses,
  startRecordedHost,
} from './production-hosts.ts';
import { readShown } from './shipped.ts';
import { readLatestBaseline, readSnapshotContents } from './snapshot-contents.ts';
import {
  HostAccess,
  inSystems,
  JOBS,
  type RecordedSystems,
  SYSTEM_VIEWS,
  SYSTEMS,
  SYSTEMS_HOME,
  systemsLaptop,
} from './systems-home.ts';

const BY = ['--by', 'Kim Lee'];
const NO_TLS = ['--not-needed', 'tls=TLS ends at the load balancer'];
const CONFIRMATIONS = 'confirmations: { review: {}, fence: {}, cutover: {} }\n';
const OVERRIDE =
  'failures: { check-old-site: [{ do: override, reason: It is cut off from its users, by: Kim Lee }] }\n';
const SHELF_TOKEN = 'made-up-token-of-the-shelf';
/** Passes only if its stored file and its stored variable are intact. */
const SHELF_SCRIPT = `#!/bin/sh -e
grep -q '${NOTICE}' notice.txt
echo 'ok 1 - The file has arrived'
test "$(printf %s "$SHELF_TOKEN" | sha256sum)" = '${hash('sha256', SHELF_TOKEN)}  -'
echo 'ok 2 - The token has arrived'
`;
const ClusterAccess = z.object({ manifest: z.string(), create_kubeconfig: z.string(), identity: z.string() });
const Findings = z.object({ findings: z.array(z.object({ id: z.string(), text: z.string() })) });

const kept = process.argv[2] ?? '';
const lab = await startHostLab();
const PATH = [dirname(await condaProgram('docker-compose')), KUBERNETES_PROGRAMS, SYSTEM_PATH].join(':');
const { call, good } = systemsLaptop({ ...lab.env, PATH, SHELF_TOKEN });
const read = (name: string): string => readFileSync(inSystems(name), 'utf8');

function put(name: string, text: string): void {
  mkdirSync(dirname(inSystems(name)), { recursive: true });
  writeFileSync(inSystems(name), text);
}

function toBackup(system: string, name: string, extension: string): Streams {
  const time = new Date().toISOString().replace(/:|\.\d+/gu, '');
  mkdirSync(inSystems('nas', system), { recursive: true });
  return { outputFile: inSystems('nas', system, `${name}-${time}.${extension}`) };
}

async function addSystem(system: string, from: string, site: string, ...options: string[]): Promise<void> {
  mkdirSync(inSystems('systems', system), { recursive: true });
  const places = ['--from', from, '--backups', `nas/${system}`, '--into', `systems/${system}`];
  const checks = ['--health-check', site, '--expect', NOTICE, '--not-needed', 'master-key=It encrypts nothing'];
  await good('system', 'add', system, ...places, ...checks, ...options, '--no-rehearse', '--yes', '--sign', ...BY);
}

async function recordAccess(system: string, ...options: string[]): Promise<unknown> {
  const printed = await good('system', 'access', system, ...options, '--json');
  put(`access/${system}.json`, printed);
  return JSON.parse(printed);
}

async function useIdentity(system: string, identity: string): Promise<void> {
  const path = `systems/${system}/${system}.system.yaml`;
  const file = parseDocument(read(path));
  file.setIn(['snapshot', 'identity'], identity);
  put(path, file.toString({ lineWidth: 0, flowCollectionPadding: false }));
  for (const runbook of globSync(inSystems('systems', system, '*.runbook.md')))
    await good('runbook', 'add', runbook, '--sign', ...BY);
}

async function useReadOnlyKeys(host: Host, ...systems: string[]): Promise<void> {
  const keys: HostAccess[] = [];
  for (const system of systems) {
    const access = HostAccess.parse(await recordAccess(system));
    await useIdentity(system, access.identity);
    keys.push(access);
  }
  await allowOnlyReadOnlyKeys(host, keys);
}

async function addJobs(host: Host): Promise<void> {
  await installJob(host, 1);
  mkdirSync(inSystems('systems', JOBS));
  await good('system', 'add', JOBS, '--from', host.url, '--into', `systems/${JOBS}`, '--yes', '--sign', ...BY);
}

/** Nobody accepts the second snapshot, so a rebuild asks for a review. */
async function addBoard(): Promise<void> {
  const host = await startRecordedHost(lab, 'board', { engine: 'docker' });
  const backUp = () => host.run(tarOfVolume(host, 'board_notices'), toBackup('board', 'notices', 'tar.gz'));
  await deployBoard(host, 1);
  await backUp();
  await addSystem('board', host.url, 'http://board.example.com:8080/', '--paused', 'worker', ...NO_TLS);
  await addJobs(host);
  await useReadOnlyKeys(host, 'board', JOBS);
  await good('system', 'refresh', JOBS, ...BY);
  await deployBoard(host, 2);
  await good('system', 'refresh', 'board', '--skip-checks', ...BY);
  await backUp();
  await good('system', 'refresh', 'board', ...BY);
  await good('ready', 'board-rebuild');
  await good('rehearse', 'board', ...BY);
  await host.destroy();
}

async function addLedger(): Promise<void> {
  const host = await startRecordedHost(lab, 'ledger', { systemd: true });
  await installLedger(host, 1);
  await host.run('runuser -u postgres -- pg_dump -Fc ledger', toBackup('ledger', 'database', 'dump'));
  await host.run(tarOf('/var/lib/ledger'), toBackup('ledger', 'files', 'tar.gz'));
  await addSystem('ledger', host.url, 'http://ledger.example.com:8080/', ...NO_TLS);
  const query = ['--check-name', 'Meals exist', '--check-query', 'SELECT count(*) FROM meals'];
  await good('system', 'set', 'ledger', ...query, ...BY);
  await useReadOnlyKeys(host, 'ledger');
  await good('system', 'refresh', 'ledger', ...BY);
  await host.destroy();
}

async function addClientChecks({ address }: Host): Promise<void> {
  put('smoke-test.sh', SHELF_SCRIPT);
  put('notice.txt', `${NOTICE}\n`);
  const script = ['--check-script', 'smoke-test.sh', '--script-file', 'notice.txt', '--script-env', 'SHELF_TOKEN'];
  await good('system', 'set', 'pantry', ...script, '--safe', ...BY);
  await good('system', 'set', 'pantry', '--check-page', `http://${address}:8080/`, '--expect', NOTICE, ...BY);
  for (const name of ['smoke-test.sh', 'notice.txt']) rmSync(inSystems(name));
}

/** The second backup lacks an old file, and the operator accepts that finding. */
async function addPantry(): Promise<void> {
  const host = await startRecordedHost(lab, 'pantry', { systemd: 'bare' });
  await installPantry(host, 1);
  await host.run('echo Flour >/srv/pantry/draft.txt; touch --date="3 days ago" /srv/pantry/draft.txt');
  await host.run('tar -C / -cz srv/pantry', toBackup('pantry', 'files', 'tar.gz'));
  const options = ['--project', 'pantry', '--backup-for', '/srv/pantry=nas/pantry', ...NO_TLS];
  await addSystem('pantry', host.url, 'http://pantry.example.com:8080/', ...options);
  await addClientChecks(host);
  await useReadOnlyKeys(host, 'pantry');
  await host.run('tar -C / -cz --exclude=draft.txt srv/pantry', toBackup('pantry', 'files', 'tar.gz'));
  await call('system', 'refresh', 'pantry', ...BY);
  await call('ready', 'pantry-rebuild');
  const { stdout } = await call('status', '--json');
  const draft = Findings.parse(JSON.parse(stdout)).findings.find(({ text }) => text.includes('draft.txt'));
  if (draft === undefined) throw new Error(`No finding names the missing file:\n${stdout}`);
  await good('system', 'accept', 'pantry', draft.id, '--reason', 'Only a draft', ...BY);
  await host.destroy();
}

async function addKiosk(): Promise<void> {
  const cluster = await startCluster(lab, { context: 'prod', ingressClass: 'public' });
  await installKiosk(lab, cluster);
  const archive = join(lab.folder, 'menus.tar.gz');
  await cluster.kubectl([...IN_KIOSK, 'tar', '-C', '/menus', '-cz', '.'], { outputFile: archive });
  // The passphrase gives the kit a secret to carry.
  const passphrase = inSystems('backup-passphrase');
  writeFileSync(passphrase, 'made-up passphrase of the menus', { mode: 0o600 });
  const encrypt = ['openssl', 'enc', '-aes-256-cbc', '-pbkdf2', '-pass', `file:${passphrase}`, '-in', archive];
  await runProgram(encrypt, toBackup('kiosk', 'menus', 'tar.gz.enc'));
  const options = ['--backup-for', 'menus=nas/kiosk', '--passphrase-file', passphrase, '--depends-on', 'ledger'];
  await addSystem('kiosk', 'kubernetes://prod/kiosk', `https://${KIOSK_HOST}/`, ...options);
  const role = ClusterAccess.parse(await recordAccess('kiosk', '--exec'));
  await cluster.kubectl(['apply', '--filename=-'], { input: role.manifest });
  await runProgram(['env', '-i', `HOME=${lab.env.HOME}`, `PATH=${PATH}`, 'sh', '-c', role.create_kubeconfig]);
  await useIdentity('kiosk', role.identity);
  await good('system', 'refresh', 'kiosk', ...BY);
  await cluster.host.destroy();
}

async function printSnapshotKey(): Promise<void> {
  const split = ['--people', 'Nina,Tomas,Aylin', '--threshold', '2', '--folder', 'sheets'];
  await good('keys', 'create', '--snapshot-key', ...split, ...BY);
  const typed = [1, 2, 3].map((x) => {
    put(`sheets/typed-${x}.txt`, typedPage(x, read(`sheets/sheet-${x}.html`)));
    return `sheets/typed-${x}.txt`;
  });
  await good('keys', 'read-back', '--key', 'snapshots', '--sheets', ...typed, ...BY);
  await good(
    'keys',
    'combine',
    '--scheme',
    'ssss',
    '--shares',
    ...typed.slice(1),
    '--output',
    'key.txt',
    '--i-understand',
  );
}

async function exportDocuments(): Promise<void> {
  // The kit would include the stock programs on the PATH, which take more than 100 MB.
  const withoutPrograms = systemsLaptop({ ...lab.env, PATH: '/nonexistent' });
  const contents = ['--no-program', '--with-backups'];
  await withoutPrograms.good('kit', 'pack', 'kit', ...contents, '--kept-at', 'The safe in the canteen', ...BY);
  await good('plan', '-o', 'plan.html', '--organisation', 'Example Canteen');
  await good('report', 'pack', '-o', 'audit.zip');
}

/** Leaves `data-interrupted`, a copy of the data folder in which a rebuild waits for the fence to be confirmed. */
async function interruptRebuild(): Promise<void> {
  const spare = await startRecordedHost(lab, 'spare', { engine: 'docker' });
  put('answers/reviewed.yaml', 'confirmations: { review: {} }\n');
  cpSync(inSystems('data'), inSystems('data-before'), { recursive: true, preserveTimestamps: true });
  const start = ['--incident-start', 'now', '--operator', 'kim-lee', '--answers', 'answers/reviewed.yaml'];
  const { status, stdout, stderr } = await call('recover', 'board', '--to', spare.url, ...start);
  if (status !== 5) throw new Error(`The rebuild ended with ${status}:\n${stdout}${stderr}`);
  renameSync(inSystems('data'), inSystems('data-interrupted'));
  renameSync(inSystems('data-before'), inSystems('data'));
}

async function describeHome(): Promise<z.infer<typeof RecordedSystems>> {
  const recorded: z.infer<typeof RecordedSystems> = {
    at: new Date().toISOString(),
    views: {},
    runbooks: [],
    snapshots: {},
    baselines: {},
  };
  for (const [name, argv] of Object.entries(SYSTEM_VIEWS)) {
    const { status, stdout } = await call(...argv, '--json');
    recorded.views[name] = { status, said: JSON.parse(stdout) };
  }
  for (const system of SYSTEMS) {
    for (const kind of system === JOBS ? ['rebuild'] : ['rebuild', 'restore'])
      recorded.runbooks.push(readShown(await good('runbook', 'show', `${system}-${kind}`, '--json')));
    recorded.snapshots[system] = await readSnapshotContents(inSystems('data'), system, read('key.txt'));
    const baseline = readLatestBaseline(inSystems('data'), system);
    if (baseline !== null) recorded.baselines[system] = baseline;
  }
  return recorded;
}

try {
  rmSync(SYSTEMS_HOME, { recursive: true, force: true });
  put('answers/confirmed.yaml', CONFIRMATIONS);
  put('answers/overridden.yaml', CONFIRMATIONS + OVERRIDE);
  await routeRecordedAddresses(lab);
  await good('people', 'enroll', 'Kim Lee', '--role', 'operator', '--passphrase-env', 'KIM');
  await good('examples', 'hide');
  await addPantry();
  await addBoard();
  await addLedger();
  await addKiosk();
  await printSnapshotKey();
  await exportDocuments();
  await interruptRebuild();
  mkdirSync(kept, { recursive: true });
  writeFileSync(join(kept, 'systems.json'), `${JSON.stringify(await describeHome())}\n`);
  packHome(SYSTEMS_HOME, join(kept, 'systems'));
  rmSync(SYSTEMS_HOME, { recursive: true });
} finally {
  await lab.close();
}
