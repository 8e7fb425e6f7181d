/** Proposes the `master_key` of a new system, which a person then confirms. No side effects. */
import type { MasterKey } from '../../../../contract/system.ts';
import type { Reading } from '../../store/source.ts';
import { SCHEMES } from './schemes.ts';

/** Names that say that a secret encrypts data, most certain first. */
const LIKELY_NAMES = [
  /MASTER[_.-]?KEY$|(?:EN)?CRYPT(?:ION)?[_.-]?(?:KEY|SECRET)$/iu,
  /(?<![A-Za-z\d])(?:APP|DATA)_?KEY$/iu,
  /SECRET_?KEY(?:_BASE)?$/iu,
];
/** These keys belong to another service. */
const FOREIGN = /AWS|S3|MINIO|STRIPE|SMTP|MAIL|CAPTCHA|OAUTH|OIDC|API|ACCESS|PUSHER|MEILI|JWT|RESTIC|BACKUP/iu;

/** `sign` matches the name of an image, a variable or a file. */
const WITHOUT_MASTER_KEY = [
  { sign: /(?:^|\/)wordpress(?::|$)|^WORDPRESS_DB_|\/wp-config\.php$/u, none: 'WordPress does not encrypt its data' },
];
const KEY_IN_DATA = [
  { sign: /(?:^|\/)(?:gitea|forgejo)(?::|$)/u, none: 'SECRET_KEY is in app.ini, which is restored with the data' },
  { sign: /(?:^|\/)n8n(?::|$)/u, none: 'The encryption key is in .n8n/config, which is restored with the data' },
];

/** Returns null if nothing suggests an answer. */
export function proposeMasterKey({ deployment, files, values }: Reading): MasterKey | null {
  const secrets = Object.entries(values.secrets).filter(([, { value }]) => value !== '');
  const variables = Object.values(values.workloads).flatMap(({ environment }) => Object.entries(environment));
  // A pod's variable often has a more telling name than the entry of the Secret that fills it.
  const names = [
    ...secrets.map(([secret]) => ({ secret, name: secret })),
    ...variables.flatMap(([name, value]) =>
      secrets.filter(([, one]) => one.value === value).map(([secret]) => ({ secret, name })),
    ),
  ];
  const signs = [
    ...deployment.workloads.flatMap(({ image }) => image?.name ?? []),
    ...Object.values(values.workloads).flatMap(({ environment }) => Object.keys(environment)),
    ...files.map(({ path }) => path),
  ];
  const secretBy = (patterns: readonly RegExp[]): MasterKey | undefined =>
    patterns
      .flatMap((pattern) => names.filter(({ name }) => pattern.test(name) && !FOREIGN.test(name.replace(/^.*\//u, ''))))
      .map(({ secret }) => ({ secret }))[0];
  const reasonBy = (known: typeof KEY_IN_DATA): MasterKey | undefined =>
    known.filter(({ sign }) => signs.some((one) => sign.test(one))).map(({ none }) => ({ none }))[0];
  return (
    secretBy(SCHEMES.flatMap(({ secretNames }) => secretNames)) ??
    reasonBy(WITHOUT_MASTER_KEY) ??
    secretBy(LIKELY_NAMES) ??
    reasonBy(KEY_IN_DATA) ??
    null
  );
}
