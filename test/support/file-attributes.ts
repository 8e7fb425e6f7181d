/** Sets and lists extended attributes and ACLs with Python, because few machines have setfattr and setfacl. */
import { execFileSync } from 'node:child_process';
import { PYTHON } from './python.ts';

const CREATE = String.raw`
import os, struct, sys
os.makedirs(sys.argv[1] + '/shared')
os.chdir(sys.argv[1])
photo = 'shared/' + 'p' * 120
for name in [photo, 'shared/plain', 'tool']:
    open(name, 'w').write(name)
os.link(photo, 'linked')
entries = [(1, 7, -1), (2, 6, 1), (2, 4, 4711), (4, 5, -1), (8, 4, 815), (16, 7, -1), (32, 0, -1)]
acl = struct.pack('<I', 2) + b''.join(struct.pack('<HHi', *entry) for entry in entries)
os.setxattr(photo, 'user.größe', b'\xff\0\n=')
os.setxattr(photo, 'user.type', 'bild/ä'.encode())
os.setxattr(photo, 'system.posix_acl_access', acl)
os.setxattr('shared', 'system.posix_acl_default', acl)
os.setxattr('.', 'system.posix_acl_default', acl)
os.setxattr('.', 'user.bucket', b'photos')
try:
    os.setxattr('tool', 'security.capability', struct.pack('<5I', 0x2000001, 1 << 10, 0, 0, 0))
    os.setxattr('tool', 'trusted.mark', b'y')
except PermissionError:
    pass
`;

const SHARE = String.raw`
import os, sys
os.chdir(sys.argv[1])
if os.getuid() == 0:
    for path in ['.', 'shared', 'shared/plain']:
        os.setxattr(path, 'security.NTACL', b'\4\0\xff' + path.encode())
    for name in ['security.SMACK64EXEC', 'security.apparmor', 'security.sehash']:
        os.setxattr('tool', name, b'label')
`;

const LIST = `
import glob, os
for path in ['.', *glob.glob('**', recursive=True)]:
    for name in set(os.listxattr(path)) - {'security.selinux'}:
        print(name, path, os.getxattr(path, name).hex())
`;

/** As root, the file `tool` also gets attributes that a restore must not set. */
export function createAttributedFolder(path: string): void {
  execFileSync(PYTHON, ['-c', CREATE, path]);
}

/** Adds Windows ACLs to such a folder, and labels that a restore must not set. Both need root. */
export function shareWithSamba(path: string): void {
  execFileSync(PYTHON, ['-c', SHARE, path]);
}

export const listAttributes = (cwd: string): string[] =>
  execFileSync(PYTHON, ['-c', LIST], { cwd, encoding: 'utf8' }).split('\n').filter(Boolean).sort();

export const portableAttributes = (folder: string): string[] =>
  listAttributes(folder).filter((line) => /^(?:user\.|system\.|security\.NTACL )/u.test(line));
