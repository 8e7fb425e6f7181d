/** Judges the firewall rules of a rebuilt server. No side effects. */
import type { Chain } from '../../../baselines/host/measured.ts';
import { isTunnelUnit } from '../../../snapshots/inventory/tunnels.ts';
import { because, type Change, type Excuse, type Section, type Sides, unknown } from './section.ts';

/** nft sorts a set, so a replaced address can move within it. */
const withSortedSets = (rule: string): string =>
  rule.replace(/(?<=\{ )[^{}]+(?= \})/gu, (elements) => elements.split(', ').toSorted().join(', '));

const onlyIn = (chain?: Chain, other?: Chain): string[] => {
  const common = new Set(other?.rules);
  return chain?.rules.filter((rule) => !common.has(rule)) ?? [];
};

export const firewallUnitsOf = ({
  occasion: {
    deployment: { runtime },
  },
}: Sides): string[] => (runtime.kind === 'server' ? runtime.firewalls : []);

function excuseUnloaded(sides: Sides): Excuse | null {
  const isActive = (unit: string): boolean => sides.found.units?.find(({ name }) => name === unit)?.state === 'active';
  const failed = firewallUnitsOf(sides).filter((unit) => !isActive(unit));
  if (sides.occasion.subject !== 'rehearsal' || failed.length === 0) return null;
  return unknown(
    `${failed.join(', ')} did not start in the sandbox. Check that production loads all its rules at boot.`,
  );
}

/** Docker sets this policy only if forwarding was off when it started. */
function isPolicyOfDocker({ name, before, after }: Change<Chain>, { expected }: Sides): boolean {
  const rest = (chain?: Chain): string => chain?.rules.filter((rule) => rule !== 'policy DROP').join('\n') ?? '';
  const hasDocker = expected.units?.some((unit) => unit.name === 'docker.service') === true;
  return hasDocker && name.endsWith(' filter FORWARD') && rest(before) === rest(after);
}

function mayBeOfTunnel({ name, before, after }: Change<Chain>, { occasion }: Sides): boolean {
  const missing = onlyIn(before, after);
  if (!occasion.paused.some(isTunnelUnit) || missing.length === 0 || onlyIn(after, before).length > 0) return false;
  return / postrouting$/iu.test(name) || missing.every((rule) => /\b(?:wg|tun|tap)\d/u.test(rule));
}

export const FIREWALL: Section<Chain> = {
  item: 'Firewall rules',
  noun: 'chain',
  advice: 'A rebuild only has the rules that an enabled unit loads at boot',
  list: ({ firewall }) => firewall?.map(({ name, rules }) => ({ name, rules: rules.map(withSortedSets) })) ?? null,
  describe: ({ rules }) => [...new Set(rules)].join('\n'),
  show(chain, other) {
    if (chain === undefined) return 'absent';
    const [own, ...more] = onlyIn(chain, other);
    if (own !== undefined) return more.length === 0 ? `"${own}"` : `"${own}" and ${more.length} more`;
    return onlyIn(other, chain).length === 0 ? 'another order' : 'fewer rules';
  },
  excuse(change, sides) {
    if (isPolicyOfDocker(change, sides)) return because('Docker sets the policy for forwarding');
    if (mayBeOfTunnel(change, sides)) return unknown('A paused VPN may add these rules. Check them after the cutover.');
    return excuseUnloaded(sides);
  },
};
