// @needs jq
/** Tests aspects of Veza's runbooks that the lab cannot cover with its single cluster and password. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { commandLinesOf } from '../../electron/engine/runbooks/format/commands.ts';
import { SHIPPED, shippedRunbooks } from '../support/shipped-runbooks.ts';

const scriptOf = (name: string): string => join(SHIPPED, 'veza', 'scripts', name);
const blocks = shippedRunbooks()
  .filter(({ front }) => front.system === 'veza')
  .flatMap(({ steps }) => steps.map(({ block }) => block));

it('names the context in every kubectl command', () => {
  const unpinned = blocks.filter((block) =>
    commandLinesOf(block).some(
      ({ argv }) => argv[0] === 'kubectl' && !argv.some((word) => word.startsWith('--context={{')),
    ),
  );
  expect(unpinned.map(({ id }) => id)).toEqual([]);
});

it.each([
  ['postgresql://veza_user:secret@db:5432/veza_db', true],
  ['host=db.veza.svc.cluster.local dbname=veza_db\n', true],
  ['postgresql://veza_user:secret@db.other:5432/veza_db', false],
  ['postgresql://veza_user:secret@db-old/veza_db', false],
  ['postgresql://veza_user:secret@db/veza_db_test', false],
])('detects whether %s points to the database: %s', (input, leads) => {
  const names = Object.entries({ host: 'db', ns: 'veza', db: 'veza_db' }).flatMap((pair) => ['--arg', ...pair]);
  const words = ['-Rs', ...names, '-f', scriptOf('match-database-url.jq')];
  expect(execFileSync('jq', words, { input, encoding: 'utf8' })).toBe(`${leads}\n`);
});

it.each([
  ['postgresql://veza_user:plain@db:5432/veza_db', 'plain'],
  ['postgres://veza_user:a%40b%3Ac%5cd%25%C3%A4@db/veza_db\n', 'a@b\\:c\\\\d%ä'],
  ['postgresql://db:5432/veza_db?password=a%26b&sslmode=require', 'a&b'],
  ['host=db password=a%40b dbname=veza_db', 'a%40b'],
  ["host=db password='two words' dbname=veza_db", 'two words'],
])('the helper pod makes a password file of %s', (input, password) => {
  const folder = mkdtempSync(join(tmpdir(), 'bs-veza-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const env = { PATH: process.env['PATH'], LC_ALL: 'C', URL: input, PGPASSFILE: join(folder, 'pgpass') };
  execFileSync('awk', ['-f', scriptOf('write-pgpass.awk')], { env });
  expect(readFileSync(env.PGPASSFILE, 'utf8')).toBe(`*:*:*:*:${password}\n`);
  expect(statSync(env.PGPASSFILE).mode & 0o777).toBe(0o600);
});

it.each([
  [[{ kind: 'StatefulSet', name: 'postgres' }], 'statefulset/postgres', 'same owner'],
  [[{ kind: 'ReplicaSet', name: 'postgres-5d8f7' }], 'deployment/postgres', 'same owner'],
  [[{ kind: 'ReplicaSet', name: 'postgres-standby-5d8f7' }], 'deployment/postgres', 'deployment/postgres-standby'],
  [undefined, 'statefulset/postgres', 'pod/standby'],
])('compares the owner %j of the standby with %s', (ownerReferences, primary, printed) => {
  const input = JSON.stringify({ metadata: { name: 'standby', ownerReferences } });
  const args = ['-r', '--arg', 'primary', primary, '-f', scriptOf('name-pod-owner.jq')];
  expect(execFileSync('jq', args, { input, encoding: 'utf8' })).toBe(`${printed}\n`);
});

it.each([
  [{ kind: 'ServiceAccount', name: 'api' }, true],
  [{ kind: 'User', name: 'system:serviceaccount:veza:api' }, true],
  [{ kind: 'Group', name: 'system:serviceaccounts:veza' }, true],
  [{ kind: 'ServiceAccount', name: 'api', namespace: 'other' }, false],
  [{ kind: 'User', name: 'api' }, false],
])('lists a binding of %j: %s', (subject, isListed) => {
  const binding = { kind: 'RoleBinding', metadata: { name: 'extra', namespace: 'veza' } };
  const input = JSON.stringify({ items: [binding, { ...binding, subjects: [subject] }] });
  const args = ['-r', '--arg', 'ns', 'veza', '--arg', 'account', 'api', '-f', scriptOf('list-account-bindings.jq')];
  expect(execFileSync('jq', args, { input, encoding: 'utf8' })).toBe(isListed ? 'RoleBinding/extra\n' : '');
});

it('finds the node of the backup claim when another pod is listed first', () => {
  const volumes = [{ persistentVolumeClaim: { claimName: 'backups' } }];
  const input = JSON.stringify({ items: [{ spec: { nodeName: 'a' } }, { spec: { nodeName: 'b', volumes } }] });
  const args = ['-c', '--arg', 'claim', 'backups', '-f', scriptOf('find-claim-node.jq')];
  expect(execFileSync('jq', args, { input, encoding: 'utf8' })).toBe('["b",""]\n');
});
