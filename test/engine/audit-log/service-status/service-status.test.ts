import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { DataFolderOptions } from '../../../../electron/engine/data-folder/open/folder-options.ts';
import { openDataFolder, type DataFolder } from '../../../../electron/engine/data-folder/open/open-data-folder.ts';
import { readDataFolder } from '../../../../electron/engine/data-folder/open/read-data-folder.ts';
import {
  saveServiceStatus,
  createServiceStatusView,
  readServiceStatus,
} from '../../../../electron/engine/audit-log/service-status/service-status.ts';
import type { Runbook } from '../../../../electron/contract/runbook.ts';
import { createSecretStore } from '../../../../electron/engine/base/secrets/secret-store.ts';
import { createRedactor } from '../../../../electron/engine/base/secrets/create-redactor.ts';
import { lanterns } from '../../../support/lanterns.ts';
import { setClock } from '../../../support/set-clock.ts';
import { block } from '../../runbooks/format/compose.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { TEXTS } from '../../../support/texts.ts';

useCheapScryptStandIn();

const RUNBOOK = lanterns({
  front: 'lost: [tower]\n',
  checks: block(
    'check',
    '{ id: kit, title: The kit is there, kind: file, path: kit.txt, severity: blocker, expires: 1d, needs_alive: [store] }',
  ),
  steps: `### Look\n${block('step', '{ id: look, kind: manual, confirm: The lanterns burn., budget: 5m, needs_alive: [road], alternate: { when_dead: [road], manual: Look through the glass. } }')}`,
});

let folder = '';
let options: DataFolderOptions;
let data: DataFolder;
const book = (): Runbook => data.library.find('lanterns').runbook;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'blackstart-outage-'));
  mkdirSync(join(folder, 'runbooks'));
  writeFileSync(join(folder, 'runbooks/lanterns.runbook.md'), RUNBOOK);
  writeFileSync(join(folder, 'runbooks/kit.txt'), 'a rope and a lamp');
  options = {
    dataDir: join(folder, 'data'),
    runbookDirs: [join(folder, 'runbooks')],
    clock: setClock(),
    nodePath: process.execPath,
    launcher: 'blackstart',
    env: process.env,
  };
  data = openDataFolder(options);
});
afterEach(async () => {
  await data.close();
  rmSync(folder, { recursive: true });
});

async function checkKit(): Promise<void> {
  await data.readiness.check(book(), {
    fill: (block) => block,
    secrets: createSecretStore,
    redactor: createRedactor([]),
  });
}

describe('service status', () => {
  it('fails a check while its dependency is down, regardless of its last result', async () => {
    await checkKit();
    expect(data.readiness.view(book())).toMatchObject({ state: 'READY', dependencies: [] });
    saveServiceStatus(data.journal, [book()], ['store'], 'Priya Raman');
    expect(data.readiness.view(book())).toMatchObject({
      state: 'NOT_READY',
      checks: [
        {
          outcome: 'fail',
          summary: 'Depends on store (marked as down).',
          evidence: { dead: ['store'], found_before: 'pass' },
        },
      ],
      dependencies: [{ on: 'store', because: 'marked' }],
    });
    saveServiceStatus(data.journal, [book()], [], 'Priya Raman');
    expect(data.readiness.view(book())).toMatchObject({ state: 'READY', checks: [{ outcome: 'pass' }] });
  });

  it('does not run a check against a service that is down', async () => {
    saveServiceStatus(data.journal, [book()], ['store'], 'Priya Raman');
    await checkKit();
    saveServiceStatus(data.journal, [book()], [], 'Priya Raman');
    expect(data.readiness.view(book())).toMatchObject({
      state: 'NEEDS_VERIFICATION',
      checks: [{ outcome: 'unknown' }],
    });
  });

  it('keeps an override in effect', () => {
    data.readiness.override(book(), 'kit', {
      by: 'Priya Raman',
      reason: 'It lies on the table.',
    });
    saveServiceStatus(data.journal, [book()], ['store'], 'Priya Raman');
    expect(data.readiness.view(book()).checks).toMatchObject([{ outcome: 'overridden' }]);
  });

  it('raises no alarm if there is a fallback', async () => {
    await checkKit();
    saveServiceStatus(data.journal, [book()], ['road'], 'Priya Raman');
    expect(data.readiness.view(book())).toMatchObject({
      state: 'READY',
      dependencies: [{ on: 'road', dependents: [{ otherwise: 'Look through the glass.' }] }],
    });
  });

  it("applies to a new live run along with the scenario's losses, but not to a rehearsal", async () => {
    await checkKit();
    await data.people.enroll({ name: 'Priya Raman', roles: ['operator'], passphrase: 'copper lantern harbour tide' });
    saveServiceStatus(data.journal, [book()], ['road'], 'Priya Raman');
    const live = await data.runs.start(
      { id: 'lanterns', mode: 'live', params: {}, operator: 'Priya Raman', acknowledge_unsigned: 'in a hurry' },
      'step',
    );
    expect(data.runs.view(live.id).dead).toEqual(['tower', 'road']);
    const rehearsal = await data.runs.start({ id: 'lanterns', mode: 'rehearsal', params: {} }, 'step');
    expect(data.runs.view(rehearsal.id).dead).toEqual(['tower']);
    const played = await data.runs.start({ id: 'lanterns', mode: 'rehearsal', params: {}, dead: ['store'] }, 'step');
    expect(data.runs.view(played.id).dead).toEqual(['tower', 'store']);
    expect(readServiceStatus(data.journal).dead).toEqual(['road']);
  });

  it('is the same for a read-only process', () => {
    saveServiceStatus(data.journal, [book()], ['store', 'road', 'store'], ' Priya Raman ');
    const reader = readDataFolder(options);
    expect(reader.outage()).toMatchObject({ dead: ['road', 'store'], marked: { by: 'Priya Raman' } });
    expect(reader.readiness(book()).state).toBe('NOT_READY');
    reader.close();
  });

  it('lists down services first with their dependents, and includes those no longer used', () => {
    saveServiceStatus(data.journal, [book()], ['road', 'tower'], 'Priya Raman');
    const view = createServiceStatusView([book()], readServiceStatus(data.journal));
    expect(view.lifelines.map(({ id, dead, runbooks }) => [id, dead, runbooks.length])).toEqual([
      ['road', true, 1],
      ['tower', true, 0],
      ['store', false, 1],
    ]);
  });

  it('rejects an unknown service name, and suggests a match', () => {
    expect(() => {
      saveServiceStatus(data.journal, [book()], ['stor'], 'Priya Raman');
    }).toThrow(`${TEXTS.noRunbookDepends} stor.`);
    expect(readServiceStatus(data.journal).marked).toBeNull();
    try {
      saveServiceStatus(data.journal, [book()], ['stor'], 'Priya Raman');
    } catch (error) {
      expect(error).toMatchObject({ code: 'not-found', hint: 'Did you mean store?' });
    }
    expect(() => {
      saveServiceStatus(data.journal, [book()], ['pantheon'], 'Priya Raman');
    }).toThrow(expect.objectContaining({ hint: 'Use one of the known services: road, store, tower.' }));
  });

  it('refuses a mark without a name', () => {
    expect(() => {
      saveServiceStatus(data.journal, [book()], ['store'], ' ');
    }).toThrow('Your name is required.');
  });
});
