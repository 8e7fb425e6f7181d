/** Tests that the built-in injects use the runbook format and schema, and work with every built-in runbook. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { CheckKindName } from '../../../../electron/contract/check.ts';
import { SIZE_LIMITS } from '../../../../electron/contract/limits.ts';
import { expectationsOf } from '../../../../electron/contract/runbook.ts';
import {
  parseStockInjects,
  readStockInjects,
  STOCK_FILE,
} from '../../../../electron/engine/recovery/tabletop/stock-injects.ts';
import { ROOT } from '../../../../scripts/places.mjs';
import { openLab, step } from '../../../support/run-lab.ts';

const shipped = readStockInjects([join(ROOT, 'runbooks')]);

describe('the stock library', () => {
  it('has the ten standard injects, each with an expected response', () => {
    expect(shipped.map(({ id }) => id).sort()).toEqual([
      'stock-certificate-expired',
      'stock-clock-wrong',
      'stock-custodian-on-a-plane',
      'stock-dns-dead',
      'stock-dump-truncated',
      'stock-key-rotated',
      'stock-ransom-note',
      'stock-registry-gone',
      'stock-vp-unreachable',
      'stock-wal-half-missing',
    ]);
    for (const inject of shipped) {
      expect(inject.see, inject.id).not.toBe(inject.title);
      expect(
        expectationsOf(inject).every(({ score = 0 }) => score > 0) && expectationsOf(inject).length > 0,
        inject.id,
      ).toBe(true);
      expect((inject.affects_kinds ?? []).every((kind) => CheckKindName.safeParse(kind).success)).toBe(true);
    }
  });

  it('is taken from the first folder that has one', () => {
    const folder = mkdtempSync(join(tmpdir(), 'bs-stock-'));
    onTestFinished(() => {
      rmSync(folder, { recursive: true, force: true });
    });
    expect(readStockInjects([folder])).toHaveLength(10); // Falls back to the built-in injects.
    mkdirSync(join(folder, 'stock'));
    writeFileSync(join(folder, STOCK_FILE), '# Ours\n\n```yaml inject\nid: ours\nat: manual\ntitle: Ours\n```\n');
    expect(readStockInjects([folder, join(ROOT, 'runbooks')]).map(({ id }) => id)).toEqual(['ours']);
  });

  it.each([
    ['# X\n\n```yaml inject\nid: ours\nat: later\ntitle: Ours\n```\n', 'a time such as H.0:45'],
    ['# X\n\n```yaml inject\nid: ours\nat: manual\ntitle: Ours\nnonsense: 1\n```\n', 'nonsense'],
    [
      '# X\n\n```yaml inject\nid: a\nat: manual\ntitle: A\n```\n\n```yaml inject\nid: a\nat: manual\ntitle: B\n```\n',
      'duplicate inject ID',
    ],
    [`# ${'x'.repeat(SIZE_LIMITS.runbook)}`, 'limit for a runbook is 2097152'],
  ])('with an error is rejected with its location', (text, words) => {
    expect(() => parseStockInjects(Buffer.from(text), '/lib/injects.md')).toThrow(new RegExp(words, 'u'));
  });

  it('provides injects that match the checks to force by kind', async () => {
    const lab = openLab({ stock: () => shipped });
    const body = `${step('have', 'kind: check\ncheck: dump')}\`\`\`yaml check\n{ id: dump, title: The dump restores, kind: backup, engine: sqlite, at: x.sqlite, level: restored, severity: blocker, expires: 1d }\n\`\`\`\n\n`;
    const live = await lab.runs.start({ id: lab.write(body), mode: 'tabletop', params: {} }, 'step');
    const act = (what: Parameters<typeof lab.runs.executeCommand>[1]): Promise<unknown> =>
      lab.runs.executeCommand(live.id, what);
    await act({ do: 'exercise', act: { act: 'stock', stock: 'stock-dump-truncated', at: 'manual' } });
    await act({ do: 'exercise', act: { act: 'start' } });
    await act({ do: 'exercise', act: { act: 'fire', inject: 'stock-dump-truncated' } });
    await act({ do: 'start', step: 'have' });
    expect(live.view().steps[0]).toMatchObject({
      state: 'failed',
      reason: 'Inject: The latest dump is truncated',
    });
    expect(live.view().exercise?.injects[0]).toMatchObject({
      stock: 'stock-dump-truncated',
      affects: [{ id: 'dump' }],
    });
    await expect(act({ do: 'exercise', act: { act: 'stock', stock: 'stock-nothing' } })).rejects.toThrow(
      'Inject "stock-nothing" not found',
    );
  });

  it('contains no contact details', () => {
    expect(readFileSync(join(ROOT, 'runbooks', STOCK_FILE), 'utf8')).not.toMatch(/tel:|mailto:|\+\d{6}/u);
  });
});
