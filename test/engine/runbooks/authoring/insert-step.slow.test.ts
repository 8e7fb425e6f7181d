import { expect, it } from 'vitest';
import type { NewStep } from '../../../../electron/contract/authoring.ts';
import { listShellTargets } from '../../../../electron/engine/features/editing/add-step.ts';
import { insertStep } from '../../../../electron/engine/runbooks/authoring/insert-step.ts';
import { parseRunbook } from '../../../../electron/engine/runbooks/format/parse.ts';
import { ancestorsOf } from '../../../../electron/engine/runbooks/format/rules/order-rules.ts';
import { runbookForMode } from '../../../../electron/engine/runbooks/system-file/for-mode.ts';
import { sampleShop, sampleShopFiles } from '../../rebuild/sample-shop.ts';

const files = sampleShopFiles((await sampleShop()).deployment);
const REBUILD = files['shop-rebuild.runbook.md'] ?? '';
const RESTORE = files['shop-restore.runbook.md'] ?? '';
const MANUAL: NewStep = { kind: 'manual', title: 'Call Kim', text: '', on: '', before: '', is_rehearsed: false };

function parse(text: string) {
  const read = (file: string): Buffer | null => (files[file] === undefined ? null : Buffer.from(files[file]));
  const { runbook, findings } = parseRunbook(Buffer.from(text), '/shop/shop.runbook.md', read);
  return runbook ?? expect.fail(JSON.stringify(findings));
}

function add(source: string, fields: Partial<NewStep>) {
  const text = insertStep(source, parse(source), { ...MANUAL, ...fields });
  const runbook = parse(text);
  const find = (id: string) => runbook.steps.find((step) => step.id === id) ?? expect.fail(id);
  return { text, runbook, find, earlier: (id: string) => [...ancestorsOf(runbook.steps, find(id))] };
}

it.each([
  ['rebuild', REBUILD],
  ['restore', RESTORE],
])('runs at its position in a %s, also among parallel steps', (_, text) => {
  const { steps } = parse(text);
  for (const { id, needs } of steps.filter((step) => /^(?:check-target|stop|restore-uploads|start)$/u.test(step.id))) {
    const { find } = add(text, { before: id });
    expect(find('call-kim').needs).toEqual(needs);
    expect(find(id).needs).toEqual(['call-kim']);
  }
  expect(add(text, {}).earlier('call-kim')).toHaveLength(steps.length);
});

it('stays out of rehearsals unless it is wanted there', () => {
  expect(add(REBUILD, {}).find('call-kim').block.when).toBe('is_live');
  expect(add(RESTORE, {}).find('call-kim').block.modes).toEqual({ rehearsal: 'skip' });
  expect(add(REBUILD, { is_rehearsed: true }).find('call-kim').block.when).toBeUndefined();
});

it('keeps markup in the instructions as text, and gives a repeated title its own id', () => {
  const first = add(RESTORE, { text: 'Ask for {{this}}\n---\n### Next\n```sh' });
  expect(first.runbook.phases).toHaveLength(parse(RESTORE).phases.length);
  expect(add(first.text, {}).find('call-kim-2').needs).toEqual(['call-kim']);
});

it.each([
  ['systemctl reload nginx', ['systemctl', 'reload', 'nginx']],
  ['docker ps -f "{{.ID}}" | wc', ['sh', '-ec', 'docker ps -f "{{{{.ID}}" | wc']],
])('writes the command %s', (text, run) => {
  expect(add(RESTORE, { kind: 'command', text }).find('call-kim').block).toMatchObject({ run });
});

it('rehearses a command on the throwaway host, in a temporary folder, or not at all', () => {
  const rehearsed = (text: string, on: string) => {
    const { runbook } = add(text, { kind: 'command', text: 'touch done', on, is_rehearsed: true });
    expect(listShellTargets(runbook)).toContain(on);
    return runbookForMode(runbook, 'rehearsal', []).steps.find(({ id }) => id === 'call-kim')?.block;
  };
  expect(rehearsed(REBUILD, 'uploads')?.at?.confined).toBe(true);
  expect(JSON.stringify(rehearsed(RESTORE, 'uploads'))).toContain('{{scratch.');
  expect(rehearsed(RESTORE, 'server')?.modes?.rehearsal).toBe('simulate');
});

it('refuses a password, and a position that is gone or that a jump would skip', () => {
  expect(() => add(RESTORE, { kind: 'command', text: 'PGPASSWORD=hunter22 psql' })).toThrow('password');
  expect(() => add(RESTORE, { before: 'gone' })).toThrow('no longer exists');
  const jumping = RESTORE.replace('id: stop\n', 'id: stop\non_fail: { goto: start }\n');
  expect(() => add(jumping, { before: 'start' })).toThrow('would skip');
});
