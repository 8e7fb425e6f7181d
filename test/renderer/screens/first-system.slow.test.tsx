/** Adds a first system and its key shares as the window does. The scheduler and its job are stand-ins. */
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { MethodName, MethodParams } from '../../../electron/contract/methods.ts';
import { systemClock } from '../../../electron/engine/base/platform/clock.ts';
import { openConsoleEngine } from '../../../electron/engine/window-api/page-engine.ts';
import { DecisionsCard } from '../../../renderer/src/screens/add-system/DecisionsCard.tsx';
import { DATA } from '../../../renderer/src/screens/add-system/texts.ts';
import { Custodians } from '../../../renderer/src/screens/keys/Custodians.tsx';
import { CUSTODIANS } from '../../../renderer/src/screens/keys/texts.ts';
import { ReasonRows } from '../../../renderer/src/screens/system/settings/SettingRows.tsx';
import { callEngine } from '../../support/call-engine.ts';
import { commandFolder } from '../../support/command-folder.ts';
import { useCheapScryptStandIn } from '../../support/scrypt.ts';
import { textOf } from '../../support/static-screen.tsx';

useCheapScryptStandIn();

const by = 'Kim Lee';
const nothing = (): undefined => undefined;
const COMPOSE = `name: shop
services:
  web: { image: 'shop/web:1', volumes: ['uploads:/uploads', 'exports:/exports'] }
volumes: { uploads: {}, exports: {} }
`;
const BACK_UP = `for name in uploads exports; do
  mkdir -p nas volumes/shop_$name/_data; echo $name >volumes/shop_$name/_data/list.txt
  tar -cz volumes/shop_$name | openssl enc -aes-256-cbc -pbkdf2 -pass pass:storm-lantern >nas/$name.tar.gz.enc
done`;

function openLaptop() {
  const here = commandFolder();
  for (const folder of ['bin', 'project']) mkdirSync(join(here.folder, folder));
  const scripts = {
    systemctl: '',
    launchctl: '',
    crontab: '',
    loginctl: 'echo Linger=yes',
    job: `echo '{"problems":[]}'`,
  };
  for (const [name, script] of Object.entries(scripts))
    chmodSync(here.write(`bin/${name}`, `#!/bin/sh\n${script}\n`), 0o755);
  const engine = openConsoleEngine({
    dataDir: here.data,
    clock: systemClock(),
    nodePath: process.execPath,
    launcher: join(here.folder, 'bin', 'job'),
    env: {
      HOME: here.folder,
      PATH: [join(here.folder, 'bin'), process.env['PATH']].join(delimiter),
      BLACKSTART_CREDENTIALS: 'vault',
      DOCKER_HOST: 'unix:///nonexistent',
    },
    runbookDirs: [],
  });
  onTestFinished(async () => {
    await engine.close();
    here.remove();
  });
  const call = <M extends MethodName>(method: M, params: MethodParams<M>) => callEngine(engine, method, params);
  const finish = async <M extends MethodName>(method: M, params: MethodParams<M>) => {
    await call(method, params);
    await vi.waitUntil(async () => !(await call('add.view', {})).is_working, { timeout: 120_000 });
    const view = await call('add.view', {});
    expect(view.error).toBeNull();
    return view;
  };
  return { ...here, call, finish };
}

it('unlocks all backups with one passphrase, which the nightly job does not get unasked', async () => {
  const { call, finish, folder, write } = openLaptop();
  execFileSync('sh', ['-ec', BACK_UP], { cwd: folder });
  await call('people.set-up', { name: by, passphrase: 'four words of a kind' });
  const from = write('project/compose.yaml', COMPOSE);
  const access = { via: '', identity: '', sudo: false, kubeconfig: '' };
  await finish('add.scan', { by, request: { ...access, from, name: '', select: [], into: join(folder, 'runbooks') } });

  const searched = await finish('add.backups', { source: { at: join(folder, 'nas') } });
  const locked = searched.proposal ?? expect.fail('There is no proposal.');
  const text = textOf(
    <DecisionsCard
      title=""
      findings={locked.findings}
      onShow={nothing}
      proposal={locked}
      onData={nothing}
      onSelect={nothing}
      ignore={() => Promise.resolve()}
    />,
  );
  expect(text).toContain('may be in a backup that is still locked');
  expect(text).not.toContain(DATA.exclude);
  expect(JSON.stringify(locked)).not.toContain('not backed up');

  const source = locked.backups[0]?.source ?? null;
  const { proposal } = await finish('add.backups', { source, passphrase: Buffer.from('storm-lantern') });
  expect(proposal?.backups.map(({ problem }) => problem)).toEqual([null, null]);

  await finish('add.confirm', { nightly: true });
  expect(await call('timer.view', {})).toMatchObject({ passphrase: 'missing' });

  const view = await call('system.view', { system: 'shop' });
  const { settings } = await call('system.settings', { system: 'shop' });
  if (settings === null) expect.fail('The system has no settings.');
  view.row.prerequisites.tls = { state: 'not-needed', summary: 'Nothing terminates TLS.' };
  expect(textOf(<ReasonRows view={view} settings={settings} />)).toContain('TLS: Nothing terminates TLS.');
});

it('names no file for a generated share, and shows its location or offers to add it', async () => {
  const { call } = openLaptop();
  await call('sheets.choose-key', {
    key: 'shop',
    as: 'new',
    from: { generate: 'age' },
    backups: null,
    is_unused: true,
  });
  await call('sheets.split', {
    threshold: 2,
    people: ['Ada Sample', 'Ben Sample'],
    locations: [null, 'Office safe'],
    organisation: null,
    by,
  });
  await call('sheets.pages', {});
  await call('sheets.enroll', {});
  const { keys } = await call('escrow.view', {});
  const version = keys[0]?.versions[0] ?? expect.fail('The key is missing.');
  const text = textOf(
    <Custodians version={version} onAction={nothing}>
      {null}
    </Custodians>,
  );
  expect(text).toContain(`Ada Sample ${CUSTODIANS.addLocation}`);
  expect(text).toContain('Office safe');
});
