/** Adds signed systems that each restore one archive, for tests that need several of them. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { CommandFolder } from './command-folder.ts';
import { runbookText, writeSystem } from './system-folder.ts';

/** @returns The folder of its files. It is not next to those of other systems. */
export async function addSmallSystem(cli: CommandFolder, system: string, fields: object = {}): Promise<string> {
  cli.write('page.md', 'The first page');
  execFileSync('tar', ['-czf', `${system}.tar.gz`, 'page.md'], { cwd: cli.folder });
  const folder = writeSystem(
    join(cli.folder, system, 'files'),
    {
      system,
      title: system,
      targets: { rto: '2h', rpo: '24h' },
      backups: { pages: { at: join(cli.folder, `${system}.tar.gz`) } },
      places: { server: { ssh: 'root@srv1.invalid' }, site: { folder: `/srv/${system}`, on: 'server' } },
      ...fields,
    },
    { [system]: runbookText(system, [{ id: 'restore', kind: 'restore', backup: 'pages', on: 'site' }], { system }) },
  );
  const added = await cli.run('runbook', 'add', folder, '--link', '--sign', '--by', 'Kim');
  expect(added.status, added.stdout + added.stderr).toBe(0);
  return folder;
}
