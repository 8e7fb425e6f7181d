/** A runbook with the parameter values that a live run would start with. */
import { homedir } from 'node:os';
import { dirname, resolve } from 'node:path';
import type { Runbook } from '../../../contract/runbook.ts';
import { fillForDisplay } from '../../recovery/run/rules/template-variables.ts';
import { resolveParams } from '../../runbooks/format/params.ts';

export interface FilledRunbook {
  runbook: Runbook;
  /** A parameter without a value stays as it is written. */
  fill(text: string): string;
  /** Makes a path from the runbook absolute. */
  pathOf(file: string): string;
}

export function fillRunbook(runbook: Runbook, dataDir: string): FilledRunbook {
  const builtIns = { runbook_dir: dirname(resolve(runbook.path)), data_dir: dataDir };
  const { questions } = resolveParams(runbook, {}, 'live', { builtIns });
  const usual = Object.fromEntries(questions.flatMap(({ name, value }) => (value === null ? [] : [[name, value]])));
  return {
    runbook,
    fill: (text) => fillForDisplay(text, { values: { ...usual, ...builtIns }, captures: new Set() }),
    pathOf: (file) => (file.startsWith('~/') ? resolve(homedir(), file.slice(2)) : resolve(builtIns.runbook_dir, file)),
  };
}
