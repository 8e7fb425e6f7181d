/**
 * Runs workloads that must survive a power loss: `keeper.ts WORK DISK [ARGUMENT…]`. The data folder is `DISK/data`. It
 * prints `begin` when setup is complete, and `ack` whenever a user would be told that something was saved.
 */
import { cpSync, mkdirSync, readFileSync, renameSync, rmSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { openCredentialFile } from '../../../electron/engine/audit-log/credentials/credential-file.ts';
import { openDataFolder } from '../../../electron/engine/data-folder/open/open-data-folder.ts';
import { addTrustedKey } from '../../../electron/engine/data-folder/open/trusted-keys.ts';
import { createPrivateFolder, syncFolder, writeFileDurably } from '../../../electron/engine/base/files/durable-file.ts';
import { parseVerifier } from '../../../electron/engine/base/signed-note/note.ts';
import { systemClock } from '../../../electron/engine/base/platform/clock.ts';
import { writeReport } from '../../../electron/engine/reports/run-report/write-report.ts';
import { chooseRecoveryKey } from '../../../electron/engine/features/keys/choose-recovery-key.ts';
import { editSystem } from '../../../electron/engine/features/editing/edit-system.ts';
import { packKit } from '../../../electron/engine/features/kit/pack-kit.ts';
import { draftShares } from '../../../electron/engine/features/keys/shares-draft.ts';
import { SheetReadBack } from '../../../electron/engine/keys/register/read-back.ts';
import { savePlan } from '../../../electron/engine/features/system-plan/save-plan.ts';
import { planTemplate } from '../../../electron/engine/features/system-plan/templates/plan-template.ts';
import { readTemplate } from '../../../electron/engine/features/system-plan/templates/templates.ts';
import type { RunCommand } from '../../../electron/contract/run.ts';
import { typedPage } from '../paper-sheets.ts';
import { startS3StandIn } from '../s3-stand-in.ts';
import { BY as by, closeLastOutage, CUSTODIANS, OPERATOR, SYSTEM_EDIT } from './kept-work.ts';
import { keepSnapshots } from './snapshot-work.ts';

const [, , work = '', disk = '', ...args] = process.argv;
const say = (line: string): void => void writeSync(1, `${line}\n`);

const folder = openDataFolder({
  dataDir: join(disk, 'data'),
  runbookDirs: [],
  clock: systemClock(),
  nodePath: process.execPath,
  launcher: 'blackstart',
  env: {
    AWS_ACCESS_KEY_ID: 'AKIDOFNOBODY',
    AWS_SECRET_ACCESS_KEY: 'of-no-value',
    HOME: '/nonexistent',
    // Without a PATH, a kit gets no stock programs, which would only make the trace longer.
    PATH: work === 'pack' ? '/nonexistent' : process.env['PATH'],
  },
});

async function addSigned(path: string): Promise<void> {
  await folder.added.add({ path, link: false, sign: true, by, digest: folder.added.plan(path).digest });
}

/**
 * Arguments: the new file's passphrase, then `CHANGE…`, where each is `set NAME VALUE`, `remove NAME` or `passphrase
 * WORDS`.
 */
async function changeCredentials([first = '', ...changes]: string[]): Promise<void> {
  const file = openCredentialFile(folder.dataDir, undefined, 4); // The work factor does not affect the disk writes.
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

/** Arguments: `VKEY DRIVE…`. */
async function importKits([vkey = '', ...sticks]: string[]): Promise<void> {
  say('begin');
  addTrustedKey(folder.dataDir, parseVerifier(vkey));
  for (const stick of sticks) {
    await folder.kits.import({ folder: stick, by, trust: [vkey] });
    say('ack');
  }
}

/**
 * Arguments: `ORIGINAL VERSION…`. Overwrites the original with each version in turn and adds it, then removes it at the
 * end.
 */
async function addRunbooks([path = '', ...versions]: string[]): Promise<void> {
  say('begin');
  for (const version of versions) {
    cpSync(version, path, { recursive: true });
    await addSigned(path);
    say('ack');
    rmSync(path, { recursive: true });
  }
  folder.added.remove(path, by);
  say('ack');
}

/**
 * Arguments: `RUNBOOK PASSPHRASE ROLE…`. One person per role signs, and the report is written to `DISK/out/report.json`
 * after each signature.
 */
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

/**
 * Arguments: `TO OUTPUT…`. Records each file and then replicates the audit log. Prints `request [KEY BASE64]` after
 * each request.
 */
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

/** Saves the Redis template to `DISK/own/redis`, adds it and edits it. */
async function keepSystem(): Promise<void> {
  const own = join(disk, 'own', 'redis');
  const author = { owner: by, now: new Date() };
  say('begin');
  savePlan(
    planTemplate(readTemplate('redis'), { path: join(own, 'cache.runbook.md'), id: 'cache', author, backups: null }),
  );
  say('ack');
  await addSigned(own);
  say('ack');
  await editSystem(folder, 'redis', SYSTEM_EDIT, by);
  say('ack');
}

/**
 * Arguments: the texts of `SYSTEM RUNBOOK`. Performs a live run with a changed parameter and a command that creates
 * `DISK/effect`, then closes the incident.
 */
async function leadOutage([system = '', runbook = '']: string[]): Promise<void> {
  const own = join(disk, 'own');
  createPrivateFolder(own);
  writeFileDurably(join(own, 'system.yaml'), system);
  writeFileDurably(join(own, 'shop.runbook.md'), runbook);
  await addSigned(own);
  await folder.people.enroll({ name: by, roles: ['operator'], passphrase: OPERATOR.passphrase });
  say('begin');
  const live = await folder.runs.start(
    { id: 'shop', mode: 'live', params: {}, ...OPERATOR, proceed_not_ready: 'No time' },
    'step',
  );
  await live.whenIdle();
  say('started');
  const commands: RunCommand[] = [
    { do: 'change', name: 'colour', value: 'green', reason: 'Red is out', step: null, repeat: [] },
    { do: 'command', target: 'laptop', text: `mkdir ${disk}/effect; sync ${disk}; echo made`, step: null },
    { do: 'keep-output', number: 1 },
    { do: 'confirm', step: 'look' },
  ];
  for (const command of commands) {
    await folder.runs.executeCommand(live.id, command);
    await live.commands.ended();
    await live.whenIdle();
    say(command.do);
  }
  await closeLastOutage(folder);
  say('closed');
}

/**
 * Arguments: `KEY BACKUPS`. Writes the share sheets to `DISK/sheets`, enrolls them and reads them back. No backup is
 * decrypted.
 */
async function makeEscrow([key = '', at = '']: string[]): Promise<void> {
  const { host } = folder.escrow;
  const from = { given: Buffer.from(key) };
  const chosen = await chooseRecoveryKey(folder, { key: 'shop', as: 'new', from, backups: { at }, isUnused: true });
  const draft = await draftShares(host, chosen, { threshold: 2, people: CUSTODIANS, organisation: null, by });
  say('begin');
  const pages = draft.writePages(join(disk, 'sheets'));
  say('printed');
  await draft.enroll();
  say('enrolled');
  for (const [index, label] of pages.entries()) {
    const bytes = Buffer.from(typedPage(index + 1, readFileSync(label, 'utf8')));
    await new SheetReadBack(host, 'shop').read({ label, bytes });
    say('ack');
  }
}

/** Arguments: `SYSTEM_FOLDER BACKUP…`. Packs `DISK/kit`, and updates it after each further backup has been made. */
async function packKits([system = '', ...backups]: string[]): Promise<void> {
  await folder.credentials.vault.unlock(Buffer.from(OPERATOR.passphrase));
  folder.credentials.use('vault', 'engine');
  await addSigned(system);
  const request = { to: join(disk, 'kit'), by, withProgram: false, signal: new AbortController().signal };
  for (const [index, backup] of backups.entries()) {
    renameSync(`${backup}.later`, backup);
    await packKit(folder, { ...request, withBackups: { add: 'all', drop: [] } });
    say(index === 0 ? 'begin' : 'ack');
  }
}

const WORK = new Map([
  ['credentials', changeCredentials],
  ['kits', importKits],
  ['pack', packKits],
  ['runbooks', addRunbooks],
  ['report', signReport],
  ['bucket', copyToBucket],
  ['system', keepSystem],
  ['outage', leadOutage],
  ['escrow', makeEscrow],
  ['snapshots', () => keepSnapshots(folder, disk, say)],
]);
await WORK.get(work)?.(args);
await folder.close();
