/** Says what to order, and offers the SSH key, until the login to the new servers works. */
import { judgePreflight } from '../../../../../electron/contract/incident-check.ts';
import { CopyPublicKey } from '../../../components/CopyPublicKey.tsx';
import type { PreparedPlan } from '../use-recovery-plan.ts';
import { SERVER } from './texts.ts';

export function ServerNeeds({ plan: { outlook, systems, check } }: { plan: PreparedPlan }) {
  const servers = outlook.sites.filter(
    ({ site, kind }) => kind === 'server' && systems.some((one) => one.site === site && one.takesAddress),
  );
  const hasLogin = check.isComplete && check.latest !== null && judgePreflight(check.latest).state !== 'unanswered';
  if (servers.length === 0 || hasLogin) return null;
  const needsOf = (names: readonly string[]) =>
    outlook.systems.filter(({ system }) => names.includes(system)).flatMap(({ snapshot }) => snapshot?.requires ?? []);
  return (
    <div className="stack tight">
      {servers.map(({ site, systems: names }) => (
        <p key={site} className="s13 t2">
          {SERVER.needs(servers.length > 1 ? site : null, needsOf(names))}
        </p>
      ))}
      <p className="s13 t2">{SERVER.software}</p>
      <CopyPublicKey />
    </div>
  );
}
