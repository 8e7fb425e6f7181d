/** Tests which routes a restore point takes to its target. */
import { expect, it } from 'vitest';
import { StageRequest } from '../../../electron/contract/stage-request.ts';
import { chooseRoutes, type RouteFacts } from '../../../electron/engine/restore/step/routes/choose-routes.ts';

const ON_HOST = { namespaces: [], targetPolicy: { mayRead: true } };
const OWN_SERVER = { ...ON_HOST, databaseHost: { otherOwner: null } };

const orderOf = (into: string, backup: object = {}): StageRequest =>
  StageRequest.parse({
    name: 'data',
    prefix: 'data',
    backup: { kind: 'backup', at: '/backups', level: 'restored', ...backup },
    into,
    target: 'shop',
    known_as: 'shop',
    owner: '',
    newest: '',
    before: '',
    needs_alive: [],
    secrets: [],
  });

function describeRoutes(engine: RouteFacts['spec']['engine'], order: StageRequest, restore: RouteFacts['restore']) {
  const routes = chooseRoutes({ spec: { engine }, order, restore });
  return routes.map(({ id, obstacle }) => (obstacle === null ? id : `closed ${id}`)).join(', ');
}

it.each<[RouteFacts['spec']['engine'], string, RouteFacts['restore'], string]>([
  ['tar', 'folder', ON_HOST, 'through-laptop'],
  ['restic', 'folder', { namespaces: [] }, 'through-laptop'],
  ['restic', 'folder', ON_HOST, 'folder-on-target, through-laptop'],
  ['borg', 'folder', { ...ON_HOST, targetPolicy: { mayRead: false } }, 'closed folder-on-target, through-laptop'],
  ['borg', 'folder', { ...ON_HOST, corruptFiles: { areExpected: true } }, 'closed folder-on-target, through-laptop'],
  ['borg', 'postgres', OWN_SERVER, 'dump-on-target, through-laptop'],
  ['borg', 'mongodb', ON_HOST, 'through-laptop'],
  ['pgbackrest', 'postgres', ON_HOST, 'through-laptop'],
  ['pgbackrest', 'postgres', OWN_SERVER, 'data-directory, through-laptop'],
  [
    'barman',
    'postgres',
    { ...ON_HOST, databaseHost: { otherOwner: 'it is shared' } },
    'closed data-directory, through-laptop',
  ],
])('takes %s into %s with %j by: %s', (engine, into, restore, routes) => {
  expect(describeRoutes(engine, orderOf(into), restore)).toBe(routes);
});

it('dumps a database that the step renames', () => {
  const order = orderOf('postgres', { database: 'old_shop' });
  expect(describeRoutes('pgbackrest', order, OWN_SERVER)).toBe('closed data-directory, through-laptop');
});
