/** Tests which health checks a step runs, and which of them a rehearsal leaves out. */
import { expect, it } from 'vitest';
import { actionsOf } from '../../../../electron/contract/step.ts';
import { listOwnCommands } from '../../../../electron/engine/runbooks/format/own-commands.ts';
import { runbookForMode } from '../../../../electron/engine/recovery/prepare/for-mode.ts';
import { runbookText, systemText } from '../../../support/system-folder.ts';
import { parseRunbook } from '../../../../electron/engine/runbooks/format/parse.ts';

const PAGE = { name: 'The shop opens', http: 'https://shop.example.com/' };
const ORDERS = { name: 'Orders exist', http: 'https://shop.example.com/orders', contains: 'Teapot' };
const works = [PAGE, ORDERS];

function read(system: object, fields: object = {}) {
  const text = runbookText('book', [{ id: 'works', kind: 'check', check: 'works', ...fields }]);
  return parseRunbook(Buffer.from(text), '/shop/book.runbook.md', (file) =>
    file === 'system.yaml' ? Buffer.from(systemText(system)) : null,
  );
}

function compile(system: object, fields?: object) {
  const { runbook, findings } = read(system, fields);
  return runbook ?? expect.fail(JSON.stringify(findings));
}

it.each([
  [{ works }, { checks: ['Orders exists'] }, 'Unknown health check: Orders exists.'],
  [{ works }, { checks: [PAGE.name, PAGE.name] }, 'is listed twice'],
  [{}, { checks: [PAGE.name] }, 'Only a step that runs the health checks'],
  [{ works: { run: ['true'], once: true, within: '1m' } }, {}, 'runs once is not repeated'],
  [{ works, rehearsal: { works: 'same' } }, {}, 'points to the production system'],
])('rejects %j with the step %j', (system, fields, message) => {
  expect(read(system, fields).findings.map((one) => one.message)).toContainEqual(expect.stringContaining(message));
});

it('only counts content that a selected check looks for', () => {
  const kindOf = (name: string) => compile({ works }, { checks: [name] }).steps[0]?.health_check;
  expect([kindOf(PAGE.name), kindOf(ORDERS.name)]).toEqual(['status', 'content']);
});

it('lets a sandbox check without a name replace the check at its position', () => {
  const [step] = compile({ works, rehearsal: { works: { http: 'http://127.0.0.1:8080/' } } }).steps;
  expect(actionsOf(step?.rehearsed ?? expect.fail())).toHaveLength(1);
  expect(step?.rehearsed).toMatchObject({ implied_checks: [{ title: ORDERS.name, skipped: expect.any(String) }] });
});

it('does not credit a started application with the checks that it leaves out', () => {
  const [step] = compile({ works, application: { run: ['shop'] } }).steps;
  expect(step?.health_check).toBe('status');
  expect(step?.rehearsed).toHaveProperty('implied_checks', [
    { title: PAGE.name },
    { title: ORDERS.name, skipped: expect.stringContaining('only runs the first health check') },
  ]);
});

it("confines a command among the system's own checks, but not a request", () => {
  const values = { url: PAGE.http };
  const ownCommands = (check: object): string[] => {
    const runbook = compile({ values, works: check, rehearsal: { works: 'same' } });
    return listOwnCommands(runbook, runbookForMode(runbook, 'rehearsal', []));
  };
  expect([ownCommands({ http: '{{url}}' }), ownCommands({ run: ['shopctl', '{{url}}'] })]).toEqual([[], ['works']]);
});
