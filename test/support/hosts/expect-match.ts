import { expect } from 'vitest';
import type { RunDocument } from '../../../electron/contract/run.ts';

/** Asserts that the services and all data of a rebuild were compared with production, and that nothing differs. */
export function expectMatch({ rebuild, coverage }: RunDocument): void {
  const rows = rebuild?.comparison?.rows ?? [];
  const differences = rows.filter(({ result }) => result === 'different');
  expect(differences, differences.map(({ item, found }) => `${item}: ${found}`).join('; ')).toEqual([]);
  expect(coverage?.comparison?.uncompared, JSON.stringify(rows)).toEqual([]);
  expect(rows.map(({ part }) => part)).toEqual(expect.arrayContaining(['services', 'databases', 'files']));
}
