import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { listRunbooks } from '../../electron/engine/runbooks/format/library.ts';
import { listExamples } from '../../electron/engine/runbooks/starters/copy-example.ts';
import { type CommandFolder, commandFolder, errorOf } from '../support/command-folder.ts';

let cli: CommandFolder;
beforeEach(() => {
  cli = commandFolder();
});
afterEach(() => cli.remove());

const copy = (from: string, ...more: string[]) =>
  cli.run('runbook', 'new', '--from', from, '--as', 'my-shop', '--json', ...more);

it.each(listExamples().map(({ name }) => name))(
  'copies %s under a new name, with nothing of the old one',
  async (example) => {
    const said = await copy(example);
    expect(said.status, said.stderr).toBe(0);
    const folder = join(cli.folder, 'my-shop');
    const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
    const all = files
      .map(({ parentPath, name }) => `${name}\n${readFileSync(join(parentPath, name), 'utf8')}`)
      .join('\n');
    expect(all.match(new RegExp(`.*(?<![a-z])${example}(?![a-z]).*|verified: \\d.*|^history:`, 'gimu'))).toBeNull();
    const entries = listRunbooks([folder]);
    expect(entries.length).toBeGreaterThan(0);
    for (const { runbook } of entries) expect(runbook?.front).toMatchObject({ system: 'my-shop', draft: true });
  },
);

it('writes a value as it is given, and nothing where one is wrong or the folder is taken', async () => {
  expect(errorOf(await copy('ampora', '--param', 'pg_port=many')).code).toBe('usage');
  expect(errorOf(await copy('ampora', '--param', 'stanca=x')).hint).toContain('stanza');
  expect((await copy('ampora', '--param', "stanza=it's: #1", '--param', 'pg_host=db.shop.example')).status).toBe(0);
  const { runbook } = listRunbooks([join(cli.folder, 'my-shop')]).find(({ id }) => id === 'my-shop-total-loss') ?? {};
  expect(runbook?.front.params).toMatchObject({
    stanza: { default: "it's: #1" },
    pg_host: { default: 'db.shop.example' },
  });
  expect(errorOf(await copy('ampora')).code).toBe('refused');
});
