// @needs conda
/** Compares the variables that Blackstart reads from a project with those of `docker-compose config`. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parseDotenv, parseEnvFile } from '../../../../electron/engine/base/files/env-file.ts';
import { entriesAt } from '../../../../electron/engine/base/files/foreign-yaml.ts';
import { openLocalProject } from '../../../../electron/engine/platforms/compose/read/read-local-project.ts';
import { declaredService } from '../../../../electron/engine/platforms/compose/read/services.ts';
import { DOWNLOAD_MS, installPrograms } from '../../../support/conda-programs.ts';

const parent = mkdtempSync(join(tmpdir(), 'env-files-'));
let PATH = '';
beforeAll(async () => {
  PATH = await installPrograms('docker-compose');
}, DOWNLOAD_MS);
afterAll(() => rmSync(parent, { recursive: true }));

const composeFile = (envFiles: string): string =>
  `services:\n  app:\n    image: app\n    env_file: ${envFiles}\n    environment:\n      FROM_PROJECT: \${A-unset}|\${B-unset}\n`;

async function expectSameAsCompose(texts: Record<string, string>): Promise<void> {
  const folder = mkdtempSync(join(parent, 'project-'));
  for (const [name, text] of Object.entries({ 'compose.yaml': composeFile('.env'), ...texts }))
    writeFileSync(join(folder, name), text);
  const printed = execFileSync('docker-compose', ['--project-name=wiki', 'config', '--format=json'], {
    cwd: folder,
    env: { PATH, HOME: folder },
    encoding: 'utf8',
    stdio: 'pipe',
  });
  // The output is a Compose file, so its dollar signs are doubled.
  const expected = entriesAt(JSON.parse(printed.replaceAll('$$', '$')), 'services', 'app', 'environment');
  const { files, config } = await openLocalProject(
    { file: join(folder, 'compose.yaml'), folder: '/srv/wiki' },
    { compose: 'wiki', on: 'host' },
  );
  expect(Object.fromEntries(declaredService(files, config, 'app', null).environment)).toEqual(
    Object.fromEntries(expected),
  );
}

it.each([
  ['colons', 'A: one\nB:two=2\nC=http://x:1\n'],
  ['unusual names', 'node.name=a\nlog-level=b\nhosts[0]=c\n2FA=d\nÜBER=e\nexport\tA = f\nexported=g\nexport=h\n'],
  ['single quotes', String.raw`A='o\'clock' B='a\\' C='\n $A \" \\\''`],
  ['double quotes', String.raw`A="\a\b\c\f\n\r\t\v \\n \" \' \$B \x41" B="\0101 \0351 \01 \0 \0999"`],
  ['comments', '# A=0\nA=x#y # z\nB= # empty?\nC=x\t# tab\nD="x"# y\n  # E=1'],
  ['references', 'A=1\nB="${A}2 $A $$A ${C:-${A}} ${A:+set}"\nA=3\nD=$A\\$A\nE=5$\n'],
  ['a name without a value', 'A\nB=1\nB\n'],
  ['CRLF and a byte order mark', '\uFEFFA=1\r\nB="two\r\nlines"\r\nC=\r\nD\r\n'],
  ['CR', 'A="1"\rB=2\rC=3\r'],
  ['CR after a comment', '# note\rA=1\r'],
])('reads %s in .env', (_, text) => expectSameAsCompose({ '.env': text }));

it('reads generated values', async () => {
  const unit = fc.constantFrom(...'an0 \t\r#=:é', '\\\\', '\\"', "\\'", '\\t', '\\0', '\\$A ', '$$', '${A}');
  const line = fc.tuple(fc.constantFrom('=', ': ', ' = '), fc.constantFrom('', '"', "'"), fc.string({ unit }));
  const samples = await fc.sample(line, { numRuns: 500 });
  const lines = samples.map(([sign, quote, value], index) => `V${index}${sign}${quote}${value}${quote}\n`);
  return expectSameAsCompose({ '.env': `A=1\n${lines.join('')}` });
});

it('resolves references between the files of a service', () =>
  expectSameAsCompose({
    'compose.yaml': composeFile('[first.env, second.env, { path: raw.env, format: raw }]'),
    '.env': 'A=project\nB=passed\nP=raw\n',
    'first.env': 'A=first\nB\nC=$A\nD=first\n',
    'second.env': 'E=$D\nD=second\nF=$D\n',
    'raw.env': '# note\nG="$A" # kept \r\n  H=\'x\nP\n',
  }));

it('reads a Compose file with CR line ends', () =>
  expectSameAsCompose({ 'compose.yaml': composeFile('.env').replaceAll('\n', '\r'), '.env': 'A=1\n' }));

it("does not apply Compose's escapes to a shell's file", () => {
  const script = ['set -a', String.raw`A='C:\'`, String.raw`B="a\tb"`].join('\n');
  const expected = execFileSync('sh', ['-c', `${script}\nprintf '%s\n%s' "$A" "$B"`], { encoding: 'utf8' }).split('\n');
  expect([...parseDotenv(script).values()]).toEqual(expected);
  expect([...parseEnvFile(Buffer.from(script)).values()]).toEqual(expected);
});
