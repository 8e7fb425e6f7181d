import type { SystemProposal } from '../../electron/contract/add-system.ts';
import { NO_CHECK } from '../../electron/contract/check-settings.ts';

const REPOSITORY = 's3://backups/pgbackrest';
const DATABASE = 'database:db.example.com/shop';

/** What `system add` proposes for a namespace whose database has an encrypted backup in S3. */
export function sampleProposal(): SystemProposal {
  const image = { id: 'web', name: 'registry.example.com/shop/web:1.4.1', source: 'registry.example.com', size: null };
  const choice = { id: 'repository', backup: REPOSITORY, title: 'pgbackrest', made_at: '2026-09-23T02:00:00Z' };
  const backup = { name: 'pgbackrest', source: { at: REPOSITORY }, problem: null, needs: null };
  return {
    change: 'new',
    source: 'kubernetes',
    title: 'Kubernetes namespace shop',
    software: 'image',
    host: 'prod',
    services: [
      { name: 'deployment/web', role: 'application', image },
      { name: 'cronjob/report', role: 'job', image },
    ],
    other_images: [null],
    data: [
      {
        id: DATABASE,
        name: 'shop',
        type: 'External PostgreSQL database',
        size: null,
        services: [],
        restored_from: null,
        choices: [{ ...choice, evidence: 'contains the database shop', is_match: true }],
      },
    ],
    backups: [{ ...backup, credentials: ['passphrase', 'store-keys'] }],
    secrets: [{ name: 'shop-secrets/MASTER_KEY', found_in: 'secret/shop-secrets' }],
    unmatched_backups: [],
    config_folders: [],
    known_backups: [],
    certificates: [],
    files: 9,
    free_bytes: 1e11,
    health_note: '',
    check_kinds: ['none', 'page', 'query'],
    sql_databases: [DATABASE],
    tls: { ends: 'unknown', listeners: [] },
    other_systems: [],
    settings: {
      name: 'Shop',
      into: '/home/kim/runbooks',
      covers: { [DATABASE]: choice.id },
      exclude: {},
      paused: ['cronjob/report'],
      master_key: { secret: 'shop-secrets/MASTER_KEY' },
      no_tls: '',
      ...NO_CHECK,
      check: 'page',
      url: 'https://shop.example.com/tenants',
      text: 'Teapot',
      accepts_unverified_text: false,
      rto: '4h',
      rpo: '24h',
      depends_on: [],
      sandbox: '',
      sandbox_registry: '',
    },
  };
}
