/** Reads the record of a ceremony as an auditor does, with `keys record`. */
import { VerificationRecord } from '../../electron/contract/key-register.ts';
import { callCommand } from './call-command.ts';

export async function readCeremonyRecord(dataDir: string, id: string): Promise<VerificationRecord> {
  const { stdout } = await callCommand(
    { env: {}, cwd: dataDir },
    'keys',
    'record',
    id,
    '--json',
    '--data-dir',
    dataDir,
  );
  return VerificationRecord.parse(JSON.parse(stdout));
}
