/** Mutates the listings and the SQL that a restore reads. */
import { expect, it } from 'vitest';
import { z } from 'zod';
import { InconclusiveError } from '../../../electron/engine/backups/core/outcome.ts';
import { parseChecksums } from '../../../electron/engine/backups/core/sums-text.ts';
import { readArchiveOwners } from '../../../electron/engine/backups/formats/borg/selected-pass.ts';
import { classifyStatement } from '../../../electron/engine/databases/mysql/dump/classify-statement.ts';
import { MysqlSplitter, type MysqlStatement } from '../../../electron/engine/databases/mysql/dump/split-mysql.ts';
import { parseNode } from '../../../electron/engine/backups/formats/restic/list-nodes.ts';
import { parseSnapshots } from '../../../electron/engine/backups/formats/restic/snapshots.ts';
import { parseEntry } from '../../../electron/engine/backups/target-restore/target-tree.ts';
import { TargetUnable } from '../../../electron/engine/backups/target-restore/target-commands.ts';
import { FaultError } from '../../../electron/engine/backups/core/fault.ts';
import { listArchive } from '../../../electron/engine/backups/formats/borg/list-archive.ts';
import { chunksOf, fuzzText, streamOf, type TextParser } from '../../support/fuzz.ts';

function readMysql(text: string, chunkBytes: number): unknown[] {
  const splitter = new MysqlSplitter();
  const describe = (statement: MysqlStatement) => [statement.sql.toString(), classifyStatement(statement)];
  const found = [...chunksOf(Buffer.from(text), chunkBytes)].flatMap((chunk) => splitter.push(chunk).map(describe));
  return [...found, ...splitter.end().map(describe)];
}

it.each<TextParser>([
  {
    name: "a target's listing of fetched files",
    sample: 'f 33 33 644 12 1790000000 uploads/a.pdf',
    finds: 'uploads/a.pdf',
    regressions: [
      ['uploads', '/uploads'],
      ['1790', 'x'],
    ],
    refusals: [TargetUnable],
    read(text) {
      const entry = parseEntry(Buffer.from(text).toString('latin1'), '');
      expect(entry.path).not.toMatch(/^\/|(?:^|\/)\.\.(?:\/|$)/u);
      return entry;
    },
  },
  {
    name: "restic's listing",
    sample:
      '{"path":"/srv/a.pdf","type":"file","size":12,"uid":33,"mode":420,"mtime":"2026-10-01T02:00:00Z","inode":7}',
    finds: 'srv/a.pdf',
    regressions: [
      ['file', 'constructor'],
      ['T02', 'x'],
    ],
    read: parseNode,
  },
  {
    name: "restic's list of snapshots",
    sample:
      '[{"time":"2026-10-01T02:00:00.5+02:00","id":"0a1b2c3d4e","tree":"5f","paths":["/db-2026-10-01.sql"],"hostname":"app","tags":["a"],"summary":{"total_bytes_processed":12}}]',
    finds: '"name":"0a1b2c3d"',
    regressions: [['}}]', '']],
    refusals: [InconclusiveError],
    read: parseSnapshots,
  },
  {
    name: "Borg's listing",
    sample: [
      ['', 'd 0', 'srv'],
      ['a b', 'l 0', 'srv/b'],
      ['', '- 12', 'srv/a b'],
      ['', 'p 0', 'srv/pipe'],
    ]
      .map(([source, kind, path]) => `${source}\0${kind} healthy 9 2026-04-25T10:00:00 2026-04-25T10:00:00\0${path}\0`)
      .join(''),
    finds: '"specials":["srv/pipe"],"size":12',
    refusals: [FaultError],
    read: (text) => listArchive(() => streamOf(Buffer.from(text), 50), 'daily'),
  },
  {
    name: "Borg's list of owners",
    sample:
      '{\n    "_items": [\n    {\n"path": "srv/a", "uid": 33, "gid": 4, "mode": 33188,\n"xattrs": {"user.a%": "\\u007fff"}, "acl_default": "user:kim:rw-:1000"\n    }\n]}\n',
    finds: 'user:1000:rw-',
    regressions: [['33,', '3.3,']],
    async read(text) {
      // After any error, the restore warns that the attributes were not read.
      const owners = await readArchiveOwners(streamOf(Buffer.from(text), 50)).catch(() => null);
      return [...(owners ?? [])].map(([path, { uid, gid, attributes }]) => {
        expect(path).not.toMatch(/^\/|(?:^|\/)\.\.(?:\/|$)/u);
        return [z.array(z.int()).parse([uid, gid]), [...(attributes ?? [])]];
      });
    },
  },
  {
    name: 'a checksum file',
    sample: `\\${'a'.repeat(32)} *a\\nb\nMD5 (c) = ${'b'.repeat(32)}\nMD5 hash of file D:\\d.sql:\n${'c'.repeat(32)}\n`,
    finds: 'd.sql',
    read: (text) => parseChecksums(text, 'MD5SUMS'),
  },
  {
    name: 'a MySQL dump, in chunks of any size,',
    sample:
      "-- note\nUSE `shop`;\n/* a */ CREATE TABLE `t` (a text);\nINSERT INTO `t` VALUES ('a\\';'),(\"b\");\nDELIMITER ;;\n/*!50003 CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW BEGIN SET @a = 1; END */;;\nDELIMITER ;\n",
    finds: '"rows":2',
    read(text) {
      const statements = readMysql(text, 1000);
      expect(readMysql(text, 3)).toEqual(statements);
      return statements;
    },
  },
])('$name gives usable values', fuzzText);
