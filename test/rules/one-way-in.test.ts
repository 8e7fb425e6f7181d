/** The rule "A secret has one way in", as far as it needs no other process. The slow file has the other places. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { deflateRawSync, gzipSync, zstdCompressSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { loadProgram } from '../../electron/cli/command-line.ts';
import { listCommands } from '../../electron/cli/command-tree.ts';
import { FAST_TOOLS, openLab } from '../support/run-lab.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { hasSecret, searchFolder } from '../support/secret-traces.ts';
import { PLAIN_OPTIONS, SECRET_OPTIONS } from './secret-options.ts';
import { markerOf, TYPED_INPUTS, typeEverySecret, writePrograms } from './typed-secrets.ts';
import { readScript } from '../../electron/engine/features/system-settings/read-script.ts';
import { createLaptopClient } from '../../electron/engine/health/client.ts';
import { runOnLaptop } from '../../electron/engine/sandbox/sandbox-server.ts';
import { REAL_NAMES } from '../../electron/engine/health/site-names.ts';
import { checkScript } from '../../electron/engine/health/check-script.ts';

useCheapScryptStandIn();

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'one-way-in-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

it('keeps what is typed into a run out of the data folder, the screens and the arguments', async () => {
  const folder = temporaryFolder();
  const lab = openLab({ folder, readiness: 'NOT_READY', processEnv: writePrograms(folder) });
  const { live, shown } = await typeEverySecret(lab);
  const searches = [searchFolder(lab.dataDir), searchFolder(join(folder, 'arguments'))];
  const leaks = TYPED_INPUTS.flatMap((input) => {
    const marker = markerOf(input);
    const places = [...searches.flatMap((search) => search(marker)), ...(hasSecret(shown, marker) ? ['a screen'] : [])];
    return places.map((place) => `${input}: ${place}`);
  });
  expect(leaks).toEqual([]);
  expect(readFileSync(join(folder, 'arguments/witness'), 'utf8')).toContain('| witness');
  const { commands } = live.runState;
  expect(commands.filter(({ state }) => state !== 'succeeded')).toEqual([]);
  expect(commands[0]?.text).toMatch(/^PGPASSWORD=‹.+› sh -c/u);
});

it('keeps the variables and files of a health script out of its result', async () => {
  const folder = temporaryFolder();
  const laptop = { dataDir: folder, runTool: FAST_TOOLS, env: writePrograms(folder) };
  const markers = ['a variable', 'a file', 'a setting in a file'].map(markerOf);
  const [variable = '', word = '', setting = ''] = markers;
  const script = `. ./settings; echo 'not ok login'; for one in "$LOGIN" "$(cat word)" "$DB_PASSWORD"; do
    echo "$one" "$(printf 'kim:%s' "$one" | openssl base64)"; done`;
  const contents = { 'smoke.sh': script, word, settings: `DB_USER=kim\nDB_PASSWORD=${setting}\n` };
  for (const [name, text] of Object.entries(contents)) writeFileSync(join(folder, name), text);
  const [path = '', ...files] = Object.keys(contents).map((name) => join(folder, name));
  const { check, bytes } = readScript({ path, files, variables: [{ name: 'LOGIN', value: Buffer.from(variable) }] });
  const client = createLaptopClient((request) => runOnLaptop(laptop, request), REAL_NAMES);
  const site = { address: '', moves: {}, serverAddresses: [], zones: [], trustAnchors: '', usesRealDns: false };
  const result = JSON.stringify(
    await checkScript(check, { ...site, client, readSecret: () => Promise.resolve(bytes) }),
  );
  expect(markers.filter((marker) => hasSecret(result, marker))).toEqual([]);
  expect(new Set(result.match(/‹.*?›/gu)).size).toBe(markers.length);
});

it('has a row for every option that takes a secret', async () => {
  const options = listCommands(await loadProgram(() => Promise.resolve())).flatMap((command) => command.options);
  const takesSecret = /\w-(?:env|file|stdin)\b|[<=]variable>|=file>|^--credentials |-(?:password|passphrase|token) </u;
  const found = new Set(options.filter(({ flags }) => takesSecret.test(flags)).map(({ long }) => long));
  expect(found).toEqual(new Set([...Object.keys(SECRET_OPTIONS), ...PLAIN_OPTIONS]));
});

const MARKER = markerOf('the control');
const TEXT = `the value ${MARKER} and more`.repeat(3);
const zipHeader = Buffer.concat([Buffer.from('PK\x03\x04'), Buffer.alloc(26)]);

it.each<readonly [string, string | Buffer]>([
  ['in clear', MARKER],
  ...['', 'a', 'ab'].map((before) => [`in Base64 after "${before}"`, btoa(`${before}${MARKER}.`)] as const),
  ['in a URL', encodeURIComponent(MARKER)],
  ['in gzip inside a file', Buffer.concat([Buffer.from('head'), gzipSync(TEXT), Buffer.from('tail')])],
  ['in Zstandard', zstdCompressSync(btoa(TEXT))],
  ['in a zip file', Buffer.concat([zipHeader, deflateRawSync(gzipSync(TEXT))])],
])('finds a secret %s', (_, content) => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'file'), content);
  expect([MARKER, markerOf('another')].map(searchFolder(folder))).toEqual([[join(folder, 'file')], []]);
});

it('finds a secret across the pages of a SQLite file', () => {
  const folder = temporaryFolder();
  const long = Array.from({ length: 400 }, (_, index) => markerOf(String(index))).join('');
  const database = new DatabaseSync(join(folder, 'file'));
  database.exec(`PRAGMA synchronous = OFF; CREATE TABLE notes (text); INSERT INTO notes VALUES ('${long}')`);
  database.close();
  expect(searchFolder(folder)(long)).toEqual([join(folder, 'file')]);
});
