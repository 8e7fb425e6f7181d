/** The `ldif` format: the export of an LDAP directory by slapcat or ldapsearch. It is read, but not loaded into a server. */
import { countOf } from '../../../contract/wording.ts';
import { withPlainFile } from '../commands/stock-command.ts';
import { countInGroup, keyContent, type KeyCounts, queryKeyCounts } from '../contents/keys.ts';
import type { Caveats } from '../core/caveats.ts';
import type { BackupContext } from '../core/context.ts';
import { faultCorrupt, faultTruncated, type FoundFault } from '../core/fault.ts';
import { levelVerified } from '../core/levels.ts';
import { RestoreFailed } from '../core/restored.ts';
import { LdifReader } from '../file-types/check-ldif.ts';
import { FLAWS } from '../file-types/describe-flaw.ts';
import {
  type CompressionFacts,
  intactByCompression,
  readCompressed,
  readOrDescribeFault,
} from '../layers/read-compressed.ts';
import { type FileFormat, notListed } from './format.ts';

/** A schema, a list of changes, or a file of OpenLDAP's live configuration, is not an export. */
const FIRST_ENTRY =
  /^(?!# AUTO-GENERATED)(?:[# ][^\n]*\n|\r?\n|version: 1\r?\n)*dn::? (?![^\n]*cn=schema,cn=config)[^\n]*\n(?!changetype:)/u;

interface LdifExport extends CompressionFacts {
  counts: KeyCounts;
  caveats: Caveats;
}

export const ldif: FileFormat = {
  title: () => 'LDIF export',
  marks: { weakBytes: FIRST_ENTRY },
  content: keyContent({ group: 'unit', item: 'record' }),
  stockCommands: (places) => [
    { comment: 'Stop slapd and empty its database first. For the configuration, add -n 0.' },
    ...withPlainFile(places, (file) => [{ run: ['slapadd', '-l', file] }]),
  ],

  async inspect(path, context) {
    const read = await readExport(path, context);
    if ('fault' in read) return notListed(read);
    const entries = [...read.counts.values()].reduce((sum, count) => sum + count, 0);
    return {
      listed: { ...levelVerified('reading to the end', countOf(entries, 'entry', 'entries')), ...read.caveats },
      intact: intactByCompression(read, 'LDIF has no checksum'),
    };
  },

  async restore(path, context) {
    const read = await readExport(path, context);
    if ('fault' in read) throw new RestoreFailed(read.detail, read.fault);
    return {
      query: queryKeyCounts(read.counts),
      stop: async () => {},
      detail: 'entries counted',
      note: 'The entries were read and counted, but not loaded into a directory server.',
    };
  },
};

function readExport(path: string, context: BackupContext): Promise<LdifExport | FoundFault> {
  return readOrDescribeFault(async () => {
    const counts = new Map<string, number>();
    // The other parts of a name may identify a person.
    const reader = new LdifReader((name) => countInGroup(counts, /(?<=^|, ?)ou=[^,]+(?=,)/iu.exec(name)?.[0]));
    const facts = await readCompressed(path, { take: (chunk) => reader.take(chunk) }, context);
    const flaw = reader.end();
    if (flaw === 'truncated') return faultTruncated('the export is truncated');
    if (counts.size === 0) return faultCorrupt('the file has no LDIF entries');
    return { ...facts, counts, caveats: flaw === null ? {} : { loss: `the export ${FLAWS[flaw].one}` } };
  }, context.signal);
}
