import { hash } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, readlinkSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { ZipFile } from 'yazl';
import { z } from 'zod';
import {
  addElectron,
  requirePinnedElectron,
} from '../../../../electron/engine/data-folder/installation/add-electron.ts';
import builds from '../../../../electron/engine/data-folder/installation/electron-builds.json' with { type: 'json' };
import {
  electronFolder,
  findWindowProblem,
  findWindowProgram,
} from '../../../../electron/engine/data-folder/installation/find-window.ts';
import { findInstallation } from '../../../../electron/engine/base/tool/installation.ts';
import { MODULES } from '../../../../scripts/places.mjs';

/** Creates a fake Electron download with the real layout, in a folder that it can be fetched from. */
async function standInElectron() {
  const from = mkdtempSync(join(tmpdir(), 'electron-'));
  onTestFinished(() => rmSync(from, { recursive: true }));
  const zip = new ZipFile();
  zip.addBuffer(Buffer.from('#!/bin/sh\n'), 'electron', { mode: 0o100755 });
  zip.addBuffer(Buffer.from('A'), 'Versions/Current', { mode: 0o120755 });
  zip.end();
  const bytes = await buffer(zip.outputStream);
  writeFileSync(join(from, 'electron.zip'), bytes);
  const request = { from, programsDir: join(from, 'programs'), env: {}, signal: new AbortController().signal };
  return { request, pinned: { path: 'v1/electron.zip', size: 10_000, sha256: hash('sha256', bytes) } };
}

it('pins the files that Electron publishes for the version in package.json', () => {
  const published = z
    .record(z.string(), z.string())
    .parse(JSON.parse(readFileSync(join(MODULES, 'electron', 'checksums.json'), 'utf8')));
  for (const system of Object.keys(builds.sha256)) {
    const { path, sha256 } = requirePinnedElectron(system);
    expect(published[path.split('/')[1] ?? '']).toBe(sha256);
  }
  expect(() => requirePinnedElectron('sunos-x64')).toThrow('window is not supported on this platform');
});

it('adds Electron to an npm installation, preserving executables and links', async () => {
  const { request, pinned } = await standInElectron();
  const installation = { ...findInstallation(), kind: 'npm' as const, root: join(request.from, 'lib', 'blackstart') };
  const place = { installation, programsDir: request.programsDir, env: {} };
  expect(findWindowProblem(place)).toContain('window is not installed yet');
  await addElectron(pinned, { ...request, save: join(request.from, 'saved') });
  expect(statSync(findWindowProgram(place) ?? '').mode & 0o777).toBe(0o755);
  expect(readlinkSync(join(electronFolder(request.programsDir), 'Versions', 'Current'))).toBe('A');
  expect(existsSync(join(request.from, 'saved', pinned.path))).toBe(true);
});

it('installs nothing from a file with the wrong digest', async () => {
  const { request, pinned } = await standInElectron();
  await expect(addElectron({ ...pinned, sha256: '0'.repeat(64) }, request)).rejects.toMatchObject({ code: 'refused' });
  expect(existsSync(request.programsDir)).toBe(false);
});
