/** The values of a runbook that choose which copy of a backup it restores. Pure. */
import type { CheckBlock } from '../../../contract/check.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { stageOrderOf } from '../../../contract/step.ts';
import type { NamedBackup } from '../../backup/recognise/recognise-named.ts';
import { checkIdOfBackup } from '../../runbooks/format/system/backups.ts';

type BackupCheck = Extract<CheckBlock, { kind: 'backup' }>;

export interface CopyValue {
  name: string;
  title: string;
  check: BackupCheck | undefined;
  /** With templates. Null: the copies are the files that the pattern of the value matches. */
  backup: NamedBackup | null;
  /** Of a `restore` step, which records by itself what it has restored. */
  step: { before: string; when: string | undefined; needs_alive: readonly string[] } | null;
}

/** The name of the value, where the text is nothing but one. */
export const soleValueIn = (text = ''): string | undefined => /^\{\{(\w+)\}\}$/u.exec(text)?.[1];

/** A value is listed once for each step that restores with it. */
export function findCopyValues(runbook: Runbook): CopyValue[] {
  const checks = runbook.checks.flatMap(({ block }) => (block.kind === 'backup' ? [block] : []));
  const ofSteps = ofRestoreSteps(runbook, checks);
  const others = ofOwnCommands(runbook, checks).filter(({ name }) => !ofSteps.some((one) => one.name === name));
  return [...ofSteps, ...others];
}

function ofRestoreSteps({ steps, system }: Runbook, checks: readonly BackupCheck[]): CopyValue[] {
  return steps.flatMap(({ block }) => {
    const order = stageOrderOf(block);
    const name = soleValueIn(order?.copy);
    const backup = system?.definition.backups?.[order?.name ?? ''];
    if (order === undefined || name === undefined || backup === undefined) return [];
    const check = checks.find(({ id }) => id === checkIdOfBackup(order.name, backup));
    const { before, needs_alive } = order;
    return [{ name, title: order.name, check, backup: order.backup, step: { before, needs_alive, when: block.when } }];
  });
}

/** A runbook that spells its restore out takes a file that a pattern picks, or a snapshot of restic. */
function ofOwnCommands({ front }: Runbook, checks: readonly BackupCheck[]): CopyValue[] {
  return Object.entries(front.params ?? {}).flatMap(([name, param]): CopyValue[] => {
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
