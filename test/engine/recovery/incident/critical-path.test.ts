import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  findCriticalPath,
  scheduleNodes,
  type PathNode,
} from '../../../../electron/engine/recovery/incident/critical-path.ts';
import { TEXTS } from '../../../support/texts.ts';

const MINUTE = 60_000;
const OUTAGE = Date.parse('2026-04-25T14:00:00Z');
const at = (minutes: number): number => OUTAGE + minutes * MINUTE;
const part = (runbook: string, more: Partial<PathNode> = {}): PathNode => ({
  runbook,
  system: runbook,
  after: [],
  begun: null,
  end: null,
  expected: 30 * MINUTE,
  ...more,
});
const path = (stretches: readonly PathNode[], now: number) =>
  findCriticalPath(stretches, scheduleNodes(stretches, now), OUTAGE);

describe('the critical path', () => {
  it('is the dependency chain, not the longest independent recovery', () => {
    const parts = path(
      [
        part('dns', { begun: at(0), end: { at: at(20), measured: true } }),
        part('mail', { begun: at(0), end: { at: at(50), measured: true } }),
        part('shop', { after: ['dns'], begun: at(25), end: { at: at(70), measured: true } }),
      ],
      at(90),
    );
    expect(parts.map(({ runbook, idle_s }) => [runbook, idle_s])).toEqual([
      ['dns', 0],
      ['shop', 300],
    ]);
    expect(parts.map(({ why }) => why)).toEqual([
      'Blocks other systems: it did not wait for another system.',
      `${TEXTS.lastSystemBack}: it waited for Dns, and started 5 min after that system was recovered.`,
    ]);
  });

  it('forecasts an unstarted system from its dependencies', () => {
    const stretches = [
      part('dns', { begun: at(0), end: { at: at(40), measured: false } }),
      part('shop', { after: ['dns'] }),
    ];
    const placed = scheduleNodes(stretches, at(10));
    expect(placed.get('shop')).toEqual({ from: at(40), to: at(70), measured: false });
    expect(findCriticalPath(stretches, placed, OUTAGE).map(({ why, measured }) => [measured, why])).toEqual([
      [false, 'Blocks other systems: it did not wait for another system.'],
      [false, `${TEXTS.lastSystemBack} (forecast): it cannot start until Dns is recovered.`],
    ]);
  });

  it('ignores an overridden dependency', () => {
    const parts = path(
      [
        part('dns', { begun: at(0), end: { at: at(60), measured: true } }),
        part('shop', { after: ['dns'], begun: at(30), end: { at: at(90), measured: true } }),
      ],
      at(100),
    );
    expect(parts.map(({ runbook }) => runbook)).toEqual(['shop']);
    expect(parts[0]?.why).toBe(
      `${TEXTS.lastSystemBack}: it overlapped with the recovery of its dependencies, and started 30 min after the incident start.`,
    );
  });

  it('is unknown while any duration has no estimate', () => {
    const stretches = [part('dns', { expected: null }), part('shop', { after: ['dns'] })];
    expect(scheduleNodes(stretches, at(0)).get('shop')?.to).toBeNull();
    expect(path(stretches, at(0))).toEqual([]);
    expect(path([], at(0))).toEqual([]);
  });

  it('ends with the last system, and each segment starts after the previous one has recovered', async () => {
    const chain = fc.array(
      fc.record({
        begins: fc.integer({ min: 0, max: 200 }),
        takes: fc.integer({ min: 1, max: 100 }),
        after: fc.array(fc.nat(7), { maxLength: 3 }),
      }),
      { minLength: 1, maxLength: 8 },
    );
    await fc.assert(
      fc.property(chain, (rows) => {
        const stretches = rows.map(({ begins, takes, after }, index) =>
          part(`s${index}`, {
            after: after.filter((other) => other < index).map((other) => `s${other}`),
            begun: at(begins),
            end: { at: at(begins + takes), measured: true },
          }),
        );
        const parts = path(stretches, at(500));
        expect(parts.at(-1)?.to).toBe(new Date(Math.max(...stretches.map(({ end }) => end?.at ?? 0))).toISOString());
        for (const [index, one] of parts.entries()) {
          const before = parts[index - 1];
          if (before !== undefined) expect(Date.parse(one.from)).toBeGreaterThanOrEqual(Date.parse(before.to));
        }
      }),
    );
  });
});

it('starts the systems of a server once its services run, in turns if they share one', () => {
  const pending = { begun: null, end: null, expected: 100 };
  const server = { ...pending, runbook: 'office', system: 'office', after: [], startedAfter: 30 };
  const tenant = (system: string, ...services: string[]) => ({
    ...pending,
    runbook: system,
    system,
    after: ['office'],
    server: 'office',
    services,
  });
  const placed = scheduleNodes([server, tenant('blog'), tenant('crm', 'db'), tenant('wiki', 'db')], 0);
  expect([...placed.values()].map(({ to }) => to)).toEqual([100, 130, 130, 230]);
});
