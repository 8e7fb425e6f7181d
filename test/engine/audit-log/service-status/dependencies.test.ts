import { describe, expect, it } from 'vitest';
import {
  findDownDependencies,
  dependentsOf,
  blocksRecovery,
  listDependencies,
} from '../../../../electron/engine/audit-log/service-status/dependencies.ts';
import type { Runbook } from '../../../../electron/contract/runbook.ts';
import { lanterns } from '../../../support/lanterns.ts';
import { block } from '../../runbooks/format/compose.ts';
import { parseRunbook } from '../../../../electron/engine/runbooks/format/parse.ts';

function runbook(body: string, front = ''): Runbook {
  const checks =
    block(
      'check',
      "{ id: in-store, title: The oil is in the store, kind: http, url: 'https://store.example/oil', severity: blocker, expires: 1d, needs_alive: [store] }",
    ) +
    block(
      'check',
      "{ id: price, title: The price is known, kind: http, url: 'https://market.example/oil', severity: warning, expires: 1d, needs_alive: [market] }",
    );
  const text = lanterns({ front, checks, steps: body });
  const { runbook: read, findings } = parseRunbook(Buffer.from(text), 'lanterns.runbook.md');
  if (read === null) throw new Error(JSON.stringify(findings));
  return read;
}

function step(id: string, more = ''): string {
  return `### Step ${id}\n\`\`\`yaml step\n{ id: ${id}, kind: manual, confirm: Done., budget: 5m${more === '' ? '' : `, ${more}`} }\n\`\`\`\n`;
}

const of = (book: Runbook, on: string): [string, string | null][] =>
  dependentsOf(book, on).map(({ id, otherwise }) => [id, otherwise]);

describe('the dependency list of a service', () => {
  it('includes every step, check and secret that needs it', () => {
    const book = runbook(
      step('fetch', 'needs_alive: [store]') + step('light'),
      'secrets: { oil: { sources: [{ env: OIL, needs_alive: [store] }] } }\n',
    );
    expect(dependentsOf(book, 'store').map(({ kind, id }) => `${kind} ${id}`)).toEqual([
      'secret oil',
      'check in-store',
      'step fetch',
    ]);
    expect(listDependencies(book).sort()).toEqual(['market', 'store']);
  });

  it('names the fallback: a manual action, or another program, step or source', () => {
    const book = runbook(
      step('call', 'alternate: { when_dead: [store], manual: Ask the neighbour. }') +
        step('fetch', 'needs_alive: [store], alternate: { when_dead: [store], step: carry }') +
        step('carry'),
      'secrets: { oil: { sources: [{ env: OIL, needs_alive: [store] }, prompt] } }\n',
    );
    expect(of(book, 'store')).toEqual([
      ['oil', 'entered manually'],
      ['in-store', null],
      ['call', 'Ask the neighbour.'],
      ['fetch', 'Step carry'],
    ]);
  });

  it('counts what a step’s check needs as needed by the step', () => {
    const book = runbook(`### Look\n\`\`\`yaml step\n{ id: look, kind: check, check: in-store, budget: 5m }\n\`\`\`\n`);
    expect(of(book, 'store')).toEqual([
      ['in-store', null],
      ['look', null],
    ]);
  });

  it('omits what a live run skips', () => {
    const book = runbook(
      step('scratch', 'needs_alive: [store], teardown: true, verify: [{ file: /tmp/none, exists: false }]') +
        step('practice', 'needs_alive: [store], modes: { live: skip }') +
        step('light'),
    );
    expect(of(book, 'store')).toEqual([['in-store', null]]);
  });
});

describe('a dependency that is down', () => {
  it('blocks the recovery if something required has no fallback', () => {
    const [store] = findDownDependencies(runbook(step('light')), ['store']);
    expect(store).toMatchObject({ on: 'store', because: 'marked' });
    expect(store === undefined ? null : blocksRecovery(store)).toBe(true);
  });

  it('does not block if only a warning needs it, or there is a fallback', () => {
    const book = runbook(
      step('fetch', 'needs_alive: [market], alternate: { when_dead: [market], manual: Guess the price. }'),
    );
    expect(findDownDependencies(book, ['market']).map(blocksRecovery)).toEqual([false]);
  });

  it('is circular if the scenario itself declares it lost', () => {
    expect(findDownDependencies(runbook(step('light'), 'lost: [store]\n'), [])).toMatchObject([
      { on: 'store', because: 'scenario' },
    ]);
  });

  it('is ignored if nothing depends on it', () => {
    expect(findDownDependencies(runbook(step('light')), ['moon'])).toEqual([]);
  });
});
