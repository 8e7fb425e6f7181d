import { describe, expect, it } from 'vitest';
import { formatHostAddress, paramsOfHost } from '../../../../electron/contract/host-address.ts';
import type { IncidentCheck } from '../../../../electron/contract/incident-check.ts';
import type { RebuildFinding } from '../../../../electron/contract/rebuild.ts';
import { inheritTargets, planSystems } from '../../../../renderer/src/screens/start/plan-systems.ts';
import { findRecoveryPair, withPairsMerged } from '../../../../renderer/src/screens/start/recovery-pair.ts';
import { NewCluster, Replacements } from '../../../../renderer/src/screens/start/target/NewCluster.tsx';
import { PreflightCells, PreflightProblems } from '../../../../renderer/src/screens/start/target/Preflight.tsx';
import { withReplacement } from '../../../../renderer/src/screens/start/target/replacements.ts';
import { CLUSTER, PREFLIGHT } from '../../../../renderer/src/screens/start/target/texts.ts';
import { markupOf, textOf } from '../../../support/static-screen.tsx';

const nothing = (): undefined => undefined;

describe('the address of the new server', () => {
  const names = { login: 'login', port: 'port', original: 'admin@old.example.com' };

  it.each([
    ['root@new', 'root@new', ''],
    [' ssh://root@new.example.com:2222/ ', 'root@new.example.com', '2222'],
    ['192.0.2.7', 'admin@192.0.2.7', ''],
    ['root@[2001:db8::7]:22', 'root@2001:db8::7', '22'],
  ])('accepts %j, and can show it again', (typed, login, port) => {
    expect(paramsOfHost(names, typed)).toEqual({ login, port });
    expect(paramsOfHost(names, formatHostAddress(login, port))).toEqual({ login, port });
  });

  it.each(['', 'root@', '-oProxyCommand=x', 'root@a b', 'https://new', 'new:70000'])('refuses %j', (typed) => {
    expect(paramsOfHost(names, typed)).toBeNull();
  });
});

describe('the new cluster', () => {
  const values = (typed: Record<string, string>) => ({ typed, setTyped: nothing, setJudged: nothing });
  const selected = (markup: string) => [...markup.matchAll(/selected="">([^<]*)/gu)].map(([, text]) => text);

  it('has no context until the operator selects one', () => {
    const shown = (address: string) =>
      selected(markupOf(<NewCluster site="kubernetes://prod" address={address} systems={[]} onChange={nothing} />));
    expect([shown(''), shown('kubernetes://dr/')]).toEqual([[CLUSTER.selectContext], ['dr']]);
  });

  it('shows the proposed classes, the chosen ones and the new database server', () => {
    const options = ['disk', 'ssd'];
    const choices = {
      storage_classes: ['fast', 'slow'].map((old) => ({ old, new: null, options })),
      ingress_classes: [{ old: 'nginx', new: 'traefik', options: ['traefik'] }],
      database_hosts: ['db.example.com'],
    };
    const typed = { storage_classes: 'fast=ssd', addresses: 'db.example.com=db2.example.com' };
    const markup = markupOf(<Replacements values={values(typed)} choices={choices} />);
    expect(selected(markup)).toEqual(['ssd', CLUSTER.select, 'traefik']);
    expect(markup).toContain('value="db2.example.com"');
  });

  it('changes one replacement and keeps the others', () => {
    expect(withReplacement('fast=ssd,faster=nvme', 'fast', 'disk')).toBe('faster=nvme,fast=disk');
    expect(withReplacement('fast=ssd', 'fast', '')).toBeUndefined();
  });
});

describe('the runbook of each system', () => {
  const row = (id: string, is_rebuild = false) => ({
    id,
    title: id,
    system: id.split('-')[0] ?? '',
    error: null,
    is_rebuild,
  });
  const rows = [row('shop-rebuild', true), row('shop-restore'), row('shop-failover'), row('wiki-restore')];
  const choice = (system: string, site: string) => ({
    system,
    site,
    can_move: true,
    depends_on: [],
    is_example: false,
    runbooks: [],
  });
  const planned = (selected: string[], servers = {}, alarmed: string[] = [], isAttack = false) =>
    planSystems(
      { selected, mode: 'live', rows, catalog: { choices: [choice('wiki', 'srv1'), choice('shop', 'srv1')], alarmed } },
      servers,
      isAttack,
    ).map(({ runbook, takesAddress }) => [runbook, takesAddress]);

  it('offers the rebuild and the restore in place as one recovery, and keeps other runbooks', () => {
    expect(findRecoveryPair(rows, 'shop-restore')).toEqual({ original: 'shop-restore', new: 'shop-rebuild' });
    expect(withPairsMerged(rows, 'Both').map(({ title }) => title)).toEqual(['Both', 'shop-failover', 'wiki-restore']);
    expect(findRecoveryPair([row('shop-rebuild', true), row('shop-a'), row('shop-b')], 'shop-rebuild')).toBeNull();
  });

  it('only keeps the original server after an attack if the user has selected it', () => {
    expect(planned(['shop-restore'])).toEqual([['shop-restore', false]]);
    expect(planned(['shop-restore'], {}, [], true)).toEqual([['shop-rebuild', true]]);
    expect(planned(['shop-restore'], { srv1: 'original' }, [], true)).toEqual([['shop-restore', false]]);
  });

  it('moves all systems of a host together, in recovery order', () => {
    const both = ['shop-rebuild', 'wiki-restore'];
    expect(planned(both)).toEqual([
      ['wiki-restore', true],
      ['shop-rebuild', true],
    ]);
    expect(planned(both, { srv1: 'original' })).toEqual([
      ['wiki-restore', false],
      ['shop-restore', false],
    ]);
  });

  it.each([
    ['kubernetes://dr/wiki', 'kubernetes://dr'],
    ['kubernetes://team/dr/wiki', 'kubernetes://team/dr/'],
  ])('keeps the cluster of %s, but not its namespace', (target, cluster) => {
    const { addresses } = inheritTargets([{ members: [{ system: 'wiki', site: 'kubernetes://prod', target }] }]);
    expect(addresses).toEqual({ 'kubernetes://prod': cluster });
  });

  it('keeps the new server of the latest open incident', () => {
    const { servers, addresses } = inheritTargets([
      {
        members: [
          { system: 'wiki', site: 'srv1', target: 'root@new' },
          { system: 'mail', site: 'srv2' },
        ],
      },
      { members: [{ system: 'shop', site: 'srv1', target: 'root@earlier' }] },
    ]);
    expect(addresses).toEqual({ srv1: 'root@new' });
    expect(planned(['wiki-restore'], servers)).toEqual([['wiki-restore', true]]);
  });

  it('restores data in place, unless the host was attacked', () => {
    expect(planned(['wiki-restore'])).toEqual([['wiki-restore', false]]);
    expect(planned(['wiki-restore'], {}, ['wiki'])).toEqual([['wiki-restore', true]]);
  });
});

describe('the pre-flight', () => {
  const systemWith = (system: string, findings: RebuildFinding[]) => ({
    system,
    targets: [{ title: 'server', findings: findings.map((one) => ({ ...one, words: one.text })) }],
    rebuild: { snapshot: null, changes: null, findings, is_occupied: false, target_address: null, addresses: {} },
  });
  const cells = (findings: RebuildFinding[]): string =>
    textOf(<PreflightCells kind="server" check={systemWith('shop', findings)} hasHostKeys={false} />).trim();
  const problems = (...systems: IncidentCheck['systems']): string =>
    textOf(<PreflightProblems check={{ systems, conflicts: [], host_keys: [], old_sites: [] }} />).trim();
  const login = { about: 'login', outcome: 'pass', text: 'Connected.', fix: null } as const;

  it('lists every problem with its fix, and calls nothing OK that was not checked', () => {
    const findings: RebuildFinding[] = [
      login,
      { about: 'processor', outcome: 'pass', text: 'It is amd64.', fix: null, brief: 'amd64' },
      { about: 'disk', outcome: 'pass', text: '/ is large.', fix: null, brief: '76 GB free' },
      { about: 'disk', outcome: 'warn', text: '/srv is small.', fix: 'Enlarge it.' },
      { about: 'ports', outcome: 'fail', text: 'Port 443 is in use.', fix: 'Stop it.' },
    ];
    expect(cells(findings)).toBe('amd64 Warning Not checked Failed');
    expect(problems(systemWith('shop', findings))).toBe(
      'Failed: Port 443 is in use. Stop it. Warning: /srv is small. Enlarge it.',
    );
  });

  it('shows no results for a server that does not answer, and says so once', () => {
    const findings: RebuildFinding[] = [
      { ...login, about: 'processor' },
      { ...login, outcome: 'fail', text: 'No route to host.' },
    ];
    expect(cells(findings)).toBe(PREFLIGHT.noAnswer);
    expect(problems(systemWith('shop', findings), systemWith('wiki', findings))).toBe(
      'Failed: Shop and Wiki: No route to host.',
    );
  });
});
