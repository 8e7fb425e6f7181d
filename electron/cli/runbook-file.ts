/** Helpers shared by the commands that create runbooks. */
import { join } from 'node:path';
import { RUNBOOK_SUFFIX } from '../engine/runbooks/format/library.ts';
import type { Session } from './session.ts';
import type { Terminal } from './terminal.ts';
import type { LintReport } from '../contract/runbook.ts';

export const OUT_OPTION = ['-o, --output <path>', 'output file or folder (default: the current folder)'] as const;

export function newRunbookPath(session: Session, id: string, out = '.'): string {
  return session.path(out.endsWith('.md') ? out : join(out, `${id}${RUNBOOK_SUFFIX}`));
}

export function printFindings(
  terminal: Terminal,
  file: string,
  findings: LintReport['files'][number]['findings'],
): void {
  for (const { rule, severity, line, column, message, fix } of findings) {
    terminal.line(
      `${file}:${line}:${column}: ${terminal.paint(severity === 'error' ? 'red' : 'amber', severity)} ${message} [${rule}]`,
    );
    if (fix !== '') terminal.line(`    ${fix}`);
  }
}
