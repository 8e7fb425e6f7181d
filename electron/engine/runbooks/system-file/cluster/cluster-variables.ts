/** The environment variables that the programs of a cluster need. */

/** Credential plugins and helpers log in with these: kubelogin, and those of AWS, Google Cloud and others. */
export const LOGIN_VARIABLES = [
  'AAD_LOGIN_METHOD',
  ...['ID', 'SECRET', 'CERTIFICATE', 'CERTIFICATE_PASSWORD'].map((name) => `AAD_SERVICE_PRINCIPAL_CLIENT_${name}`),
  ...['NAME', 'PASSWORD'].map((name) => `AAD_USER_PRINCIPAL_${name}`),
  ...['ID', 'SECRET', 'CERTIFICATE_PATH', 'CERTIFICATE_PASSWORD'].map((name) => `AZURE_CLIENT_${name}`),
  ...['TENANT_ID', 'USERNAME', 'PASSWORD', 'FEDERATED_TOKEN_FILE', 'AUTHORITY_HOST'].map((name) => `AZURE_${name}`),
  ...['DEFAULT_REGION', 'ROLE_ARN', 'ROLE_SESSION_NAME', 'WEB_IDENTITY_TOKEN_FILE'].map((name) => `AWS_${name}`),
  'CLOUDSDK_ACTIVE_CONFIG_NAME',
  'CLOUDSDK_AUTH_CREDENTIAL_FILE_OVERRIDE',
  'DIGITALOCEAN_ACCESS_TOKEN',
];

/** kubectl and the credential plugins of the large clouds find their settings through these. */
export const KUBECTL_VARIABLES = [
  'KUBECONFIG',
  'XDG_CONFIG_HOME',
  'XDG_CACHE_HOME',
  'AZURE_CONFIG_DIR',
  'CLOUDSDK_CONFIG',
  'GOOGLE_APPLICATION_CREDENTIALS',
  'AWS_PROFILE',
  'AWS_REGION',
  'AWS_CONFIG_FILE',
  'AWS_SHARED_CREDENTIALS_FILE',
  'AWS_ACCESS_KEY_ID',
  'AWS_SECRET_ACCESS_KEY',
  'AWS_SESSION_TOKEN',
  ...LOGIN_VARIABLES,
];

/** skopeo's credential helpers use the same cloud logins. A cluster's runbooks pass all of these undeclared. */
export const CLUSTER_VARIABLES = [
  ...KUBECTL_VARIABLES,
  'REGISTRY_AUTH_FILE',
  'DOCKER_CONFIG',
  'XDG_RUNTIME_DIR',
  'CONTAINERS_REGISTRIES_CONF',
  'DBUS_SESSION_BUS_ADDRESS',
];
