/** Finds the cause of a failure in a service's last log lines. The patterns are messages of C libraries and runtimes. */
import type { MeasuredService } from './measured.ts';

const NO_NETWORK =
  /ENOTFOUND|EAI_AGAIN|ENETUNREACH|network (?:is )?unreachable|(?:not|n't|unable to|failed to) resolve|name resolution|name or service not known|no such host|UnknownHost|bad address|host not found|lookup \S+ on \S+:53/iu;
const NO_CONNECTION =
  /ECONNREFUSED|connection refused|(?:not|n't|unable to|failed to) connect|authentication failed|access denied|NOAUTH|WRONGPASS/iu;
/** What a runtime prints after the error that ended it. */
const AFTER_ERROR = /^(?:\s|[\]})]|Node\.js v|goroutine \d|exit status \d|retrying\b|exiting\W*$)/iu;
const HOST_NAME = /(?<=^|[\s'"=(@]|\/\/)(?:[a-z\d_-]{1,63}\.){1,8}[a-z]{2,24}(?=$|[\s'",)/]|:\d|: |\.$)/gu;
/** Local domains, and the names of source files and exceptions. */
const NOT_PUBLIC = /\.(?:internal|local|localhost|lan|podman|[cm]?js|ts|py|go|rb|php|sh|java|conf|[a-z]*error)$/u;
/** A name without a dot or a private address belongs to a neighbour, which a new server lacks too. */
const LOCAL_PEER =
  /(?:(?:ENOTFOUND|EAI_AGAIN|resolve host:|UnknownHostException:|getaddrinfo for|tcp: lookup) |(?:host|name|address|upstream|resolve) ['"])[\w-]+(?![\w.-])|(?:ENETUNREACH|dial tcp) (?:10|192\.168|172\.(?:1[6-9]|2\d|3[01]))\./u;

/** A sandbox has the excepted devices. */
const DEVICE = /(?<![\w/])\/dev\/(?!(?:null|zero|full|u?random|tty|pts|shm|fd|log|std\w+)\b)[\w/-]+/u;
const NO_DEVICE = /no such (?:file|device)|not permitted|does not exist|not found/iu;
const NO_MODULE = /modprobe: (?:FATAL: Module|ERROR: could not insert) '?([\w-]+)/u;

/** An earlier line does not count: many services log a failed update check, and then fail for another reason. */
export const lastMessage = (log: readonly string[] = []): string =>
  log.findLast((line) => !AFTER_ERROR.test(line)) ?? '';

/** Returns the outside host that the service's last message names. */
export const findOutsideHost = ({ log }: MeasuredService): string | undefined =>
  lastMessage(log)
    .match(HOST_NAME)
    ?.findLast((name) => !NOT_PUBLIC.test(name));

/** Returns the device or kernel module for whose lack the service has ended. */
export function findMissingHardware({ log }: Pick<MeasuredService, 'log'>): string[] {
  const line = lastMessage(log);
  const name = NO_MODULE.exec(line)?.[1];
  if (name !== undefined) return [`the kernel module ${name}`];
  return NO_DEVICE.test(line) ? [...(DEVICE.exec(line) ?? [])] : [];
}

export function lacksInternet(
  production: MeasuredService,
  found: MeasuredService,
  services: readonly string[],
): boolean {
  const line = lastMessage(found.log);
  if (!NO_NETWORK.test(line) || LOCAL_PEER.test(line)) return false;
  const peers = services.filter((name) => name !== found.name);
  if (line.split(/[^\w./-]+|\/\//u).some((word) => peers.includes(word))) return false;
  return production.uses_internet || findOutsideHost(found) !== undefined;
}

export function keepsFailingToConnect({ log = [] }: MeasuredService): boolean {
  return NO_CONNECTION.test(lastMessage(log)) && log.filter((line) => NO_CONNECTION.test(line)).length > 1;
}
