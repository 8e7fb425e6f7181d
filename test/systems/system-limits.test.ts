import { expect, it } from 'vitest';
import {
  fileSystemLimit,
  requireStorableName,
  tempServerLimit,
} from '../../electron/engine/backups/core/system-limits.ts';
import { InconclusiveError } from '../../electron/engine/backups/core/outcome.ts';

it('a scratch server is reported as unavailable on Windows, with a workaround', () => {
  expect([tempServerLimit('MariaDB', 'linux'), tempServerLimit('MariaDB', 'darwin')]).toEqual([null, null]);
  expect(tempServerLimit('MariaDB', 'win32')?.code).toBe('not-found');
  expect(tempServerLimit('MariaDB', 'win32')?.hint).toContain('WSL');
});

it('a file that was not restored fails the backup only on Linux', () => {
  const fault = 'README is listed, and was not restored';
  expect(fileSystemLimit(fault, 'linux')).toBeNull();
  expect(fileSystemLimit(fault, 'darwin')?.message).toContain(fault);
  expect(fileSystemLimit(fault, 'win32')).toBeInstanceOf(InconclusiveError);
});

it('an object whose name is invalid on Windows is not verified there', () => {
  expect(requireStorableName('db-03:00.dump', 'darwin')).toBe('db-03:00.dump');
  expect(() => requireStorableName('db-03:00.dump', 'win32')).toThrow(InconclusiveError);
});
