export type Target = 'engine' | 'shell' | 'renderer';
export const ALL: Target[];
/** Whether what lies in `build/` is newer than its sources. */
export function isBuilt(target: Target): boolean;
/** Builds what is older than its sources, into `out` (default: `build/`). */
export function ensureBuilt(targets: Target[], options?: { out?: string; isShipping?: boolean }): Promise<void>;
