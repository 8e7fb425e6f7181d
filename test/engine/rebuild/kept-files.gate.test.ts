import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { installFiles } from '../../../electron/engine/runbooks/system-file/rebuild/install-files.ts';
import { keepCommand } from '../../../electron/engine/runbooks/system-file/rebuild/keep-files.ts';
import { digestArchive, keepTask } from '../../../electron/engine/rebuild/kept-files.ts';
import { sampleFile, sampleReading } from '../../support/snapshots.ts';
import { createLocalHost, LOCAL_SITE } from './local-host.ts';
import { describeHandover } from '../../../electron/engine/rebuild/describe-handover.ts';

const ODD = String.raw`conf.d/it's $(a) \c *.conf `;
const INSTALL = installFiles(LOCAL_SITE);

async function createTarget() {
  const host = await createLocalHost(async (home) => {
    const folder = join(home, 'app');
    const reading = await sampleReading();
    const { deployment } = reading;
    const files = ['.env', 'same.conf', ODD].map((name) => sampleFile(join(folder, name), 'snapshot'));
    const link = sampleFile(join(folder, 'enabled'), 'same.conf', { kind: 'link' });
    const runtime = { ...deployment.runtime, folder };
    return { ...reading, files: [...files, link], deployment: { ...deployment, runtime, data: [] } };
  });
  const at = (name: string): string => join(host.home, 'app', name);
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(at(name)), { recursive: true });
    writeFileSync(at(name), text, { mode: 0o755 });
  };
  const readKept = async (): Promise<string[]> => {
    const { kept = [] } = await host.handOver();
    return kept.map(({ copy }) => readFileSync(copy, 'utf8')).toSorted();
  };
  return { ...host, at, write, readKept };
}

it('keeps a private copy of each differing file, also across a retry and a second rebuild', async () => {
  const { at, write, perform, handOver, readKept } = await createTarget();
  write('.env', 'rotated key');
  write(ODD, 'edited');
  write('same.conf', 'snapshot');
  symlinkSync('other.conf', at('enabled'));
  for (const attempt of [INSTALL.slice(0, -1), INSTALL, INSTALL]) expect(await perform(attempt)).toBeUndefined();
  expect(readFileSync(at('.env'), 'utf8')).toBe('snapshot');
  expect(readdirSync(at('conf.d'))).toHaveLength(1);
  write('.env', 'second key');
  await perform(INSTALL);
  expect(await readKept()).toEqual(['edited', 'other.conf\n', 'rotated key', 'second key']);
  const handover = await handOver();
  for (const { copy } of handover.kept ?? [])
    expect([copy, dirname(copy)].map((path) => statSync(path).mode & 0o777)).toEqual([0o600, 0o700]);
  expect(describeHandover(handover).join('\n')).toContain(`file ${at('.env')}: /`);
});

it('replaces nothing if the copy fails', async () => {
  const { home, at, write, perform } = await createTarget();
  write('.env', 'rotated key');
  writeFileSync(join(home, '.local'), '');
  expect(await perform(INSTALL)).toContain('could not be copied');
  expect(readFileSync(at('.env'), 'utf8')).toBe('rotated key');
});

it("keeps the files in a program's folder, also behind a link", async () => {
  const { at, write, contextOf, readKept } = await createTarget();
  for (const name of ['current/main', 'current/two\nlines', 'v2/main']) write(name, 'v1');
  execFileSync('tar', ['-cf', at('layer.tar'), '-C', '/', `.${at('current')}`]);
  rmSync(at('current'), { recursive: true });
  symlinkSync(at('v2'), at('current'));
  write('v2/two\nlines', 'patched');
  await keepTask(() => digestArchive(at('layer.tar')))(contextOf({ run: keepCommand('shop') }));
  expect(await readKept()).toEqual([`${at('v2')}\n`, 'patched']);
});
