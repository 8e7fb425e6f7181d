/** Generates the demo's files in a temporary folder with the production code, for the tests in this folder. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { combine } from 'shamir-secret-sharing';
import { runDrillTool } from '../../../../electron/engine/console/drill/drill-tool.ts';
import {
  prepareDrillMaterial,
  type DrillMaterialOptions,
} from '../../../../electron/engine/console/drill/first-drill.ts';

export const RUNBOOK_DIR = join(import.meta.dirname, '../../../../runbooks', 'first-drill');
export const NOW = Date.parse('2026-11-20T18:00:00Z');

/** Runs a demo tool and returns its output. */
export async function drillTool(...argv: string[]): Promise<string> {
  let printed = '';
  await runDrillTool(argv, (text) => {
    printed += text;
  });
  return printed;
}

export function drillHost(dataDir: string, change: Partial<DrillMaterialOptions> = {}): DrillMaterialOptions {
  return {
    dataDir,
    runbookDir: RUNBOOK_DIR,
    now: NOW,
    makeDatabase: async ({ file, until, masterKeyFile }) => {
      await drillTool(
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
  const dataDir = mkdtempSync(join(tmpdir(), 'bs-first-drill-'));
  await prepareDrillMaterial(drillHost(dataDir));
  const path = (part: string) => join(dataDir, 'lanterns', part);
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
