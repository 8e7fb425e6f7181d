import type { ReactNode } from 'react';
import { renderToStaticMarkup } from 'react-dom/server';
import { expect, it } from 'vitest';
import { findFailure } from '../../../../electron/contract/place-tests.ts';
import { formatRecoveryTime } from '../../../../electron/contract/recovery-time.ts';
import { findUrgentFix } from '../../../../renderer/src/screens/home/first-steps.ts';
import { Systems } from '../../../../renderer/src/screens/home/Systems.tsx';
import { EMPTY_START_DRAFT } from '../../../../renderer/src/screens/start/start-draft.ts';
import { StartWarnings } from '../../../../renderer/src/screens/start/StartWarnings.tsx';
import { START, WARNINGS } from '../../../../renderer/src/screens/start/texts.ts';
import { Prerequisites } from '../../../../renderer/src/screens/system/Prerequisites.tsx';
import { REBUILT, RESTORED, sampleRow } from '../../../support/system-row.ts';
import { systemView } from '../../harness/system-scene.ts';

const textOf = (node: ReactNode): string =>
  renderToStaticMarkup(node)
    .replace(/<[^>]+>/gu, ' ')
    .replace(/\s+/gu, ' ');
const nothing = (): undefined => undefined;

it('the start page compares only a full rehearsal with the RTO', () => {
  const bars = (recovery_time: typeof REBUILT): number => {
    const table = <Systems label="" systems={[sampleRow('shop', { recovery_time, lost_s: null })]} />;
    return renderToStaticMarkup(table).split('class="meter').length - 1;
  };
  expect([bars(REBUILT), bars(RESTORED)]).toEqual([1, 0]);
});

it('the start page and the start form give the same recovery time', () => {
  expect(formatRecoveryTime(REBUILT)).toBe('14 min, full rehearsal on this laptop');
  const row = sampleRow('shop', { recovery_time: RESTORED }, 'ok', 'failed', 'not-needed', 'warning', 'not-checked');
  expect(textOf(<Systems label="" systems={[row]} />)).toContain(
    'OK Failed Not needed Warning Not checked 27 s RTO 2 h Data restore only; 4 steps not tested',
  );
  expect(START.outlook(RESTORED, [], 0)).toBe('Recovery time: 27 s, data restore only; 4 steps not tested.');
});

it('Enter on the start page leads to a fix only if one is urgent', () => {
  expect(findUrgentFix([sampleRow('shop', { verdict: 'at-risk' })])?.action?.label).toBe('Open Shop…');
  expect(findUrgentFix([sampleRow('shop', { verdict: 'data-only' })])).toBeUndefined();
});

it('the system page offers no edit of files that are read-only', () => {
  const view = systemView(sampleRow('shop', { source: null }));
  const props = { view: { ...view, snapshot: null, checks: [] }, isBusy: false, onCheck: nothing, onShow: nothing };
  const editable = textOf(<Prerequisites {...props} edit={nothing} />);
  expect(editable).toMatch(/Keys OK [^.]+\. Not needed… TLS/u);
  expect(textOf(<Prerequisites {...props} edit={null} />)).not.toContain('Not needed…');
});

it('the start form reports a target that does not answer instead of passed checks', () => {
  const findings = [{ about: 'login', outcome: 'unknown', words: 'No route to host' } as const];
  const shown = (failure: Parameters<typeof StartWarnings>[0]['failure']): string =>
    textOf(
      <StartWarnings
        {...{ failure, draft: EMPTY_START_DRAFT, onChange: nothing }}
        prepared={{
          ...{ questions: [], of_places: [], of_tests: [], copies: [], doubt: null, outage: null },
          ...{ signature: { state: 'signed', signers: [] }, readiness: 'READY', operators: [], needs: [] },
        }}
      />,
    );
  expect(shown(null)).toContain('Checks passed');
  expect(shown('untested')).not.toContain('Checks passed');
  expect(shown(findFailure([{ title: 'server', findings }]))).toContain(`Readiness: ${WARNINGS.noAnswer}`);
});
