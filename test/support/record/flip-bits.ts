/**
 * Flips the bits of a file one at a time and runs the verifier after each flip.
 * Usage: `flip-bits.ts record|bundle FOLDER NAME FROM TO STEP`
 *
 * It flips the bits from FROM (inclusive) to TO (exclusive) that are multiples of STEP. At the end it prints JSON to
 * stdout with the number of flips, the flips that passed verification, and which of those changed the head. The file is
 * left unchanged.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { verifyBundle } from '../../../electron/engine/audit-log/verify/verify-bundle.ts';
import { verifyAuditLog } from '../../../electron/engine/audit-log/verify/verify-audit-log.ts';

const [, , kind = '', folder = '', name = '', from = '0', to = '0', step = '1'] = process.argv;
const path = join(folder, name);
const verify = async (): Promise<{ ok: boolean; head: { size: number; hash: string } }> =>
  kind === 'bundle' ? verifyBundle(path) : verifyAuditLog(folder);

const bytes = readFileSync(path);
const turn = (bit: number): void => {
  bytes.writeUInt8(bytes.readUInt8(bit >> 3) ^ (1 << (bit & 7)), bit >> 3);
};
const expected = await verify();
if (!expected.ok) throw new Error(`${path} does not verify as it is`);
const passed: number[] = [];
const otherHead: number[] = [];
let flips = 0;
for (let bit = Math.ceil(Number(from) / Number(step)) * Number(step); bit < Number(to); bit += Number(step)) {
  turn(bit);
  writeFileSync(path, bytes);
  turn(bit);
  const found = await verify();
  flips += 1;
  if (!found.ok) continue;
  passed.push(bit);
  if (found.head.size !== expected.head.size || found.head.hash !== expected.head.hash) otherHead.push(bit);
}
writeFileSync(path, bytes);
process.stdout.write(JSON.stringify({ flips, passed, otherHead }));
