/** Linked systems whose folders are gone, as with an unmounted drive. */
import { mkdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { errorOf, wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { freshLaptop, pack } from '../support/second-laptop.ts';

useCheapScryptStandIn();

it('names the missing folders, and keeps their systems in the kit', async () => {
  const laptop = freshLaptop();
  const at = (name: string): string => join(laptop.folder, name);
  const runbook = wikiRunbook(`## Restore\n${wikiStep('look', 'kind: manual\nconfirm: It is back.')}`);
  for (const name of ['wiki', 'blog']) {
    mkdirSync(at(name));
    laptop.write(`${name}/restore.runbook.md`, runbook.replaceAll('wiki', name));
    await laptop.run('runbook', 'add', name, '--link', '--sign');
  }
  await pack(laptop, at('kit'));

  laptop.write('blog/restore.runbook.md', runbook.replaceAll('wiki', 'blog').replace('kind: manual', 'kind: magic'));
  expect((await laptop.run('status', 'blog')).status).toBe(1);
  laptop.write('blog/restore.runbook.md', runbook.replaceAll('wiki', 'blog'));

  renameSync(at('wiki'), at('unmounted-wiki'));
  expect((await laptop.run('status', '--json')).json()).toMatchObject({
    systems: [{ system: 'blog' }],
    missing_paths: [{ path: at('wiki') }],
    invalid_runbooks: 0,
  });
  for (const command of [
    ['status', 'wiki'],
    ['recover', '--all'],
    ['kit', 'pack', at('kit'), '--no-program'],
  ]) {
    const { message, hint = '' } = errorOf(await laptop.run(...command, '--json'));
    expect(`${message} ${hint}`).toContain(at('wiki'));
  }

  renameSync(at('blog'), at('unmounted-blog'));
  for (const command of [['status'], ['system', 'list']]) {
    const { status, stdout } = await laptop.run(...command);
    expect(status).toBe(command[0] === 'status' ? 1 : 0);
    expect(stdout).toContain(`${at('wiki')} and ${at('blog')} are missing`);
    expect(stdout).not.toMatch(/No systems|No backups|system add/u);
  }

  for (const name of ['wiki', 'blog']) await laptop.run('runbook', 'remove', at(name));
  expect((await pack(laptop, at('kit'))).systems).toEqual([]);
});
