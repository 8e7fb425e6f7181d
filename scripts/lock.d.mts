/** Waits for the named lock; one that a dead process left is taken over. @returns what releases it */
export function takeLock(name: string): Promise<() => void>;
/** Runs `work` while holding the named lock. */
export function withLock<T>(name: string, work: () => T | Promise<T>): Promise<T>;
