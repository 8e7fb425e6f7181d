import { hash } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { signNote } from '../../../../electron/engine/base/signed-note/note.ts';
import { RUNBOOKS_ADDED } from '../../../../electron/engine/runbooks/own-runbooks/added-state.ts';
import {
  formatSignedList,
  readEntries,
  surveyFiles,
} from '../../../../electron/engine/runbooks/own-runbooks/survey.ts';
import { commandFolder } from '../../../support/command-folder.ts';
import { openFolder } from '../../../support/till.ts';
import { sampleShop, sampleShopFiles } from '../../rebuild/sample-shop.ts';

it("signs a script that the system file names, but no file that is named like a word of Blackstart's commands", async () => {
  const cli = commandFolder();
  onTestFinished(cli.remove);
  const { deployment } = await sampleShop();
  const written = sampleShopFiles(deployment, { works: { run: ['sh', '{{runbook_dir}}/probe'], on: 'server' } });
  for (const [name, text] of Object.entries({ ...written, env: '', docker: '', probe: '' })) cli.write(name, text);
  mkdirSync(join(cli.folder, 'cutover'));
  cli.write('cutover/notes.txt', '');
  const place = { folder: cli.folder, file: 'shop-rebuild.runbook.md' };
  const { files } = surveyFiles(place, readEntries(place));
  expect(files.map(({ path }) => path)).toEqual(['probe', 'shop-rebuild.runbook.md', 'system.yaml']);

  // Earlier releases signed such a file.
  const { journal, library } = openFolder(cli);
  const earlier = [{ path: 'cutover/notes.txt', size: 0, sha256: hash('sha256', '') }, ...files];
  const blob = (text: string) => ({ ...journal.blobs.put(Buffer.from(text)) });
  const data = {
    from: join(place.folder, place.file),
    file: place.file,
    copy: null,
    by: 'Kim',
    files: blob(JSON.stringify(earlier)),
    signature: blob(signNote(formatSignedList(earlier), [journal.deviceSigner()])),
  };
  journal.append({ type: RUNBOOKS_ADDED, run: null, actor: 'engine', data });
  cli.write('cutover/notes.txt', 'Call Kim.');
  expect(library.find('shop-rebuild').signature.state).toBe('signed');
  cli.write('probe', 'exit 0');
  expect(library.find('shop-rebuild').signature.state).toBe('altered');
});
