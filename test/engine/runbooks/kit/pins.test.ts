import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { openJournal } from '../../../../electron/engine/audit-log/journal/open-journal.ts';
import type { Journal } from '../../../../electron/engine/audit-log/journal/journal.ts';
import { pinTools, readPinnedTools } from '../../../../electron/engine/runbooks/kit/pins.ts';
import { createReadinessChecks, type ReadinessChecks } from '../../../../electron/engine/checks/readiness/readiness.ts';
import { createSecretStore } from '../../../../electron/engine/base/secrets/secret-store.ts';
import { createRedactor } from '../../../../electron/engine/base/secrets/create-redactor.ts';
import { runTool } from '../../../../electron/engine/base/tool/run-tool.ts';
import { setClock } from '../../../support/set-clock.ts';
import type { Runbook } from '../../../../electron/contract/runbook.ts';
import { compose, step } from '../format/compose.ts';
import { parseRunbook } from '../../../../electron/engine/runbooks/format/parse.ts';

let folder = '';
let journal: Journal;
let readiness: ReadinessChecks;
let env: Record<string, string>;

function program(name: string, says: string): void {
  writeFileSync(join(folder, 'bin', name), `#!/bin/sh\necho ${says}\n`);
  chmodSync(join(folder, 'bin', name), 0o755);
}

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'blackstart-pins-'));
  mkdirSync(join(folder, 'bin'));
  program('lamp', 'lamp 1.2');
  program('rope', 'rope 3.4');
  env = { PATH: join(folder, 'bin') };
  const clock = setClock();
  journal = openJournal({ dataDir: join(folder, 'data'), clock });
  readiness = createReadinessChecks({ clock, runTool, journal, dataDir: join(folder, 'data'), env });
});
afterEach(() => {
  journal.close();
  rmSync(folder, { recursive: true });
});

function asking(tool: string): Runbook {
  const { runbook } = parseRunbook(
    Buffer.from(
      compose({
        body: `\`\`\`yaml check\n{ id: tool, title: The tool is there, kind: tool, tool: ${tool}, severity: blocker, expires: 1d }\n\`\`\`\n${step('a')}`,
      }),
    ),
    'lamp.runbook.md',
  );
  if (runbook === null) throw new Error('the runbook of the test is not sound');
  return runbook;
}

async function check(tool: string): Promise<{ outcome: string; summary: string } | undefined> {
  const report = await readiness.check(asking(tool), {
    fill: (block) => block,
    secrets: createSecretStore,
    redactor: createRedactor([]),
  });
  return report.checks[0];
}

describe('a pinned tool', () => {
  it('fails its check unless the file is identical', async () => {
    expect(await check('lamp')).toMatchObject({ outcome: 'pass', summary: 'lamp is available.' });
    await pinTools(journal, ['lamp'], env);
    expect(await check('lamp')).toMatchObject({
      outcome: 'pass',
      summary: 'lamp is available and matches the pinned digest.',
    });
    program('lamp', 'lamp 1.2, but another');
    expect(await check('lamp')).toMatchObject({
      outcome: 'fail',
      summary: expect.stringContaining('does not match the pinned SHA-256 for lamp'),
    });
  });

  it('is re-pinned after an intended change', async () => {
    await pinTools(journal, ['lamp'], env);
    program('lamp', 'lamp 1.3');
    await pinTools(journal, ['lamp', 'rope'], env);
    expect(await check('lamp')).toMatchObject({ outcome: 'pass' });
    expect([...readPinnedTools(journal).keys()]).toEqual(['lamp', 'rope']);
  });

  it('that is missing prevents pinning the others', async () => {
    await expect(pinTools(journal, ['lamp', 'ladder'], env)).rejects.toThrow(
      "ladder was not found in the kit's toolbox or on the PATH.",
    );
    expect(readPinnedTools(journal).size).toBe(0);
  });

  it('is specified by name, not by path', async () => {
    await expect(pinTools(journal, ['/usr/bin/lamp'], env)).rejects.toThrow('is not a valid program name');
  });
});
