// @needs sqlite3
/** The rule "One answer" for signatures: no signed file verifies on a laptop that does not know its signer. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { useCheapScryptStandIn } from '../../support/scrypt.ts';
import { Atlas } from './atlas.ts';

useCheapScryptStandIn();

const RECOVER = ['recover', 'atlas', '--incident-start', 'now', '--operator', 'Kim'];
const SIGN = ['report', 'sign', 'last', '--as', 'kim', '--passphrase-env', 'PASSPHRASE'];

/** Each file, with the commands that write it. */
const SIGNED_FILES: Readonly<Record<string, readonly (readonly string[])[]>> = {
  'test-report.html': [['prove', 'nas/places-0.db', '--no-save', '--report', 'test-report.html']],
  'run-report.html': [RECOVER, SIGN, ['report', 'last', '-o', 'run-report.html']],
  'incident-report.html': [['incident', 'report', '-o', 'incident-report.html']],
  'summary.html': [['report', 'year', '-o', 'summary.html']],
  'plan.html': [['plan', '-o', 'plan.html']],
  'pack.zip': [['report', 'pack', '-o', 'pack.zip']],
};

const atlas = new Atlas();
const auditor = new Atlas();

beforeAll(async () => {
  await atlas.add({});
  for (const argv of Object.values(SIGNED_FILES).flat()) await atlas.mustRun(...argv);
});
afterAll(() => {
  atlas.cli.remove();
  auditor.cli.remove();
});

it.each(Object.keys(SIGNED_FILES))('%s verifies only where its signer is known', async (name) => {
  const path = atlas.at(name);
  const verify = async ({ cli }: Atlas, ...options: string[]): Promise<number | null> =>
    (await cli.run('report', 'verify', path, ...options)).status;
  expect({
    own: await verify(atlas),
    unknown: await verify(auditor),
    trusted: await verify(auditor, '--trust', atlas.at('data/keys/device.vkey')),
  }).toEqual({ own: 0, unknown: 1, trusted: 0 });
});

it.each(Object.keys(SIGNED_FILES).filter((name) => name.endsWith('.html')))(
  'the window agrees about %s',
  async (name) => {
    const path = atlas.at(name);
    expect(await atlas.askWindow('report.verify', { path })).toMatchObject({ ok: true });
    expect(await auditor.askWindow('report.verify', { path })).toMatchObject({ ok: false });
  },
);
