import type { Progress } from '../system-plan/try-checks.ts';

/** The stages of scanning a server, and of adding it. */
export const STAGES = {
  boot: 'Start the backup in a sandbox',
  read: 'Read production',
  test: 'Test the backups',
  health: 'Test the health check',
  copy: 'Copy software and settings',
  check: 'Check backups, keys and software',
  rehearse: 'Rehearse the recovery',
  schedule: 'Schedule the nightly test',
} as const;

export function report(
  { onProgress }: Progress,
  stage: keyof typeof STAGES,
  doing: string,
  bytes?: { done: number; total: number },
): void {
  const counts = { done_bytes: bytes?.done ?? null, total_bytes: bytes?.total ?? null };
  onProgress?.({ stage: STAGES[stage], doing, level: 'restored', ...counts, left_ms: null, tables: [] });
}
