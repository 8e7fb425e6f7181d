import { expect, it } from 'vitest';
import type { StepView } from '../../../../electron/contract/run.ts';
import { asListItems, splitStatement } from '../../../../electron/contract/run/confirm-statement.ts';
import { formatTransfer, secondsLeftIn } from '../../../../electron/contract/transfer-progress.ts';
import { runLabel } from '../../../../renderer/src/screens/reports/texts.ts';
import { withTransferEnd } from '../../../../renderer/src/screens/run/stages/stage-steps.ts';
import { readProgress } from '../../../../renderer/src/screens/run/stages/progress.ts';
import { formatDnsRecords, listVerifiedFacts } from '../../../../renderer/src/screens/run/rebuild/rebuild-facts.ts';
import { REHEARSAL } from '../../../../renderer/src/screens/run/rebuild/texts.ts';
import { FULL_REHEARSAL, runView, stepView } from '../../../support/run-view.ts';
import { ROWS, sampleComparison, summaryOf } from '../../../support/sample-comparison.ts';
import { toRunSummary } from '../../../../electron/engine/recovery/run/state/run-document.ts';

const SITE = 'https://shop.example.com/';
const health = (part: Partial<StepView> = {}): StepView =>
  stepView({ id: 'health', number: 3, verb: 'health-check', captures: { health_url: SITE }, ...part });

it('reads the bytes and the time left from the output of a transfer', () => {
  const output = `web:1.5: 3.2 GB\n${formatTransfer(2.5e9, 3.2e9, 2.8e6)}\n`;
  expect(readProgress(output)).toMatchObject({ done: 78, words: '2.5 GB of 3.2 GB, 4 min 10 s left (2.8 MB/s)' });
  expect(readProgress(formatTransfer(3.3e9, 3.2e9, 2.8e6))).toMatchObject({
    done: 100,
    words: '3.2 GB of 3.2 GB (2.8 MB/s)',
  });
});

it('expects the next input after the transfer has ended', () => {
  const at = (minutes: number): string => new Date(minutes * 60_000).toISOString();
  const step = (id: string, needs: string[], start: number, end: number): StepView =>
    stepView({ id, number: 1, needs, forecast: { start: at(start), end: at(end) } });
  const steps = [
    step('load', [], 0, 5),
    step('restore', [], 0, 15),
    step('verify', ['load', 'restore'], 15, 17),
    step('cutover', ['verify'], 17, 32),
  ];
  const cutoverWith = (transferred: number): string | undefined => {
    const left = secondsLeftIn(formatTransfer(transferred, 41e9, transferred / 60)) ?? expect.fail('no time left');
    return withTransferEnd(runView({ steps }), 'load', left * 1000, 0).steps.at(-1)?.forecast?.start;
  };
  expect(cutoverWith(1e9)).toBe(at(42));
  expect(cutoverWith(20.5e9)).toBe(at(17));
  const onTrack = runView({ steps, forecast_restored: at(32), slack_s: 600 });
  expect(withTransferEnd(onTrack, 'restore', 45 * 60_000, 0)).toMatchObject({
    forecast_restored: at(62),
    slack_s: -1200,
  });
});

it('a name with a line break cannot add an item to the review', () => {
  expect(splitStatement(`I expect: ${asListItems(['File a\n- b changed.', 'File c changed.'])}`)).toEqual({
    statement: 'I expect:',
    items: ['File a - b changed.', 'File c changed.'],
  });
});

it('a rehearsal claims only what its steps did', () => {
  const steps = [
    stepView({ id: 'install', number: 1, verb: 'install' }),
    stepView({ id: 'start', number: 2, verb: 'start', state: 'overridden' }),
    health({ simulated: true }),
  ];
  expect(listVerifiedFacts(runView({ steps }))).toEqual([REHEARSAL.fact('install')]);
});

it('claims the expected content only for the last health check', () => {
  const steps = [stepView({ id: 'live', number: 1, verb: 'health-check' }), health({})];
  const facts = listVerifiedFacts(runView({ steps, coverage: { ...FULL_REHEARSAL, is_content_verified: true } }));
  expect(facts.map((fact) => fact.includes('expected content'))).toEqual([false, true]);
});

it('does not claim that the application starts if a service did not stay up', () => {
  const comparison = sampleComparison({ rows: [ROWS.service] });
  const rebuild = { site: 'server', server: null, snapshot: null, handover: null, comparison } as const;
  const steps = [stepView({ id: 'start', number: 1, verb: 'start' })];
  expect(listVerifiedFacts(runView({ steps, rebuild }))).toEqual([]);
});

it('lists a rehearsal that lacks data as failed, although its steps succeeded', () => {
  const coverage = { ...FULL_REHEARSAL, comparison: summaryOf(sampleComparison()) };
  expect(runLabel(toRunSummary(runView({ steps: [], state: 'succeeded', coverage }))).tone).toBe('red');
});

it('refers to a cluster if the system runs in one', () => {
  const rebuild = { site: 'cluster', server: null, snapshot: null, handover: null } as const;
  const steps = [stepView({ id: 'install', number: 1, verb: 'install' }), health()];
  expect(listVerifiedFacts(runView({ steps, rebuild }))[0]).toContain('empty namespace');
});

it('copies DNS records in zone file syntax, without publishing a stale one', () => {
  const name = 'shop.example.com';
  expect(
    formatDnsRecords([
      { name, type: 'A', old: '192.0.2.1', new: '192.0.2.2' },
      { name, type: 'AAAA', old: '2001:db8::1', new: '' },
    ]),
  ).toBe('shop.example.com. IN A 192.0.2.2\n; remove: shop.example.com. IN AAAA 2001:db8::1\n');
  expect(formatDnsRecords([{ name, type: 'CNAME', old: '', new: 'lb.example.net' }])).toBe(
    'shop.example.com. IN CNAME lb.example.net.\n',
  );
});
