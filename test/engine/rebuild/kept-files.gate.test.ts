import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { digestArchive, keepFiles, digestConfigFile } from '../../../electron/engine/rebuild/kept-files.ts';
import { sampleFile, sampleReading } from '../../support/snapshots.ts';
import { createLocalHost } from './local-host.ts';
import { describeHandover } from '../../../electron/engine/rebuild/describe-handover.ts';
import { installFiles } from '../../../electron/engine/rebuild/install-files.ts';
import { problemOf } from '../../support/rebuild-context.ts';

const ODD = String.raw`conf.d/it's $(a) \c *.conf `;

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
  const { files } = await host.context.open();
  const install = () => problemOf(installFiles(host.context, files));
  const keep = () => problemOf(keepFiles(host.context, files.map(digestConfigFile)));
  return { ...host, at, write, readKept, install, keep };
}

it('keeps a private copy of each differing file, also across a retry and a second rebuild', async () => {
  const { at, write, install, keep, handOver, readKept } = await createTarget();
  write('.env', 'rotated key');
  write(ODD, 'edited');
  write('same.conf', 'snapshot');
  symlinkSync('other.conf', at('enabled'));
  for (const attempt of [keep, install, install]) expect(await attempt()).toBeUndefined();
  expect(readFileSync(at('.env'), 'utf8')).toBe('snapshot');
  expect(readdirSync(at('conf.d'))).toHaveLength(1);
  write('.env', 'second key');
  await install();
  expect(await readKept()).toEqual(['edited', 'other.conf\n', 'rotated key', 'second key']);
  const handover = await handOver();
  for (const { copy } of handover.kept ?? [])
    expect([copy, dirname(copy)].map((path) => statSync(path).mode & 0o777)).toEqual([0o600, 0o700]);
  expect(describeHandover(handover).join('\n')).toContain(`file ${at('.env')}: /`);
});

it('replaces nothing if the copy fails', async () => {
  const { home, at, write, install } = await createTarget();
  write('.env', 'rotated key');
  writeFileSync(join(home, '.local'), '');
  expect(await install()).toContain('could not be copied');
  expect(readFileSync(at('.env'), 'utf8')).toBe('rotated key');
});

it("keeps the files in a program's folder, also behind a link", async () => {
  const { at, write, context, readKept } = await createTarget();
  for (const name of ['current/main', 'current/two\nlines', 'v2/main']) write(name, 'v1');
  execFileSync('tar', ['-cf', at('layer.tar'), '-C', '/', `.${at('current')}`]);
  rmSync(at('current'), { recursive: true });
  symlinkSync(at('v2'), at('current'));
  write('v2/two\nlines', 'patched');
  await keepFiles(context, await digestArchive(at('layer.tar')));
  expect(await readKept()).toEqual([`${at('v2')}\n`, 'patched']);
});
