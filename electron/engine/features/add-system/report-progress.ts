import type { Progress } from '../system-plan/try-checks.ts';

export function report({ onProgress }: Progress, doing: string, bytes?: { done: number; total: number }): void {
  const counts = { done_bytes: bytes?.done ?? null, total_bytes: bytes?.total ?? null };
  onProgress?.({ doing, level: 'restored', ...counts, left_ms: null, tables: [] });
}
