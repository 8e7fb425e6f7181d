// @needs mariadb, postgres
/**
 * The files in sql-exports/ were written by Adminer 4.8.1 and by `gitea dump` 1.25.5. Only two of Gitea's tables are
 * kept.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { detectFormat } from '../../../electron/engine/detection/formats/registry.ts';
import { makeBench } from '../../support/probe.ts';
import { proveCounting } from '../../support/prove-counting.ts';

const bench = makeBench();
afterAll(() => bench.remove());

const pathOf = (name: string): string => join(import.meta.dirname, 'sql-exports', name);

describe.each([
  ['mysql', 'mysqldump'],
  ['postgres', 'postgres-plain'],
] as const)('SQL that another program wrote for %s', (server, engine) => {
  const listed = (text: string) => {
    writeFileSync(join(bench.folder, 'changed.sql'), text);
    return bench.probe({ kind: 'backup', engine, at: 'changed.sql', level: 'listed' });
  };
  const [adminer = '', gitea = ''] = ['adminer', 'gitea'].map((name) =>
    readFileSync(pathOf(`${name}-${server}.sql`), 'utf8'),
  );

  it('is recognised', () => {
    expect([adminer, gitea].map((text) => detectFormat(Buffer.from(text)))).toEqual([engine, engine]);
  });

  it('by Adminer is restored into the database that it names and does not create', async () => {
    const found = await proveCounting(bench, engine, pathOf(`adminer-${server}.sql`));
    // For PostgreSQL, this version restarts a sequence at the last value already in use.
    expect(found).toMatchObject({ outcome: server === 'mysql' ? 'pass' : 'warn', rows: { lamps: 2 } });
  });

  it('by Adminer fails without its last line, or with an error in it', async () => {
    const cut = adminer.slice(0, adminer.lastIndexOf('-- '));
    for (const text of [cut, cut + adminer, adminer.slice(0, adminer.indexOf('INSERT'))])
      expect((await listed(text)).evidence['fault']).toBe('cut-off');
    expect((await listed(adminer)).outcome).toBe('pass');
    expect((await listed(adminer.replace('INSERT', '-- permission denied\nINSERT'))).evidence['fault']).toBe(
      'incomplete',
    );
  });

  it('by Gitea is restored, and fails when it ends inside a statement', async () => {
    const found = await proveCounting(bench, engine, pathOf(`gitea-${server}.sql`));
    expect(found).toMatchObject({ outcome: 'pass', rows: { email_address: 1, version: 1 } });
    expect(found.summary).toContain('no completion marker');
    expect((await listed(gitea.slice(0, -2))).evidence['fault']).toBe('cut-off');
  });
});
