/** The two runbooks of a system with snapshots are presented as one recovery with a choice of server. */
import type { RunbookRow } from '../../../../electron/contract/methods.ts';

type Row = Pick<RunbookRow, 'id' | 'system' | 'error' | 'is_rebuild'>;

/** Runbook IDs. */
export interface RecoveryPair {
  original: string;
  new: string;
}

/** Returns null if the runbook is not part of a pair, or if it is unclear which runbook is its counterpart. */
export function findRecoveryPair(rows: readonly Row[], id: string): RecoveryPair | null {
  const system = rows.find((row) => row.id === id)?.system;
  const own = rows.filter((row) => row.system === system && row.error === null);
  const pick = (isRebuild: boolean, verb: string): string | undefined => {
    const ids = own.filter((row) => (row.is_rebuild === true) === isRebuild).map((row) => row.id);
    return ids.length === 1 ? ids[0] : ids.find((one) => one === `${system ?? ''}-${verb}`);
  };
  const original = pick(false, 'restore');
  const rebuild = pick(true, 'rebuild');
  return original !== undefined && rebuild !== undefined && [original, rebuild].includes(id)
    ? { original, new: rebuild }
    : null;
}

/** Lists a pair once, under the given title. The start form then offers both servers. */
export function withPairsMerged<R extends Row & { title: string }>(rows: readonly R[], title: string): R[] {
  return rows.flatMap((row) => {
    const pair = findRecoveryPair(rows, row.id);
    return pair === null ? [row] : pair.new === row.id ? [{ ...row, title }] : [];
  });
}
