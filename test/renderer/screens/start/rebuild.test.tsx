import { describe, expect, it } from 'vitest';
import { formatHostAddress, paramsOfHost } from '../../../../electron/contract/host-address.ts';
import type { RebuildFinding, SnapshotChoice } from '../../../../electron/contract/rebuild.ts';
import { NewCluster, Replacements } from '../../../../renderer/src/screens/start/rebuild/NewCluster.tsx';
import { PreflightResult } from '../../../../renderer/src/screens/start/rebuild/Preflight.tsx';
import { findRecoveryPair, withPairsMerged } from '../../../../renderer/src/screens/start/rebuild/recovery-pair.ts';
import { withReplacement } from '../../../../renderer/src/screens/start/rebuild/replacements.ts';
import { StartSnapshot } from '../../../../renderer/src/screens/start/rebuild/StartSnapshot.tsx';
import { CLUSTER, PREFLIGHT, SNAPSHOT } from '../../../../renderer/src/screens/start/rebuild/texts.ts';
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
    const names = { context: 'context', namespace: 'namespace', kubeconfig: 'kubeconfig' };
    const shown = (typed: Record<string, string>) =>
      selected(markupOf(<NewCluster names={names} values={values(typed)} questions={[]} />));
    expect([shown({}), shown({ context: 'dr' })]).toEqual([[CLUSTER.select], ['dr']]);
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

it('offers the rebuild and the restore in place as one recovery, and keeps other runbooks', () => {
  const row = (id: string, is_rebuild = false) => ({
    id,
    title: id,
    system: id.split('-')[0] ?? '',
    error: null,
    is_rebuild,
  });
  const rows = [row('shop-rebuild', true), row('shop-restore'), row('shop-failover'), row('wiki-restore')];
  expect(findRecoveryPair(rows, 'shop-restore')).toEqual({ original: 'shop-restore', new: 'shop-rebuild' });
  expect(withPairsMerged(rows, 'Both').map(({ title }) => title)).toEqual(['Both', 'shop-failover', 'wiki-restore']);
  expect(findRecoveryPair([row('shop-rebuild', true), row('shop-a'), row('shop-b')], 'shop-rebuild')).toBeNull();
});

describe('the pre-flight', () => {
  const shown = (...findings: RebuildFinding[]): string =>
    textOf(
      <PreflightResult
        site="server"
        check={{ snapshot: null, changes: null, findings, is_occupied: false, target_address: null, addresses: {} }}
        onAgain={nothing}
      />,
    );
  const login = { about: 'login', outcome: 'pass', text: 'Connected.', fix: null } as const;

  it('lists every problem with its fix, and calls nothing OK that was not checked', () => {
    const text = shown(
      login,
      { about: 'processor', outcome: 'pass', text: 'It is amd64.', fix: null, brief: 'amd64' },
      { about: 'disk', outcome: 'pass', text: '/ is large.', fix: null, brief: '76 GB free' },
      { about: 'disk', outcome: 'warn', text: '/srv is small.', fix: 'Enlarge it.' },
      { about: 'ports', outcome: 'fail', text: 'Port 443 is in use.', fix: 'Stop it.' },
    );
    expect(text).toContain(PREFLIGHT.count(3, 5));
    expect(text).toContain('Architecture amd64 Disk space Warning Runtime Not checked Ports Failed');
    expect(text).toContain('Port 443 is in use. Stop it. Warning: /srv is small. Enlarge it.');
  });

  it('counts no passed checks for a server that does not answer', () => {
    const text = shown({ ...login, about: 'images' }, { ...login, outcome: 'fail', text: 'No route to host.' });
    expect(text).toContain(PREFLIGHT.unreached('server'));
    expect(text).not.toContain('passed');
  });
});

it('names the snapshot of the restore point, or the chosen one with its changes', () => {
  const [old, latest] = ['20260923T020000Z-0a1b2c3d', '20260924T020000Z-4e5f6a7b'];
  const change = { prerequisite: 'images', what: 'image', name: 'web', before: 'web:1.4', after: 'web:1.5' } as const;
  const result: SnapshotChoice = {
    belongs: old,
    snapshots: [
      { id: latest, taken_at: '2026-09-24T02:00:00Z', is_accepted: false, changes: [change] },
      { id: old, taken_at: '2026-09-23T02:00:00Z', is_accepted: true, changes: [] },
    ],
  };
  const shown = (chosen: string): string =>
    textOf(<StartSnapshot query={{ result, error: null }} chosen={chosen} onChoose={nothing} />);
  expect(shown('')).toContain(`${old} ${SNAPSHOT.unchanged}`);
  expect(shown(latest)).toContain(`${latest} ${SNAPSHOT.changed(1)} The image of web changed from web:1.4 to web:1.5.`);
});
