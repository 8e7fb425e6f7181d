import { expect, it } from 'vitest';
import { parsePostgresTime } from '../../../../electron/engine/databases/postgres/replay/recovery-target.ts';

it.each([
  '2026-04-25 14:30:00 UTC',
  '2026-04-25 16:30:00+02',
  '2026-04-25 16:30:00 CEST',
  '2026-04-25 07:30 PDT',
  '2026-04-25 16:30:00 Europe/Berlin',
  '2026-04-25 20:00:00 Asia/Kolkata',
])('reads the recovery target %s', (text) => {
  expect(parsePostgresTime(text)).toEqual({ at: Date.parse('2026-04-25T14:30:00Z') });
});

it.each(['XYZT', 'Europe/Nowhere'])('refuses the unknown time zone %s', (zone) => {
  expect(parsePostgresTime(`2026-04-25 14:30:00 ${zone}`)).toHaveProperty('problem');
});
