/**
 * Records a release's restore test results, saved runbook, schedule, test reports and index. Run it like
 * `record-release.ts`.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { callCommand } from '../support/call-command.ts';
import { packHome } from './archives.ts';
import { backUpTill, INSTALLED, PROOF_VIEWS, PROOFS_ENV, PROOFS_HOME } from './proofs-home.ts';

const kept = process.argv[2] ?? '';
const root = resolve(import.meta.dirname, '../..');
const inHome = (name: string): string => join(PROOFS_HOME, name);

async function good(...argv: string[]): Promise<string> {
  const { status, stdout, stderr } = await callCommand({ env: PROOFS_ENV, cwd: PROOFS_HOME }, ...argv);
  if (status !== 0) throw new Error(`${argv.join(' ')} ended with ${status}:\n${stdout}${stderr}`);
  return stdout;
}

rmSync(PROOFS_HOME, { recursive: true, force: true });
for (const folder of ['backups', 'bin']) mkdirSync(inHome(folder), { recursive: true });
writeFileSync(inHome('table'), '');
writeFileSync(
  inHome('bin/crontab'),
  '#!/bin/sh\n# A stand-in for crontab\nif [ "$1" = -l ]; then cat ~/table; else cat >~/table; fi\n',
  { mode: 0o755 },
);
for (const hours of [25, 1]) backUpTill(new Date(Date.now() - hours * 3_600_000));

await good('prove', 'backups', '--no-save', '--report', 'proof.html', '--by', 'Mara Lind');
await good('prove', 'backups', '--pick', 'blue heron 42', '--by', 'Mara Lind');
await good('prove', 'backups', '--save', '--name', 'till', '--by', 'Mara Lind');
await good('runbook', 'add', 'till.runbook.md', '--sign', '--by', 'Mara Lind');
// The index is only written once the journal is large enough.
while (!existsSync(inHome('data/index'))) {
  await good('rehearse', 'till-restore', '--by', 'Mara Lind');
  await good('runs');
}
await good('timer', 'set', '--system', 'cron', '--prometheus', 'night.prom');
execFileSync('sh', [inHome('data/nightly.sh')], { env: PROOFS_ENV });
await good('report', 'year', '-o', 'year.html');

const views: Record<string, unknown> = {};
for (const [name, argv] of Object.entries(PROOF_VIEWS))
  views[name] = JSON.parse((await good(...argv, '--json')).replaceAll(root, INSTALLED));
mkdirSync(kept, { recursive: true });
writeFileSync(join(kept, 'proofs.json'), `${JSON.stringify({ at: new Date().toISOString(), views })}\n`);
for (const file of ['data/nightly.sh', 'data/timer.json'].map(inHome))
  writeFileSync(file, readFileSync(file, 'utf8').replaceAll(root, INSTALLED));
packHome(PROOFS_HOME, join(kept, 'proofs'), ['nightly.log']);
rmSync(PROOFS_HOME, { recursive: true });
