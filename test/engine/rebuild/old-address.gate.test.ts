/** Searches a restored folder on this machine for the old address and for private keys. */
import { execSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { startAddressSearch } from '../../../electron/engine/platforms/old-address.ts';
import { searchRestored } from '../../../electron/engine/platforms/search-restored.ts';
import { PRIVATE_KEY } from '../../../electron/engine/rebuild/examine-secrets.ts';
import { sampleReading } from '../../support/snapshots.ts';
import { sourceFolder } from '../../support/source-folder.ts';
import { createLocalHost } from './local-host.ts';
import type { RebuildContext } from '../../../electron/engine/rebuild/context.ts';

const unused = (): never => expect.fail('not needed for a search');

it('names the file and the line with a command that works, and finds keys by their content', async () => {
  const item = { kind: 'folder', owner: null, size: 0, files_of: null } as const;
  const {
    home,
    values,
    context: local,
  } = await createLocalHost((top) => {
    const data = [`${top}/data`, `${top}/absent`].map((path) => ({
      ...item,
      id: path,
      name: path,
      path,
      workloads: [],
    }));
    return sampleReading({ deployment: { data } });
  });
  const folder = `${home}/data/a/b/c/it's`;
  mkdirSync(folder, { recursive: true });
  writeFileSync(`${folder}/app.conf`, 'PEER=203.0.113.70\nURL=http://me:hunter2@203.0.113.7:80/\n');
  writeFileSync(`${folder}/access.log`, '203.0.113.7\n');
  writeFileSync(`${folder}/authority`, '-----BEGIN EC PRIVATE KEY-----\n');
  const access = { folder: sourceFolder(local.env), place: 'laptop' } as const;
  const comparing = { access, baseline: unused, restores: unused, acceptances: unused, record: unused };
  const context: RebuildContext = { ...local, comparing };
  values['addresses'] = '203.0.113.7=203.0.113.7';
  expect(await (await startAddressSearch(context)).rows).toEqual([]);

  values['addresses'] = '203.0.113.7=203.0.113.20';
  const rows = await (await startAddressSearch(context)).rows;
  const found = 'Has the old address 203.0.113.7 in line 2';
  expect(rows).toMatchObject([{ item: `File ${folder}/app.conf`, found, result: 'different' }]);
  expect(JSON.stringify(rows)).not.toContain('hunter2');
  execSync(/sed .*(?= and restart)/u.exec(rows[0]?.reason ?? '')?.[0] ?? 'false');
  expect(readFileSync(`${folder}/app.conf`, 'utf8')).toMatch(/113\.70\n.*113\.20:80/u);

  const keys = await searchRestored(context, 'find_keys', () => PRIVATE_KEY.source);
  expect([keys?.isComplete, keys?.output.slice(66).trimEnd()]).toEqual([true, `${folder}/authority`]);
});
