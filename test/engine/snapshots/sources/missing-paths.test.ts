/** The read script tells a missing path from an unreadable one without reading a program's message. */
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { encodeRequest, readScript } from '../../../../electron/engine/snapshots/sources/script/read-script.ts';

const NO_FOLDER = 66;
const NOBODY = 65_534;
const STAT_STAND_IN = '#!/bin/sh\necho "stat: nothing there (os error 2)" >&2; exit 1\n';

describe.runIf(process.platform === 'linux')('measuring a folder', () => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'missing-')));
  const at = (name: string): string => join(folder, name);
  chmodSync(folder, 0o755);
  mkdirSync(at('closed'), { mode: 0 });
  writeFileSync(at('stat'), STAT_STAND_IN, { mode: 0o755 });
  writeFileSync(at('read.sh'), readScript({ verbs: '', variables: {} }, null), { mode: 0o644 });
  symlinkSync('gone', at('dangling'));
  symlinkSync('closed/data', at('hidden'));
  symlinkSync('loop', at('loop'));
  afterAll(() => {
    chmodSync(at('closed'), 0o700);
    rmSync(folder, { recursive: true });
  });

  const measure = (name: string): number | null =>
    spawnSync('sh', [at('read.sh')], {
      input: encodeRequest('-', 'tree', [at(name), '9']),
      env: { PATH: `${folder}:/usr/bin:/bin` },
      ...(process.getuid?.() === 0 && { uid: NOBODY }),
    }).status;

  it.each(['gone', 'gone/deeper/data', 'gon?', 'dangling', 'stat', 'stat/data'])('finds none at %s', (name) => {
    expect(measure(name)).toBe(NO_FOLDER);
  });

  it.each(['closed/data', 'closed/deeper/data', 'hidden', 'loop'])('does not call %s missing', (name) => {
    expect([0, NO_FOLDER]).not.toContain(measure(name));
  });
});
