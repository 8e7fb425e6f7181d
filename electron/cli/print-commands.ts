/** Implements `runbook show --commands`, which prints each step's live commands with the default parameter values. */
import { dirname } from 'node:path';
import { withoutQuotingMarks } from '../contract/quoting.ts';
import type { Runbook } from '../contract/runbook.ts';
import { withoutUnsetSshOptions } from '../contract/ssh-target.ts';
import { assertionsIn, ownPrograms } from '../contract/step.ts';
import { showArgv } from '../engine/recovery/run/rules/template-variables.ts';
import { resolveParams } from '../engine/runbooks/format/params.ts';
import { rowsOf } from '../engine/runbooks/format/table-rows.ts';
import { formatForShell } from './own-command.ts';
import type { Terminal } from './terminal.ts';
import { fillForDisplay } from '../engine/runbooks/format/fill-for-display.ts';

/** Values that are only known at run time, such as captures, remain as placeholders in braces. */
export function printCommands(terminal: Terminal, runbook: Runbook, dataDir: string): void {
  const builtIns = { runbook_dir: dirname(runbook.path), data_dir: dataDir };
  const { questions } = resolveParams(runbook, {}, 'live', { builtIns });
  const values = Object.fromEntries(questions.flatMap(({ name, value }) => (value === null ? [] : [[name, value]])));
  const names = { values: { ...builtIns, ...values }, captures: new Set<string>() };
  const shown = (text: string): string => withoutQuotingMarks(fillForDisplay(text, names));
  const command = (argv: readonly string[]): string => formatForShell(withoutUnsetSshOptions(showArgv(argv, names)));
  // Preserve line breaks, so scripts can be pasted.
  const printScript = (text: string): void => terminal.line(...text.split('\n'));
  for (const [index, { title, block }] of runbook.steps.entries()) {
    terminal.line(terminal.paint('bold', `${index + 1}. ${shown(title)}`));
    if (block.when !== undefined) terminal.line(`   only if ${block.when}`);
    if (block.at !== undefined) terminal.line(`   on ${shown(block.at.title)}`);
    if (block.kind === 'call') terminal.line(`   calls ${block.runbook}`);
    const rows = rowsOf(block);
    for (const row of rows.length === 0 ? [{ block, action: undefined }] : rows) {
      const stages = ownPrograms(row.block).map(command);
      if (row.action?.work !== undefined) printScript(`   ${shown(row.action.by_hand ?? row.action.title)}`);
      else if (stages.length > 0) printScript(`   $ ${stages.join(' | ')}`);
      else if (row.action?.by_hand !== undefined) printScript(`   ${shown(row.action.by_hand)}`);
      if ('wait_until' in row.block && row.block.wait_until !== undefined)
        printScript(`   wait until: $ ${command(row.block.wait_until.run)}`);
    }
    for (const assertion of assertionsIn(block))
      if ('run' in assertion && assertion.run !== undefined) printScript(`   verify: $ ${command(assertion.run)}`);
  }
}
