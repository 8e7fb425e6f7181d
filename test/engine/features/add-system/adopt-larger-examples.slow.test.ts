/** Adopts AKKO, Kredete and Veza for namespaces in which everything has another name than in the example. */
import { describe, expect, it } from 'vitest';
import { readExample } from '../../../../electron/engine/features/system-plan/adopt/read-example.ts';
import { LiveObject } from '../../../../electron/engine/platforms/kubernetes/read/kubectl.ts';
import { proposeAdoption } from '../../../support/adopted.ts';
import { akkoObjects, kredeteObjects, vezaObjects } from '../../../support/example-namespaces.ts';
import { readCaptured } from '../../platforms/kubernetes/read/captured-namespace.ts';

const REGISTRY = 'registry.bank.test';
const CASES = [
  { example: 'akko', objects: akkoObjects(REGISTRY), answers: {}, restores: ['restore-data', 'restore-superset'] },
  {
    example: 'kredete',
    objects: kredeteObjects(REGISTRY, 'db.bank.test'),
    answers: {},
    restores: ['restore-full-backup'],
  },
  {
    example: 'veza',
    objects: vezaObjects(REGISTRY),
    answers: { health_url: 'https://api.bank.test/health' },
    restores: ['start-restore'],
  },
] as const;

describe.each(CASES)('$example', ({ example, objects, answers, restores }) => {
  it('accounts for each runbook, and names only its steps', () => {
    const { file, main, others } = readExample(example);
    const files = others.filter(({ path, front }) => path !== main.path && path.endsWith(`${front.id}.runbook.md`));
    expect(Object.keys(file.runbooks).sort()).toEqual(files.map(({ front }) => front.id).sort());
    for (const { front, steps } of files) {
      const rule = file.runbooks[front.id];
      const named = typeof rule === 'object' ? [...rule.leave_out, ...Object.keys(rule.steps)] : [];
      expect(steps.map(({ id }) => id)).toEqual(expect.arrayContaining(named));
    }
  });

  it('compiles, with no default of the example', async () => {
    const items = objects.map((one, index) => {
      const text = JSON.stringify({ ...one, metadata: { ...one.metadata, uid: String(index) } });
      return LiveObject.parse(JSON.parse(text.replaceAll(example, 'ours')));
    });
    const { reading } = await readCaptured({ items });
    const proposal = proposeAdoption(example, reading, { system: 'ours', settings: { template_values: answers } });
    expect(proposal.asked).toEqual(Object.keys(answers));
    const { rebuild, others } = proposal.plan();
    const restoring = rebuild.steps.filter(({ written }) => written?.kind === 'restore');
    expect(restoring.map(({ id }) => id)).toEqual(expect.arrayContaining([...restores]));
    expect(Object.values(rebuild.front.params ?? {}).filter(({ required }) => required === true)).toEqual([]);
    const required = others
      .filter(({ text }) => text.includes('was adopted from'))
      .flatMap(({ checks }) => checks.filter(({ block }) => block.kind === 'tool' && block.severity === 'blocker'));
    expect(required.map(({ id }) => id).filter((id) => id !== 'tool-kubectl')).toEqual([]);
    const used = [rebuild, ...others].map(({ front, steps, checks, audiences }) => [
      audiences,
      front.params,
      front.secrets,
      [...steps, ...checks].map(({ block }) => block),
    ]);
    const text = JSON.stringify(used, (key, value: unknown) => (key === 'title' ? undefined : value));
    // Veza's database and its owner are inside a Secret, and its runbook creates the policy veza-isolation itself.
    const leftOver = /\/media\/|\.example\b|(?:akko|kredete|veza)(?!.db|_user|-isolation)[\w.-]*/gu;
    expect(text.match(leftOver)).toBeNull();
  });
});
