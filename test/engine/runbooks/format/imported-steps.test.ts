/** Tests which imported commands need a confirmation, and which a rehearsal may run. Nothing is executed. */
import { expect, it } from 'vitest';
import type { Runbook } from '../../../../electron/contract/runbook.ts';
import { formatBlock, formatYaml } from '../../../../electron/engine/runbooks/authoring/runbook-text.ts';
import { listUnsafeRehearsals } from '../../../../electron/engine/runbooks/format/drafts/unsafe-rehearsals.ts';
import { isExampleValue } from '../../../../electron/engine/runbooks/format/drafts/example-values.ts';
import { isReadOnly } from '../../../../electron/engine/runbooks/format/drafts/read-only-commands.ts';
import { runbookForMode } from '../../../../electron/engine/recovery/prepare/for-mode.ts';
import { lintRunbook } from '../../../../electron/engine/runbooks/format/lint.ts';
import { parseRunbook } from '../../../../electron/engine/runbooks/format/parse.ts';

const TENANT = { type: 'string', prompt: 'tenant', default: 'live', rehearsal: 'live-copy' };
/** As earlier releases wrote it, without `imported`. */
const FRONT = {
  blackstart: 1,
  id: 'mill',
  title: 'Mill',
  system: 'mill',
  owner: 'kim',
  reviewed: '2026-01-01',
  severity: 'high',
  scenario: 'Imported from mill.md.',
  source: { document: 'mill.md' },
  params: {
    tenant: TENANT,
    zone: { type: 'string', default: 'north' },
    login: { type: 'string', default: 'live-admin', rehearsal: 'live-admin' },
    table: { type: 'string', default: 'flour', rehearsal: 'flour' },
  },
};
const SYSTEM = formatYaml({
  blackstart: 1,
  system: 'mill',
  title: 'Mill',
  places: { web: { ssh: 'web.invalid' }, db: { ssh: 'db.invalid' } },
  rehearsal: { places: { web: { ssh: 'spare.invalid' } } },
});

function draft(fields: object, front: object = {}): Runbook {
  const step = formatBlock('step', { id: 'work', kind: 'run', ...fields });
  const text = `---\n${formatYaml({ ...FRONT, ...front })}\n---\n### Work\n\n${step}\n`;
  const readBeside = (file: string): Buffer | null =>
    'on' in fields && file === 'system.yaml' ? Buffer.from(SYSTEM) : null;
  const { runbook, findings } = parseRunbook(Buffer.from(text), '/mill/mill.runbook.md', readBeside);
  return runbook ?? expect.fail(JSON.stringify(findings));
}

const faultsOf = (runbook: Runbook): string =>
  listUnsafeRehearsals(runbook)
    .map(({ message }) => message)
    .join(' ');
const bash = (script: string): string[] => ['bash', '-c', script];

it.each([
  ['kubectl -n mill get pods | grep -c web 2>/dev/null', true],
  ['aws --profile mill rds describe-db-instances', true],
  ['set -e; DAY=$(date +%F) && printf %s "$DAY"', true],
  ['sudo systemctl status mill', true],
  ['kubectl -n get scale deploy/web --replicas 0', false],
  ['aws s3 cp list-a s3://mill', false],
  ['vault operator raft snapshot restore -force a.snap', false],
  ['millctl status', false],
  ['./ls', false],
  ['date -s noon', false],
  ['echo "$(millctl retire)"', false],
  ['{ echo; } > /etc/mill.conf', false],
  ['cat commands | sh', false],
])('knows whether %s is read-only', (script, expected) => {
  expect(isReadOnly(bash(script))).toBe(expected);
});

it.each([
  [{ run: ['millctl', '{{tenant}}', '{{zone}}'] }, 'zone has no rehearsal value'],
  [{ run: ['millctl', '{{tenant}}', '--as=mill-live'] }, 'production value of tenant'],
  [{ run: ['millctl', '{{tenant}}', '{{login}}'] }, 'production value of tenant'],
  [{ run: ['millctl', 'live'], on: 'web' }, 'production value of tenant'],
  [{ run: ['millctl', '{{table}}'] }, 'nothing points millctl'],
  [{ run: ['millctl'], cwd: '/{{tenant}}', env: { PGHOST: '{{tenant}}' } }, 'nothing points millctl'],
  [{ run: ['cp', '{{tenant}}', '/srv/mill'] }, 'nothing points cp'],
  [
    {
      pipe: [
        ['pg_dump', '{{tenant}}'],
        ['psql', 'mill'],
      ],
    },
    'nothing points psql',
  ],
  [{ run: bash('echo $T; millctl retire'), env: { T: '{{tenant}}' } }, 'nothing points millctl'],
  [{ run: bash('millctl $T > /srv/dump'), env: { T: '{{tenant}}' } }, 'nothing points /srv/dump'],
])('keeps %j out of a rehearsal', (fields, reason) => {
  expect(faultsOf(draft(fields))).toContain(reason);
});

it.each([
  { run: ['millctl', '{{tenant}}', '{{table}}'] },
  { run: bash('millctl "$T" | grep ok'), env: { T: '{{tenant}}' } },
  { run: ['psql', 'mill'], env: { PGHOST: '{{tenant}}' } },
  { run: ['mkdir', '-p', 'sacks'], cwd: '/{{tenant}}' },
  { run: ['millctl'], on: 'web' },
  { run: ['millctl'], on: 'db' },
  { run: ['millctl'], modes: { rehearsal: { run: ['millctl', '--practice'] } } },
  { run: ['date'] },
])('accepts %j', (fields) => {
  expect(faultsOf(draft(fields))).toBe('');
});

it.each([{}, { on: 'web' }])('confirms an unknown command of an earlier draft in a live run: %j', (target) => {
  const runbook = draft({ run: ['millctl', '{{tenant}}'], ...target });
  const { confirm_first: isConfirmed, point_of_no_return: isFinal } =
    runbookForMode(runbook, 'live', []).steps[0]?.block ?? {};
  expect([isConfirmed, isFinal]).toEqual([true, undefined]);
});

it.each([[['millctl', 'delete', '{{tenant}}']], [['psql', '{{tenant}}', '-c', 'select pg_promote()']]])(
  'takes %j of an earlier draft for irreversible, unless it is marked otherwise',
  (run) => {
    expect(draft({ run }).steps[0]?.block.point_of_no_return).toBe(true);
    expect(runbookForMode(draft({ run }), 'rehearsal', []).steps[0]?.block.point_of_no_return).toBeUndefined();
    expect(draft({ run, confirm_first: true }).steps[0]?.block.point_of_no_return).toBeUndefined();
  },
);

it.each([
  ['BACKUP_ID', '1707955200000', true],
  ['EXPORT', '20240311', true],
  ['restoreTime', '2026-02-15T10:00:00Z', true],
  ['FILE', 'mill-20240311_1200.sql.gz', true],
  ['snapshot', '4f2a9c1b', true],
  ['VERSION', 'v1.2.3', true],
  ['account', 'production', false],
  ['ACCOUNT_ID', '1707955200', false],
  ['PORT', '5432', false],
  ['PGHOST', 'db1', false],
  ['PG_VERSION', '16', false],
  ['snapshot', 'latest', false],
])('knows whether %s=%s is an example', (name, value, expected) => {
  expect(isExampleValue(name, value)).toBe(expected);
});

it('asks for the example value of an earlier draft, which still points no rehearsal at a sandbox', () => {
  const sack = { type: 'string', default: '20240311', rehearsal: '20240311' };
  const fields = { run: ['millctl', '{{sack}}'] };
  const runbook = draft(fields, { params: { sack } });
  expect(runbook.front.params).toEqual({
    sack: { type: 'string', at_step: true, example: '20240311', rehearsal: '20240311' },
  });
  expect(faultsOf(runbook)).toContain('nothing points millctl');
  const kept = [
    draft(fields, { params: { sack: { ...sack, at_step: false } } }),
    draft(fields, { params: { sack }, scenario: 'The mill is lost.' }),
  ];
  expect(kept.map(({ front }) => front.params?.['sack']?.default)).toEqual(['20240311', '20240311']);
});

it('keeps a production value out of a rehearsal form, and lets it have a blank', () => {
  const params = { ...FRONT.params, sack: { type: 'string', at_step: true } };
  const faultsOfForm = (script: string): string =>
    faultsOf(
      draft({ run: ['millctl'], env: { Z: '{{zone}}' }, modes: { rehearsal: { run: bash(script) } } }, { params }),
    );
  expect(faultsOfForm('millctl {{sack}}')).toBe('');
  expect(faultsOfForm('millctl "$Z"')).toContain('zone has no rehearsal value');
  expect(faultsOfForm('millctl {{zone}}')).toContain('zone has no rehearsal value');
});

it('leaves a hand-written runbook alone', () => {
  const runbook = draft({ run: ['millctl'] }, { scenario: 'The mill is lost.' });
  expect(faultsOf(runbook)).toBe('');
  expect(runbook.steps[0]?.block.point_of_no_return).toBeUndefined();
});

const DUMP = { dump: { type: 'string', default: '/backups/mill.dump', rehearsal: '/samples/mill.dump' } };
const rehearsalOf = (fields: object, params: object = {}) =>
  runbookForMode(draft(fields, { params: { ...DUMP, tenant: TENANT, ...params } }), 'rehearsal', []).steps[0]?.block;

it.each([
  ['pg_restore --clean -d postgresql://admin@db7:5432/{{tenant}} {{dump}}', 'db7'],
  ['PGHOST=db7 pg_restore -d {{tenant}} {{dump}}', 'db7'],
  ['psql "host=db7 dbname={{tenant}}"', 'db7'],
  ['mysql -u root -hdb7 {{tenant}}', 'db7'],
  ['mongorestore --drop --uri mongodb+srv://docs.mill.internal --archive={{dump}}', 'docs.mill.internal'],
  ['rsync -a --delete {{dump}} web2:/srv/mill/', 'web2'],
  ['scp {{dump}} root@web2:', 'web2'],
  ['aws s3 cp {{dump}} s3://mill-files/{{tenant}}', 'mill-files'],
  ['rclone sync {{dump}} offsite:mill/files', 'offsite'],
  ['restic -r sftp:nas:/restic backup {{dump}}', 'nas'],
  ['millctl load {{tenant}} 192.0.2.7', '192.0.2.7'],
  ['curl -T {{dump}} files.example.com/{{tenant}}', 'files.example.com'],
  ['kubectl get pods', 'the server of kubectl'],
  ['pg_restore --clean -d mill {{dump}}', 'the server of pg_restore'],
])('simulates %s', (line, name) => {
  expect(rehearsalOf({ run: bash(line) })).toMatchObject({
    modes: { rehearsal: 'simulate' },
    proven_by: `A sandbox value for ${name}.`,
  });
});

it('simulates a command whose URL keeps its host, or whose host is in its environment', () => {
  const url = { type: 'string', default: 'postgresql://db7/mill', rehearsal: 'postgresql://db7/copy' };
  expect(rehearsalOf({ run: ['psql', '{{url}}'] }, { url })?.proven_by).toBe('A sandbox value for db7.');
  expect(rehearsalOf({ run: ['psql', '{{tenant}}'], env: { PGHOST: 'db7' } })?.modes?.rehearsal).toBe('simulate');
});

it.each([
  [['pg_restore', '-d', 'postgresql://{{host}}/mill', '{{dump}}']],
  [['tar', '-xzf', '{{dump}}', '--exclude=mill.sql.gz', '--mtime=12:30']],
  [['chown', 'www-data:www-data', '{{dump}}']],
  [['echo', 'See https://wiki.example.com/{{tenant}}']],
])('rehearses %j', (run) => {
  const host = { type: 'string', default: 'db7', rehearsal: 'spare-db' };
  expect(rehearsalOf({ run }, { host })?.modes).toBeUndefined();
});

it.each([
  ['Imported from mill.md.', false],
  ['The mill is down.', true],
])('only asks for a budget if the runbook is no import: %s', (scenario, isAsked) => {
  const step = formatBlock('step', { id: 'work', kind: 'manual', confirm: 'Done' });
  const text = `---\n${formatYaml({ ...FRONT, scenario })}\n---\n### Work\n\n${step}\n`;
  const { findings } = lintRunbook(Buffer.from(text), '/mill/mill.runbook.md', {
    at: new Date('2026-01-02'),
  });
  expect(findings.some(({ rule }) => rule === 'no-budget')).toBe(isAsked);
});
