import { expect, it } from 'vitest';
import { mostUrgentWork } from '../../electron/contract/home.ts';

it('Home opens live work before any exercise, and an incident before its runs', () => {
  const live = { mode: 'live' };
  const drill = { mode: 'rehearsal' };
  expect(mostUrgentWork(drill, live)).toEqual({ run: live });
  expect(mostUrgentWork(live, live)).toEqual({ incident: live });
  expect(mostUrgentWork(drill, drill)).toEqual({ incident: drill });
  expect(mostUrgentWork(undefined, drill)).toEqual({ run: drill });
  expect(mostUrgentWork(undefined, undefined)).toBeNull();
});
