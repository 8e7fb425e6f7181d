import { expect, it } from 'vitest';
import { z } from 'zod';
import { printResult } from '../../electron/cli/run-text.ts';
import { createTerminal, type ProcessContext } from '../../electron/cli/terminal.ts';
import { summariseHealth } from '../../electron/contract/health-results.ts';
import { proposed } from '../support/health-rows.ts';
import { FULL_REHEARSAL, runView, stepView } from '../support/run-view.ts';

it.each([
  ['succeeded', true],
  ['overridden', false],
] as const)('with a health check that is %s, prints the RTO as met: %s', (state, isMet) => {
  let shown = '';
  const stream = { write: (text: string) => (shown += text) };
  const io = z.custom<ProcessContext>().parse({ stdin: {}, stdout: stream, stderr: stream, env: {} });
  const health = summariseHealth([proposed('Start page', isMet ? 'passed' : 'failed')]);
  const steps = [
    stepView({ id: 'check', number: 1, verb: 'health-check', state }),
    stepView({ id: 'cutover', number: 2, restores_service: true }),
  ];
  printResult(
    createTerminal(io, false),
    runView({ mode: 'live', steps, coverage: { ...FULL_REHEARSAL, scope: 'live', health } }),
  );
  expect(/^Recovery time.*: met$/mu.test(shown), shown).toBe(isMet);
});
