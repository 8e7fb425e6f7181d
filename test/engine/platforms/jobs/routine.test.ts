import { expect, it } from 'vitest';
import { isRoutine } from '../../../../electron/engine/platforms/jobs/rebuild/rebuild-jobs.ts';

it.each([
  [[{ name: '/usr/bin/mail', package: 'mailutils' }], true],
  [[{ name: '/usr/bin/python3.11', package: 'python3.11-minimal' }], false],
  [[{ name: 'docker', package: 'docker.io' }], false],
  [[{ name: 'rotate-old', package: null }], false],
])('a job that runs %j is routine: %s', (programs, expected) => {
  expect(isRoutine({ backup: null, programs })).toBe(expected);
});
