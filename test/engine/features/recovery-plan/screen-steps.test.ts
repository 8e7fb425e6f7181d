import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { screenSteps } from '../../../../electron/engine/features/recovery-plan/screen-steps.ts';
import { commandFolder } from '../../../support/command-folder.ts';
import { loadRunbook } from '../../../support/load-runbook.ts';
import { runbookText, writeSystem } from '../../../support/system-folder.ts';

function screen(line: string, on?: string) {
  const { folder, remove } = commandFolder();
  onTestFinished(remove);
  const step = { id: 'load', kind: 'run', budget: '1m', run: ['sh', '-c', line], on };
  writeSystem(folder, { places: { server: { ssh: 'root@shop.invalid' } } }, { shop: runbookText('shop', [step]) });
  return screenSteps([loadRunbook(join(folder, 'shop.runbook.md'))], ['/home/kim']);
}

it.each([
  'psql postgres://app:hunter2@db/shop',
  "curl 'https://status.test/up?site=2&api_key=hunter2'",
  "PGPASSWORD='hunter2' psql",
  'mariadb --password=hunter2 shop',
])('finds the secret in %s', (line) => {
  expect(screen(line).stepsWithSecrets).toEqual(['Step 1']);
});

it.each([
  'psql "postgres://app:$PASSWORD@db/shop"',
  "curl 'https://shop.test:8443/a@b?page=2'",
  'PGPASSWORD="$(cat password)" psql',
  'restic --password-file=key snapshots',
  'ls /srv/home/kim/files',
])('finds nothing in %s', (line) => {
  expect(screen(line)).toEqual({ stepsWithSecrets: [], stepsWithLaptopFiles: [] });
});

it('names a step that needs a file of the laptop, unless it runs on a server', () => {
  const line = "sh '/home/kim/restore it.sh'";
  expect(screen(line).stepsWithLaptopFiles).toEqual(['Step 1']);
  expect(screen(line, 'server').stepsWithLaptopFiles).toEqual([]);
});
