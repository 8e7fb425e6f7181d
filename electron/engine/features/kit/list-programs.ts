/** Finds the programs that a recovery runs on the operator's computer, so that the kit can carry them. */
import type { Runbook } from '../../../contract/runbook.ts';
import { neededPrograms } from '../../runbooks/format/needed-programs.ts';
import { listCheckedPrograms } from '../../runbooks/kit/missing-items.ts';
import { listStockPrograms } from '../../restore/staging/sheet-instructions.ts';
import type { StockStep } from './stock/work-folders.ts';
import { actionsOf } from '../../../contract/step.ts';

/** They open a kit without Blackstart. */
const OPENERS = ['ssss-combine', 'age', 'age-keygen'];
/** Every Linux system has these, or they only work with their own installation. */
const BASIC_PROGRAMS =
  /^(?:sh|bash|env|cat|cp|mv|rm|ls|dd|mkdir|chmod|chown|touch|install|tee|echo|printf|test|true|sleep|date|find|xargs|grep|sed|awk|sort|head|tail|wc|tr|tar|gzip|sha256sum|sudo|runuser|systemctl|ssh|ssh-add|scp|sftp|docker|podman)$/u;

function listProgramsOfSteps({ steps }: Runbook): string[] {
  return steps.flatMap(({ block }) => {
    if (block.kind !== 'run') return [];
    const commands = [block, ...(block.actions ?? [])].flatMap(
      ({ run, pipe }) => pipe ?? (run === undefined ? [] : [run]),
    );
    const samples = actionsOf(block).flatMap(({ work }) => work?.samples ?? []);
    return [...commands, ...samples].flatMap((argv) => neededPrograms(argv));
  });
}

export function listPrograms(runbooks: readonly Runbook[], stock: readonly StockStep[]): string[] {
  const all = [
    ...OPENERS,
    ...runbooks.flatMap(listCheckedPrograms),
    ...runbooks.flatMap(listProgramsOfSteps),
    ...listStockPrograms(stock.flatMap(({ commands }) => commands)),
  ];
  return [...new Set(all)].filter((name) => /^\w[\w.+-]*$/u.test(name) && !BASIC_PROGRAMS.test(name));
}
