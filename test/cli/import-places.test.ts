/** Tests that commands an imported page runs on a remote host never become local steps. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { parse } from 'yaml';
import { type CommandFolder, commandFolder } from '../support/command-folder.ts';
import { loadRunbook } from '../support/load-runbook.ts';

let cli: CommandFolder;
beforeEach(() => {
  cli = commandFolder();
});
afterEach(() => cli.remove());

const sh = (code: string): string => `\n\`\`\`sh\n${code}\n\`\`\`\n`;
const read = (name: string): string => readFileSync(join(cli.folder, name), 'utf8');

async function imported(page: string, name = 'blog.md') {
  const said = await cli.run('runbook', 'import', cli.write(name, page));
  expect(said.status, said.stdout + said.stderr).toBe(0);
  const { steps } = loadRunbook(join(cli.folder, 'blog.runbook.md'));
  const places = steps.map(({ block }) => (block.kind === 'run' ? (block.at?.name ?? 'laptop') : 'person'));
  return { steps, places };
}

const LOGIN = sh('cd /here\nexport LOCAL=1\nssh -p 2222 kim@web1.example\ncd site\npsql blog < all.sql');

it('assigns commands after a login to a target, with the remote folder and no local state', async () => {
  const { steps, places } = await imported(`${LOGIN}On the server, start it:${sh('systemctl start blog\nexit\nls')}`);
  expect(places).toEqual(['web1', 'web1', 'laptop']);
  expect(parse(read('system.yaml'))).toMatchObject({
    system: 'blog',
    places: { web1: { ssh: 'kim@web1.example', port: 2222 } },
  });
  const there = JSON.stringify(steps[0]?.block);
  expect(there).toMatch(/cd site.*psql blog < all\.sql/u);
  expect(there).not.toMatch(/LOCAL|\/here|stdin/u);
  expect(JSON.stringify(steps[2]?.block)).toMatch(/cd \/here.*export LOCAL=/u);
});

it.each([
  ['Back on your laptop, clean up:', 'rm -r notes'],
  ['Then on the new server:', 'rm -r notes'],
  ['Fetch it.', 'scp kim@web1.example:all.sql .'],
  ['Become root.', 'rm -r notes'],
])('creates a manual step if the page continues without an exit: %s', async (words, command) => {
  const { places } = await imported(`${LOGIN}${words}${sh(command)}${sh('rm -r more')}`);
  expect(new Set(places.slice(places.indexOf('web1') + 1))).toEqual(new Set(['person']));
  expect(places).toContain('web1');
});

it('does not modify an existing system file', async () => {
  const other = 'blackstart: 1\nsystem: wiki\ntitle: Wiki\n';
  cli.write('system.yaml', other);
  expect((await imported(LOGIN)).places).toEqual(['web1']);
  const own = read('blog.system.yaml');
  await cli.run('runbook', 'import', cli.write('blog.md', sh('ssh web2\nreboot')), '--output', 'two.runbook.md');
  expect([read('system.yaml'), read('blog.system.yaml')]).toEqual([other, own]);
  expect(loadRunbook(join(cli.folder, 'two.runbook.md')).steps).toMatchObject([{ block: { kind: 'manual' } }]);
});

it('leaves the commands after a change of host to a person', async () => {
  const { places } = await imported(
    `Stop it:${sh('systemctl stop blog')}Pack it on the old machine:${sh('cd /srv\ntar -cf a.tar blog')}Then on your new host:${sh('tar -xf a.tar')}`,
  );
  expect(places).toEqual(['laptop', 'person', 'person']);
  expect(existsSync(join(cli.folder, 'system.yaml'))).toBe(false);
});

it('does not send a command to the previous host if it misses a second change of host', async () => {
  const { places } = await imported(
    `Pack it on the old machine:${sh('tar -cf a.tar blog')}The replacement gets the files:${sh('tar -xf a.tar')}`,
  );
  expect(places).toEqual(['person', 'person']);
});

it.each([
  ['docker exec db sh -c "zcat /all.gz | psql blog"', 'laptop'],
  ["ssh web1 'mysql blog < all.sql'", 'laptop'],
  ['su - postgres -c "cat all.sql | psql"', 'laptop'],
  ['docker exec -it db bash -lc "cd /tmp && psql blog"', 'person'],
])('detects whether %s exits on its own', async (command, place) => {
  expect((await imported(`#!/bin/sh\n${command}\n`, 'blog.sh')).places).toEqual([place]);
});
