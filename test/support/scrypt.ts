/**
 * scrypt is slow by design, and tests repeatedly unlock the same key with the same passphrase. In a test worker and
 * in the key processes that it starts, each result is computed once by Node at full cost and then cached.
 */
import { afterAll } from 'vitest';
import './patch-scrypt.mjs';
import { type ScryptMode, scryptModes } from './scrypt-modes.mjs';

function useMode(mode: ScryptMode): void {
  scryptModes.add(mode);
  afterAll(() => void scryptModes.delete(mode));
}

/** For tests of the key process itself, such as that it writes no file. */
export const useUnchangedKeyProcess = (): void => useMode('unchanged-key-process');

/**
 * Switches to a low scrypt cost, for test files that need passphrases but test something else. Keys encrypted this way
 * open only in this worker, and in a command line that is started with `cliCommand`. Tests of device keys, credentials,
 * commitments and released data keep the real cost.
 */
export const useCheapScryptStandIn = (): void => useMode('cheap-passphrases');

/** The same for the commitments of recovery keys, in the key processes. */
export const useCheapCommitmentsStandIn = (): void => useMode('cheap-commitments');
