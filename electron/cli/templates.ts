/** Lists, copies and suggests runbook templates. */
import { existsSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { EngineError } from '../contract/errors.ts';
import type { RestoreTest } from '../contract/restore-test.ts';
import {
  listTemplates,
  readTemplate,
  templateFor,
  takesBackup,
} from '../engine/features/system-plan/templates/templates.ts';
import { savePlan } from '../engine/features/system-plan/save-plan.ts';
import { planTemplate } from '../engine/features/system-plan/templates/plan-template.ts';
import { newRunbookPath } from './runbook-file.ts';
import type { Session } from './session.ts';
import { isVerified } from '../contract/nightly.ts';
import { currentAuthor } from '../engine/features/editing/runbooks.ts';
import { listExamples } from '../engine/features/system-plan/templates/copy-example.ts';

export function printTemplates(session: Session): void {
  const starters = listTemplates();
  const examples = listExamples();
  session.terminal.document({ starters, examples });
  for (const { name, title } of starters) session.terminal.line(`${name.padEnd(15)}${title}`);
  session.terminal.line(`To copy a template, run: ${session.command(['runbook', 'new', '--from', 'NAME'])}`);
  session.terminal.line(`Example systems: ${examples.map(({ name }) => name).join(', ')}`);
  session.terminal.line(
    `To copy an example system, run: ${session.command(['runbook', 'new', '--from', 'SYSTEM', '--as', 'NAME'])}`,
  );
}

function backupPattern(session: Session, typed: string): string {
  const path = session.path(typed);
  if (typed.includes('://') || (existsSync(path) && statSync(path).isDirectory()))
    throw new EngineError('usage', 'With --from, --backup must be a local file or pattern.', {
      hint: "Put patterns in quotes, for example '/mnt/nas/shop-*.sql.gz'.",
    });
  return path;
}

export function copyTemplate(session: Session, from: string, options: { backup?: string; output?: string }): void {
  const starter = readTemplate(from);
  const { id, tried, untried } = starter;
  const backups = options.backup === undefined ? null : backupPattern(session, options.backup);
  const path = newRunbookPath(session, id, options.output);
  const plan = planTemplate(starter, { path, id, author: currentAuthor(), backups });
  savePlan(plan);
  const system = join(dirname(path), plan.systemFile);
  const { terminal } = session;
  terminal.document({ id, path, system_file: system, tried, untried });
  terminal.line(`Created draft runbook ${path}.`);
  terminal.line(`Tested: ${tried}`);
  terminal.line(`Not tested: ${untried}`);
  terminal.line(`Set your own paths and names under "values" in ${system}.`);
  terminal.line(`To rehearse the runbook, run: ${session.command(['rehearse', path])}`);
  terminal.line(`To add it to this laptop, run: ${session.command(['runbook', 'add', path, '--link'])}`);
}

/** Suggests each template at most once, for the backup with the most rows. */
export function offerTemplates(session: Session, proofs: readonly RestoreTest[]): void {
  const rowsOf = ({ tables }: RestoreTest): number => tables.reduce((sum, { rows }) => sum + rows, 0);
  const offered = new Set<string>();
  for (const { backup, tables, outcome } of proofs.toSorted((a, b) => rowsOf(b) - rowsOf(a))) {
    const starter = isVerified(outcome) ? templateFor({ backup, tables }) : null;
    if (starter === null || offered.has(starter.name)) continue;
    offered.add(starter.name);
    const place = takesBackup(starter, backup) ? ['--backup', backup.pattern] : [];
    session.terminal.line(
      `Optional: the template "${starter.title}" can also replace the data on a broken server. To copy it, run:`,
    );
    session.terminal.line(`  ${session.command(['runbook', 'new', '--from', starter.name, ...place])}`);
  }
}
