/** Finds the next step that sets a laptop up for a recovery. `system add` and `status` end with it. */
import { isCluster, withoutNamespace } from '../contract/cluster-address.ts';
import type { HomeView } from '../contract/home.ts';
import { isLostAddress } from '../contract/lost-server.ts';
import { SHARE_SNAPSHOT_KEY } from '../contract/setup-commands.ts';
import { listOwnSystemFiles } from '../engine/data-folder/open/own-system-files.ts';
import { readTimer } from '../engine/data-folder/open/read-timer.ts';
import type { SystemsReader } from '../engine/data-folder/open/systems-reader.ts';
import { LAPTOP_SITE, siteOfSystem } from '../engine/runbooks/system-file/site-of.ts';
import type { Session } from './session.ts';

export interface NextStep {
  /** Ends with the purpose, as in "To print key shares". */
  why: string;
  commands: readonly (readonly string[])[];
}

type Folder = Pick<SystemsReader, 'dataDir' | 'library' | 'people'>;

function findAccessStep({ library }: Folder): NextStep | undefined {
  const sites = listOwnSystemFiles(library).flatMap(({ definition: { snapshot }, runbooks }) =>
    snapshot === undefined || snapshot.identity !== undefined ? [] : (siteOfSystem(runbooks) ?? []),
  );
  const site = sites.find((one) => one !== LAPTOP_SITE && !isLostAddress(one));
  if (site === undefined) return undefined;
  const which = isCluster(site) ? withoutNamespace(site) : '--all';
  const why = 'The nightly run reads production with your own login. To give it read-only access instead';
  return { why, commands: [['system', 'access', which, '--install']] };
}

export function findSetupStep(
  folder: Folder,
  home: Pick<HomeView, 'systems' | 'setup' | 'kit_status' | 'nightly_server'>,
): NextStep | undefined {
  if (home.systems.length === 0) return undefined;
  if (!folder.people().some(({ revoked_at }) => revoked_at === null)) {
    const why = 'A live recovery requires a registered operator, and nobody is registered. To add yourself';
    return { why, commands: [['people', 'enroll', 'YOUR NAME', '--role', 'operator']] };
  }
  const { packed = null, imported = null } = home.kit_status ?? {};
  // The laptop that packs the kit has the schedule and the key.
  if (imported !== null || home.nightly_server !== undefined) return undefined;
  if (home.systems.some(({ source }) => source !== null) && home.setup.kit_key === undefined && packed === null)
    return {
      why: 'Snapshots cannot be opened without their key. To print key shares of it',
      commands: [SHARE_SNAPSHOT_KEY],
    };
  if (readTimer(folder) === null)
    return { why: 'Nothing is tested automatically yet. To schedule the nightly test', commands: [['timer', 'set']] };
  if (packed === null)
    return {
      why: 'Only this laptop can recover. To pack a recovery kit',
      commands: [['kit', 'pack', 'FOLDER_ON_DRIVE']],
    };
  return findAccessStep(folder);
}

export function printNextStep(
  { terminal, command }: Pick<Session, 'terminal' | 'command'>,
  step: NextStep | undefined,
): void {
  if (step !== undefined)
    terminal.line('', `Next: ${step.why}, run:`, ...new Set(step.commands.map((args) => `  ${command(args)}`)));
}
