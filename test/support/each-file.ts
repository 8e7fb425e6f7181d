/** Runs before each test file. Files in the same worker share a process, so the engine is only loaded once. */
import { afterAll, afterEach, expect, vi } from 'vitest';
import { noteFileStart } from '../../scripts/stalled.mjs';
import { takeFaultsOfErrors } from './engine-errors.ts';
import './property-seed.ts';
import './scrypt.ts';

noteFileStart();
const environment = { ...process.env };

// Vitest compares buffers element by element, which takes a second for each megabyte.
expect.addEqualityTesters([(a, b) => (Buffer.isBuffer(a) && Buffer.isBuffer(b) ? a.equals(b) : undefined)]);

afterEach(() => expect(takeFaultsOfErrors()).toEqual([]));

afterAll(() => {
  vi.useRealTimers();
  for (const name of Object.keys(process.env)) if (!(name in environment)) delete process.env[name];
  Object.assign(process.env, environment);
});
