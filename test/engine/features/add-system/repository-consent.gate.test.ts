// @needs restic
/** Production names the address of a job's repository, so only the operator may decide to contact it. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { listLocations } from '../../../../electron/cli/add-system/fill-draft.ts';
import { FoundBackups } from '../../../../electron/engine/features/add-system/found-backups.ts';
import { commandFolder } from '../../../support/command-folder.ts';
import { sampleReading } from '../../../support/snapshots.ts';
import { freePort } from '../../../support/ssh-host.ts';
import { openFolder } from '../../../support/till.ts';

it("contacts a job's repository only when it is named, and sends its login nowhere else", async () => {
  const logins = new Set<string | undefined>();
  const port = await freePort();
  const store = createServer((request, response) => {
    logins.add(request.headers.authorization);
    response.writeHead(404).end();
  });
  await once(store.listen(port, '127.0.0.1'), 'listening');
  onTestFinished(() => void store.close());
  const laptop = commandFolder();
  onTestFinished(() => laptop.remove());
  const backups = new FoundBackups(openFolder(laptop));
  onTestFinished(() => backups.forget());
  const at = `rest:http://127.0.0.1:${port}/shop/`;
  const address = at.replace('//', '//job:made-up-login@');
  const passphrase = Buffer.from('walrus-granite-5521');
  const search = { by: 'Kim', passphrase, signal: new AbortController().signal, onProgress: () => {} };

  backups.useJobs({
    reading: {
      ...(await sampleReading()),
      repositories: [{ job: 'save', program: 'restic', address, password: undefined, keys: [], login: {} }],
    },
    host: 'laptop',
    source: { settings: { jobs: 'all', on: 'host' }, definition: {}, baseDir: laptop.folder },
  });
  laptop.write('notes.txt', 'Minutes\n');
  execFileSync('tar', ['-cf', 'notes.tar', 'notes.txt'], { cwd: laptop.folder });
  await backups.search({ at: join(laptop.folder, 'notes.tar') }, search);
  await backups.unlockOthers(search);
  await backups.matchAgain(search);
  expect(logins.size).toBe(0);

  const locationsWith = (options: Parameters<typeof listLocations>[1]) =>
    listLocations({ progress: () => {} }, options, backups.proposed());
  expect(locationsWith({ yes: true })).toEqual([]);
  expect(locationsWith({ backupsFromJobs: true })).toEqual([at]);

  const ofJob = `Basic ${btoa('job:made-up-login')}`;
  await expect(backups.search({ at: at.replace('shop', 'other') }, search)).rejects.toThrow('No restic repository');
  expect(logins).not.toContain(ofJob);
  await expect(backups.search({ at }, search)).rejects.toThrow('No restic repository');
  expect(logins).toContain(ofJob);
});
