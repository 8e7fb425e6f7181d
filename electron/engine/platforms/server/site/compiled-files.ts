/** Finds the compiled settings that have an old address, which no replacement in a text reaches. No side effects. */
import { type AddressMap, hasAddress, textOf } from '../../../rebuild/addresses.ts';
import type { ConfigFile } from '../../../snapshots/store/source.ts';

const POSTFIX_TABLE = /^(\/etc\/postfix[^/]*\/.+)\.(db|lmdb|cdb)$/u;

export interface CompiledFiles {
  /** TYPE:SOURCE, as `postmap` takes them. */
  tables: string[];
  actionItems: string[];
}

export function findCompiledFiles(files: readonly ConfigFile[], map: AddressMap): CompiledFiles {
  const texts = new Map(files.map((file) => [file.path, textOf(file)]));
  const listOld = (text: string): string[] => Object.keys(map).filter((address) => hasAddress(text, address));
  const found: CompiledFiles = { tables: [], actionItems: [] };
  for (const { path, kind, content } of files) {
    if (kind !== 'file' || !path.startsWith('/etc/') || texts.get(path) !== null) continue;
    const [, source = '', suffix] = POSTFIX_TABLE.exec(path) ?? [];
    if (listOld(texts.get(source) ?? '').length > 0) {
      const isTree = [...texts.values()].some((text) => text?.includes(`btree:${source}`));
      const berkeleyType = isTree ? 'btree' : 'hash';
      found.tables.push(`${suffix === 'db' ? berkeleyType : suffix}:${source}`);
      continue;
    }
    const old = listOld(Buffer.from(content).toString('latin1'));
    if (old.length > 0)
      found.actionItems.push(`Create ${path} again. It is no text file, and still has ${old.join(', ')}`);
  }
  return found;
}
