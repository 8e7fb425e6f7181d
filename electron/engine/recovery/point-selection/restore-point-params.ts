/** Pure functions that find the runbook parameters that select a restore point. */
import type { CheckBlock } from '../../../contract/check.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { StageRequest } from '../../../contract/stage-request.ts';
import { stageRequestOf } from '../../../contract/step.ts';
import type { NamedBackup } from '../../detection/recognise/recognise-named.ts';
import { checkIdOfBackup } from '../../../contract/system.ts';

type BackupCheck = Extract<CheckBlock, { kind: 'backup' }>;

export interface RestorePointParam {
  name: string;
  title: string;
  check: BackupCheck | undefined;
  /** May contain templates. If null, the restore points are the files that match the parameter's glob. */
  backup: NamedBackup | null;
  /** Set for a `restore` step, which records the restored backup itself. */
  step: (Pick<StageRequest, 'time' | 'before' | 'needs_alive' | 'into'> & { when: string | undefined }) | null;
}

/** Returns the variable name if the text consists of a single `{{name}}` placeholder. */
export const soleValueIn = (text = ''): string | undefined => /^\{\{(\w+)\}\}$/u.exec(text)?.[1];

/** A parameter is listed once for each step that restores with it. */
export function findRestorePointParams(runbook: Runbook): RestorePointParam[] {
  const checks = runbook.checks.flatMap(({ block }) => (block.kind === 'backup' ? [block] : []));
  const ofSteps = findInRestoreSteps(runbook, checks);
  const others = findInCustomCommands(runbook, checks).filter(({ name }) => !ofSteps.some((one) => one.name === name));
  return [...ofSteps, ...others];
}

function findInRestoreSteps({ steps, system }: Runbook, checks: readonly BackupCheck[]): RestorePointParam[] {
  return steps.flatMap(({ block }) => {
    const order = stageRequestOf(block);
    const name = soleValueIn(order?.copy);
    const backup = system?.definition.backups?.[order?.name ?? ''];
    if (order === undefined || name === undefined || backup === undefined) return [];
    const check = checks.find(({ id }) => id === checkIdOfBackup(order.name, backup));
    const { time, before, needs_alive, into } = order;
    const step = { time, before, needs_alive, into, when: block.when };
    return [{ name, title: order.name, check, backup: order.backup, step }];
  });
}

/**
 * Handles runbooks with their own restore commands, which take either a file matched by a glob or a restic snapshot.
 */
function findInCustomCommands({ front }: Runbook, checks: readonly BackupCheck[]): RestorePointParam[] {
  return Object.entries(front.params ?? {}).flatMap(([name, param]): RestorePointParam[] => {
    const about = { name, title: name.replaceAll('_', ' '), step: null };
    if ('glob' in param && param.glob !== undefined) {
      const check = checks.find(({ at }) => at === param.glob || at === `{{${name}}}`);
      return check === undefined && param.pick !== 'newest-backup' ? [] : [{ ...about, check, backup: null }];
    }
    const [check, second] = checks.filter(({ engine }) => engine === 'restic');
    const isSnapshot = name === 'snapshot' && param.default === 'latest' && check !== undefined && second === undefined;
    return isSnapshot ? [{ ...about, check, backup: check }] : [];
  });
}
