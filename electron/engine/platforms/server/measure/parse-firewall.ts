/** Parses the loaded firewall rules, without those that programs add and remove while they run. No side effects. */
import type { Chain } from '../../../comparison/host/measured.ts';

interface Rule {
  chain: string;
  text: string;
}

/** The tables, chains and sets of container engines, hypervisors, VPNs and ban lists. */
const DYNAMIC_NAME =
  /(?:^|[ @])(?:DOCKER(?!-USER)|docker-bridges|CNI-|NETAVARK|netavark|KUBE-|kube-proxy|LIBVIRT_|libvirt_|f2b-|addr6?-set-|CROWDSEC|crowdsec|sshguard|ts-(?:input|forward|postrouting)|wg-quick-)/u;
const ROUTING_CHAIN = / (?:FORWARD|PREROUTING|POSTROUTING)$/u;
const ENGINE_RULE =
  /\b(?:docker0|docker_gwbridge|br-[\da-f]{12}|DOCKER-USER)\b|^-s (\S+) -d \1 .*MASQUERADE$|^-d 127\S+ ! -i lo .*DROP$/u;
const COMMENT = /(?:^| )(?:-m comment --)?comment (?:"(?:\\.|[^"\\])*"|\S+)/gu;
/** A chain that only accepts is the same as no chain. */
const WITHOUT_EFFECT = /^(?:policy (?:ACCEPT|-)|)$/u;

function isStatic({ chain, text }: Rule): boolean {
  if (WITHOUT_EFFECT.test(text) || DYNAMIC_NAME.test(`${chain} ${text}`)) return false;
  if (chain.endsWith(' DOCKER-USER')) return text !== '-j RETURN';
  return !ROUTING_CHAIN.test(chain) || !ENGINE_RULE.test(text);
}

function parseIptables(output: string): Rule[] {
  const rules: Rule[] = [];
  let family = '';
  let table = '';
  for (const line of output.split('\n')) {
    family = /^family (.+)/u.exec(line)?.[1] ?? family;
    table = /^\*(.+)/u.exec(line)?.[1] ?? table;
    const [, name, text = ''] = /^-A (\S+) (.*)/u.exec(line.replace(/^:(\S+) (\S+).*/u, '-A $1 policy $2')) ?? [];
    if (name !== undefined) rules.push({ chain: `${family} ${table} ${name}`, text });
  }
  return rules;
}

function parseNftables(output: string): Rule[] {
  const rules: Rule[] = [];
  let table = '';
  let name = '';
  for (const line of output.replace(/,\n\s+/gu, ', ').split('\n')) {
    table = /^table (.+?) \{/u.exec(line)?.[1] ?? table;
    name = /^\t(?:chain )?(\S.*) \{$/u.exec(line)?.[1] ?? name;
    if (line.startsWith('\t\t')) rules.push({ chain: `${table} ${name}`, text: line.trim() });
    if (/^\tflags .*dormant/u.test(line)) rules.push({ chain: table, text: 'flags dormant' });
  }
  const filledAtRunTime = rules.filter(({ text }) => /^(?:flags .*)?(?:dynamic|timeout)\b/u.test(text));
  const sets = new Set(filledAtRunTime.map(({ chain }) => chain));
  return rules.filter(({ chain, text }) => !sets.has(chain) || !text.startsWith('elements'));
}

export function parseFirewall(nftables: string, iptables: string): Chain[] {
  const saved = parseIptables(iptables);
  // nft also lists the chains of iptables, but cannot print all their rules.
  const known = new Set(saved.map(({ chain }) => chain));
  const all = [...saved, ...parseNftables(nftables).filter(({ chain }) => !known.has(chain))];
  const kept = all.map(({ chain, text }) => ({ chain, text: text.replace(COMMENT, '').trim() })).filter(isStatic);
  const byChain = Map.groupBy(kept, ({ chain }) => chain);
  const chains = Array.from(byChain, ([name, rules]) => ({ name, rules: rules.map(({ text }) => text) }));
  return chains.filter(({ rules }) => !rules.every((rule) => rule.endsWith('policy accept;')));
}
