/** Connects the database engines with the readers of their backups. */
import type { DatabaseId } from '../../../contract/databases.ts';
import { engineOf } from '../../databases/registry.ts';
import type { Content } from '../contents/content.ts';
import { FORMATS } from './formats.ts';

/** Returns the content that the engine's targets take. */
export const databaseContentOf = (id: DatabaseId): Content => FORMATS[engineOf(id).formats[0]].content;
