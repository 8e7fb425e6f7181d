import { execFileSync } from 'node:child_process';

/** Resolves the real interpreter, because a version manager's `python3` shim takes eight times as long to start. */
export const PYTHON = execFileSync('python3', ['-c', 'import sys; print(sys.executable)'], { encoding: 'utf8' }).trim();
