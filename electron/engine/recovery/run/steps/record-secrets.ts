/** After an attack, lists the stolen secrets while the run has the key that can compare their values. */
import { examineSecrets } from '../../../rebuild/examine-secrets.ts';
import type { RunContext } from './run-context.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';

/** A failure must not stop the recovery. The secrets are then listed by name. */
export async function recordSecrets(
  { runState, secrets }: RunContext,
  { records, snapshot, open }: RebuildContext,
  restoredKeys: ReadonlyMap<string, string>,
): Promise<boolean> {
  if (records?.isAttack() !== true) return true;
  try {
    const ofRun = new Map(secrets.all().map((one) => [one.name, Buffer.from(one.bytes()).toString().trim()]));
    const incident = runState.created.incident?.id ?? '';
    const opened = await open();
    records.raiseRotation(await examineSecrets({ snapshot: snapshot(), opened, incident, ofRun, restoredKeys }));
    return true;
  } catch {
    return false;
  }
}
