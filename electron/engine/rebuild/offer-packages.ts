/** Finds out which of the missing packages a target can install. Changes nothing. */
import { INSTALL_PACKAGES, isConsented } from '../../contract/package-offer.ts';
import { shellCommand } from '../../contract/quoting.ts';
import type { RebuildCheck, RebuildFinding } from '../../contract/rebuild.ts';
import { joinWithAnd } from '../../contract/wording.ts';
import { scriptFile } from '../base/shell/script-file.ts';
import { isPackageName } from '../snapshots/store/packages.ts';
import { passed } from './findings.ts';
import { HostFacts } from './host-facts.ts';
import type { CheckRequest } from './platform.ts';
import { listUnreviewedPackages } from './unreviewed-packages.ts';
import { findValue } from '../runbooks/system-file/rebuild/rebuild-values.ts';
import type { Host } from './host.ts';

const FUNCTIONS = scriptFile(new URL('./packages.sh', import.meta.url));
const HOW_TO_CONSENT = 'The recovery installs it if you accept the offer before the start. Otherwise:';

/** The braces make the shell read the whole script before a package can consume its input. */
export function packageScript(call: 'list_installable' | 'install_packages', names: readonly string[]): string {
  return ['{', FUNCTIONS, shellCommand([call, ...names]), '} </dev/null'].join('\n');
}

export async function listInstallable(host: Host, names: readonly string[]): Promise<string[]> {
  if (names.length === 0) return [];
  const { stdout } = await host.shell(packageScript('list_installable', names));
  const available = new HostFacts(stdout).all('installable').flat();
  return names.filter((name) => available.includes(name));
}

function withProvided(finding: RebuildFinding, provided: readonly string[]): RebuildFinding {
  const { packages = [] } = finding;
  if (packages.length === 0 || !packages.every((name) => provided.includes(name))) return finding;
  const names = joinWithAnd(packages);
  return passed('software', `The server system installs ${names} first.`, `${names} from this laptop`);
}

export async function offerPackages(
  { host, isLive, isPreflight, values, store, snapshot, provided = [] }: CheckRequest,
  facts: HostFacts,
  found: readonly RebuildFinding[],
): Promise<Pick<RebuildCheck, 'findings' | 'installable'>> {
  const findings = found.map((finding) => withProvided(finding, provided));
  const missing = [...new Set(findings.flatMap(({ packages = [] }) => packages))].filter(isPackageName);
  if (!isLive || !facts.isRoot || missing.length === 0) return { findings };
  const available = await listInstallable(host, missing);
  const unreviewed = listUnreviewedPackages(store, snapshot);
  const withOffer = (finding: RebuildFinding): RebuildFinding => {
    const { packages, fix } = finding;
    if (packages?.every((name) => available.includes(name)) !== true) return finding;
    if (!packages.every((name) => isConsented(name, findValue(values, INSTALL_PACKAGES))))
      return finding.outcome === 'fail' ? { ...finding, fix: `${HOW_TO_CONSENT} ${fix ?? ''}` } : finding;
    const names = joinWithAnd(packages);
    if (packages.every((name) => unreviewed.includes(name)))
      return passed('software', `${names} will be installed after the review.`, `${names} to be installed`);
    return isPreflight === true
      ? passed('software', `${names} will be installed.`, `${names} to be installed`)
      : finding;
  };
  return { findings: findings.map(withOffer), installable: available };
}
