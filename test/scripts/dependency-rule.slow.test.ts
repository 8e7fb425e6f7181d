import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { checkDependencies } from '../../scripts/dependency-rule.mjs';
import { MODULES } from '../../scripts/places.mjs';

let root: string;

function plant(file: string, text: string): void {
  mkdirSync(dirname(join(root, file)), { recursive: true });
  writeFileSync(join(root, file), text);
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'blackstart-rule-'));
  symlinkSync(MODULES, join(root, 'node_modules'));
  mkdirSync(join(root, 'scripts'));
  plant('electron/contract/word.ts', 'export type Word = string;\n');
  plant(
    'electron/engine/audit-log/journal/write.ts',
    "import type { Word } from '../../../contract/word.ts';\nexport type Row = Word;\n",
  );
  plant(
    'renderer/src/page.tsx',
    "import type { Word } from '../../electron/contract/word.ts';\nexport const word: Word = '';\n",
  );
  plant(
    'test/a.test.ts',
    "import type { Row } from '../electron/engine/audit-log/journal/write.ts';\nexport const row: Row = '';\n",
  );
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const importOf = (place: string): string => `import type * as all from '${place}';\nexport type All = typeof all;\n`;

describe('the dependency rule', () => {
  it('accepts a compliant tree, and reports the number of modules read', async () => {
    expect(await checkDependencies(root)).toEqual({ read: 4, present: 4, violations: [] });
  });

  const BREACHES = [
    ['part-contract', 'electron/contract/a.ts', '../engine/audit-log/journal/write.ts'],
    ['no-node-in-the-page', 'electron/contract/a.ts', 'node:fs'],
    ['part-engine', 'electron/engine/recovery/run/manager/a.ts', '../../../../shell/main.ts'],
    ['part-engine', 'electron/engine/window-api/a.ts', '../../../test/a.test.ts'],
    ['part-cli', 'electron/cli/a.ts', '../shell/main.ts'],
    ['hosts-share-tasks', 'electron/cli/a.ts', '../engine/window-api/serve.ts'],
    ['part-cli', 'electron/cli/a.ts', '../../renderer/src/page.tsx'],
    ['part-renderer', 'renderer/src/a.tsx', '../../electron/engine/audit-log/journal/write.ts'],
    ['no-node-in-the-page', 'renderer/src/a.tsx', 'node:fs'],
    ['part-shell', 'electron/shell/a.ts', '../engine/audit-log/journal/write.ts'],
    ['floor-base/tool', 'electron/engine/base/tool/a.ts', '../../audit-log/journal/write.ts'],
    ['floor-recovery/run/rules', 'electron/engine/recovery/run/rules/a.ts', '../steps/execute.ts'],
    [
      'floor-runbooks/(format|system-file)',
      'electron/engine/runbooks/format/a.ts',
      '../../platforms/server/steps/plan.ts',
    ],
    ['floor-platforms', 'electron/engine/platforms/server/script/a.ts', '../../../window-api/serve.ts'],
    ['floor-missing', 'electron/engine/a.ts', './audit-log/journal/write.ts'],
    ['package-electron', 'electron/engine/window-api/a.ts', 'electron'],
    ['package-processes', 'electron/engine/recovery/run/steps/a.ts', 'execa'],
    ['package-processes', 'electron/engine/recovery/run/steps/a.ts', '@lydell/node-pty'],
    ['starts-programs', 'electron/engine/keys/child/a.ts', 'node:child_process'],
    ['starts-programs', 'electron/cli/a.ts', 'child_process'],
    ['screens-by-table', 'renderer/src/app/a.tsx', '../screens/home/HomeScreen.tsx'],
    ['package-sqlite', 'electron/engine/recovery/run/steps/a.ts', 'better-sqlite3'],
    ['package-s3', 'electron/engine/recovery/run/steps/a.ts', '@aws-sdk/client-s3'],
    ['verifier-is-independent', 'electron/engine/audit-log/verify/a.ts', '../../base/files/read.ts'],
  ] as const;

  // One analysis serves all breaches, because validating the rules takes a second.
  it('catches a planted violation of each rule', async () => {
    for (const file of [
      'shell/main',
      'engine/platforms/server/steps/plan',
      'engine/recovery/run/steps/execute',
      'engine/base/files/read',
      'engine/window-api/serve',
    ])
      plant(`electron/${file}.ts`, 'export const one = 1;\n');
    plant('renderer/src/screens/home/HomeScreen.tsx', 'export const one = 1;\n');
    const planted = BREACHES.map(([rule, file, place], index) => ({
      rule,
      place,
      from: file.replace('/a.', `/a${index}.`),
    }));
    for (const { from, place } of planted) plant(from, importOf(place));
    const { read, present, violations } = await checkDependencies(root);
    expect(read).toBe(present);
    for (const { rule, from } of planted)
      expect.soft(violations).toContainEqual(expect.objectContaining({ rule, from }));
  });

  it('catches a cycle', async () => {
    plant('electron/engine/window-api/a.ts', "import { b } from './b.ts';\nexport const a = (): number => b();\n");
    plant('electron/engine/window-api/b.ts', "import { a } from './a.ts';\nexport const b = (): number => a();\n");
    const { violations } = await checkDependencies(root);
    expect(violations.map(({ rule }) => rule)).toContain('no-circles');
  });
});
