/** The shell with its engine where the product has it: in Electron's utility process, started with the options of the product. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { findNode } from '../../scripts/node.mjs';
import { buildUtilityHost, launchConsole, makeShellApp, until, type LaunchedConsole } from '../support/electron.ts';

let shell: Awaited<ReturnType<typeof makeShellApp>>;
let opened: LaunchedConsole;
const dataDir = mkdtempSync(join(tmpdir(), 'blackstart-utility-'));
const ask = (method: string, params: unknown = null): Promise<unknown> =>
  opened.page.evaluate(`ask(${JSON.stringify(method)}, ${JSON.stringify(params)})`);

beforeAll(async () => {
  shell = await makeShellApp();
  opened = await launchConsole({
    dataDir,
    app: shell.folder,
    env: { BLACKSTART_ENGINE_FILE: await buildUtilityHost(shell.folder) },
    engine: 'utility',
  });
  await until(opened.page, 'seen.events.length > 0');
});
afterAll(async () => {
  await opened.close();
  shell.remove();
  rmSync(dataDir, { recursive: true, force: true });
});

it('answers the page over a port of its own, bytes stay bytes', async () => {
  expect(
    await opened.page.evaluate(
      'ask("echo", {bytes: new Uint8Array([7, 8])}).then(r => [r.bytes instanceof Uint8Array, r.bytes[1]])',
    ),
  ).toEqual([true, 8]);
  expect(
    await opened.app.evaluate(({ app }) =>
      app
        .getAppMetrics()
        .filter(({ type }) => type === 'Utility')
        .map(({ name }) => name),
    ),
  ).toContain('Blackstart engine');
});

it('starts its children in a real Node and sees them end', async () => {
  expect(await ask('about')).toMatchObject({ options: { dataDir, node: findNode() } });
  expect(await ask('child', 'process.stdout.write(`${process.version} ${process.versions.electron}`)')).toBe(
    `${process.version} undefined`,
  );
});

it.each([
  ['dies', 'die'],
  ['leaves a failed promise to nobody', 'reject'],
])('comes back when it %s', async (_what, method) => {
  const before = await ask('about');
  const states = Number(await opened.page.evaluate('seen.states.length'));
  await opened.page.evaluate(`void ask(${JSON.stringify(method)})`);
  await until(opened.page, `seen.states.slice(${states}).join() === "lost,connected"`);
  expect(await ask('about')).not.toMatchObject({ pid: Object(before).pid });
  expect(await ask('child', 'process.stdout.write("again")')).toBe('again');
});
