import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { findChangedValues } from '../../../../electron/engine/checks/readiness/changed-values.ts';
import { wikiRunbook, wikiStep } from '../../../support/command-folder.ts';
import { parseRunbook } from '../../../../electron/engine/runbooks/format/parse.ts';

const PARAMS = `params:
  drive: { type: string, default: /media/drive }
  dumps: { type: string, default: /media/drive/dumps }
`;

it('counts a path that has moved with its folder as changed, so a result names what was checked', () => {
  const drive = mkdtempSync(join(tmpdir(), 'blackstart-drive-'));
  onTestFinished(() => rmSync(drive, { recursive: true }));
  const dumps = join(drive, 'dumps');
  mkdirSync(dumps);
  const text = wikiRunbook(`## Steps\n${wikiStep('list', "kind: run\nrun: [ls, '{{drive}}', '{{dumps}}']")}`, PARAMS);
  const { runbook } = parseRunbook(Buffer.from(text), join(drive, 'wiki.runbook.md'));
  if (runbook === null) throw new Error('The runbook is invalid.');
  const laptop = { data_dir: drive, blackstart: 'blackstart' };
  expect(findChangedValues(runbook, [], { drive }, laptop)).toEqual({ drive, dumps });
});
