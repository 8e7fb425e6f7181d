/** Proposes the command for `keys source` if a namespace's master key comes from an ExternalSecret. No side effects. */
import { shellCommand, shellPipeline } from '../../../../contract/quoting.ts';
import { entriesAt, listAt, textAt, valueAt } from '../../../base/files/foreign-yaml.ts';
import { readNamespace, type StoredObject } from '../../store/kubernetes-files.ts';
import type { Reading } from '../../store/source.ts';

const GROUP = 'external-secrets.io';
/** The names come from the cluster. With `file://` in one, the AWS client would send a file of this laptop. */
const PLAIN_NAME = /^(?!.*:\/\/)[\w/][\w/+=.@:-]{0,499}$/u;

interface Remote {
  key: string;
  /** The field of a secret that has several. */
  property: string | undefined;
  /** The store, if it is not the ExternalSecret's own. */
  store: unknown;
}

/** Returns null if the value is not a plain copy of one current secret, or if that secret cannot be told. */
function findRemote(spec: unknown, entry: string): Remote | null {
  const template = valueAt(spec, 'target', 'template');
  if (valueAt(template, 'data', entry) !== undefined || valueAt(template, 'templateFrom') !== undefined) return null;
  const named = listAt(spec, 'data').findLast((one) => textAt(one, 'secretKey') === entry);
  const [only, ...others] = listAt(spec, 'dataFrom');
  if (named === undefined && (others.length > 0 || valueAt(only, 'rewrite') !== undefined)) return null;
  const reference = named === undefined ? valueAt(only, 'extract') : valueAt(named, 'remoteRef');
  const key = textAt(reference, 'key');
  const property = textAt(reference, 'property');
  const isDecoded = (textAt(reference, 'decodingStrategy') ?? 'None') !== 'None';
  const isNested = named === undefined && property !== undefined;
  if (key === undefined || isDecoded || isNested || textAt(reference, 'version')) return null;
  return {
    key,
    property: named === undefined ? entry : property,
    store: valueAt(named ?? only, 'sourceRef', 'storeRef'),
  };
}

/** Vault's address is left to VAULT_ADDR, because an address from the cluster would receive the user's token. */
function commandOf(provider: string, settings: unknown, { key, property }: Remote): string[][] | null {
  const option = (name: string, value: string | undefined): string[] => (value ? [`${name}=${value}`] : []);
  const region = textAt(settings, 'region');
  const service = textAt(settings, 'service');
  const project = textAt(settings, 'projectID');
  const mount = textAt(settings, 'path');
  const namespace = textAt(settings, 'namespace');
  const vault = URL.parse(textAt(settings, 'vaultUrl') ?? '')?.hostname.split('.')[0];
  const names = [key, property, region, project, mount, namespace, vault];
  if (names.some((name) => name !== undefined && !PLAIN_NAME.test(name))) return null;
  const field = property === undefined ? [] : [['jq', '-er', `.[${JSON.stringify(property)}]`]];
  const aws = (...args: string[]): string[][] => [
    ['aws', ...args, ...option('--region', region), '--output=text'],
    ...field,
  ];
  if (provider === 'aws' && service === 'SecretsManager')
    return aws('secretsmanager', 'get-secret-value', `--secret-id=${key}`, '--query=SecretString');
  if (provider === 'aws' && service === 'ParameterStore')
    return aws('ssm', 'get-parameter', `--name=${key}`, '--with-decryption', '--query=Parameter.Value');
  if (provider === 'gcpsm')
    return [
      ['gcloud', 'secrets', 'versions', 'access', 'latest', `--secret=${key}`, ...option('--project', project)],
      ...field,
    ];
  if (provider === 'azurekv' && vault !== undefined) {
    const name = `--name=${key.replace(/^secret\//u, '')}`;
    return [
      ['az', 'keyvault', 'secret', 'show', `--vault-name=${vault}`, name, '--query=value', '--output=tsv'],
      ...field,
    ];
  }
  if (provider !== 'vault' || property === undefined) return null;
  return [
    ['vault', 'kv', 'get', ...option('-namespace', namespace), ...option('-mount', mount), `-field=${property}`, key],
  ];
}

function findCommand(objects: readonly StoredObject[], spec: unknown, entry: string): string | null {
  const remote = findRemote(spec, entry);
  if (remote === null) return null;
  const reference = remote.store ?? valueAt(spec, 'secretStoreRef');
  const kind = textAt(reference, 'kind') ?? 'SecretStore';
  const store = objects.find(({ id }) => id === `${kind.toLowerCase()}.${GROUP}/${textAt(reference, 'name')}`);
  const [provider] = entriesAt(store?.content, 'spec', 'provider');
  const stages = provider === undefined ? null : commandOf(...provider, remote);
  if (stages === null) return null;
  return shellCommand(stages.length === 1 ? stages.flat() : ['sh', '-c', shellPipeline(stages)]);
}

/**
 * Returns a note for the proposal. Nothing is run: `keys source` only accepts a command that prints the recovery key.
 * @param secret The name of the master key in the snapshot.
 */
export function describeExternalSource(reading: Reading, secret: string): string[] {
  const { runtime } = reading.deployment;
  const name = /^secret\/(.+)$/u.exec(reading.values.secrets[secret]?.found_in ?? '')?.[1];
  if (runtime.kind !== 'kubernetes' || name === undefined) return [];
  const { objects } = readNamespace(runtime, reading);
  const external = objects.find(
    (one) =>
      one.id.startsWith(`externalsecret.${GROUP}/`) &&
      (textAt(one.content, 'spec', 'target', 'name') ?? one.name) === name,
  );
  if (external === undefined) return [];
  const command = findCommand(objects, external.content['spec'], secret.slice(name.length + 1));
  const start = `The master key ${secret} comes from the ExternalSecret ${external.name}. To have the nightly run notice a rotation in the secret manager, escrow the key, and`;
  return command === null
    ? [`${start} name a command that prints it: blackstart keys source --key KEY -- COMMAND`]
    : [`${start} run: blackstart keys source --key KEY -- ${command}`];
}
