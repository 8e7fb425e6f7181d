/** Checks that a target has production's release, and whether it is in use. */
import type { RebuildFinding } from '../../../../contract/rebuild.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { failed, passed } from '../../../rebuild/findings.ts';
import type { Inspected, PlatformReport } from '../../../rebuild/platform.ts';
import { describeRelease } from '../../../runbooks/system-file/platforms/server/model.ts';
import { inspectUnits, judgeSystemd, judgeUnits } from '../../systemd/rebuild/inspect-services.ts';
import { serverOf, STATE_FOLDER } from './target.ts';

const SMTP = 25;

export const inspectServer = (snapshot: Snapshot): string[] => [
  ...inspectUnits(snapshot),
  '(. /etc/os-release; echo "release $ID ${VERSION_ID:-$VERSION_CODENAME} $(dpkg --print-architecture)")',
  `[ ! -d ${STATE_FOLDER} ] || echo merged`,
  '[ -z "$(ls /var/lib/dpkg/updates)" ] || echo interrupted',
  'disk software /usr',
];

function judgeRelease({ snapshot, facts }: Inspected): RebuildFinding {
  const wanted = describeRelease(serverOf(snapshot).release);
  const found = describeRelease(facts.text('release'));
  if (found !== wanted) return failed('software', `The target runs ${found}.`, `Use a server with ${wanted}.`);
  if (facts.all('interrupted').length > 0)
    return failed(
      'software',
      'dpkg is running on the target, or was interrupted.',
      'Wait, or run: dpkg --configure -a',
    );
  return passed('software', `The target runs ${wanted}. The software comes from this laptop.`, wanted);
}

export function judgeServer(inspected: Inspected): PlatformReport {
  const { snapshot, facts } = inspected;
  const units = judgeUnits(inspected);
  return {
    ...units,
    findings: [...judgeSystemd(inspected), judgeRelease(inspected)],
    present: [...units.present, ...facts.all('merged').map(() => 'an earlier rebuild')],
    hasOwnFiles: true,
    // Mail servers conflict with each other, so the target's is removed.
    ownPorts: [...units.ownPorts, SMTP],
    diskNeeds: { ...units.diskNeeds, software: snapshot.images.reduce((sum, { size }) => sum + size, 0) },
  };
}
