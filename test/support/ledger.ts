/** A system whose backup is a dated archive outside its own folder. It is restored to a folder on this laptop. */
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { z } from 'zod';
import { SystemRow } from '../../electron/contract/home.ts';
import { PlanStatus } from '../../electron/contract/recovery-plan.ts';
import { commandFolder } from './command-folder.ts';
import { runbookText, writeSystem } from './system-folder.ts';

const Status = z.object({ systems: z.tuple([SystemRow]), plan: PlanStatus, wrong_clock: z.string().optional() });

export function prepareLedger(env: Record<string, string> = {}) {
  const cli = commandFolder({ PASS: 'four quiet words here', ...env });
  onTestFinished(() => cli.remove());
  const backups = join(cli.folder, 'nas');
  mkdirSync(backups);
  cli.write('accounts.csv', 'rent,1200');
  const archive = join(backups, `books-${new Date().toISOString().slice(0, 10)}.tar.gz`);
  execFileSync('tar', ['-czf', archive, 'accounts.csv'], { cwd: cli.folder });
  const files = join(cli.folder, 'systems', 'ledger');
  const runbook = join(files, 'ledger.runbook.md');
  const write = ({ places, ...fields }: Record<string, object> = {}): void => {
    const system = {
      system: 'ledger',
      title: 'Ledger',
      targets: { rto: '2h', rpo: '36h' },
      backups: { books: { at: join(backups, 'books-*.tar.gz') } },
      places: { live: { folder: join(cli.folder, 'live') }, ...places },
      ...fields,
    };
    const steps = [
      { id: 'verify', kind: 'check', check: 'backup-books', budget: '1m' },
      { id: 'restore', kind: 'restore', backup: 'books', on: 'live' },
    ];
    writeSystem(files, system, { ledger: runbookText('ledger', steps, { system: 'ledger' }) });
  };
  return {
    ...cli,
    backups,
    archive,
    files,
    runbook,
    writeSystem: write,
    async add(fields?: Record<string, object>, how = '--link') {
      write(fields);
      expect(await cli.run('runbook', 'add', runbook, how, '--sign')).toMatchObject({ status: 0 });
    },
    async status() {
      const { systems, ...rest } = Status.parse((await cli.run('status', '--json')).json());
      return { ...systems[0], ...rest };
    },
    enroll: () => cli.run('people', 'enroll', 'Ines', '--role', 'operator', '--passphrase-env', 'PASS'),
    recover: (what = 'ledger') => cli.run('recover', what, '--operator', 'Ines'),
  };
}
