/**
 * Runs Ampora's total-loss runbook live on the lab cluster, because a rehearsal deploys nothing. The kit is missing the
 * latest WAL. The run has its own primary and archive, because a new timeline in the lab's shared archive would affect
 * other restores.
 */
import { appendFileSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { filesWith } from '../../support/secret-traces.ts';
import { writeAnswers, type Answers } from '../answers.ts';
import { kubectl } from '../kubernetes/cluster.ts';
import { giveToLab } from '../lab-account.ts';
import { ensurePackages } from '../packages.ts';
import { serverIn, stopServer, type PostgresServer } from '../postgres-server.ts';
import { LAB_PATH } from '../place.ts';
import type { Rehearsal, RehearsalPlace } from '../rehearsal.ts';
import { makeBucket, removeBucket, S3_ENDPOINT, S3_REGION, writeCredentials } from '../s3/client.ts';
import { clearCluster, NAMESPACE, OVERLAY, prepareCluster, writeOverlay } from './ampora-cluster.ts';
import { REHEARSAL_PORT, removeNewestWal, startAmporaLab, TENANTS, type AmporaLab } from './ampora-lab.ts';

type Scope = 'total' | 'drill';
const BUCKET = 'ampora-off-site';
const STORE = `s3://${BUCKET}/ampora`;
const PROGRAMS = ['awk', 'bash', 'curl', 'kubectl', 'openssl', 'pg_ctl', 'pg_isready', 'pgbackrest', 'psql', 'test'];

export function liveAmpora(scope: Scope): Rehearsal {
  let lab: AmporaLab | undefined;
  return {
    runbook: 'ampora-total-loss',
    variant: scope === 'total' ? 'live with ACME' : 'live in a sandbox',
    isLive: true,
    units: ['kubelet', 's3'],
    programs: Object.fromEntries(PROGRAMS.map((name) => [name, 'real'])),
    people: [
      { name: 'Operator of the lab', roles: ['operator', 'dba', 'incident-lead'], credentialEnv: 'LAB_OPERATOR' },
      { name: 'Helena Brandt', roles: ['vp-engineering'], credentialEnv: 'LAB_APPROVER' },
    ],
    async prepare(place) {
      ensurePackages(['awscli', 'curl']);
      await clearCluster(place);
      lab = await startAmporaLab();
      const tools = await uploadRepository(place, lab);
      const { data } = restoredServer(lab);
      return {
        outageAt: lab.outageAt,
        params: {
          ...makeStaleKit(lab),
          object_store: STORE,
          overlay: OVERLAY,
          pg_data: data,
          pg_host: '127.0.0.1',
          pg_listen: '127.0.0.1',
          pg_port: String(REHEARSAL_PORT),
          archiving: scope === 'total' ? 'preserve' : 'off',
          archive_config: join(lab.folder, 'archive.conf'),
        },
        answers: writeAnswers(place, answersOf(scope)),
        env: { PATH: `${tools}:${LAB_PATH}`, KUBECONFIG: prepareCluster(place, data, lab.healthUrl) },
        options: ['--acknowledge-unsigned', 'This is the lab.', '--proceed-not-ready', 'This is the lab.'],
      };
    },
    async check(place) {
      if (lab === undefined) throw new Error('the lab was not prepared');
      return findFaults(place, lab, scope);
    },
    async finish(place) {
      if (lab !== undefined) stopServer(restoredServer(lab));
      await lab?.remove();
      await clearCluster(place);
      await removeBucket(BUCKET);
    },
  };
}

/** Reuses the lost primary's socket folder, because the archive settings refer to it. */
function restoredServer({ folder }: AmporaLab): PostgresServer {
  return { ...serverIn(folder, 'primary', REHEARSAL_PORT), data: join(folder, 'restored') };
}

/**
 * @returns a folder with an `aws` wrapper for the lab's store, because Debian's version cannot read the endpoint from a
 * file or variable
 */
async function uploadRepository(place: RehearsalPlace, lab: AmporaLab): Promise<string> {
  const tools = join(place.folder, 'bin');
  mkdirSync(tools);
  writeCredentials(join(tools, 'credentials'));
  const script = `#!/bin/sh
export AWS_EC2_METADATA_DISABLED=true AWS_SHARED_CREDENTIALS_FILE=${tools}/credentials
exec /usr/bin/aws --endpoint-url=${S3_ENDPOINT} --region=${S3_REGION} "$@"
`;
  writeFileSync(join(tools, 'aws'), script, { mode: 0o755 });
  giveToLab(tools);
  await removeBucket(BUCKET);
  await makeBucket(BUCKET);
  const filters = ['--exclude=*/pg_data/*', '--no-follow-symlinks']; // The kit already has these 1,000 or so files.
  lab.run([join(tools, 'aws'), 's3', 'sync', '--only-show-errors', ...filters, join(lab.kit, 'repo'), STORE]);
  return tools;
}

/** Creates a kit whose server settings archive to the production repository, as the lost server's did. */
function makeStaleKit(lab: AmporaLab): AmporaLab['values'] {
  const { data, sockets } = restoredServer(lab);
  const config = join(lab.folder, 'archive.conf');
  writeFileSync(
    config,
    readFileSync(join(lab.kit, 'pgbackrest.conf'), 'utf8').replace(/^pg1-path=.*$/mu, `pg1-path=${data}`),
    { mode: 0o600 },
  );
  giveToLab(config);
  return lab.copyKit((kit) => {
    writeOverlay(kit);
    removeNewestWal(kit);
    const settings = [
      `unix_socket_directories = '${sockets}'`,
      'archive_mode = on',
      `archive_command = 'pgbackrest --config=${config} --stanza=ampora archive-push %p'`,
    ];
    appendFileSync(join(kit, 'postgresql', 'postgresql.conf'), `${settings.join('\n')}\n`);
    appendFileSync(join(kit, 'postgresql', 'pg_hba.conf'), 'local all postgres trust\n');
  }).values;
}

function findFaults(place: RehearsalPlace, lab: AmporaLab, scope: Scope): string[] {
  const count = (pattern: string): number => globSync(join(lab.folder, pattern)).length;
  const secretOf = (name: string): string => readFileSync(join(lab.kit, name), 'utf8').trim();
  const inPod = kubectl(place, [
    `--namespace=${NAMESPACE}`,
    'exec',
    'deploy/ampora-web',
    '--',
    'sh',
    '-c',
    'cat /tmp/tenants; printf %s "$MASTER_KEY"',
  ]);
  const added = scope === 'total' ? 1 : 0;
  const expectations = {
    'the pod has the restored tenants and the key': inPod === `${TENANTS}\n${secretOf('master.key')}`,
    'the current context was switched during the run': readFileSync(join(place.folder, 'kubeconfig'), 'utf8').includes(
      'current-context: other',
    ),
    "the kit's repository was kept as it was":
      count('kit-*/repo.before-*/archive/*/*/*/*.zst') === count('kit-*/repo/archive/*/*/*/*.zst') - 2,
    [`production's archive has ${added} new timelines`]: count('kit/repo/archive/*/*/*.history') === added,
    [`production's archive has ${added} new full backups`]: count('kit/repo/backup/ampora/*F') === 1 + added,
    'the record holds no secret': ['master.key', 'pg-password'].every(
      (name) => filesWith(place.dataDir, secretOf(name)).length === 0,
    ),
  };
  return Object.entries(expectations).flatMap(([text, isMet]) => (isMet ? [] : [`expected that ${text}`]));
}

function answersOf(scope: Scope): Answers {
  const note = 'The lab has no Ampora and changes no DNS; its pod only reads the database.';
  const noted = [
    'build-cluster',
    'issue-leaf',
    'point-dns',
    'log-in',
    'dashboard',
    'agent-reconnects',
    'small-rollout',
  ];
  return {
    decisions: {
      'say-what-is-lost': scope,
      'choose-place': 'kubernetes',
      'choose-restore': 'pgbackrest',
      'choose-key-source': 'kit',
      'choose-tls': scope === 'total' ? 'acme' : 'corporate',
    },
    confirmations: Object.fromEntries(noted.map((id) => [id, { note }])),
  };
}
