/** The environment variables that the programs of a cluster need. */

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
];

/** skopeo and its credential helpers find their settings through these. */
export const SKOPEO_VARIABLES = [
  'REGISTRY_AUTH_FILE',
  'DOCKER_CONFIG',
  'XDG_RUNTIME_DIR',
  'XDG_CONFIG_HOME',
  'CONTAINERS_REGISTRIES_CONF',
  'AWS_PROFILE',
  'AWS_REGION',
  'AWS_CONFIG_FILE',
  'AWS_SHARED_CREDENTIALS_FILE',
  'DBUS_SESSION_BUS_ADDRESS',
];

/** The runbooks of a system in a cluster pass these without declaring them. */
export const CLUSTER_VARIABLES = [...KUBECTL_VARIABLES, ...SKOPEO_VARIABLES];
