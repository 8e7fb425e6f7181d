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
