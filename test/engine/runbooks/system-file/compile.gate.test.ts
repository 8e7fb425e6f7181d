import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import type { Runbook } from '../../../../electron/contract/runbook.ts';
import { actionsOf, type StepBlock } from '../../../../electron/contract/step.ts';
import { commandLinesOf } from '../../../../electron/engine/runbooks/format/commands.ts';
import { lintDraft } from '../../../../electron/engine/runbooks/format/lint.ts';
import { type ParsedRunbook, parseRunbook } from '../../../../electron/engine/runbooks/format/parse.ts';
import { fillArgv } from '../../../../electron/engine/recovery/run/steps/programs.ts';
import { runbookText, systemText } from '../../../support/system-folder.ts';

const PLACES = {
  server: { ssh: 'root@shop.example.com', via: 'jump.example.com' },
  db: { postgres: 'shop', on: 'server' },
  app: { compose: '/srv/shop', on: 'server' },
  web: { container: 'web', on: 'app' },
  cluster: { kubernetes: 'prod', namespace: 'shop' },
  pod: { pod: 'postgresql-0', on: 'cluster' },
  inner: { postgres: 'shop', user: 'postgres', on: 'pod' },
  managed: { postgres: 'shop', host: 'db.example.com', on: 'pod' },
  cloud: { aws: 'eu-west-1', endpoint: '{{endpoint}}' },
};
const SYSTEM = { values: { name: 'x', endpoint: '', rows: 3 }, places: PLACES };

function read(steps: object[], system: object = SYSTEM, files: Record<string, string> = {}): ParsedRunbook {
  const beside: Record<string, string> = { 'system.yaml': systemText(system), ...files };
  const named = steps.map((step, index) => ({ id: `step-${index + 1}`, budget: '1m', ...step }));
  return parseRunbook(Buffer.from(runbookText('shop-restore', named)), '/shop/shop.runbook.md', (file) =>
    beside[file] === undefined ? null : Buffer.from(beside[file]),
  );
}

function sound(steps: object[], system?: object, files?: Record<string, string>): Runbook {
  const { runbook, findings } = read(steps, system, files);
  return runbook ?? expect.fail(JSON.stringify(findings));
}

const PINNED = { 'place.cluster.context': 'prod' };
const filled = (block: StepBlock | undefined, values: Record<string, string> = {}): string[][] =>
  commandLinesOf(block ?? expect.fail('no step')).map(({ argv }) =>
    fillArgv(argv, { values: { ...PINNED, ...values }, captures: new Set() }, {}),
  );
const lines = (step: object, values?: Record<string, string>): string[] =>
  filled(sound([step]).steps[0]?.block, values).map((argv) => argv.join(' '));

const CD = 'cd -P -- "$0" && [ "$0" ] || exit 125; exec "$@"';

describe('a command on a target', () => {
  it("runs in its step's working folder, also on a local folder target", () => {
    const step = { kind: 'run', on: 'files', cwd: '/srv/other', run: ['ls'], verify: [{ run: ['pwd'] }] };
    const { steps } = sound([step], { places: { files: { folder: '/srv/files' } } });
    expect(filled(steps[0]?.block).map((argv) => argv.join(' '))).toEqual([
      `env sh -c ${CD} /srv/other ls`,
      `env sh -c ${CD} /srv/other pwd`,
    ]);
  });

  it.each([
    ['cluster', ['kubectl', 'get', 'pods'], 'kubectl --context=prod --namespace=shop get pods'],
    ['cluster', ['kubectl', 'get', 'pods', '-A'], 'kubectl --context=prod get pods -A'],
    ['cluster', ['velero', 'backup', 'get'], 'velero --kubecontext=prod backup get'],
    [
      'inner',
      ['psql', '-l'],
      'kubectl --context=prod --namespace=shop exec postgresql-0 -- psql --username=postgres --dbname=shop -l',
    ],
    ['cloud', ['aws', 'rds', 'describe-db-clusters'], 'aws --region=eu-west-1 rds describe-db-clusters'],
    ['cloud', ['aws', 'route53', 'list-hosted-zones'], 'aws --region=us-east-1 route53 list-hosted-zones'],
  ])("on %s, %j gets the target's options", (on, run, expected) => {
    expect(lines({ kind: 'run', on, run }, { endpoint: '' })).toEqual([expected]);
  });

  it("uses an AWS service's own endpoint", () => {
    const places = { cloud: { aws: 'eu-west-1', endpoints: { rds: '{{rds}}', s3: '{{s3}}' } } };
    const values = { rds: { type: 'url', default: '' }, s3: { type: 'url', default: '' } };
    const { steps } = sound(
      ['rds', 's3api', 'ssm'].map((service) => ({ kind: 'run', on: 'cloud', run: ['aws', service] })),
      { places, values },
    );
    expect(
      steps.flatMap(({ block }) => filled(block, { rds: '', s3: 'https://s3.example' })).map((argv) => argv.slice(2)),
    ).toEqual([['rds'], ['--endpoint-url=https://s3.example', 's3api'], ['ssm']]);
  });

  it('is routed through every parent target', () => {
    const [argv] = filled(sound([{ kind: 'run', on: 'web', run: ['ls', 'a b'] }]).steps[0]?.block);
    expect(argv?.slice(2)).toEqual([
      '-J',
      'jump.example.com',
      '--',
      'root@shop.example.com',
      `env sh -c '${CD}' /srv/shop docker compose exec -T web ls 'a b'`,
    ]);
  });

  it.each(["it's", '$(touch x) `id`; *', 'a\\b "c"', "'; rm -rf x #", 'Ünï code'])(
    'passes %s to the remote shell as one argument',
    (name) => {
      const step = { kind: 'run', on: 'server', run: ['printf', '<%s>', '{{name}}', "o'{{name}}"] };
      const line = filled(sound([step]).steps[0]?.block, { name })[0]?.at(-1) ?? '';
      expect(execFileSync('sh', ['-c', line], { encoding: 'utf8' })).toBe(`<${name}><o'${name}>`);
    },
  );

  it('rejects a parameter that is a psql meta-command, also over ssh', () => {
    const { steps } = sound([{ kind: 'sql', on: 'db', query: '{{name}}' }]);
    expect(() => filled(steps[0]?.block, { name: '\\! id' })).toThrow(expect.objectContaining({ code: 'refused' }));
  });

  it('runs pipeline stages locally unless they are clients of the target', () => {
    const step = { kind: 'run', on: 'inner', pipe: [['gzip', '-dc', 'dump.gz'], ['psql']] };
    expect(lines(step)).toEqual(['gzip -dc dump.gz', expect.stringContaining('exec --stdin postgresql-0 -- psql')]);
  });

  it('is linted in its compiled form', () => {
    const { draft } = read([{ kind: 'sql', on: 'db', query: 'DROP TABLE orders' }]);
    expect(lintDraft(draft ?? expect.fail(), new Date('2026-10-02')).map(({ rule }) => rule)).toContain(
      'destructive-ungated',
    );
  });

  it('lets one approval cover consecutive restores, and nothing after them', () => {
    const restore = { kind: 'restore', backup: 'dump', on: 'db' };
    const ungated = (...steps: object[]): number => {
      const { draft } = read(steps, { ...SYSTEM, backups: { dump: { at: '/backups' } } });
      const findings = lintDraft(draft ?? expect.fail(), new Date('2026-10-02'));
      return findings.filter(({ rule }) => rule === 'destructive-ungated').length;
    };
    const approve = { kind: 'approve', by: ['dba'] };
    expect(ungated(restore, restore)).toBe(2);
    expect(ungated(approve, restore, restore, restore)).toBe(0);
    expect(ungated(approve, restore, { kind: 'sql', on: 'db', query: 'DROP TABLE orders' }, restore)).toBe(2);
  });
});

describe('stop and start', () => {
  it("record a workload's replica count before stopping it, and restore it on start", () => {
    const [stop, start] = sound([
      { id: 'stop', kind: 'stop', on: 'cluster', what: 'deployment/web' },
      { id: 'start', kind: 'start', on: 'cluster', what: 'deployment/web' },
    ]).steps;
    expect(filled(stop?.block, { stop_size: '3' }).map((argv) => argv.slice(3).join(' '))).toEqual(
      expect.arrayContaining([
        'annotate --overwrite deployment/web blackstart-size=3',
        'scale deployment/web --replicas=0',
      ]),
    );
    const pattern = new RegExp(actionsOf(start?.block ?? expect.fail())[0]?.capture?.['start_size']?.regex ?? '', 'u');
    expect(['0 3 1', '0  1', '10 3 1'].map((printed) => pattern.exec(printed)?.[1])).toEqual(['3', '1', '10']);
  });

  it('start only the services that are named', () => {
    expect(lines({ kind: 'start', on: 'app', what: 'web' })[0]).toContain('docker compose up --detach --no-deps web');
  });
});

it('a step that cleans up in a live run too does not start before the step above it', () => {
  const { steps } = sound([
    { id: 'work', kind: 'run', run: ['date'] },
    { kind: 'run', run: ['rm', 'x'], teardown: true, modes: { live: 'run' }, verify: [{ file: 'x', exists: false }] },
  ]);
  expect(steps[1]?.needs).toEqual(['work']);
});

describe('a rehearsal', () => {
  const ask = (on: string) => ({ kind: 'sql', on, query: 'SELECT 1' });
  const SANDBOX = { ...SYSTEM, rehearsal: { places: { cluster: { kubernetes: 'staging', namespace: 'shop' } } } };

  it('has no command for a live target', () => {
    const { steps } = sound([ask('db'), ask('inner'), { kind: 'stop', on: 'app', what: 'web' }]);
    expect(steps.map(({ rehearsed }) => rehearsed?.modes?.rehearsal)).toEqual([undefined, undefined, 'simulate']);
    expect(JSON.stringify(steps.slice(0, 2).map(({ rehearsed }) => rehearsed))).not.toMatch(/ssh|kubectl/u);
  });

  it('follows a sandbox, but not to a database with an address of its own', () => {
    const [inner, managed] = sound([ask('inner'), ask('managed')], SANDBOX).steps.map(({ rehearsed }) =>
      JSON.stringify(rehearsed),
    );
    expect(inner).toContain('postgresql-0');
    expect(managed).not.toContain('db.example.com');
  });

  it('leaves out a step that needs what a step without a sandbox captures', () => {
    const { steps } = sound([
      { kind: 'run', on: 'server', run: ['hostname'], capture: { host: { stdout: true, type: 'string' } } },
      { kind: 'run', run: ['echo', '{{host}}'] },
    ]);
    expect(steps[1]?.rehearsed?.modes?.rehearsal).toBe('simulate');
  });

  it('does not allow arbitrary destructive programs just because there is a sandbox', () => {
    const destroy = (run: string[]) =>
      read([{ kind: 'run', on: 'cluster', run }], SANDBOX).findings.map(({ rule }) => rule);
    expect(destroy(['kubectl', 'delete', 'pod/web'])).toEqual([]);
    expect(destroy(['terraform', 'destroy'])).toEqual(['rehearsal-hits-production']);
  });
});

describe('the system file', () => {
  const STEP = { kind: 'run', run: ['true'] };

  it.each([
    [{ places: { db: { postgres: 'shop', on: 'sever' }, server: PLACES.server } }, 'Unknown target: sever'],
    [{ places: { a: { folder: 'a', on: 'b' }, b: { folder: 'b', on: 'a' } } }, 'form a cycle'],
    [{ places: { pod: { pod: 'p', on: 'server' }, server: PLACES.server } }, 'cannot be on server'],
    [{ places: { db: { postgres: 'shop', password: 'hunter2' } } }, 'must be the name of a secret'],
    [{ places: { db: { postgres: '{{nam}}' } }, values: { name: 'x' } }, 'Unknown parameter: nam'],
    [
      { ...SYSTEM, rehearsal: { places: { server: { ssh: 'kim@shop.example.com' } } } },
      'is the same as the live target server',
    ],
    [{ ...SYSTEM, rehearsal: { places: { cluster: { kubernetes: 'current' } } } }, 'may be the production cluster'],
  ])('is refused with its line when it has %j', (system, words) => {
    const { runbook, findings } = read([STEP], system);
    expect(runbook).toBeNull();
    expect(findings[0]?.message).toMatch(new RegExp(`^In system\\.yaml, line \\d+: .*${words}`, 'u'));
  });

  it("is included in its runbooks' digest, unlike an unrelated file of the same name", () => {
    const text = Buffer.from(
      runbookText('shop-restore', [{ id: 'one', ...STEP }], { owner: 'ops', reviewed: '2026-10-01' }),
    );
    const digest = (system: string | null) =>
      parseRunbook(text, '/shop/a.runbook.md', (file) =>
        file === 'system.yaml' && system !== null ? Buffer.from(system) : null,
      ).sha256;
    expect(digest('kind: Deployment\n')).toBe(digest(null));
    expect(new Set([null, systemText({}), systemText(SYSTEM)].map(digest)).size).toBe(3);
  });

  it('derives checks from the steps, and only warns about what an uncommon branch needs', () => {
    const { checks } = sound([
      { kind: 'sql', on: 'db', query: 'SELECT 1' },
      { kind: 'run', when: 'rows > 5', run: ['jq', '.'] },
    ]);
    expect(checks.map(({ id, block }) => `${id} ${block.severity}`)).toEqual([
      'place-db warning',
      'tool-ssh blocker',
      'tool-jq warning',
    ]);
  });

  it("gives a part its parent's former steps, and a runbook parameter the system's rehearsal value", () => {
    const beside: Record<string, string> = {
      'system.yaml': systemText({ values: { name: 'live' }, rehearsal: { values: { name: 'sandbox' } } }),
      'former.yaml': 'runbooks: {shop-restore: {renamed: {a: one}, removed: [b, c]}, shop-part: {renamed: {c: one}}}',
    };
    const text = runbookText(
      'shop-restore',
      [{ id: 'one', kind: 'run', budget: '1m', run: ['jq', '{{name}}'] }],
      { params: { name: { type: 'string', default: 'other' } } },
      '```yaml part\n{ id: shop-part, title: A part, steps: [one] }\n```\n',
    );
    const { runbook, parts } = parseRunbook(Buffer.from(text), '/shop/shop.runbook.md', (file) =>
      beside[file] === undefined ? null : Buffer.from(beside[file]),
    );
    expect(runbook?.front.params?.['name']).toEqual({ type: 'string', default: 'other', rehearsal: 'sandbox' });
    expect(parts?.[0]?.former).toMatchObject({ renamed: { a: 'one', c: 'one' }, removed: ['b'] });
  });

  it('does not try to reach a server that the run creates', () => {
    const places = { db: { postgres: 'shop', host: 'new.example.com', new: true } };
    const { checks } = sound([{ kind: 'sql', on: 'db', query: 'SELECT 1', expect: { min: 1 } }], { places });
    expect(checks.map(({ id }) => id)).toEqual(['tool-psql']);
  });

  it('reaches such a server at the address that a step captured', () => {
    const places = { db: { postgres: 'shop', host: '{{address}}', new: true } };
    const find = { kind: 'run', run: ['echo', 'a'], capture: { address: { stdout: true, type: 'string' } } };
    const ask = { kind: 'sql', on: 'db', query: 'SELECT 1', expect: { min: 1 } };
    expect(filled(sound([find, ask], { places }).steps[1]?.block, { address: 'db1' })[0]).toContain('--host=db1');
    expect(JSON.stringify(read([ask], { places }).findings)).toContain('address');
  });

  it.each([
    { kind: 'wait', on: 'db', wait_until: { sql: 'SELECT 1', expect: { min: 1 }, within: '1m' } },
    {
      kind: 'run',
      on: 'cluster',
      pipe: [
        ['kubectl', 'rollout', 'restart', 'deploy/web', '--output=name'],
        { on: 'cluster', run: ['xargs', 'kubectl', '--namespace=shop', 'rollout', 'status'] },
      ],
    },
  ])('has no warning about a password from a file, or a rollout that the same pipe waits for: $kind', (step) => {
    const places = { cluster: PLACES.cluster, db: { postgres: 'shop', host: 'db.example.com', password: 'pass' } };
    const { draft } = read([step], { places, secrets: { pass: { sources: ['prompt'] } } });
    expect(lintDraft(draft ?? expect.fail('no draft'), new Date('2026-10-02'))).toEqual([]);
  });

  it('keeps former parameters, steps and checks in a separate file', () => {
    const former =
      'renamed_values: {label: name}\nunused_values: {engine: [a, b]}\nchecks: {has-jq: tool-jq}\nrunbooks: {shop-restore: {removed: [old]}}';
    const runbook = sound([{ kind: 'run', run: ['jq', '{{name}}'] }], SYSTEM, { 'former.yaml': former });
    expect(runbook.former).toEqual({ renamed: {}, removed: ['old'], checks: { 'has-jq': 'tool-jq' } });
    expect(Object.keys(runbook.system?.unasked ?? {})).toEqual(['endpoint', 'rows', 'label', 'engine']);
  });

  it('takes the former names of a system that shares its folder from its own file', () => {
    const files = {
      'shop.system.yaml': systemText(SYSTEM),
      'shop.former.yaml': 'runbooks: {shop-restore: {removed: [own]}}',
      'former.yaml': 'runbooks: {shop-restore: {removed: [shared]}}',
    };
    const { runbook, included } = read([{ kind: 'run', run: ['jq'] }], SYSTEM, files);
    expect(runbook?.former?.removed).toEqual(['own']);
    expect(Object.keys(included)).toEqual(['shop.system.yaml', 'shop.former.yaml']);
  });

  it('maps a former name to another parameter per runbook, unless the runbook still uses the name', () => {
    const files = { 'former.yaml': 'runbooks: {shop-restore: {renamed_values: {endpoint: name}}}' };
    const renamedBy = (run: string[]) => sound([{ kind: 'run', run }], SYSTEM, files).system?.renamed;
    expect(renamedBy(['jq', '{{name}}'])).toEqual({ endpoint: 'name' });
    expect(renamedBy(['jq', '{{name}}', '{{endpoint}}'])).toEqual({});
  });
});
