// @needs rclone, sshd
/** A target asks the relay for more than restic would. The REST server itself would allow all of it. */
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:http2';
import { join } from 'node:path';
import { duplexPair } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { serveRestReads } from '../../../electron/engine/backups/target-restore/rest-filter.ts';
import { makeBench } from '../../support/probe.ts';
import { serveRest } from '../../support/rest-server.ts';
import { SshLab } from '../../support/ssh-host.ts';

const lab = new SshLab();
const bench = makeBench();
const at = (path: string): string => join(bench.folder, path);
let url: string;

beforeAll(async () => {
  for (const name of ['own', 'other']) {
    mkdirSync(at(name));
    writeFileSync(at(`${name}/config`), `sealed ${name}`);
  }
  url = `${await serveRest(lab, bench.folder, 'made-up')}/own/`.replace('rest:http://', 'http://backup:made-up@');
});
afterAll(() => {
  lab.close();
  bench.remove();
});

/** Returns what the server has answered, and why the request was refused. */
async function ask(method: string, path: string, range?: string): Promise<{ answer: string; refusal: unknown }> {
  const [ofClient, ofRelay] = duplexPair();
  const answers = serveRestReads(ofRelay, { url, ca: undefined }, bench.context());
  const ended = pipeline(answers, ofRelay).catch((thrown: unknown) => thrown);
  const client = connect('http://laptop', { createConnection: () => ofClient }).on('error', () => {});
  const request = client.request({ ':method': method, ':path': path, ...(range && { range }) }, { endStream: true });
  let answer = '';
  request.on('data', (bytes: Buffer) => (answer += bytes.toString())).on('error', () => {});
  const refusal = await Promise.race([ended, once(request, 'end').then(() => undefined)]);
  client.destroy();
  return { answer, refusal };
}

it("reads a range of the repository's files", async () => {
  expect(await ask('GET', '/config', 'bytes=7-9')).toEqual({ answer: 'own', refusal: undefined });
});

it.each([
  ['DELETE', '/config'],
  ['POST', '/locks/ab12'],
  ['POST', '/?create=true'],
  ['GET', '/../other/config'],
  ['GET', '/keys/%2e%2e/%2e%2e/other/config'],
])('refuses %s %s', async (method, path) => {
  expect(await ask(method, path)).toMatchObject({ answer: '', refusal: { name: 'RefusedRequest' } });
  expect([readdirSync(at('own')), readFileSync(at('own/config'), 'utf8')]).toEqual([['config'], 'sealed own']);
});
