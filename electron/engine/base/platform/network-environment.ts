/**
 * Environment variables for network access: proxies and corporate CA certificates. Blackstart passes them to every
 * child process, which could otherwise fail to reach a healthy server.
 */

/** Programs read these in upper or lower case. curl only reads `http_proxy` in lower case. */
const PROXIES = ['HTTP_PROXY', 'HTTPS_PROXY', 'FTP_PROXY', 'ALL_PROXY', 'NO_PROXY'];
const AUTHORITIES = [
  'SSL_CERT_FILE',
  'SSL_CERT_DIR',
  'NIX_SSL_CERT_FILE', // OpenSSL, Go, Python
  'NODE_EXTRA_CA_CERTS', // the only Node variable allowed, because others can load code or disable verification
  'CURL_CA_BUNDLE',
  'REQUESTS_CA_BUNDLE',
  'HTTPLIB2_CA_CERTS',
  'PIP_CERT',
  'GIT_SSL_CAINFO',
  'GIT_SSL_CAPATH',
  'CARGO_HTTP_CAINFO',
  'AWS_CA_BUNDLE',
  'CLOUDSDK_CORE_CUSTOM_CA_CERTS_FILE',
  'GRPC_DEFAULT_SSL_ROOTS_FILE_PATH',
];
const NAMES = new Set([...PROXIES, ...PROXIES.map((name) => name.toLowerCase()), ...AUTHORITIES]);

export function isNetworkVariable(name: string): boolean {
  return NAMES.has(name);
}

/** Returns the network variables that are set in `env`. */
export function networkVariablesOf(env: Readonly<Record<string, string | undefined>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(env).filter((entry): entry is [string, string] => entry[1] !== undefined && NAMES.has(entry[0])),
  );
}

/** Returns the configured proxy URLs. They may contain a user name and password. */
export function proxyAddresses(env: Readonly<Record<string, string | undefined>>): string[] {
  return Object.entries(env).flatMap(([name, value]) =>
    value !== undefined && /^(?:https?|ftp|all)_proxy$/iu.test(name) ? [value] : [],
  );
}
