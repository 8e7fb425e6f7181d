import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { findCycleThrough } from '../../../../electron/contract/recovery-order.ts';
import {
  findCycle,
  recoveryOrder,
  withoutCycles,
} from '../../../../electron/engine/recovery/incident/recovery-order.ts';

const graphOf = (entries: Record<string, string[]>) => new Map(Object.entries(entries));

it('puts dependencies first, keeps the given order otherwise, and ignores unknown names', () => {
  const graph = graphOf({ shop: ['login', 'gone'], mail: [], wiki: ['login'], login: ['dns'], dns: [] });
  expect(recoveryOrder(graph)).toEqual(['dns', 'login', 'shop', 'mail', 'wiki']);
  expect(findCycle(graph)).toBeNull();
});

it('names the path of a cycle, and drops only the dependencies in it', () => {
  const graph = graphOf({ wiki: ['shop'], shop: ['login', 'dns'], login: ['shop'], dns: ['dns'] });
  expect(findCycle(graph)).toEqual(['shop', 'login', 'shop']);
  expect([findCycleThrough(graph, 'wiki'), findCycleThrough(graph, 'dns')]).toEqual([null, ['dns', 'dns']]);
  expect(withoutCycles(graph)).toEqual(graphOf({ wiki: ['shop'], shop: ['dns'], login: [], dns: [] }));
});

it('orders every graph completely', async () => {
  const name = fc.constantFrom(...'abcdef');
  await fc.assert(
    fc.property(fc.dictionary(name, fc.array(name, { maxLength: 3 })), (entries) => {
      const graph = graphOf(entries);
      const order = recoveryOrder(graph);
      const acyclic = withoutCycles(graph);
      expect([order.toSorted(), findCycle(acyclic)]).toEqual([[...graph.keys()].sort(), null]);
      for (const [one, needs] of acyclic)
        for (const need of needs) expect(order.indexOf(need)).toBeLessThan(order.indexOf(one));
    }),
  );
});
