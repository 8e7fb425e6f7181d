import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import type { Runbook } from '../../../../../electron/contract/runbook.ts';
import type { DatabaseServer, Deployment } from '../../../../../electron/contract/snapshot.ts';
import { actionsOf, capturesOf } from '../../../../../electron/contract/step.ts';
import { lintDraft } from '../../../../../electron/engine/runbooks/format/lint.ts';
import { ancestorsOf } from '../../../../../electron/engine/runbooks/format/rules/order-rules.ts';
import { fillTemplate } from '../../../../../electron/engine/base/shell/template.ts';
import { runbookForMode } from '../../../../../electron/engine/recovery/prepare/for-mode.ts';
import { dataItemOfTarget } from '../../../../../electron/engine/runbooks/system-file/rebuild/data-of-target.ts';
import { paramsOfAddress } from '../../../../../electron/engine/runbooks/system-file/rebuild/host-params.ts';
import { planRebuild } from '../../../../../electron/engine/features/system-plan/plan-rebuild.ts';
import { sampleKubernetesReading } from '../../../../support/kubernetes-snapshots.ts';
import { rebuildFiles } from '../../../../support/rebuild-files.ts';
import { IS_ISOLATED } from '../../../../../electron/contract/rebuild.ts';
import { parseRunbook } from '../../../../../electron/engine/runbooks/format/parse.ts';

const { deployment: inside } = await sampleKubernetesReading();
const OPERATED = 'cluster.postgresql.cnpg.io/pg';
const cluster = { kubernetes: 'prod', namespace: 'shop' };

function withServer(id: string, placement: DatabaseServer['placement'], hosts = [id]): Deployment {
  const { runtime, data, database_servers: servers, workloads } = inside;
  const operator_databases = placement === 'operator' ? [{ id, operator: 'CloudNativePG' }] : [];
  return {
    ...inside,
    runtime: runtime.kind === 'kubernetes' ? { ...runtime, operator_databases } : runtime,
    workloads: workloads.filter(({ role }) => role !== 'database'),
    database_servers: servers.map((one) => ({ ...one, id, placement, hosts })),
    data: data.flatMap((item) =>
      item.kind === 'database' ? { ...item, id: `database:${id}/shop` } : item.files_of ? [] : item,
    ),
  };
}

const VARIANTS = {
  StatefulSet: inside,
  server: withServer('db.example.com', 'outside'),
  managed: withServer('shop.abc.eu-west-1.rds.amazonaws.com', 'outside'),
  operator: withServer(OPERATED, 'operator', ['pg-r', 'pg-rw']),
};

const restoresOf = ({ data }: Deployment) =>
  data.flatMap(({ id, kind, files_of }) => (files_of === null ? { backup: kind, item: id } : []));

function parse(deployment: Deployment, verb = 'rebuild', restores = restoresOf(deployment), more = {}) {
  const fields = {
    system: 'shop',
    targets: { rto: '4h', rpo: '24h' },
    places: { cluster },
    backups: Object.fromEntries(restores.map(({ backup }) => [backup, { at: `/mnt/nas/${backup}-*` }])),
    snapshot: { kubernetes: 'shop', on: 'cluster' },
    works: { http: 'https://shop.example.com/products', contains: 'Teapot' },
    ...more,
  };
  const files = rebuildFiles(deployment, fields, restores);
  const read = (file: string): Buffer | null => (files[file] === undefined ? null : Buffer.from(files[file]));
  const name = `shop-${verb}.runbook.md`;
  return parseRunbook(read(name) ?? Buffer.alloc(0), `/shop/${name}`, read);
}

function live(...args: Parameters<typeof parse>): Runbook {
  const { runbook, findings } = parse(...args);
  return runbookForMode(runbook ?? expect.fail(JSON.stringify(findings)), 'live', []);
}

const stepOf = ({ steps }: Runbook, id: string) => steps.find((step) => step.id === id) ?? expect.fail(`no ${id}`);
const commandsOf = (runbook: Runbook, id: string): string[] =>
  actionsOf(stepOf(runbook, id).block)
    .flatMap(({ run, work }) => [...(run ? [run] : []), ...(work?.samples ?? [])])
    .map((argv) => argv.join(' '));

describe.each(Object.entries(VARIANTS))('the plan for a cluster with a database as %s', (_, deployment) => {
  it('has no lint findings', () => {
    for (const verb of ['rebuild', 'restore']) {
      const { draft, findings } = parse(deployment, verb);
      const advice = draft === null ? [] : lintDraft(draft, new Date());
      expect([...findings, ...advice].map(({ rule, message }) => `${verb} ${rule}: ${message}`)).toEqual([]);
    }
  });

  it('has one target for each data item, which leads back to it', () => {
    const restores = restoresOf(deployment);
    const { places, placeOfItem } = planRebuild({ deployment, host: 'cluster', restores, hasHealthCheck: true });
    for (const { item } of restores)
      expect(dataItemOfTarget({ places: { cluster, ...places } }, placeOfItem[item] ?? '', deployment)?.id).toBe(item);
  });

  it('changes nothing before the overwrite is confirmed, and starts nothing before the data is verified', () => {
    const runbook = live(deployment);
    const before = (id: string): string[] => [...ancestorsOf(runbook.steps, stepOf(runbook, id))];
    for (const id of ['load-database-images', 'install']) expect(before(id)).toContain('overwrite');
    expect(before('start')).toEqual(
      expect.arrayContaining(['restore-db', 'restore-uploads', 'verify-data', 'load-images']),
    );
  });
});

it.each(['заказы (2026), 倉庫', '<i>a</i> *b* __c__ `d` [e](f) &amp; \\ #', "it's {{here}}: $x"])(
  'keeps the name %s in step titles',
  (name) => {
    const data = inside.data.map((item) =>
      item.kind === 'database' ? { ...item, name, id: `database:statefulset/db/${name}` } : item,
    );
    for (const verb of ['rebuild', 'restore']) {
      const { title } = stepOf(live({ ...inside, data }, verb), 'restore-db');
      expect(fillTemplate(title, {}, { in: 'text' })).toBe(`Restore the database ${name}`);
    }
  },
);

it('dry-runs the pod for a claim before a restore in place stops anything', () => {
  const firstCallOf = (runbook: Runbook) => actionsOf(stepOf(runbook, 'stop').block)[0]?.work?.call;
  expect(firstCallOf(live(inside, 'restore'))).toMatchObject({
    do: 'test-claim-pod',
    claim: 'uploads',
    stopped: expect.arrayContaining(['deployment/web']),
  });
  const withoutClaims = restoresOf(inside).filter(({ backup }) => backup === 'database');
  expect(firstCallOf(live(inside, 'restore', withoutClaims))).toBeUndefined();
});

describe('a live rebuild on a cluster', () => {
  it('takes the new address once, and names it in every command', () => {
    const runbook = live(inside);
    expect(paramsOfAddress(runbook, 'kubernetes://dr/new')).toEqual({
      cluster_context: 'dr',
      cluster_namespace: 'new',
    });
    for (const bad of ['ssh://root@new', 'kubernetes://', 'kubernetes://dr/Shop'])
      expect(() => paramsOfAddress(runbook, bad)).toThrow('is not a valid target address');
    const commands = runbook.steps
      .flatMap(({ id }) => commandsOf(runbook, id))
      .filter((line) => line.includes('kubectl'));
    expect(
      commands.filter(
        (line) =>
          !/--context=\{\{place\.cluster\.context.* --namespace=(?:\{\{cluster_namespace|kube-system)/u.test(line),
      ),
    ).toEqual([]);
  });

  it.each(['server', 'managed'] as const)('never restores to the old address of a %s database', (name) => {
    const lines = commandsOf(live(VARIANTS[name]), 'restore-db');
    expect(lines.filter((line) => !/\{\{db(?:_server)?_address/u.test(line))).toEqual([]);
  });

  it('keeps a user-supplied login for an external database', () => {
    const existing = { cluster, mine: { postgres: 'shop', host: 'db2.example.com', user: 'admin' } };
    const request = { deployment: VARIANTS.server, host: 'cluster', hasHealthCheck: true, existing };
    expect(Object.values(planRebuild({ ...request, restores: restoresOf(VARIANTS.server) }).placeOfItem)).toContain(
      'mine',
    );
  });

  it("logs in to Bitnami's chart with the superuser's password, and not the application's", () => {
    const database_servers = inside.database_servers.map((one) => ({ ...one, administrator: 'postgres' }));
    const { block } = stepOf(live({ ...inside, database_servers }), 'start-database');
    const words = actionsOf(block).flatMap(({ work }) => work?.samples.flat() ?? []);
    const line = words.find((word) => word.includes('export PGPASSWORD')) ?? expect.fail('no login');
    const passwordWith = (env: Record<string, string>): string =>
      execFileSync('/bin/sh', ['-c', line, 'sh', 'postgres', '', '', '/bin/sh', '-c', 'printf %s "$PGPASSWORD"'], {
        // Without a client, no login is tried, and the likeliest password remains.
        env: { ...env, PATH: '/nonexistent' },
        encoding: 'utf8',
      });
    expect(passwordWith({ POSTGRES_PASSWORD: 'app', POSTGRES_POSTGRES_PASSWORD: 'admin' })).toBe('admin');
    expect(passwordWith({ POSTGRES_PASSWORD: 'only' })).toBe('only');
  });

  it("waits for an operator's database and looks for its data, even without a restore", () => {
    const runbook = live(VARIANTS.operator, 'rebuild', []);
    expect([...ancestorsOf(runbook.steps, stepOf(runbook, 'start'))]).toContain('operator-database');
    expect(commandsOf(runbook, 'start')).toContainEqual(expect.stringMatching(/exec .*service\/pg-rw .*psql/su));
  });
});

describe('the rehearsal of a namespace', () => {
  const rehearsal = { places: { cluster: { kubernetes: 'staging' } }, values: { registry: 'registry.test' } };
  const snapshot = { kubernetes: 'shop', on: 'cluster', images: ['postgres:17'] };
  function rehearsed(deployment: Deployment, more: object, verb = 'rebuild'): Runbook {
    const { runbook, findings } = parse(deployment, verb, restoresOf(deployment), more);
    return runbookForMode(runbook ?? expect.fail(JSON.stringify(findings)), 'rehearsal', []);
  }
  const commandsThatRun = (runbook: Runbook): string[] =>
    runbook.steps.flatMap(({ id, block }) => (block.modes?.rehearsal === undefined ? commandsOf(runbook, id) : []));

  it.each(['StatefulSet', 'server'] as const)('with a %s isolates its own namespace, and stays in it', (name) => {
    const runbook = rehearsed(VARIANTS[name], { rehearsal, snapshot });
    expect(capturesOf(stepOf(runbook, 'install').block)).toHaveProperty(IS_ISOLATED);
    expect(Object.values(runbook.front.scratch ?? {})).toEqual([
      { kind: 'namespace', system: 'shop', context: 'staging', namespace: 'rehearsal-shop' },
    ]);
    expect(commandsOf(runbook, 'restore-db').join('\n')).toContain('kubectl');
    const isOutside = (line: string): boolean =>
      /\bssh\b|example\.com'? /u.test(line) || (line.includes('kubectl') && !line.includes('--namespace={{scratch.'));
    expect(commandsThatRun(runbook).filter(isOutside)).toEqual([]);
  });

  it.each([
    ['no sandbox', inside, {}, 'A sandbox cluster.'],
    ["an operator's database", VARIANTS.operator, { rehearsal }, 'An operator manages'],
    ['no image for an outside database', VARIANTS.server, { rehearsal }, 'system add shop --image'],
  ])('with %s only restores the data, and says what it requires', (_, deployment, more, requires) => {
    const runbook = rehearsed(deployment, more);
    expect(stepOf(runbook, 'install').block.proven_by).toContain(requires);
    expect(stepOf(runbook, 'restore-db').block.modes?.rehearsal).toBeUndefined();
    expect(commandsThatRun(runbook).filter((line) => line.includes('kubectl'))).toEqual([]);
  });

  it('never uses the sandbox for a restore in place, which would not isolate it', () => {
    const commands = commandsThatRun(rehearsed(inside, { rehearsal }, 'restore'));
    expect(commands.filter((line) => line.includes('kubectl'))).toEqual([]);
  });
});
