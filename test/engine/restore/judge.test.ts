/** Tests verdicts on inline trees, since `judge` needs no files or server. */
import { describe, expect, it } from 'vitest';
import { DAY_MS, HOUR_MS } from '../../../electron/contract/wording.ts';
import { unknown } from '../../../electron/engine/backups/core/outcome.ts';
import { type Demands, judge } from '../../../electron/engine/restore/judge/judge.ts';
import type { FoundPart } from '../../../electron/engine/detection/parts/find-parts.ts';
import type { BackupNode, NodeContent, OpenedNode, PartNode } from '../../../electron/engine/restore/read/node.ts';

const NOW = Date.parse('2026-03-10T12:00:00Z');
const HOLDS = { ok: true, by: 'reading', detail: 'complete', ms: 1 } as const;
const TRUNCATED: BackupNode = { state: 'broken', fault: 'cut-off', message: 'It is cut off.', facts: {} };
const LOCKED: BackupNode = { state: 'not-opened', reason: 'secret-missing', message: 'It has its own key.', facts: {} };

function restored(rows: number, content: Partial<NodeContent> = {}, node: Partial<OpenedNode> = {}): OpenedNode {
  const tables = [{ name: 'orders', rows, query: 'count', newest: null }];
  const counts = { tables, amount: `${rows} rows`, isEmpty: rows === 0, databases: [], roots: [] };
  const asked = { answers: [], leftOut: [], cut: null, key: null, gaps: [], parts: [], unproven: undefined };
  return {
    state: 'opened',
    engine: 'sqlite',
    label: 'shop.db',
    wanted: 'restored',
    facts: {},
    interruption: null,
    timing: null,
    remarks: [],
    seriesWarnings: [],
    levels: { seen: HOLDS, listed: HOLDS, intact: HOLDS, restored: HOLDS },
    content: { name: 'shop.db', counts, ms: 1, ...asked, ...content },
    ...node,
  };
}

function archiveWith(node: BackupNode, signs: Partial<FoundPart>): OpenedNode {
  const file = { at: 'shop.sql', name: 'shop.sql', size: 1, mtimeMs: 0, madeMs: 0 };
  const found: FoundPart = {
    ...file,
    named: 'dump',
    sniffed: 'dump',
    share: 0.2,
    role: 'main',
    mayBeUnused: false,
    series: file.name,
    rank: 0,
    lagMs: 0,
    ...signs,
  };
  const part: PartNode = { found, name: 'shop.sql', title: 'Dump', looksLikeDatabase: true, node };
  return restored(5, { parts: [part] }, { engine: 'tar' });
}

const verdictOn = (tree: BackupNode, demands: Partial<Demands> = {}) => {
  const { outcome, evidence } = judge(tree, { now: NOW, ...demands });
  return [outcome, evidence.fault ?? evidence.reason ?? evidence.level];
};

describe('the verdict on a tree', () => {
  it('does not mutate the tree, and is deterministic', () => {
    const tree = archiveWith(restored(0), {});
    const before = structuredClone(tree);
    expect(judge(tree, { now: NOW })).toEqual(judge(tree, { now: NOW }));
    expect(tree).toEqual(before);
  });

  it.each([
    ['main', TRUNCATED, ['fail', 'cut-off']],
    ['side', TRUNCATED, ['warn', 'restored']],
    ['main', LOCKED, ['unknown', 'part-not-opened']],
    ['side', LOCKED, ['warn', 'restored']],
    ['listed', LOCKED, ['pass', 'restored']],
  ] as const)('weighs a part by its role, and always shows it: %s, %#', (role, node, expected) => {
    const tree = archiveWith(node, { role });
    expect(verdictOn(tree)).toEqual(expected);
    expect(judge(tree, { now: NOW }).parts).toHaveLength(1);
  });

  it.each([
    ['fails an empty database', 'sqlite', {}, ['fail', 'empty']],
    ['accepts one whose table needs no row', 'sqlite', { rows: [{ table: 'orders', min: 0 }] }, ['pass', 'restored']],
    ['accepts an empty folder', 'tar', {}, ['pass', 'restored']],
  ] as const)('in a check %s', (_, engine, { rows = [] }: { rows?: readonly { table: string; min: 0 }[] }, verdict) => {
    expect(verdictOn(restored(0, {}, { engine }), { isCheck: true, rows: [...rows] })).toEqual(verdict);
  });

  it('fails an empty database, unless it may be unused', () => {
    expect(verdictOn(restored(0))).toEqual(['fail', 'empty']);
    expect(verdictOn(archiveWith(restored(0), { sniffed: 'database' }))).toEqual(['fail', 'empty']);
    expect(verdictOn(archiveWith(restored(0), { sniffed: 'database', mayBeUnused: true }))[0]).toBe('pass');
  });

  it('never blames the backup for what this laptop lacks', () => {
    const answers = [{ title: 'orders', ok: false, found: 'an error' }];
    const unproven = { reason: 'extension-missing', message: 'PostGIS is missing.', isPartial: true };
    expect(verdictOn(restored(5, { answers }))).toEqual(['fail', 'wrong-content']);
    expect(verdictOn(restored(5, { answers, unproven }))).toEqual(['unknown', 'extension-missing']);
    const interruption = unknown('no-space', 'The disk is full.');
    expect(verdictOn(restored(5, {}, { interruption }))).toEqual(['unknown', 'no-space']);
  });

  it.each([
    [NOW - HOUR_MS / 2, true, ['pass', 'restored']],
    [NOW - 2 * HOUR_MS, true, ['fail', 'too-old']],
    [NOW - 6 * DAY_MS, false, ['unknown', 'last-commit']],
  ])('judges the RPO by the WAL archive, not by the weekly full backup: %#', (at, isFinal, expected) => {
    const full = NOW - 6 * DAY_MS;
    const timing = { at: full, atLatest: full, copies: [full], recoverable: { at, isFinal } };
    expect(verdictOn(restored(5, {}, { engine: 'pgbackrest', timing }), { rpo: '1h' })).toEqual(expected);
  });
});
