import { expect, it } from 'vitest';
import { EngineError } from '../../../electron/contract/errors.ts';
import type { Candidate } from '../../../electron/engine/snapshots/sources/candidate.ts';
import { selectCandidate } from '../../../electron/engine/platforms/select-candidate.ts';

const service = (name: string): Candidate => ({
  kind: 'systemd',
  name,
  detail: '',
  isRunning: true,
  workloads: [`${name}.service`, `${name}-worker.service`],
  settings: { systemd: [`${name}.service`], paused: [`${name}-worker.service`], on: 'server' },
});

it('finds a service by the name of any of its units, and pauses the workers of all that are selected', () => {
  const found = { candidates: [service('wiki'), service('blog')], problems: [] };
  expect(selectCandidate(found, [], 'shop')).toBeNull();
  expect(selectCandidate(found, ['wiki.service', 'blog-worker'], 'shop')?.settings).toEqual({
    systemd: ['wiki.service', 'blog.service'],
    paused: ['wiki-worker.service', 'blog-worker.service'],
    on: 'server',
  });
});

it('does not mistake the proxy for the system if the account cannot access the containers', () => {
  const denied = new EngineError('refused', 'The account has no access to Docker.', { hint: 'Use sudo.' });
  const found = { candidates: [service('nginx')], problems: [denied] };
  for (const wanted of [[], ['shop']]) expect(() => selectCandidate(found, wanted, 'shop')).toThrow(denied);
  expect(selectCandidate(found, ['nginx'], 'shop')?.name).toBe('nginx');
});

it('selects the server system only by its name', () => {
  const server: Candidate = { ...service('app1'), kind: 'server', settings: { server: 'all', on: 'server' } };
  const select = (name: string, ...others: string[]) =>
    selectCandidate({ candidates: [...others.map(service), server], problems: [] }, [], name)?.name;
  expect(select('app1', 'wiki', 'blog')).toBe('app1');
  expect(select('app1', 'wiki')).toBe('wiki');
  expect(select('shop')).toBeUndefined();
});
