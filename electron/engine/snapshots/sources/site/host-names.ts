/** Finds the host names under which the settings say that users reach the system. */
import { repositoryOf } from '../../../applications/detect.ts';
import { applicationsOf } from '../../store/applications-of.ts';
import type { Reading } from '../../store/source.ts';
import { isSidecar } from './web-ports.ts';

const HOST_NAME = String.raw`[a-z\d][a-z\d-]*(?:\.[a-z\d-]+)*\.[a-z][a-z\d-]+`;
const PUBLIC_NAME = new RegExp(String.raw`^(?!.*\.(?:docker|containers)\.internal$)${HOST_NAME}$`, 'u');
const FILE_SETTING = String.raw`(?:APP|ROOT|BASE|SITE|PUBLIC|EXTERNAL)_?URL|public_baseurl|url-prefix|WP_HOME|VIRTUAL_HOST|DOMAIN`;
/** The server names of nginx, Apache, Traefik and Caddy. */
const PROXY_SETTING = String.raw`server_?name\s+|Host\(\W|^(?=\S+ \{$)`;
const IN_FILE = new RegExp(
  String.raw`(?:\b(?:${FILE_SETTING})[^\w\n]{1,6}(?:https?://)?|${PROXY_SETTING})(${HOST_NAME})`,
  'gimu',
);
/** A directive or a Caddy site can list several names. */
const NAME_LIST =
  /\b(?:server_name|ServerAlias)[ \t][^;\n]{1,2000}|\bHost\([^)\n]{1,2000}|^(?:https?:\/\/|[a-z\d.-]+(?::\d+)?,)[\w.:/, -]{1,2000} \{$/gmu;

const splitWords = (text: string): string[] =>
  text
    .toLowerCase()
    .split(/[^a-z\d]+/u)
    .filter(Boolean);

const ADDRESS_ENDING = /(?:url|uri|domains?|domain_*name|hosts?|host_*name|server_*name|fqdn|origin)$/iu;
/** These mean the site's own address even after an unknown prefix. */
const OWN_ENDING = /(?:(?:app|root|base|site|public|external|web)_*(?:ur[li]|host)|domain|host_*name|fqdn)$/iu;
const SITE_WORDS = splitWords(`
  app application root base site sites public external web webapp webserver server frontend http local virtual default
  main primary canonical instance allowed trusted next nextauth`);
const FOREIGN_WORDS = splitWords(`
  smtp imap mail email mailer mailgun ldap oidc oauth oauth2 openid saml sso auth0 s3 aws minio storage cdn asset assets db
  database postgres mysql mongo mongodb redis cookie session api openai ollama llm ssh turn xmpp admin docs`);

interface StatedAddress {
  url: URL;
  /** False if the variable has a prefix that may stand for another service. */
  isCertain: boolean;
}

/** A value may be a URL, a host name with or without a port, or a list of those. */
function parseAddresses(value: string): URL[] {
  const entries = value.split(/[\s,]+/u).filter((entry) => /^[a-z\d][^@]*$/iu.test(entry));
  const urls = entries.flatMap((entry) => URL.parse(entry.includes('://') ? entry : `http://${entry}`) ?? []);
  return urls.filter(({ protocol }) => /^https?:$/u.test(protocol));
}

/** Returns the addresses in variables such as APP_URL, LOCAL_DOMAIN, or WIKI_URL for a service named wiki. */
export function statedAddresses(reading: Reading): StatedAddress[] {
  const { deployment, values } = reading;
  const main = deployment.workloads.filter((workload) => workload.role !== 'database' && !isSidecar(workload));
  const workloads = main.length > 0 ? main : deployment.workloads;
  const variables = workloads.flatMap(({ name }) => Object.entries(values.workloads[name]?.environment ?? {}));
  const ownWords = workloads.flatMap(({ name, image }) => splitWords(`${name} ${repositoryOf(image?.name ?? '')}`));
  const described = applicationsOf(deployment, reading)
    .flatMap(({ host_settings: names }) => names)
    .flatMap((wanted) => variables.filter(([name]) => name === wanted))
    .flatMap(([, value]) => parseAddresses(value));
  const inferred = variables.flatMap(([name, value]) => {
    const prefix = splitWords(name.replace(ADDRESS_ENDING, ''));
    if (!ADDRESS_ENDING.test(name) || prefix.some((word) => FOREIGN_WORDS.includes(word))) return [];
    const isCertain = prefix.every((word) => SITE_WORDS.includes(word) || ownWords.includes(word));
    return isCertain || OWN_ENDING.test(name) ? parseAddresses(value).map((url) => ({ url, isCertain })) : [];
  });
  return [...described.map((url) => ({ url, isCertain: true })), ...inferred];
}

/** Returns host names, the likeliest first. */
export function listHostNames(stated: readonly StatedAddress[], config: string): string[] {
  const withoutComments = config.replace(/^[ \t]*(?:#|;|\/\/).*$/gmu, '');
  const inFiles = [...withoutComments.matchAll(IN_FILE)].map(([, name = '']) => name.toLowerCase());
  const certain = stated.filter(({ isCertain }) => isCertain).map(({ url }) => url.hostname);
  const listed = (withoutComments.match(NAME_LIST) ?? []).flatMap((list) => list.toLowerCase().split(/[\s,:/`'"]+/u));
  const all = [...certain, ...inFiles, ...listed, ...stated.map(({ url }) => url.hostname)];
  return all.filter((name) => PUBLIC_NAME.test(name));
}
