/**
 * Runs Kravn's restore live on the lab cluster, because a rehearsal without a sandbox skips every step that changes a
 * cluster.
 */
import { execFileSync } from 'node:child_process';
import { chmodSync, copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ticked, typed, writeAnswers, type Answers } from '../answers.ts';
import { labEnv } from '../daemon.ts';
import { applyObjects, deleteNamespace, kubeconfigOf, kubectl } from '../kubernetes/cluster.ts';
import { BUSYBOX } from '../kubernetes/images.ts';
import { application, namespaceOf } from '../kubernetes/pods.ts';
import { giveToLab } from '../lab-account.ts';
import type { Rehearsal, RehearsalPlace } from '../rehearsal.ts';
import { mariadb } from '../units/mariadb.ts';
import { VERSION } from './kravn-kit.ts';
import { nameImage } from './name-image.ts';
import { DATABASE, KRAVN_PORT, kravnRehearsal, serveKravn } from './rehearse-kravn.ts';

const NAMESPACE = 'kravn';
/** The chart appends its own name to the release name. */
const RELEASE = 'gateway';
const NAME = 'gateway-kravn';
const VOLUME = `${NAME}-data`;
const OLD_FILES = ['kravn.sqlite', 'kravn.sqlite-wal'];
const OLD_KEY = Buffer.from('the key of today, rotated after the backup').toString('base64');
const OLD_URL = Buffer.from('the address of the old database').toString('base64');
const OWNER = { name: 'Ingrid Solberg', roles: ['service-owner'], credentialEnv: 'LAB_OWNER' };
const LIVE = ['--acknowledge-unsigned', 'This is the lab.', '--proceed-not-ready', 'This is the lab.'];

/**
 * With MySQL, the namespace does not exist yet. With SQLite, the cluster still has the old database and a newer key.
 */
export function liveKravn(engine: 'mysql' | 'sqlite'): Rehearsal {
  const base = kravnRehearsal(engine);
  return {
    runbook: base.runbook,
    variant: engine === 'mysql' ? 'MariaDB, live in a new cluster' : 'SQLite, live over old data',
    isLive: true,
    units: [...base.units, 'kubelet'],
    programs: { ...base.programs, kubectl: 'real', echo: 'real' },
    people: [{ name: 'Operator of the lab', roles: ['operator', 'dba'], credentialEnv: 'LAB_OPERATOR' }, OWNER],
    async prepare(place) {
      clearCluster(place);
      const prepared = await base.prepare(place);
      const kubeconfig = join(place.folder, 'kubeconfig');
      copyFileSync(kubeconfigOf(place, 'admin'), kubeconfig);
      giveToLab(kubeconfig);
      if (engine === 'sqlite') leaveOldData(place);
      serveKravn(place, engine, join(volumeOf(place), 'kravn.sqlite'));
      return {
        ...prepared,
        params: {
          ...prepared.params,
          database: DATABASE,
          ...(engine === 'sqlite' ? { release: RELEASE, sqlite_copy: leaveEarlierCopy(place) } : {}),
          helper_image: nameImage(place, BUSYBOX, 'drill.local/kravn', VERSION),
        },
        answers: writeAnswers(place, answersOf(engine, join(place.folder, 'kit', 'logged-in.png'))),
        env: { KUBECONFIG: kubeconfig },
        options: LIVE,
      };
    },
    beforeApproval(place) {
      const keys = kubectl(place, [
        '--namespace',
        NAMESPACE,
        'get',
        'secrets',
        '--output=jsonpath={.items[*].data.KRAVN_SECRET}',
      ]);
      if (keys !== (engine === 'sqlite' ? OLD_KEY : '')) throw new Error('the key changed before the approval');
      switchContext(place);
    },
    async check(place, run) {
      // A live run has no teardown. Omitting IF EXISTS also checks that the restored database still exists.
      if (engine === 'mysql') mariadb(place, `DROP DATABASE ${DATABASE}`);
      return [
        ...((await base.check?.(place, run)) ?? []),
        ...wrongKey(place),
        ...(engine === 'sqlite' ? lostData(place) : []),
      ];
    },
    async finish(place) {
      await base.finish?.(place);
      clearCluster(place);
    },
  };
}

const volumeOf = (place: RehearsalPlace): string => join(place.folder, 'volume');

/** Points the current context at the lab's HTTP endpoint, so any command that relies on the current context fails. */
function switchContext(place: RehearsalPlace): void {
  const config = ['config', `--kubeconfig=${join(place.folder, 'kubeconfig')}`];
  for (const words of [
    ['set-cluster', 'other', `--server=http://127.0.0.1:${KRAVN_PORT}`],
    ['set-context', 'other', '--cluster=other'],
    ['use-context', 'other'],
  ])
    execFileSync('kubectl', [...config, ...words], { env: labEnv() });
}

function clearCluster(place: RehearsalPlace): void {
  deleteNamespace(place, NAMESPACE);
  kubectl(place, ['delete', 'persistentvolume', VOLUME, '--ignore-not-found']);
}

/** Returns the path of a copy that an earlier attempt left on the laptop. */
function leaveEarlierCopy(place: RehearsalPlace): string {
  const path = join(place.folder, 'copy.sqlite');
  writeFileSync(path, 'earlier attempt');
  giveToLab(path);
  return path;
}

function leaveOldData(place: RehearsalPlace): void {
  const path = volumeOf(place);
  mkdirSync(path);
  for (const name of OLD_FILES) writeFileSync(join(path, name), `old ${name}`);
  // The kubelet does not change the ownership of a host folder to the pod's user.
  for (const name of ['.', ...OLD_FILES]) chmodSync(join(path, name), 0o777);
  const claim = { namespace: NAMESPACE, name: VOLUME };
  const access = { accessModes: ['ReadWriteOnce'], storageClassName: '' };
  const size = { storage: '1Gi' };
  applyObjects(place, [
    namespaceOf(NAMESPACE),
    // Kravn's chart gives the shared store and its jobs the same labels as Kravn's own pods. They keep running when
    // Kravn stops.
    application({
      namespace: NAMESPACE,
      name: 'kravn-dragonfly',
      labels: {
        'app.kubernetes.io/name': 'kravn',
        'app.kubernetes.io/instance': RELEASE,
        'app.kubernetes.io/component': 'dragonfly',
      },
    }),
    {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { namespace: NAMESPACE, name: `${NAME}-database` },
      data: { DATABASE_URL: OLD_URL },
    },
    {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { namespace: NAMESPACE, name: `${NAME}-secret` },
      data: { KRAVN_SECRET: OLD_KEY },
    },
    {
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: VOLUME },
      spec: { ...access, capacity: size, claimRef: claim, hostPath: { path } },
    },
    {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: claim,
      spec: { ...access, volumeName: VOLUME, resources: { requests: size } },
    },
  ]);
}

function lostData(place: RehearsalPlace): string[] {
  const contents = readdirSync(volumeOf(place)).map((name) => readFileSync(join(volumeOf(place), name), 'utf8'));
  const isKept = (name: string): boolean => contents.includes(`old ${name}`);
  const keys = kubectl(place, ['--namespace', NAMESPACE, 'get', 'secrets', '--output=jsonpath={.items[*].data.kept}']);
  return [
    ...OLD_FILES.filter((name) => !isKept(name)),
    ...(Buffer.from(keys, 'base64').includes(OLD_KEY) ? [] : ['KRAVN_SECRET']),
    ...(Buffer.from(keys, 'base64').includes(OLD_URL) ? [] : ['DATABASE_URL']),
  ].map((name) => `no copy of the old ${name} was kept`);
}

function wrongKey(place: RehearsalPlace): string[] {
  const pod = kubectl(place, [
    '--namespace',
    NAMESPACE,
    'get',
    'pods',
    '--selector=app.kubernetes.io/name=kravn,!app.kubernetes.io/component',
    '--output=jsonpath={.items[0].metadata.name}',
  ]);
  const inPod = kubectl(place, ['--namespace', NAMESPACE, 'exec', pod, '--', 'sh', '-c', 'echo "$KRAVN_SECRET"']);
  return inPod === readFileSync(join(place.folder, 'kit', 'kravn-secret'), 'utf8')
    ? []
    : ["the pods do not have the backup's key"];
}

function answersOf(engine: string, photo: string): Answers {
  const note = 'The lab has no Kravn; its pods only hold the settings.';
  const noted = ['tell-begin', 'credential-connects', 'own-audit-check', 'tell-restored', 'back-up-now'];
  return {
    decisions: { 'choose-engine': engine, 'choose-source': 'dump', 'choose-key': 'secret' },
    confirmations: {
      ...Object.fromEntries(noted.map((id) => [id, { note }])),
      'stop-writers': { note, checklist: ticked(2) },
      'log-in': { note, evidence: [photo], checklist: ticked(3) },
    },
    point_of_no_return: typed('write-database-url'),
  };
}
