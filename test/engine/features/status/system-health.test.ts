import { expect, it } from 'vitest';
import type { CheckListing } from '../../../../electron/contract/check-edits.ts';
import { joinResults } from '../../../../electron/engine/features/status/system-health.ts';
import { ofScript } from '../../../support/health-rows.ts';

const SCRIPT: CheckListing = {
  title: 'smoke.sh',
  origin: 'script',
  position: 'client',
  is_safe: true,
  systems: [],
  programs: [],
  production: [ofScript('Sign in', 'failed', { detail: 'Locked.' }), ofScript('Print')],
};
const DIRECT: CheckListing = {
  ...SCRIPT,
  title: '{{url}} answers',
  origin: 'user',
  position: 'direct',
  production: [],
};

it("shows today's result on production, and no pass for what the rehearsal has not run", () => {
  expect(joinResults([SCRIPT, DIRECT], [ofScript('Sign in', 'passed', { production: 'passed' })])).toMatchObject([
    { name: 'Sign in', result: 'passed', production: 'failed', detail: 'On production: Locked.' },
    { name: 'Print', result: 'skipped', production: 'passed' },
    { name: '{{url}} answers', result: 'skipped' },
  ]);
});

it('lists a direct check once, under the title that it had in the rehearsal', () => {
  const name = 'http://shop.test/ answers';
  const row = ofScript(name, 'passed', { check: name, origin: 'user' });
  expect(joinResults([DIRECT], [row])).toEqual([row]);
});
