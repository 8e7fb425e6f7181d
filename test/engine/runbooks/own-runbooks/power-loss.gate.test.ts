// @needs strace
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { folderOf, readAdditions } from '../../../../electron/engine/runbooks/own-runbooks/added-state.ts';
import { namesInFolder } from '../../../../electron/engine/base/files/file-access.ts';
import { wikiRunbook, wikiStep } from '../../../support/command-folder.ts';
import { diskFolder } from '../../../support/record/disk-folder.ts';
import {
  afterRestart,
  readFiles,
  traceKeeper,
  type Image,
  type PowerCuts,
} from '../../../support/record/power-cuts.ts';

/** This check marks the backup as data, which is copied by the OS and not covered by the signature. */
const CHECK = `\`\`\`yaml check
id: dump
title: The backup is here
kind: backup
engine: tar
at: '{{runbook_dir}}/backups/*.tar'
level: seen
severity: blocker
expires: 1d
\`\`\`
`;

/** Every file differs between versions, and each version has a folder that the other does not. */
function filesOf(version: number): Record<string, string> {
  return {
    'wiki.runbook.md': wikiRunbook(
      `${CHECK}\n## Work\n${wikiStep('look', `kind: manual\nconfirm: Version ${version} is up`)}`,
    ),
    'backups/wiki.tar': `backup ${version}\n`.repeat(200),
    'scripts/restore.sh': `echo ${version}\n`,
    [`scripts/only-in-${version}/notes.txt`]: 'notes',
  };
}

const holdsRunbooks = (image: Image): Promise<void> =>
  afterRestart(image, ({ dataDir, journal, added }) => {
    const changes = [...journal.events({ types: ['runbooks.added', 'runbooks.removed'] })].length;
    expect([image.acknowledged, image.acknowledged + 1], 'an acknowledged change is lost').toContain(changes);
    const [addition] = readAdditions(journal);
    if (addition !== undefined) {
      expect(added.list()[0]?.signature, 'the copy is damaged').toMatchObject({ state: 'signed' });
      expect(readFiles(folderOf(addition, dataDir)), 'the copy is damaged').toEqual(filesOf(changes));
    }
    expect(namesInFolder(join(dataDir, 'added')).filter((name) => name.startsWith('staging'))).toEqual([]);
  });

describe('added runbooks after a power cut at any instant', { timeout: 1_200_000 }, () => {
  let root: string;
  let cuts: PowerCuts;
  beforeAll(() => {
    root = diskFolder('blackstart-power-');
    const versions = [1, 2].map((version) => {
      const folder = join(root, `version-${version}`);
      for (const [path, text] of Object.entries(filesOf(version))) {
        mkdirSync(dirname(join(folder, path)), { recursive: true });
        writeFileSync(join(folder, path), text);
      }
      return folder;
    });
    cuts = traceKeeper(root, 'runbooks', [join(root, 'original'), ...versions]);
  });
  afterAll(() => rmSync(root, { recursive: true }));

  it('are intact and signed in the logged version, without their original', async () => {
    expect(await cuts.findLoss(40, holdsRunbooks)).toBeNull();
  });

  it.each([
    ['a backup', /wiki\.tar$/u],
    ['the folder that holds the copies', /^data\/added$/u],
  ])('control: are corrupt without the sync of %s', async (_, path) => {
    expect(await cuts.findLossWithoutSyncs(path, holdsRunbooks)).toMatch(/the copy is damaged/u);
  });
});
