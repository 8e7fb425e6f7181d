/** Tests requirements for Kredete's runbooks that the lab rehearsals do not cover. */
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { commandLinesOf } from '../../electron/engine/runbooks/format/commands.ts';
import { runbookForMode } from '../../electron/engine/recovery/prepare/for-mode.ts';
import { openAwsGateway } from '../lab/kredete/aws-gateway.ts';
import { loadRunbook } from '../support/load-runbook.ts';
import { SHIPPED } from '../support/shipped-runbooks.ts';

const load = (name: string) => loadRunbook(join(SHIPPED, 'kredete', `kredete-${name}.runbook.md`));
const full = load('full-recovery');
const all = [full, load('region-failover'), load('database-failover')];

it('signs every Route 53 request for us-east-1', () => {
  const calls = all
    .flatMap(({ steps, checks }) => [
      ...steps.flatMap(({ block }) => commandLinesOf(block).map(({ argv }) => argv)),
      ...checks.flatMap(({ block }) => (block.kind === 'command' ? [block.run] : [])),
    ])
    .filter((argv) => argv.includes('route53'));
  expect(calls.length).toBeGreaterThanOrEqual(10);
  expect(calls.filter((argv) => !argv.includes('--region=us-east-1'))).toEqual([]);
});

it.each(['eu-west-1/route53', 'us-east-1/rds'])(
  'has a mock AWS for eu-west-1 that rejects the credential scope %s',
  async (scope) => {
    const { url, server } = await openAwsGateway('eu-west-1', {});
    onTestFinished(() => void server.close());
    const authorization = `AWS4-HMAC-SHA256 Credential=drill/20261120/${scope}/aws4_request`;
    expect((await fetch(url, { headers: { authorization } })).status).toBe(403);
  },
);

it("is not ready for a full recovery without Vault's keys", () => {
  expect(full.checks.map(({ block }) => block)).toContainEqual(
    expect.objectContaining({ kind: 'escrow', key: 'kredete-vault', severity: 'blocker' }),
  );
});

it('starts no program in a rehearsal without a sandbox', () => {
  const started = all
    .flatMap((runbook) => runbookForMode(runbook, 'rehearsal', []).steps)
    .filter(({ block }) => block.modes?.rehearsal !== 'simulate' && commandLinesOf(block).length > 0);
  expect(started.map(({ id }) => id)).toEqual([]);
});
