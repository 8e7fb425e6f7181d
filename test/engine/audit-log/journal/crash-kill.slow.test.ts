import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import { openJournal } from '../../../../electron/engine/audit-log/journal/open-journal.ts';
import { verifyAuditLog } from '../../../../electron/engine/audit-log/verify/verify-audit-log.ts';
import { diskFolder } from '../../../support/record/disk-folder.ts';
import { seededRandom } from '../../../support/record/random.ts';
import { testProgram } from '../../../support/test-programs.ts';

const isLong = process.env['BLACKSTART_LONG_TESTS'] === '1';
const KILLS = isLong ? 2000 : 25;
/**
 * The audit log is verified after every kill, which gets slower as it grows, so a new one is started after this many
 * kills.
 */
const KILLS_A_RECORD = Math.min(KILLS, 50);
/** Number of audit logs written in parallel. A writer spends most of its time waiting for the disk. */
const LANES = isLong ? 2 : 1;
const WRITER = testProgram('writer');
const random = seededRandom();

let root: string;
beforeAll(() => {
  root = diskFolder('blackstart-kill-');
});
afterAll(() => rmSync(root, { recursive: true }));

/** Starts the writer, kills it at a random delay after a random acknowledgement, and returns its output lines. */
async function killOne(dir: string): Promise<string[]> {
  const writer = spawn(process.execPath, [WRITER, dir, '100000', '192'], { stdio: ['ignore', 'pipe', 'inherit'] });
  const lines = createInterface({ input: writer.stdout });
  const said: string[] = [];
  const killAt = 1 + random.below(25);
  lines.on('line', (line) => {
    said.push(line);
    // The random delay makes the kill land up to a few milliseconds into the next operation.
    if (said.length === killAt) setTimeout(() => writer.kill('SIGKILL'), random.below(4));
  });
  const [, signal] = await once(writer, 'exit');
  expect(signal).toBe('SIGKILL');
  if (!writer.stdout.readableEnded) await once(lines, 'close');
  return said;
}

function lastType(said: readonly string[]): string {
  return said.at(-1)?.split(' ')[3] ?? 'nothing yet';
}

/** Repeatedly kills the writers of one audit log. Returns the events that were acknowledged but lost. */
async function killWritersOf(dir: string, instants: Map<string, number>): Promise<string[]> {
  const acknowledged = new Set<string>();
  for (let kill = 0; kill < KILLS_A_RECORD; kill += 1) {
    const said = await killOne(dir);
    for (const line of said) acknowledged.add(line);
    instants.set(lastType(said), (instants.get(lastType(said)) ?? 0) + 1);
    expect((await verifyAuditLog(dir)).problems).toEqual([]);
  }
  const journal = openJournal({ dataDir: dir, clock: systemClock() });
  for (const { seq, id, type } of journal.events()) acknowledged.delete(`ack ${seq} ${id} ${type}`);
  journal.close();
  return [...acknowledged];
}

it(`${KILLS} times SIGKILL at a random instant: no acknowledged event is lost, no chain breaks`, async () => {
  const instants = new Map<string, number>();
  const records = Array.from({ length: KILLS / KILLS_A_RECORD }, (_, index) => join(root, `record-${index}`)).values();
  const lane = async (): Promise<string[]> => {
    const lost: string[] = [];
    for (const dir of records) {
      lost.push(...(await killWritersOf(dir, instants)));
      rmSync(dir, { recursive: true });
    }
    return lost;
  };
  const lost = (await Promise.all(Array.from({ length: LANES }, lane))).flat();
  console.log(`seed ${random.seed}; killed after:`, Object.fromEntries(instants));
  expect(lost).toEqual([]);
  // Enough kills must land between an acknowledged intent and its result, because that is what causes an unknown
  // outcome.
  expect(instants.get('step.intent') ?? 0).toBeGreaterThanOrEqual(KILLS / (isLong ? 4 : 25));
}, 3_600_000);
