/**
 * The format of the files in `catalogue/`. General rules handle an application without a file, so a file only needs the
 * facts that those rules cannot find.
 */
import { z } from 'zod';
import { BackupFormatId } from '../../contract/check.ts';
import { BACKUP_FIELDS } from './backup-layout.ts';
import { ContainerPath, Pattern, Text, Texts } from './scalars.ts';
import { EncryptedData, StoredData } from '../../contract/stored-data.ts';

/** Each is implemented in `snapshots/checks/master-key/`. For `unknown`, common ciphers are tried. */
const CipherName = z.enum([
  'fernet',
  'gitea-md5',
  'gitea-sha256',
  'laravel',
  'n8n',
  'n8n-data-key',
  'rails',
  'unknown',
]);
export type CipherName = z.infer<typeof CipherName>;

const DisposableKind = z.enum(['cache', 'sockets', 'logs', 'backups']);
export type DisposableKind = z.infer<typeof DisposableKind>;

const MasterKey = z.strictObject({
  /** The secrets that encrypt stored data, as VARIABLE or FILE/SETTING. The first one that is set is proposed. */
  secrets: Texts.default([]),
  /** The reason that is proposed if none of them is set, because the key is then in a file among the data. */
  in_data: Text.optional(),
  /** The reason that is proposed if the application encrypts nothing. */
  none: Text.optional(),
  /** How the application encrypts, if its values have a prefix. */
  answer: EncryptedData.shape.answer.optional(),
  encrypted: z
    .strictObject({
      /** A database with all of these tables belongs to the application. */
      tables: Texts,
      /** The cipher of each TABLE.COLUMN. While all of them are empty, the key has nothing to decrypt. */
      columns: z.record(z.string().regex(/^\w+\.\w+$/u, 'expected TABLE.COLUMN'), CipherName),
    })
    .optional(),
});

/** A runbook template in `runbooks/starters/`, and the backups that it is suggested for. */
const Template = z.strictObject({
  name: Text,
  /** False if the template's `backup` parameter only accepts a dump. */
  takes_archive: z.boolean().default(true),
  /** Each pattern in `tables` must match a table of the dump, or a folder of the archive. */
  signs: z.array(z.strictObject({ engines: z.array(BackupFormatId), tables: z.array(Pattern) })),
});

export const Application = z.strictObject({
  name: Text,
  /** The maker's documentation. */
  documentation: z.url({ protocol: /^https$/u }),
  detect: z.strictObject({
    /** The last path segments of the main service's image, without a tag. `*` matches within a segment. */
    images: z.array(z.string().regex(/^[\w.*/-]+$/u, 'expected an image name without a tag')).min(1),
    /** For a custom image or a systemd service: matches the name of a variable or secret, or a config file's path. */
    settings: Pattern.optional(),
  }),
  /** The port of the web interface inside the container. */
  port: z.int().min(1).max(65_535).optional(),
  /** The variables that hold the public host name or URL. The first one that is set is used. */
  host_settings: Texts.default([]),
  /** The services that a rebuild pauses, besides those that the general rules find. */
  jobs: Texts.default([]),
  /** The initialisers that are safe to run on restored data, although their name or command suggests otherwise. */
  initialisers: Texts.default([]),
  /** The main service sends mail or runs scheduled jobs itself, so a rebuild cannot pause those. */
  runs_jobs_inside: z.boolean().default(false),
  /** What needs no backup. A mount point applies to every service, so for one such as /data, give the volume's name. */
  disposable: z.record(Text, DisposableKind).default({}),
  /** The database that the application uses if no setting names one. */
  default_database: Text.optional(),
  /** The database file that the application uses if it has no database server. */
  database_file: ContainerPath.optional(),
  master_key: MasterKey.optional(),
  /** The rules that a new system gets, if its only database has all of the `tables`. */
  stored_data: StoredData.omit({ encrypted: true }).extend({ tables: Texts }).optional(),
  /**
   * SQL that selects pages which show stored data without a login: two expressions, and what follows FROM. A `%` before
   * a table name is replaced by the table prefix. The database is recognised by `database.tables`.
   */
  health_page: z.strictObject({ path: Text, text: Text, from: Text }).optional(),
  /** Matches the HTML of the setup page that the application shows when its database is empty. */
  installer_page: Pattern.optional(),
  template: Template.optional(),
  ...BACKUP_FIELDS,
});
export type Application = z.infer<typeof Application>;
