/** Says what a rebuild lacks if the host of a system has no server system. No side effects. */
import type { Finding } from '../../../contract/findings.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { isFromLocalFile } from '../../../contract/system.ts';
import { createFinding } from '../../findings/create-finding.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';
import { siteOfSystem } from '../../runbooks/system-file/site-of.ts';

const ADVICE = 'Add the server system (it needs dpkg, systemd and root), or keep a prepared spare server';

/** @param all The runbooks of all systems. */
export function findUnstoredServer(system: string, all: readonly Runbook[]): Finding[] {
  const own = all.filter(({ front }) => front.system === system);
  const settings = own.map((one) => one.system?.definition.snapshot).find(Boolean);
  if (settings === undefined || isFromLocalFile(settings) || modelOf(settings).site === 'cluster') return [];
  const site = siteOfSystem(own);
  const servers = all.filter((one) => modelOf(one.system?.definition.snapshot)?.isWholeServer);
  if (site === null || servers.some((one) => siteOfSystem([one]) === site)) return [];
  const note = createFinding(system, {
    code: 'server-not-stored',
    level: 'note',
    subject: site,
    text: `The server ${site} itself is not stored. Packages come from the target's repositories, which needs the internet. Login accounts and the firewall do not come back.`,
    action: { title: ADVICE, action: 'open' },
    is_shared: true,
    can_accept: true,
  });
  return [note];
}
