import { execFileSync } from 'node:child_process';
import { lstatSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { writeReport } from '../../../../electron/engine/reports/run-report/write-report.ts';
import { mayMount, mountSmallDisk } from '../../../support/small-disk.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'bs-write-report-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

it('preserves private file permissions, and leaves no temporary file', () => {
  const file = join(folder, 'report.html');
  writeFileSync(file, 'old', { mode: 0o600 });
  writeReport(file, 'new');
  expect([readFileSync(file, 'utf8'), lstatSync(file).mode & 0o777]).toEqual(['new', 0o600]);
  expect(readdirSync(folder)).toEqual(['report.html']);
});

it('writes through a link', () => {
  symlinkSync('report.html', join(folder, 'newest'));
  writeReport(join(folder, 'newest'), 'new');
  expect(readFileSync(join(folder, 'report.html'), 'utf8')).toBe('new');
});

it.runIf(mayMount)('writes to a bind-mounted file, as in a container', () => {
  const outside = join(folder, 'outside');
  const inside = join(folder, 'inside');
  for (const file of [outside, inside]) writeFileSync(file, 'old');
  execFileSync('mount', ['--bind', outside, inside]);
  try {
    writeReport(inside, 'new');
  } finally {
    execFileSync('umount', [inside]);
  }
  expect(readFileSync(outside, 'utf8')).toBe('new');
});

it.runIf(mayMount)('keeps the old report if the disk is full', () => {
  const disk = mountSmallDisk();
  try {
    const file = join(disk.path, 'report.html');
    writeFileSync(file, 'old');
    disk.fill();
    expect(() => writeReport(file, 'new'.repeat(10_000))).toThrow('Failed to write');
    expect(readFileSync(file, 'utf8')).toBe('old');
  } finally {
    disk.unmount();
  }
});
