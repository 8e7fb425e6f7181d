/** Tests restore planning without a server. */
import { describe, expect, it } from 'vitest';
import type { StepAction } from '../../../../electron/contract/step.ts';
import type { OwnedDump } from '../../../../electron/engine/backups/formats/dump-pass.ts';
import type { Level, OpenedPath, Taken } from '../../../../electron/engine/restore/plan/opened-path.ts';
import { plan, printPlan } from '../../../../electron/engine/restore/plan/plan.ts';
import { parseTarget } from '../../../../electron/engine/restore/staging/restore-target.ts';
import { canKeepOwners } from '../../../../electron/engine/restore/staging/target-server.ts';
import { directTarget } from '../../../../electron/engine/databases/load-commands.ts';
import type { LoadTarget } from '../../../../electron/engine/databases/core/load-target.ts';
import { planLoad } from '../../../../electron/engine/databases/plan-load.ts';
import {
  describePlace,
  wrapForTarget,
  ResolvedTargets,
} from '../../../../electron/engine/runbooks/system-file/resolved-targets.ts';
import { withoutEmptyOptions } from '../../../../electron/engine/base/shell/template.ts';
import { fillForDisplay } from '../../../../electron/engine/runbooks/format/fill-for-display.ts';

const OWNED: OwnedDump = {
  form: 'archive',
  database: null,
  encoding: 'UTF8',
  mainOwner: 'app',
  owners: ['app'],
  roles: new Map(Object.entries({ app: '', reader: '' })),
};
const WHOLE = { kind: 'database', file: 'database.sql', database: null, table: null } as const;

function level(engine: Level['engine'], name: string, layers: string[] = []): Level {
  return { engine, name, layers, isFolder: false, cipher: undefined, evidence: {} };
}
function pathOf(taken: Taken, ...way: Level[]): OpenedPath {
  const at = `/nas/${way[0]?.name ?? ''}`;
  return { at, source: { at }, hasPassphrase: false, way, taken };
}
const to = (text: string) => parseTarget(text, (path) => path);
const actionsFor = (into: LoadTarget['into'], mode: LoadTarget['mode']): StepAction[] =>
  planLoad(directTarget({ into, mode, name: 'shop' }));
const textOf = ({ run = [], pipe = [run] }: StepAction): string => pipe.flat().join(' ');

describe('plan', () => {
  it('covers every nesting level, down to the commands that run on the server', () => {
    const path = pathOf(
      { ...WHOLE, owned: OWNED },
      level('tar', 'night.tgz', ['gzip']),
      level('postgres-custom', 'db/shop.dump'),
    );
    const planned = plan(path, to('postgres://kim@db1/shop'));
    expect(planned.load?.actions).toEqual(actionsFor('postgres', 'create'));
    expect(printPlan(planned, { options: 'OWNER app' }, new Map([['app', 'LOGIN']]))).toEqual([
      'mkdir -p -m 700 unpacked-1',
      expect.stringMatching(/^gzip -dc \/nas\/night.tgz \| tar .*--directory=unpacked-1$/u),
      'export PGHOST=db1 PGUSER=kim',
      expect.stringMatching(/^printf .*CREATE ROLE "app" LOGIN.* \| psql /u),
      expect.stringContaining('CREATE DATABASE "shop" TEMPLATE template0 OWNER app'),
      'pg_restore --exit-on-error --no-tablespaces --dbname=shop < unpacked-1/db/shop.dump',
    ]);
  });

  it('restores one table through a temporary server, and does not create an existing database', () => {
    const path = pathOf({ ...WHOLE, file: 'orders.sql', table: 'orders' }, level('mysqldump', 'shop.sql'));
    const lines = printPlan(plan(path, to('mysql://kim@/live?socket=/run/s'), true));
    expect(lines.slice(lines.indexOf('# On the target server:') + 1)).toEqual([
      expect.stringMatching(/^mariadb --user=kim --socket=\/run\/s .*--database=live < orders.sql$/u),
    ]);
  });

  it.each([
    ['postgres-dumpall', /^sed .* \| psql .*--dbname=postgres/u],
    ['mongodump', /^mongorestore --stopOnError .*--archive < out\/all$/u],
  ] as const)('unpacks %s into a folder, and says how to load it', (engine, load) => {
    const planned = plan(pathOf({ kind: 'plain', file: 'all' }, level(engine, 'all.gz', ['gzip'])), to('out'));
    expect(planned.load).toBeUndefined();
    expect(printPlan(planned).at(-1)).toMatch(load);
  });
});

describe('planLoad', () => {
  it.each(['postgres', 'mysql'] as const)('loads %s with the same command in a step and in the command', (into) => {
    const loads = (mode: LoadTarget['mode']): string[] =>
      actionsFor(into, mode)
        .filter(({ title }) => title.startsWith('Load'))
        .map((action) => textOf(action).replace(/\{\{(?:new|loaded)\}\}/u, 'shop'));
    expect(new Set(loads('create'))).toEqual(new Set(loads('replace')));
    // Only a load into an existing database must be one transaction.
    const withoutCommits = (text: string): string =>
      text.replace(/ --single-transaction| --command=SET sync.*= off/u, '');
    expect(loads('add').map(withoutCommits)).toEqual(loads('create').map(withoutCommits));
    expect(loads('add').filter((text) => /^p/u.test(text) && !text.includes('--single-transaction'))).toEqual([]);
  });

  it.each(['postgres', 'mysql'] as const)('drops nothing in %s that it has not created', (into) => {
    expect(JSON.stringify([actionsFor(into, 'add'), actionsFor(into, 'all-databases')])).not.toMatch(/DROP |RENAME/u);
    const creation = actionsFor(into, 'create').find((action) => textOf(action).includes('CREATE DATABASE'));
    expect(creation).not.toHaveProperty('on_failure');
    expect(actionsFor(into, 'replace').flatMap(({ on_failure: one }) => one?.run ?? [])).not.toContainEqual(
      expect.stringContaining('shop'),
    );
  });

  it.each([
    ['postgres', 'all-databases'],
    ['mysql', 'all-databases'],
    ['mongodb', 'all-databases'],
    ['postgres', 'new'],
    ['mysql', 'new'],
    ['sqlite', 'new'],
    ['folder', 'new'],
  ] as const)('checks %s first in the mode %s, and says what a failed load leaves', (into, mode) => {
    const actions = actionsFor(into, mode);
    expect(actions[0]?.title).toBe('Check that no data would be overwritten');
    const loads = actions.filter(({ stdin }) => JSON.stringify(stdin ?? '').includes('/data'));
    expect(new Set(loads.map(({ on_failure: one }) => typeof one?.left))).toEqual(new Set(['string']));
  });
});

it.each([
  ['a user who can create roles', true, {}, true],
  ['the owner, if the other roles exist', false, { app: true, reader: false }, true],
  ['the owner, if a role is missing', false, { app: true }, false],
  ['a user who cannot act as the owner', true, { app: false }, false],
])('decides whether owners are kept for %s', (_, mayCreate, roles, expected) => {
  expect(canKeepOwners({ isSuperuser: false, mayCreate, isMemberOf: new Map(Object.entries(roles)) }, OWNED)).toBe(
    expected,
  );
});

describe.each([
  ['mariadb', { mysql: 'shop', host: '{{host}}', port: '{{port}}', user: '{{user}}' }],
  ['psql', { postgres: 'shop', host: '{{host}}', port: '{{port}}', user: '{{user}}' }],
  ['mongorestore', { mongodb: 'mongodb://db1', user: '{{user}}', options: '' }],
])('an empty option of %s', (program, db) => {
  const values = { host: '', port: '', user: '' };
  it.each([undefined, 'server', 'box'])('is left out on %s', (on) => {
    const places = {
      server: { ssh: 'kim@shop', sudo: true },
      box: { container: 'db', on: 'server' },
      db: { ...db, on },
    };
    const place = new ResolvedTargets({ blackstart: 1, system: 'shop', title: 'Shop', places }, 'live').place('db');
    const { argv } = wrapForTarget(place, { argv: [program], env: {} });
    expect(withoutEmptyOptions(argv, values).join(' ')).not.toMatch(/--(?:host|port|user|config)/u);
    expect(withoutEmptyOptions(argv, { ...values, user: 'kim' }).join(' ')).toContain('--user');
    expect(fillForDisplay(describePlace(place), { values })).toMatch(
      /^(?:the database shop|MongoDB at mongodb:\/\/db1)(?:$|, on )/u,
    );
  });
});
