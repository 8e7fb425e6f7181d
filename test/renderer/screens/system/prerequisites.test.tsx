import type { ReactNode } from 'react';
import { renderToStaticMarkup } from 'react-dom/server';
import { expect, it } from 'vitest';
import { formatRecoveryTime } from '../../../../electron/contract/recovery-time.ts';
import { Systems } from '../../../../renderer/src/screens/home/Systems.tsx';
import { REBUILT, RESTORED, sampleRow } from '../../../support/system-row.ts';

const textOf = (node: ReactNode): string =>
  renderToStaticMarkup(node)
    .replace(/<[^>]+>/gu, ' ')
    .replace(/\s+/gu, ' ');

it('the start page marks a recovery time that is incomplete or exceeds the RTO', () => {
  const shown = (recovery_time: typeof REBUILT) =>
    textOf(<Systems label="" systems={[sampleRow('shop', { recovery_time })]} />);
  expect(shown(REBUILT)).toContain('OK 14 min of 2 h');
  expect(shown(RESTORED)).toContain('OK At least 27 s of 2 h');
  expect(shown({ ...REBUILT, seconds: 10_800 })).toContain('OK 3 h, exceeds 2 h');
});

it('the start page says what a recovery time covers', () => {
  expect(formatRecoveryTime(REBUILT)).toBe('14 min, full rehearsal on this laptop');
  const row = sampleRow('shop', { recovery_time: RESTORED }, 'ok', 'failed', 'not-needed', 'warning', 'not-checked');
  expect(textOf(<Systems label="" systems={[row]} />)).toContain(
    'OK Failed – Not needed Warning Not checked At least 27 s',
  );
});
