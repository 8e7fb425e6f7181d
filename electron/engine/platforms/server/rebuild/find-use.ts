/** Finds what a target runs or stores beyond a provider's fresh image, whichever server is rebuilt on it. */
import { shellCommand } from '../../../../contract/quoting.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import type { HostFacts } from '../../../rebuild/host-facts.ts';
import { grepPatternOf } from '../name-patterns.ts';
import { AGENTS } from '../not-restored.ts';

/** Units without their suffix, and programs. They may be enabled without a package, and may listen on any address. */
const OF_FRESH_IMAGE = [
  '{ssh,ssh@*,sshd*,dropbear,systemd-*,tailscaled}',
  '{dhclient,dhcpcd*,ifup@*,networking,NetworkManager,avahi-daemon,rpcbind,rpc-statd}',
  '{chrony*,ntp*,openntpd}',
  '{containerd,docker,dockerd,podman,snap.lxd.*}',
  '{aegis,aliyun*,AssistDaemon,nova-agent,scaleway-*,scw-*,tat_agent,vultr*,xe-*}',
  ...AGENTS.flatMap((names) => [names, `snap.${names}`]),
];

/** These may also listen on the loopback address. A database server counts by its data. */
const LOCAL_ONLY = [
  '{exim4,postfix*,sendmail*,dma,cups*,dnsmasq,unbound}',
  '{postgres,mysqld,mariadbd,mongod,redis-server,valkey-server}',
];

export const FIND_USE: readonly string[] = [
  scriptFile(new URL('./find-use.sh', import.meta.url)),
  shellCommand(['find_use', grepPatternOf(OF_FRESH_IMAGE), grepPatternOf(LOCAL_ONLY)]),
];

export const listForeignUses = (facts: HostFacts): string[] => facts.all('foreign').map((words) => words.join(' '));
