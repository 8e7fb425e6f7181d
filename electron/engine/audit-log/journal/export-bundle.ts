/**
 * Exports a run's evidence bundle, a ZIP file that can be verified without Blackstart.
 *
 * `journal.ndjson` has one line per entry up to the checkpoint. Entries of this run and global entries (keys, people,
 * clocks, checkpoints) are included verbatim. Entries of other runs are replaced by their hex leaf hash. A verifier can
 * therefore recompute the signed root and confirm the position of every entry, while other runs stay private. The
 * bundle cannot show that no redacted entry belongs to this run. That requires verifying the data folder itself.
 */
import { EngineError } from '../../../contract/errors.ts';
import { createHash } from 'node:crypto';
import {
  closeSync,
  createReadStream,
  createWriteStream,
  existsSync,
  fsyncSync,
  openSync,
  rmSync,
  statSync,
  writeSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { ZipFile } from 'yazl';
import { toDiskError, syncFolder, renameWithRetry } from '../../base/files/durable-file.ts';
import { readEntryLabel } from './event.ts';
import type { Journal, JournalEvent } from './journal.ts';
import { leafHash } from './merkle.ts';
import { blobReferencesIn } from './blob-text.ts';
import { requireEvent } from './select-events.ts';

export interface BundleRequest {
  run: string;
  /** Output path. An existing file is replaced atomically. */
  file: string;
  /** At least one report, such as `report.html` or `report.json`. */
  reports: readonly { name: string; bytes: Uint8Array }[];
}

/** Fixed timestamp for all ZIP entries, so a bundle reveals as little as possible about the exporting machine. */
const ZIP_DATE = new Date('2000-01-01T00:00:00Z');
/** Lines are batched, because most are short and hashing and compression have a per-call overhead. */
const LINES_IN_CHUNK = 4096;
const REPORT_NAME = /^report\.(?:html|pdf|json|csv|md)$/u;

type Member = { path: string; sha256: string; size: number } & (
  | { bytes: Uint8Array }
  | { file: string }
  | { chunks: readonly Buffer[] }
);

/**
 * Signs a new checkpoint and writes the bundle.
 *
 * @returns the digest of the ZIP file
 * @throws EngineError `not-found` for an unknown run or a missing output, or `disk` on a disk error. No file is left
 * behind.
 */
export async function exportBundle(
  journal: Journal,
  { run, file, reports }: BundleRequest,
): Promise<{ path: string; sha256: string }> {
  requireReports(reports);
  if (journal.events({ run }).next().done === true)
    throw new EngineError('not-found', `Run ${run} was not found in the audit log.`, {
      hint: 'To list all runs, run: blackstart runs',
    });
  journal.checkIndex();
  const { note, size } = journal.checkpoint(`evidence of run ${run}`);
  const members = listMembers(journal, run, size, withoutOtherRuns(note, run), reports);
  const manifest = journal.sign(manifestText(run, members), run);
  const path = resolve(file);
  return { path, sha256: await writeZip(path, [{ ...fromBytes('MANIFEST', Buffer.from(manifest)) }, ...members]) };
}

/**
 * Removes signatures by other runs' keys. They cannot be verified, because the entries that certify those keys are
 * redacted.
 */
function withoutOtherRuns(note: string, run: string): string {
  return note.replace(/^— run\/(\S+) \S+\n/gmu, (line, signer) => (signer === run ? line : ''));
}

function requireReports(reports: BundleRequest['reports']): void {
  if (reports.length === 0)
    throw new EngineError('usage', 'An evidence bundle requires a report.', { hint: "Add the run's report." });
  const odd = reports.find(({ name }) => !REPORT_NAME.test(name));
  if (odd !== undefined)
    throw new EngineError('usage', `${odd.name} is not a valid report file name for a bundle.`, {
      hint: 'Choose another file name.',
    });
}

function fromBytes(path: string, bytes: Uint8Array): Member {
  return { path, bytes, size: bytes.length, sha256: createHash('sha256').update(bytes).digest('hex') };
}

function fromChunks(path: string, chunks: readonly Buffer[]): Member {
  const digest = createHash('sha256');
  for (const chunk of chunks) digest.update(chunk);
  return { path, chunks, size: chunks.reduce((sum, { length }) => sum + length, 0), sha256: digest.digest('hex') };
}

/** The manifest has two header lines, followed by `sha256 size path` lines sorted by path. */
function manifestText(run: string, members: readonly Member[]): string {
  const lines = members.map(({ sha256, size, path }) => ({ path, line: `${sha256} ${size} ${path}\n` }));
  lines.sort((left, right) => (left.path < right.path ? -1 : 1));
  return `blackstart/evidence/v1\nrun ${run}\n${lines.map(({ line }) => line).join('')}`;
}

function listMembers(
  journal: Journal,
  run: string,
  size: number,
  note: string,
  reports: BundleRequest['reports'],
): Member[] {
  const keys = new Map<string, Member>();
  const blobs = new Map<string, Member>();
  const chunks: Buffer[] = [];
  let lines = '';
  for (const row of journal.rows(size)) {
    const label = readEntryLabel(row.bytes) ?? requireEvent(row);
    if (label.run === null || label.run === run) {
      const event = requireEvent(row);
      const key = runKeyMember(event);
      if (key !== null) keys.set(key.path, key);
      for (const { sha256 } of blobReferencesIn(event.data)) blobs.set(sha256, blobMember(journal, sha256));
      lines += `${row.bytes.toString('utf8')}\n`;
    } else lines += `${leafHash(row.bytes)}\n`;
    if (row.seq % LINES_IN_CHUNK !== 0) continue;
    chunks.push(Buffer.from(lines));
    lines = '';
  }
  return [
    fromChunks('journal.ndjson', [...chunks, Buffer.from(lines)]),
    fromBytes('checkpoint', Buffer.from(note)),
    fromBytes('device.vkey', Buffer.from(`${journal.device.vkey}\n`)),
    fromBytes('verify.py', Buffer.from(VERIFY_SCRIPT)),
    ...reports.map(({ name, bytes }) => fromBytes(name, bytes)),
    ...keys.values(),
    ...blobs.values(),
  ];
}

function runKeyMember({ type, data }: JournalEvent): Member | null {
  const { vkey } = data;
  if (type !== 'run.key' || typeof vkey !== 'string') return null;
  const id = vkey.split('+')[1] ?? '';
  return fromBytes(`run-${id}.vkey`, Buffer.from(`${vkey}\n`));
}

function blobMember(journal: Journal, sha256: string): Member {
  return { path: `outputs/${sha256}`, file: journal.blobs.path(sha256), size: journal.blobs.size(sha256), sha256 };
}

async function writeZip(path: string, members: readonly Member[]): Promise<string> {
  const temporary = join(dirname(path), `.${basename(path)}.${process.pid}.tmp`);
  try {
    await packZip(openSync(temporary, 'w', 0o600), members);
    const sha256 = await sealZip(temporary);
    renameWithRetry(temporary, path);
    syncFolder(dirname(path));
    return sha256;
  } catch (thrown) {
    if (existsSync(temporary)) rmSync(temporary);
    throw toDiskError(thrown, 'writing the bundle');
  }
}

/** @param handle closed before this function returns */
async function packZip(handle: number, members: readonly Member[]): Promise<void> {
  const zip = new ZipFile();
  const failed = new AbortController();
  // yazl emits read errors on the ZipFile, not on its output stream.
  zip.on('error', (error: unknown) => failed.abort(error));
  for (const member of members) addMember(zip, member);
  zip.end();
  try {
    await pipeline(zip.outputStream, createWriteStream('', { fd: handle }), { signal: failed.signal });
  } catch (thrown) {
    throw failed.signal.aborted ? failed.signal.reason : thrown;
  }
}

function addMember(zip: ZipFile, member: Member): void {
  const options = { mtime: ZIP_DATE, mode: 0o100644, forceDosTimestamp: true };
  if ('bytes' in member) zip.addBuffer(Buffer.from(member.bytes), member.path, options);
  else if ('file' in member) zip.addFile(member.file, member.path, options);
  else
    zip.addReadStreamLazy(member.path, { ...options, size: member.size }, (give) =>
      give(null, Readable.from(member.chunks, { objectMode: false })),
    );
}

const SEAL_BYTES = 64;

/**
 * Sets the ZIP comment to the hex SHA-256 of all preceding bytes, and fsyncs the file. This detects a flipped bit in
 * container data (dates, attributes, deflate padding), which no signed digest covers.
 */
async function sealZip(path: string): Promise<string> {
  const end = statSync(path).size;
  const handle = openSync(path, 'r+');
  try {
    // In a ZIP file without a comment, the last field is the comment length.
    writeSync(handle, Uint8Array.of(SEAL_BYTES, 0), 0, 2, end - 2);
    const digest = createHash('sha256');
    for await (const chunk of createReadStream(path, { highWaterMark: 1024 * 1024 }))
      if (Buffer.isBuffer(chunk)) digest.update(chunk);
    const seal = digest.copy().digest('hex');
    writeSync(handle, seal, end);
    fsyncSync(handle);
    return digest.update(seal).digest('hex');
  } finally {
    closeSync(handle);
  }
}

/** The `verify.py` script that is included in every bundle. It is a string constant, so no build step can omit it. */
export const VERIFY_SCRIPT = String.raw`#!/usr/bin/env python3
"""Verifies a Blackstart evidence bundle without Blackstart: python3 verify.py [BUNDLE.zip | FOLDER] [DEVICE.vkey]

If no key is given, the bundle's own device.vkey is used, and the result shows only that the bundle is self-consistent.
Compare the printed key with one from a trusted source. Requires only Python 3.8; OpenSSL 3, if installed, cross-checks signatures."""
import base64, hashlib, json, os, pathlib, re, shutil, subprocess, sys, tempfile, zipfile

P, L = 2 ** 255 - 19, 2 ** 252 + 27742317777372353535851937790883648493
D = -121665 * pow(121666, P - 2, P) % P
PROBLEMS = []
bad, sha = PROBLEMS.append, lambda data: hashlib.sha256(data).digest()

# --- Ed25519, following RFC 8032, section 6
def add(p, q):
    a, b = (p[1] - p[0]) * (q[1] - q[0]) % P, (p[1] + p[0]) * (q[1] + q[0]) % P
    c, d = 2 * p[3] * q[3] * D % P, 2 * p[2] * q[2] % P
    e, f, g, h = b - a, d - c, d + c, b + a
    return e * f % P, g * h % P, f * g % P, e * h % P

def times(s, p):
    q = (0, 1, 1, 0)
    for bit in bin(s)[2:]:
        q = add(add(q, q), p) if bit == "1" else add(q, q)
    return q

def point(data):
    y = int.from_bytes(data, "little")
    sign, y = y >> 255, y & (2 ** 255 - 1)
    x2 = (y * y - 1) * pow(D * y * y + 1, P - 2, P) % P
    x = pow(x2, (P + 3) // 8, P)
    x = x * pow(2, (P - 1) // 4, P) % P if (x * x - x2) % P else x
    x = P - x if x & 1 != sign else x
    return None if y >= P or (x * x - x2) % P or (x == 0 and sign) else (x, y, 1, x * y % P)

def ed25519(key, message, signature):
    a, r, s = point(key), point(signature[:32]), int.from_bytes(signature[32:], "little")
    if len(signature) != 64 or a is None or r is None or s >= L:
        return False
    h = int.from_bytes(hashlib.sha512(signature[:32] + key + message).digest(), "little")
    base = point((4 * pow(5, P - 2, P) % P).to_bytes(32, "little"))
    left, right = times(s, base), add(r, times(h % L, a))
    return all((left[i] * right[2] - right[i] * left[2]) % P == 0 for i in (0, 1))

def openssl(key, message, signature):  # Returns None if OpenSSL 3 is not installed.
    tool = shutil.which("openssl")
    if not tool or not subprocess.run([tool, "version"], capture_output=True).stdout.startswith(b"OpenSSL 3"):
        return None
    with tempfile.TemporaryDirectory() as folder:
        for name, data in (("key", bytes.fromhex("302a300506032b6570032100") + key), ("message", message), ("signature", signature)):
            pathlib.Path(folder, name).write_bytes(data)
        words = "pkeyutl -verify -pubin -keyform DER -inkey key -rawin -in message -sigfile signature".split()
        return subprocess.run([os.path.abspath(tool), *words], cwd=folder, capture_output=True).returncode == 0

# --- signed notes, https://c2sp.org/signed-note
def read_key(text):
    name, ident, data = text.strip().split("+", 2)
    raw = base64.b64decode(data, validate=True)
    if raw[:1] != b"\x01" or len(raw) != 33 or sha(name.encode() + b"\n" + raw)[:4].hex() != ident:
        raise ValueError("not an Ed25519 verifier key: " + text.strip())
    return name, ident, raw[1:]

def open_note(what, data, key):
    (text, _, signatures), found = data.decode().rpartition("\n\n"), False
    for line in signatures.split("\n")[: -1 if signatures.endswith("\n") else None]:
        match = re.fullmatch("\u2014 (\\S+) (\\S+)", line)
        raw = base64.b64decode(match[2], validate=True) if match else b""
        if not match or base64.b64encode(raw).decode() != match[2]:
            bad(what + " contains an invalid signature line")
        elif match[1] == key[0] and raw[:4].hex() == key[1]:
            found = True
            if False in [check(key[2], text.encode() + b"\n", raw[4:]) for check in (ed25519, openssl)]:
                bad("the signature by %s on %s is invalid" % (key[0], what))
    if not found or not signatures.endswith("\n"):
        bad("%s is not signed by %s" % (what, key[0]))
    return text.split("\n")

# --- the journal: RFC 6962 tree over canonical JSON, one entry (or the leaf hash of a redacted one) per line
def join(stack, leaf, count):  # Merges subtrees of equal size, or all remaining ones if count is None.
    while stack and count in (None, stack[-1][0]):
        leaf, count = sha(b"\1" + stack.pop()[1] + leaf), count and count * 2
    return count, leaf

def approval(event, earlier, read):  # Must be signed with the approver's key at the time, except in a tabletop exercise.
    data, what = event["data"], "the approval in entry %d" % event["seq"]
    of_type = lambda *types: [one for one in earlier if one["type"] in types]
    if not data["signature"] and of_type("run.created")[0]["data"]["mode"] == "tabletop":
        return
    person = ([{}] + [one["data"] for one in of_type("person.enrolled", "person.revoked") if one["data"]["id"] == data["by"]])[-1]
    used = [None] + [one["data"]["signature"] for one in of_type("step.approved")]
    if data["signature"] in used or person.get("name") != data["name"] or data["role"] not in person["roles"]:
        return bad(what + " has no unique signature by a person enrolled in that role")
    seen = data["statement"]["sha256"].replace(sha(b"[]").hex(), "-")
    said = ["blackstart/approval/v1", "run " + event["run"], "step " + data["step"], "person " + data["by"], "role " + data["role"], "shown " + seen]
    if open_note(what, read("outputs/" + data["signature"]["sha256"]), read_key(person["vkey"]))[:-1] != said:
        bad(what + " has a signature for a different statement")

def operator_of(events):  # Yields each entry with the run's operator at that time.
    operator = None
    for event in events:
        field = {"run.created": "operator", "run.resumed": "operator", "run.handed-over": "to"}.get(event["type"])
        operator = (event["data"].get(field) or {}).get("id", operator)
        yield event, operator

def commands(events):  # Only the operator of a live recovery can start ad-hoc commands or terminals, and saved output must match.
    created, outputs = next((one["data"] for one in events if one["type"] == "run.created"), {}), {}  # None while running.
    for event, operator in operator_of(events):
        kind, data, what = event["type"], event["data"], "entry %d " % event["seq"]
        if kind == "command.started":
            if created.get("mode") != "live" or event["actor"] != "person/%s" % operator:
                bad(what + "starts an ad-hoc command, but the actor is not the operator of a live recovery")
            if "terminal" in data and (data["text"] != "" or data["with_password"] is not False):
                bad(what + "opens a terminal with command text or a password, which is not valid for a terminal")
            outputs[data["number"]] = None
        elif kind == "command.ended":
            if outputs.get(data["number"], "never started") is not None:
                bad(what + "ends an ad-hoc command that is not running")
            outputs[data["number"]] = data["output_sha256"]
        elif kind == "command.kept" and (data["number"] in outputs or "taken_over" not in created):
            if data["output"]["sha256"] != outputs.get(data["number"]):
                bad(what + "saves output that does not belong to its command")

def changed_values(events):  # If a parameter change revokes an approval, the step requires a new one.
    awaiting, approved = {}, set()  # Maps each step to the step whose approval must be renewed.
    for event in events:
        kind, data, step = event["type"], event["data"], event["data"].get("step")
        if kind == "step.reconsidered" and (data["approval_of"] is not None or step in approved):
            awaiting[step] = data["approval_of"] or step
        elif kind == "step.approved":
            approved.add(step)
            awaiting = {other: origin for other, origin in awaiting.items() if origin != awaiting.get(step)}
        elif kind == "step.intent" and data.get("purpose") == "work" and step in awaiting:
            bad("entry %d starts step %s with a changed parameter and without a new approval" % (event["seq"], step))

def journal(read, run):
    stack, before, shown = [], "0" * 64, []
    for number, line in enumerate(read("journal.ndjson").split(b"\n")[:-1], 1):
        if re.fullmatch(b"[0-9a-f]{64}", line):
            leaf = bytes.fromhex(line.decode())
        else:
            leaf, event = sha(b"\0" + line), json.loads(line.decode(), parse_float=int, parse_constant=int)  # int rejects both.
            if json.dumps(event, sort_keys=True, separators=(",", ":"), ensure_ascii=False).encode() != line or len(line) > 16384:
                bad("entry %d is not in canonical form" % number)
            if event["seq"] != number or event["prev"] != before:
                bad("the hash chain is broken at entry %d" % number)
            if event["run"] not in (None, run):
                bad("entry %d belongs to another run" % number)
            if event["type"] == "step.approved":
                approval(event, shown, read)
            shown.append(event)
        before = leaf.hex()
        stack.append(join(stack, leaf, 1))
    return number, shown, join(stack, stack.pop()[1], None)[1]

def main(source, key_file):
    names = [os.path.relpath(os.path.join(d, f), source).replace(os.sep, "/") for d, _, fs in os.walk(source) for f in fs]
    opener = lambda name: open(os.path.join(source, name), "rb")
    if not os.path.isdir(source):
        archive = zipfile.ZipFile(source)
        names, opener = archive.namelist(), archive.open
    read = lambda name: opener(name).read()
    key = read_key(open(key_file).read() if key_file else read("device.vkey").decode())
    manifest = open_note("MANIFEST", read("MANIFEST"), key)
    if manifest[0] != "blackstart/evidence/v1" or not manifest[1].startswith("run "):
        bad("MANIFEST is not a valid evidence manifest")
    listed = dict((path, (digest, int(size))) for digest, size, path in (line.split(" ", 2) for line in manifest[2:]))
    if sorted(listed) != sorted(set(names) - {"MANIFEST"}) or len(names) != len(set(names)) or len(listed) != len(manifest) - 2:
        bad("the files do not match the list in MANIFEST")
    for path in set(listed) & set(names):
        digest = hashlib.sha256()
        with opener(path) as stream:
            for block in iter(lambda: stream.read(1 << 20), b""):
                digest.update(block)
            if (digest.hexdigest(), stream.tell()) != listed[path]:
                bad("%s does not match the signed digest or size" % path)
    head = open_note("checkpoint", read("checkpoint"), key)
    number, shown, root = journal(read, manifest[1][4:])
    for rules in (commands, changed_values):
        rules([event for event in shown if event["run"] is not None])
    if head[:3] != [key[0], str(number), base64.b64encode(root).decode()]:
        bad("the audit log does not match the checkpoint")
    print("run %s: %d files, %d of %d entries shown, root %s" % (manifest[1][4:], len(listed), len(shown), number, root.hex()))
    print("signed by %s+%s+%s" % (key[0], key[1], base64.b64encode(b"\x01" + key[2]).decode()))

try:
    main(sys.argv[1] if len(sys.argv) > 1 else os.path.dirname(os.path.abspath(__file__)), sys.argv[2] if len(sys.argv) > 2 else None)
except Exception as error:
    bad("the bundle cannot be read: %r" % error)
print("\n".join(["PROBLEM: " + problem for problem in PROBLEMS] + ["NOT VERIFIED" if PROBLEMS else "VERIFIED"]))
sys.exit(1 if PROBLEMS else 0)
`;
