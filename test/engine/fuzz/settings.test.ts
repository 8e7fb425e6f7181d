/** Mutates an application's settings, and the contacts file. */
import { expect, it } from 'vitest';
import { Links } from '../../../electron/contract/links.ts';
import { Contacts } from '../../../electron/contract/runbook.ts';
import { parseContacts } from '../../../electron/engine/audit-log/people/parse-contacts.ts';
import { parseDocuments } from '../../../electron/engine/base/files/foreign-yaml.ts';
import { withStandInDevices } from '../../../electron/engine/platforms/compose/devices.ts';
import { withOutsideAddresses } from '../../../electron/engine/platforms/links/outside-addresses.ts';
import { examineSecrets } from '../../../electron/engine/rebuild/examine-secrets.ts';
import { fuzzText, inFolder, type TextParser } from '../../support/fuzz.ts';
import { sampleFile, sampleReading, storeSnapshot } from '../../support/snapshots.ts';

const reading = await sampleReading({ secrets: { APP_KEY: 'hush' } });
const snapshot = await inFolder({}, (home) => storeSnapshot(home, reading));

it.each<TextParser>([
  {
    name: 'a file that names stores',
    sample: `S3_BUCKET=scans\nS3_ENDPOINT=http://[2001:db8::1]:9000\nQUEUE=rediss://:p@kv.invalid/0?a=1\n/* a */\ndefine('DB_HOST', 'db.invalid');\nDB_PORT=3306\nDSN="host=pg.invalid port=5432"\n<url>https://api.invalid</url>\n`,
    finds: 'db.invalid:3306',
    read(text) {
      const { deployment } = withOutsideAddresses(reading, { filesOf: () => [['/app/config.php', text]] });
      return Links.optional().parse(deployment.links);
    },
  },
  {
    name: 'a file with secrets',
    sample: 'APP_KEY="hush"\n[Interface]\nPrivateKey = hush\n',
    finds: '"/srv/link"',
    async read(text) {
      const files = [sampleFile('/srv/a', text), sampleFile('/srv/link', 'a', { kind: 'link' })];
      const opened = { ...reading, files };
      const { secrets, keyFiles } = await examineSecrets({
        snapshot,
        opened,
        incident: 'one',
        ofRun: new Map(),
        restoredKeys: new Map(),
      });
      const found = [...secrets, ...keyFiles];
      expect(JSON.stringify(found)).not.toContain('hush');
      return found;
    },
  },
  {
    name: 'a Compose file with devices',
    sample:
      'x-usb: &usb [/dev/b]\nservices:\n  a: { runtime: &gpu nvidia, devices: [&one /dev/a] }\n  b: { runtime: *gpu, devices: [*one] }\n  c: { devices: *usb }\n',
    finds: '"b":{"devices":["/dev/null:/dev/a"]},"c":{"devices":["/dev/null:/dev/b"]}',
    regressions: [
      ['*one', '*none'],
      ['c: ', 'c: &\0 '],
      ['/dev/b', '*usb'],
    ],
    read(text) {
      const { content } = withStandInDevices(sampleFile('/compose.yaml', text));
      return parseDocuments(Buffer.from(content).toString()).documents;
    },
  },
  {
    name: 'a contacts file',
    sample: 'on-call:\n  - name: Märta\n    phone: +4670123\nlegal: [{ name: Kim, email: kim@example.com }] # a\n',
    finds: '"phone":"+4670123"',
    read: (text) =>
      (['utf8', 'latin1'] as const).map((encoding) => {
        const { contacts, faults } = parseContacts(Buffer.from(text, encoding));
        return [Contacts.parse(contacts), faults];
      }),
  },
])('$name gives usable values', fuzzText);
