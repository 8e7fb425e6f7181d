import { join } from 'node:path';
import { DEMO_ID } from '../../../contract/demo.ts';

/** Returns the demo's data folder, a subfolder of the real one with its own journal, device key and people. */
export function demoDataDir(dataDir: string): string {
  return join(dataDir, DEMO_ID);
}
