/** Generates the demo's files in a temporary folder with the production code, for the tests in this folder. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { combine } from 'shamir-secret-sharing';
import { runDemoTool } from '../../../../electron/engine/features/demo/demo-tool.ts';
import { prepareSampleData, type SampleDataOptions } from '../../../../electron/engine/features/demo/sample-data.ts';

export const RUNBOOK_DIR = join(import.meta.dirname, '../../../../runbooks', 'first-drill');
export const NOW = Date.parse('2026-11-20T18:00:00Z');

/** Runs a demo tool and returns its output. */
export async function demoTool(...argv: string[]): Promise<string> {
  let printed = '';
  await runDemoTool(argv, (text) => {
    printed += text;
  });
  return printed;
}

export function sampleOptions(dataDir: string, change: Partial<SampleDataOptions> = {}): SampleDataOptions {
  return {
    dataDir,
    runbookDir: RUNBOOK_DIR,
    now: NOW,
    makeDatabase: async ({ file, until, masterKeyFile }) => {
      await demoTool(
        'make-database',
        '--file',
        file,
        '--until',
        new Date(until).toISOString(),
        '--master-key-file',
        masterKeyFile,
      );
    },
    ...change,
  };
}

export interface Material {
  dataDir: string;
  /** Returns the absolute path of a demo file, such as `kit/master.key`. */
  path(part: string): string;
  text(part: string): string;
  /** Path of a file with the master key, reconstructed from a quorum of shares. */
  masterKey: string;
}

export async function makeMaterial(): Promise<Material> {
  const dataDir = mkdtempSync(join(tmpdir(), 'bs-demo-'));
  await prepareSampleData(sampleOptions(dataDir));
  const path = (part: string) => join(dataDir, 'shop', part);
  const masterKey = `${dataDir}.key`; // Outside the demo folder, which must hold only the demo's own files.
  process.once('exit', () => rmSync(masterKey, { force: true }));
  writeFileSync(masterKey, `${await rebuiltKey(path('custodians'))}\n`);
  return { dataDir, path, text: (part) => readFileSync(path(part), 'utf8'), masterKey };
}

/** Reconstructs the key from three of the custodians' shares. */
export async function rebuiltKey(folder: string): Promise<string> {
  const shares = readdirSync(folder)
    .sort()
    .slice(1, 4)
    .map((name) => new Uint8Array(Buffer.from(readFileSync(join(folder, name), 'utf8'), 'base64')));
  return Buffer.from(await combine(shares)).toString();
}
