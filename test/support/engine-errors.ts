/** Captures every `EngineError` that the product creates in this process, including those that no test inspects. */
import { EngineError } from '../../electron/contract/errors.ts';
import { faultsOfError } from './text-faults.ts';

/** Deduplicated by message, because one test creates the same error a million times. */
const made = new Map<string, Error>();

// `super()` resolves the prototype at call time, so the product code needs no test hook.
Object.setPrototypeOf(
  EngineError,
  class extends Error {
    constructor(message: string, options: ErrorOptions) {
      super(message, options);
      made.set(message, this);
    }
  },
);

/**
 * Returns the style problems in errors created since the last call, each with the source file that created the error.
 */
export function takeFaultsOfErrors(): string[] {
  const faults = [...made.values()].flatMap((error) => {
    const caller = /^ +at .*$/mu.exec(error.stack ?? '')?.[0] ?? '';
    const place = /\belectron\/(?:engine|cli|contract)\/[\w/-]+\.ts/u.exec(caller)?.[0];
    // Skip errors that a test creates itself or that only forward another error across a boundary.
    if (!(error instanceof EngineError) || place === undefined || place.endsWith('contract/errors.ts')) return [];
    return faultsOfError(error.toEnvelope()).map((fault) => `${place}: ${fault}`);
  });
  made.clear();
  return faults;
}
