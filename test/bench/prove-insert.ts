/** Compares the restore test of a dump with a single 200 MB INSERT to one with a 20 MB INSERT. Goal: linear scaling. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { benchSize, makeBenchFolder, say, sayGrowth, printGoal, type TimeAtSize } from '../support/bench-figures.ts';
import { measureProof } from '../support/bench-proof.ts';

const ROW = `('${'The lamp is lit at nine. '.repeat(40)}')`;
const folder = makeBenchFolder('insert');

async function measure(size: number): Promise<TimeAtSize> {
  const rows = Math.round((size * 1e6) / ROW.length);
  const insert = `INSERT INTO public.notes VALUES ${`${ROW},`.repeat(rows - 1)}${ROW};`;
  writeFileSync(
    join(folder, 'notes.sql'),
    `--\n-- PostgreSQL database dump\n--\nCREATE TABLE public.notes (body text);\n${insert}\n--\n-- PostgreSQL database dump complete\n--\n`,
  );
  const { seconds, megabytes } = await measureProof(folder, 'notes.sql', `${rows.toLocaleString('en')} rows`);
  say(`one INSERT of ${size} MB: ${seconds.toFixed(1)} s, ${megabytes} MB of memory`);
  return { size, seconds };
}

const large = benchSize(200);
printGoal('linear', sayGrowth('MB', await measure(large / 10), await measure(large)) <= 1.1);
