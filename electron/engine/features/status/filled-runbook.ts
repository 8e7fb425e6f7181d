/** A runbook with the parameter values that a live run would start with. */
import { homedir } from 'node:os';
import { dirname, resolve } from 'node:path';
import type { Runbook } from '../../../contract/runbook.ts';
import { resolveParams } from '../../runbooks/format/params.ts';
import type { Param } from '../../../contract/front-matter.ts';
import { isRepositoryAddress } from '../../../contract/repository-address.ts';
import { fillForDisplay } from '../../runbooks/format/fill-for-display.ts';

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
    fill: (text) => fillForDisplay(text, { values: { ...usual, ...builtIns } }),
    pathOf: (file) => (file.startsWith('~/') ? resolve(homedir(), file.slice(2)) : resolve(builtIns.runbook_dir, file)),
  };
}

/** A parameter that selects the latest file stands for its pattern, so that a newer backup changes nothing. */
export function fillLastingValues(runbook: Runbook, dataDir: string): FilledRunbook {
  const params = Object.entries(runbook.front.params ?? {}).map(([name, param]): [string, Param] => [
    name,
    'glob' in param && param.glob !== undefined ? { type: 'string', default: param.glob } : param,
  ]);
  const front = { ...runbook.front, params: Object.fromEntries(params) };
  return { ...fillRunbook({ ...runbook, front }, dataDir), runbook };
}

/** A single letter before the colon is a Windows drive. */
export const isUrl = (at: string): boolean =>
  /^(?:[a-z][a-z\d]+:|[^@/:]+@[^/]+:)/iu.test(at) || isRepositoryAddress(at);
