/** Earlier releases replaced an example's name throughout its copy, including names that belong to the application. */
import type { Runbook } from '../../../../contract/runbook.ts';
import { valueAt } from '../../../base/files/plain-data.ts';

interface CopiedExample {
  example: string;
  /** A parameter by which a copy is recognised. An adopted system does not have it. */
  sign: string;
  /** The names in the example's document, keyed by parameter or by TARGET.FIELD. */
  names: Readonly<Record<string, string>>;
  /** The application has these names built in. Otherwise an installation may really use the changed ones. */
  isFixed?: true;
}

const EXAMPLES: readonly CopiedExample[] = [
  { example: 'kravn', sign: 'sqlite_copy', names: { 'volume.sqlite': '/data/kravn.sqlite' }, isFixed: true },
  {
    example: 'ampora',
    sign: 'production_overlay',
    names: {
      'db.postgres': 'ampora',
      'db.user': 'ampora',
      workload: 'deploy/ampora-web',
      key_secret: 'ampora-secrets',
      tls_secret: 'ampora-tls',
    },
  },
  {
    example: 'akko',
    sign: 'k3d_program',
    names: {
      data_database: 'akko_data',
      mirror_target: 'akko/akko-warehouse',
      realm: 'akko',
      release: 'akko',
      pod: 'akko-postgresql-0',
    },
  },
  {
    example: 'kredete',
    sign: 'tfstate_table',
    names: { db_name: 'kredete', db_user: 'kredete_dba', db_parameter: '/kredete/database-host' },
  },
  {
    example: 'veza',
    sign: 'standby_manifests',
    names: {
      pg_database: 'veza_db',
      pg_user: 'veza_user',
      backend: 'veza-backend-api',
      selector: 'app=veza-backend-api',
      app_secret: 'veza-secrets',
    },
  },
];

/** Current copies name their `source`, which earlier releases removed. */
export function findMisnamedCopy({
  front,
  system,
}: Runbook): { message: string; fix: string; isCertain: boolean } | null {
  const copied = EXAMPLES.find(({ example, sign }) => example !== front.system && system?.values.includes(sign));
  if (system === undefined || copied === undefined) return null;
  const { example, names, isFixed = false } = copied;
  if (!isFixed && front.source !== undefined) return null;
  const changes = Object.entries(names).flatMap(([key, original]) => {
    const value = key.includes('.') ? valueAt(system.definition.places, key.split('.')) : front.params?.[key]?.default;
    const renamed = original.replaceAll(
      example,
      original.includes('_') ? front.system.replaceAll('-', '_') : front.system,
    );
    return value === renamed ? `${original} to ${renamed}` : [];
  });
  if (changes.length === 0) return null;
  const effect = isFixed
    ? 'The application would not open data that is restored there.'
    : 'A recovery may act on names that the application does not use.';
  const fix = isFixed
    ? `Restore the original name in ${system.file}.`
    : `Check every name in ${system.file}, then add "source: {document: Built-in example ${example}}" to it.`;
  const message = `Copying the example ${example} changed ${[...new Set(changes)].join(', ')}. ${effect}`;
  return { message, fix, isCertain: isFixed };
}
