// @needs hosts, postgres, docker
/** Adds a real Compose project over SSH at a terminal. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { commandFolder, errorOf } from '../support/command-folder.ts';
import { startHostLab } from '../support/hosts/host-lab.ts';
import { installShop, SHOP } from '../support/hosts/projects/shop.ts';
import { pathWithCompose } from '../support/hosts/roots.ts';

const PASSPHRASE = 'a long passphrase of Kim';
const STATE = `docker ps -aq --no-trunc; docker images -q | sort; find ${SHOP.folder} /var/lib/docker/volumes/shop_uploads -printf '%p %T@\\n'`;

it('reaches Ready with six answers, and changes nothing in production', { timeout: 600_000 }, async () => {
  const lab = await startHostLab();
  onTestFinished(() => lab.close());
  const host = await lab.startHost({ engine: 'docker', isKnown: false });
  const env = { ...lab.env, PATH: await pathWithCompose(), BLACKSTART_CREDENTIALS: 'vault' };
  const cli = commandFolder(env);
  onTestFinished(cli.remove);
  await (await installShop(lab, host)).backUp(join(cli.folder, 'nas'));
  const before = await host.run(STATE);
  expect(errorOf(await cli.run('system', 'add', 'shop', '--from', host.url, '--yes', '--json')).reason).toBe(
    'host-key',
  );

  const argv = ['system', 'add', 'shop', '--from', host.url, '--no-nightly', '--data-dir', cli.data];
  const terminal = spawnInTerminal(argv, { env, cwd: cli.folder, patienceMs: 180_000 });
  // The command would wait forever at any further prompt.
  const answers = [
    ['Trust this host key?', 'y'],
    ['Where are the backups?', 'nas'],
    ['Press Enter to add Shop', ''],
    ['the new credential file', PASSPHRASE],
    ['Confirm new passphrase', PASSPHRASE],
    ['Sign these files', 'y'],
  ] as const;
  for (const [question, answer] of answers) await terminal.at(question, answer);
  const { shown, status } = await terminal.end();
  expect([status, /Shop: (?!Note\.)([\w ]+)\./u.exec(shown)?.[1]], shown).toEqual([0, 'Ready']);
  expect(shown).toContain('system access shop');

  const files = readdirSync(cli.folder).filter((name) => name.startsWith('shop'));
  expect(files).toEqual(['shop-rebuild.runbook.md', 'shop.runbook.md', 'shop.system.yaml']);
  const written = files.map((name) => readFileSync(join(cli.folder, name), 'utf8')).join('');
  expect(written).not.toContain('Storm lantern');
  for (const secret of [SHOP.appKey, SHOP.databasePassword]) expect(`${shown}${written}`).not.toContain(secret);
  expect(await host.run(STATE)).toBe(before);

  const refused = await cli.run('system', 'add', 'blog', '--from', `ssh://nobody@${host.address}`, '--yes', '--json');
  expect(errorOf(refused).reason).toBe('login-refused');
});
