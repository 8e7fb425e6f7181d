/** Tests that the examples validate a recovery with the health checks of their system files. */
import { expect, it } from 'vitest';
import { listHealthChecks } from '../../electron/contract/health-checks.ts';
import type { Runbook } from '../../electron/contract/runbook.ts';
import { actionsOf } from '../../electron/contract/step.ts';
import { shippedRunbooks } from '../support/shipped-runbooks.ts';

const runbooks = shippedRunbooks();
const checksOf = ({ steps }: Runbook): string[] =>
  steps.flatMap(({ block }) => actionsOf(block).flatMap((action) => action.health_check?.title ?? []));

it.each(['akko', 'ampora', 'kravn', 'kredete', 'veza'])('runs every health check of %s in a runbook', (system) => {
  const own = runbooks.filter(({ front }) => front.system === system);
  const listed = listHealthChecks(own[0]?.system?.definition).map(({ name }) => name);
  expect(listed.length).toBeGreaterThan(1);
  expect(new Set(own.flatMap(checksOf))).toEqual(new Set(listed));
});

it("does not ask Kredete's DR site after a failover, or its standby after a total loss", () => {
  const asked = (id: string): string[] => checksOf(runbooks.find(({ front }) => front.id === id) ?? expect.fail(id));
  expect(asked('kredete-full-recovery')).toContain('The smoke tests pass');
  expect(asked('kredete-database-failover')).toContain('The standby region reaches a writable primary');
  expect(asked('kredete-full-recovery').filter((name) => asked('kredete-database-failover').includes(name))).toEqual(
    [],
  );
});
