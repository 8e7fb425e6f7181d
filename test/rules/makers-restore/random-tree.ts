/** Makes and describes folders with everything that a file can have. Python sets and reads the attributes. */
import { execFileSync } from 'node:child_process';
import { PYTHON } from '../../support/python.ts';

const CREATE = String.raw`
import os, random, struct, sys
random.seed(int(sys.argv[2]))
os.makedirs(sys.argv[1])
os.chdir(sys.argv[1])
IDS = [0, 33, 1500, 4242]

def acl():
    rights = lambda: random.choice([0, 4, 6])
    entries = [(1, 7, -1), (2, rights(), 1501), (4, rights(), -1), (8, rights(), 4243), (16, 6, -1), (32, 0, -1)]
    return struct.pack('<I', 2) + b''.join(struct.pack('<HHi', *entry) for entry in entries)

folders, files = ['.'], []
for number in range(40):
    path = os.path.join(random.choice(folders), random.choice(['a b', 'größe', '-n', 'x' * 110]) + str(number))
    kind = ['folder', 'file', 'hard link', 'symlink', 'holes'][number] if number < 5 else random.choice(['folder', 'file', 'file', 'symlink'])
    if kind == 'hard link':
        os.link(files[0], path)
        continue
    if kind == 'folder':
        os.mkdir(path)
        folders.append(path)
    elif kind == 'symlink':
        os.symlink(random.choice(['/etc/hostname', '../missing']), path)
    else:
        with open(path, 'wb') as file:
            file.write(random.randbytes(random.randrange(5000) if files else 12_000_000))
            if kind == 'holes':
                file.seek(20_000_000)
                file.write(b'end')
        files.append(path)
    os.chown(path, random.choice(IDS), random.choice(IDS), follow_symlinks=False)
    if kind == 'symlink':
        continue
    os.chmod(path, random.choice([0o700, 0o755, 0o2770] if kind == 'folder' else [0o400, 0o600, 0o644, 0o755]))
    if number % 3 == 0:
        os.setxattr(path, 'user.note', random.randbytes(8))
    if number % 4 == 1:
        os.setxattr(path, 'system.posix_acl_access', acl())
    if kind != 'folder':
        os.utime(path, (0, 1_700_000_000 + number))
os.setxattr(folders[1], 'system.posix_acl_default', acl())
`;

const CHANGE = String.raw`
import glob, os, random, shutil, sys
random.seed(int(sys.argv[2]))
os.chdir(sys.argv[1])

def remove(path):
    shutil.rmtree(path) if os.path.isdir(path) and not os.path.islink(path) else os.unlink(path)

def write(path):
    with open(path, 'wb') as file:
        file.write(random.randbytes(random.randrange(5000)))

def rewrite_unseen(path):
    state = os.stat(path)
    with open(path, 'r+b') as file:
        file.write(random.randbytes(min(state.st_size, 16)))
    os.utime(path, ns=(state.st_atime_ns, state.st_mtime_ns))

def change_type(path):
    was_folder = os.path.isdir(path) and not os.path.islink(path)
    remove(path)
    if not was_folder:
        os.mkdir(path)
    write(path if was_folder else os.path.join(path, 'inner'))

for number in range(5):
    paths = sorted(glob.glob('**', recursive=True))
    real = [path for path in paths if not os.path.islink(path)]
    pick = lambda test: random.choice([path for path in real if test(path)])
    folder, file = random.choice(['.', pick(os.path.isdir)]), pick(os.path.isfile)
    deep = random.choice([path for path in paths if path.count('/') > 1] or [file])
    new = os.path.join(folder, random.choice(['new', '*', '[a]', 'two\nlines', ' space', '$HOME', '#', 'a\\b']) + sys.argv[2] + str(number))
    random.choice([
        lambda: write(new),
        lambda: write(file),
        lambda: os.mkdir(new),
        lambda: os.link(file, new),
        lambda: os.symlink('elsewhere', new),
        lambda: os.rename(file, new),
        lambda: remove(deep),
        lambda: change_type(deep),
        lambda: rewrite_unseen(file),
        lambda: os.chmod(pick(os.path.exists), random.choice([0o711, 0o750])),
        lambda: os.chown(pick(os.path.exists), 77, 78),
        lambda: os.setxattr(pick(os.path.exists), 'user.note', random.randbytes(8)),
    ])()
`;

const DESCRIBE = String.raw`
import glob, hashlib, os, stat
for path in glob.glob('**', recursive=True):
    state = os.lstat(path)
    words = [path, stat.filemode(state.st_mode), state.st_uid, state.st_gid]
    if stat.S_ISLNK(state.st_mode):
        words.append(os.readlink(path))
    else:
        words += sorted(name + '=' + os.getxattr(path, name).hex() for name in os.listxattr(path))
    if stat.S_ISREG(state.st_mode):
        words += [state.st_nlink, int(state.st_mtime), hashlib.sha256(open(path, 'rb').read()).hexdigest()]
    print(*words)
`;

/** It needs root. The first file is large and has two names, and one file has a hole of 20 MB. */
export function createRandomTree(path: string, seed: number): void {
  execFileSync(PYTHON, ['-c', CREATE, path, String(seed)]);
}

/** Makes five changes. One kind keeps a file's size and mtime. */
export function changeRandomTree(path: string, seed: number): void {
  execFileSync(PYTHON, ['-c', CHANGE, path, String(seed)]);
}

export const describeTree = (cwd: string): string[] =>
  execFileSync(PYTHON, ['-c', DESCRIBE], { cwd, encoding: 'utf8' }).split('\n').filter(Boolean).sort();
