/**
 * Does work that has to survive a power cut: `keeper.ts WORK DISK [ARGUMENT…]`, with its data folder in `DISK/data`. It says
 * `begin` when the preparation is over, and `ack` each time that a person would be told that something is kept.
 */
import { cpSync, mkdirSync, readFileSync, rmSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { openCredentialFile } from '../../../electron/engine/record/credentials/credential-file.ts';
import { openDataFolder } from '../../../electron/engine/console/data-folder/open-data-folder.ts';
import { addTrustedKey } from '../../../electron/engine/console/data-folder/trusted-keys.ts';
import { syncFolder } from '../../../electron/engine/base/files/durable-file.ts';
import { parseVerifier } from '../../../electron/engine/base/signed-note/note.ts';
import { systemClock } from '../../../electron/engine/base/platform/clock.ts';
import { writeReport } from '../../../electron/engine/reports/run-report/write-report.ts';
import { startS3StandIn } from '../s3-stand-in.ts';

const [, , work = '', disk = '', ...args] = process.argv;
const by = 'Kim Lee';
const say = (line: string): void => void writeSync(1, `${line}\n`);

const folder = openDataFolder({
  dataDir: join(disk, 'data'),
  runbookDirs: [],
  clock: systemClock(),
  nodePath: process.execPath,
  launcher: 'blackstart',
  env: { AWS_ACCESS_KEY_ID: 'AKIDOFNOBODY', AWS_SECRET_ACCESS_KEY: 'of-no-value', HOME: '/nonexistent' },
});

/** `CHANGE…`, each `set NAME VALUE`, `remove NAME` or `passphrase WORDS`; the first is the passphrase of the new file. */
async function changeCredentials([first = '', ...changes]: string[]): Promise<void> {
  const file = openCredentialFile(folder.dataDir, undefined, 4); // the cost of a guess changes nothing on the disk
  await file.unlock(Buffer.from(first));
  say('begin');
  for (const change of changes) {
    const [verb, name = '', value = ''] = change.split(' ');
    if (verb === 'set') await file.write('blackstart', name, Buffer.from(value));
    else if (verb === 'remove') await file.remove('blackstart', name);
    else await file.changePassphrase(Buffer.from(name));
    say('ack');
  }
}

/** `VKEY STICK…` */
async function importKits([vkey = '', ...sticks]: string[]): Promise<void> {
  say('begin');
  addTrustedKey(folder.dataDir, parseVerifier(vkey));
  for (const stick of sticks) {
    await folder.kits.import({ folder: stick, by, trust: [vkey] });
    say('ack');
  }
}

/** `ORIGINAL VERSION…`: the original becomes each version in turn and is added; at the end it is removed. */
async function addRunbooks([path = '', ...versions]: string[]): Promise<void> {
  say('begin');
  for (const version of versions) {
    cpSync(version, path, { recursive: true });
    await folder.added.add({ path, link: false, sign: true, by, digest: folder.added.plan(path).digest });
    say('ack');
    rmSync(path, { recursive: true });
  }
  folder.added.remove(path, by);
  say('ack');
}

/** `RUNBOOK PASSPHRASE ROLE…`: a person of each role signs, and each time the report is written to `DISK/out/report.json`. */
async function signReport([id = '', passphrase = '', ...roles]: string[]): Promise<void> {
  for (const role of roles) await folder.people.enroll({ name: role, roles: [role], passphrase });
  const live = await folder.runs.start({ id, mode: 'rehearsal', params: {} }, 'auto');
  await folder.runs.executeCommand(live.id, { do: 'confirm', step: 'look' });
  await live.whenIdle();
  mkdirSync(join(disk, 'out'));
  syncFolder(disk);
  say('begin');
  for (const role of roles) {
    await folder.reports.sign(folder.runs.view(live.id), { person: role, role, passphrase });
    say('ack');
    writeReport(join(disk, 'out', 'report.json'), folder.reports.fileOfRun(live.id, 'json').text);
    say('ack written');
  }
}

/** `TO OUTPUT…`: each file is recorded, then the record is copied. After each request it says `request [KEY BASE64]`. */
async function copyToBucket([to = '', ...outputs]: string[]): Promise<void> {
  let told = 0;
  const store = await startS3StandIn(() => {
    const stored = store.versions.slice(told).map(({ key, body }) => `${key} ${body.toString('base64')}`);
    told = store.versions.length;
    say(['request', ...stored].join(' '));
  });
  say('begin');
  for (const file of outputs) {
    const output = { ...folder.journal.blobs.put(readFileSync(file)) };
    folder.journal.append({ type: 'test.output', run: null, actor: 'engine', data: { output } });
    await folder.record.replicate({ to, endpoint: store.endpoint, by });
    say('ack');
  }
  await store.stop();
}

const WORK = new Map([
  ['credentials', changeCredentials],
  ['kits', importKits],
  ['runbooks', addRunbooks],
  ['report', signReport],
  ['bucket', copyToBucket],
]);
await WORK.get(work)?.(args);
await folder.close();
