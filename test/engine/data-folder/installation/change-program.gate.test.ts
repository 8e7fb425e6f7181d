/**
 * Tests updates and rollbacks with real kits and audit logs. The versions are stubs; test/install covers the real
 * package.
 */
import { appendFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { kitRoot } from '../../../../electron/engine/base/files/kit-folder.ts';
import { listEventTypes } from '../../../../electron/engine/audit-log/journal/event-types.ts';
import { openJournal } from '../../../../electron/engine/audit-log/journal/open-journal.ts';
import { importKit } from '../../../../electron/engine/runbooks/kit/import-kit.ts';
import { parseVerifier } from '../../../../electron/engine/base/signed-note/note.ts';
import {
  commandLineOf,
  findSuccessor,
  readProgramChoice,
  type Program,
} from '../../../../electron/engine/base/platform/chosen-program.ts';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import {
  rollBackProgram,
  updateProgram,
  type ProgramChange,
} from '../../../../electron/engine/data-folder/installation/change-program.ts';
import { archivePath } from '../../../../electron/engine/data-folder/installation/find-kit-program.ts';
import {
  programIn,
  writeProgramArchive,
} from '../../../../electron/engine/data-folder/installation/program-archive.ts';
import { makeStick } from '../../../support/kit-stick.ts';
import { TEXTS } from '../../../support/texts.ts';

interface Behaviour {
  says?: string;
  drillFails?: boolean;
  unknownEvent?: string;
}

let folder: string;
let change: ProgramChange;
let installed: Program;

function standInProgram(
  version: string,
  { says = version, drillFails = false, unknownEvent }: Behaviour = {},
): Program {
  const program = programIn(mkdtempSync(join(folder, 'program-')), version);
  const event_types = listEventTypes().filter((type) => type !== unknownEvent);
  for (const file of [program.node, commandLineOf(program)]) mkdirSync(dirname(file), { recursive: true });
  symlinkSync(process.execPath, program.node);
  writeFileSync(
    commandLineOf(program),
    `const word = process.argv[2];
    if (word === 'exercises' && ${drillFails}) { console.error('The restore failed.'); process.exit(1); }
    console.log(word === '--version' ? '${says}' : ${JSON.stringify(JSON.stringify({ event_types }))});`,
  );
  return program;
}

async function importKitWith(version: string, behaviour?: Behaviour): Promise<void> {
  const stick = makeStick(mkdtempSync(join(folder, 'stick-')));
  stick.put(archivePath(version), '');
  const part = [join(standInProgram(version, behaviour).root, '../..'), '.'] as const;
  await writeProgramArchive([part], join(stick.folder, archivePath(version)), change.signal);
  await stick.sign(change.journal.head.size + 1);
  await importKit(
    { ...change, clock: systemClock() },
    { folder: stick.folder, by: 'Kim', verifiers: [parseVerifier(stick.signer.vkey)] },
  );
}

const startedBy = (program: Program): string =>
  (findSuccessor(readProgramChoice(change.programsDir), program) ?? program).version;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'update-'));
  const dataDir = join(folder, 'data');
  installed = standInProgram('1.0.0', { unknownEvent: 'outage.marked' });
  change = {
    journal: openJournal({ dataDir, clock: systemClock() }),
    dataDir,
    programsDir: join(folder, 'programs'),
    running: installed,
    by: 'Kim',
    env: {},
    signal: new AbortController().signal,
    progress: () => undefined,
  };
});
afterEach(() => {
  change.journal.close();
  rmSync(folder, { recursive: true });
});

it('upgrades to a newer version, logs it, and rolls back to each earlier one', async () => {
  await importKitWith('1.9.0');
  const second = await updateProgram(change);
  await importKitWith('1.10.0');
  const third = await updateProgram({ ...change, running: second });
  expect([installed, second, third].map(startedBy)).toEqual(['1.10.0', '1.10.0', '1.10.0']);
  await rollBackProgram({ ...change, running: third }, 'Slow');
  await rollBackProgram({ ...change, running: second }, 'Still slow');
  expect([installed, second, third].map(startedBy)).toEqual(['1.0.0', '1.0.0', '1.0.0']);
  await expect(rollBackProgram(change, 'More')).rejects.toThrow('No earlier version');
  expect(
    [...change.journal.events({ types: ['program.changing'] })].map(({ data }) => [data['to'], data['reason']]),
  ).toEqual([
    ['1.9.0', null],
    ['1.10.0', null],
    ['1.9.0', 'Slow'],
    ['1.0.0', 'Still slow'],
  ]);
});

it('runs a newer version installed later, and the installed one if the selected one is missing', async () => {
  await importKitWith('2.0.0');
  const { root } = await updateProgram(change);
  expect(startedBy(standInProgram('2.0.1'))).toBe('2.0.1');
  rmSync(root, { recursive: true });
  expect(startedBy(installed)).toBe('1.0.0');
});

it.each([
  ['fails its demo', { drillFails: true }, 'The restore failed.'],
  ['is another version than its file says', { says: '0.1.0' }, 'reports version "0.1.0"'],
])('keeps nothing of a version that %s', async (_what, behaviour, words) => {
  await importKitWith('2.0.0', behaviour);
  await expect(updateProgram(change)).rejects.toThrow(words);
  expect(readdirSync(change.programsDir)).toEqual([]);
});

it('refuses an archive that was changed after the import', async () => {
  await importKitWith('2.0.0');
  appendFileSync(join(kitRoot(change.dataDir), archivePath('2.0.0')), '\0');
  await expect(updateProgram(change)).rejects.toThrow(TEXTS.changedAfterSigning);
});

it("downgrades only with a reason, and only to a version that supports the audit log's events", async () => {
  await importKitWith('0.9.0', { unknownEvent: 'kit.imported' });
  await expect(updateProgram(change)).rejects.toThrow('older than 1.0.0');
  await expect(updateProgram(change, 'A fault')).rejects.toThrow('"kit.imported"');
  await importKitWith('0.9.1');
  await updateProgram(change, 'A fault');
  expect(startedBy(installed)).toBe('0.9.1');
});

it('does not roll back once the audit log has an event unknown to the earlier version', async () => {
  await importKitWith('2.0.0');
  const running = await updateProgram(change);
  change.journal.append({ type: 'outage.marked', run: null, actor: 'engine', data: {} });
  await expect(rollBackProgram({ ...change, running }, 'Slow')).rejects.toThrow('"outage.marked"');
  expect(startedBy(installed)).toBe('2.0.0');
});
