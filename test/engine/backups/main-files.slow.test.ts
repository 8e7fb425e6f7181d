// @needs imagemagick, jq, qemu-img, zip
/** Tests that the content of a backup's main files matches their claimed type. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { scanOnDisk, StreamScan } from '../../../electron/engine/backups/file-types/run-scan.ts';
import { commandFolder } from '../../support/command-folder.ts';
import { makeBench } from '../../support/probe.ts';
import { proveAs } from '../../support/prove-file.ts';
import { proveIn } from '../../support/prove.ts';
import { shellIn } from '../../support/restore.ts';

const place = commandFolder();
const bench = makeBench();
const made = join(place.folder, 'made');
let count = 0;

const TOOLS = `cut() { for f; do truncate -s $(($(stat -c %s $f) * 2 / 3)) $f; done; }
  take() { for f; do cp ${made}/$f .; done; }
  each() { for n in $(seq $1); do eval "$2"; done; }`;
const OVERLAY = 'take disk.qcow2; qemu-img create -q -f qcow2 -b disk.qcow2 -F qcow2 top.qcow2';
const NOTES = `each 60 'seq $n 999 > note$n.txt'`;

function make(top: string, script: string): string {
  const folder = join(top, `case${(count += 1)}`);
  shellIn(place, `${TOOLS}\nmkdir -p ${folder}/data; cd ${folder}/data; ${script}\ncd ..; tar -Scf backup.tar data`);
  return folder;
}

beforeAll(() => {
  shellIn(
    place,
    `mkdir made; cd made; seq 300000 > disk.img; truncate -s 4M disk.img; gzip -1k disk.img
    for format in qcow2 vmdk; do qemu-img convert -O $format disk.img disk.$format; done
    qemu-img convert -O vpc disk.img disk.vhd; qemu-img convert -c -O qcow2 disk.img packed.qcow2
    qemu-img convert -O qcow2 -o extended_l2=on,preallocation=metadata disk.img sparse.qcow2
    qemu-img convert -O vmdk -o subformat=streamOptimized disk.img stream.vmdk
    convert -size 80x80 xc: +noise Random picture.png
    printf '%%PDF-1.4\\n%s\\n%%%%EOF\\n' "$(seq 3000)" > paper.pdf; zip -q sheet.xlsx paper.pdf
    jq -n '{version: 4, resources: [range(9000) | {name: "a \\"}\\" \\(.)"}]}' > state.json`,
  );
});
afterAll(() => {
  place.remove();
  bench.remove();
});

describe('a file', () => {
  it.each([
    'disk.qcow2',
    'packed.qcow2',
    'sparse.qcow2',
    'disk.vmdk',
    'stream.vmdk',
    'disk.vhd',
    'picture.png',
    'paper.pdf',
    'sheet.xlsx',
    'state.json',
  ])('%s is known to be truncated, on the disk and in a stream', (name) => {
    const whole = readFileSync(join(made, name));
    const flaws = [whole.length, Math.floor(whole.length * 0.3)].flatMap((size) => {
      const scan = new StreamScan(name, size);
      for (let at = 0; at < size; at += 5003) scan.take(whole.subarray(at, Math.min(size, at + 5003)));
      return [scan.finish().flaw, scanOnDisk(join(made, name), name, size).flaw];
    });
    expect(flaws).toEqual([null, null, 'truncated', 'truncated']);
  });
});

describe('an archive', () => {
  it.each([
    [
      'with a truncated disk image',
      'take disk.qcow2; cut disk.qcow2; echo "<domain/>" > vm.xml',
      'fail',
      'disk.qcow2 is truncated',
    ],
    ['with an overlay and its backing file', OVERLAY, 'pass', ''],
    [
      'without the backing file',
      `${OVERLAY}; rm disk.qcow2; seq 9 > notes`,
      'fail',
      'depends on the disk image disk.qcow2',
    ],
    ['with a compressed image', 'take disk.img.gz; seq 9 > notes', 'pass', ''],
    ['with a truncated compressed image', 'take disk.img.gz; cut disk.img.gz; seq 9 > notes', 'fail', 'truncated'],
    [
      'of a folder named test',
      'mkdir test; cd test; take disk.qcow2; cut *; seq 9 > vm.xml; cd ..',
      'fail',
      'is truncated',
    ],
    ['with a VHDX image of zeros', 'truncate -s 1M vm.vhdx; seq 9 > vm.xml', 'fail', 'has an invalid signature'],
    ['with VHDX and VDI images', 'for f in vhdx vdi; do qemu-img create -q -f $f vm.$f 1M; done', 'pass', ''],
    [
      'with noise named .gz',
      'head -c 9000 /dev/urandom > export.json.gz; seq 9 > README',
      'fail',
      'has an invalid signature',
    ],
    [
      'with one truncated shard of twelve',
      `each 12 'seq $n 9000 | gzip > shard-$n.dat.gz'; cut shard-7.dat.gz`,
      'fail',
      'shard-7.dat.gz',
    ],
    [
      'with a saved partition table',
      'truncate -s 1M sda.img; printf "EFI PART%024d\\\\377\\\\377\\\\377" 0 | dd of=sda.img bs=1 seek=512 conv=notrunc; seq 9 > fstab',
      'pass',
      '',
    ],
    ['with a raw image', 'take disk.img', 'pass', 'its format was not validated'],
    ['with an empty Terraform state', 'seq 9 > main.tf; : > terraform.tfstate', 'fail', 'terraform.tfstate is empty'],
    [
      'with a remote Terraform state',
      'mkdir .terraform; seq 9 > main.tf; : > terraform.tfstate; echo {} > .terraform/terraform.tfstate',
      'pass',
      '',
    ],
    ['with a truncated export', 'take state.json; cut state.json; seq 9 > README', 'fail', 'state.json is truncated'],
    [
      'with one truncated export of two',
      'take state.json; cp state.json b.json; cut b.json',
      'fail',
      'b.json is truncated',
    ],
    ['with an empty export', `: > shop-realm.json; each 5 'seq $n > $n.conf'`, 'warn', 'shop-realm.json is empty'],
    [
      'with refused exports',
      `each 25 'echo "{\\"message\\":\\"Unauthorized\\"}" > $n.json'`,
      'fail',
      '25 of the 25 JSON files checked contain an error message',
    ],
    ['with identical exports', `each 9 'echo "{\\"panels\\":[]}" > dash$n.json'`, 'warn', 'identical content'],
    [
      'with error pages for PDFs',
      `each 9 'echo "<!DOCTYPE html><title>$n</title>" > $n.pdf'`,
      'fail',
      '9 of the 9 documents and images checked contain an error message',
    ],
    [
      'with a few odd files among many',
      `${NOTES}; echo "{" > a.json; : > b.pdf; : > terraform.tfstate; echo x > c.qcow2`,
      'pass',
      '',
    ],
    [
      'with broken fixtures',
      `seq 9 > app.js; mkdir test; cd test; take state.json disk.qcow2; cut *; cd ..`,
      'pass',
      '',
    ],
    [
      'with comments and JSON Lines',
      `printf '// it is "\\n{/* { */"a":1,}' > a.json; printf '{"a":1}\\n{"a":2}\\n' > b.json`,
      'pass',
      '',
    ],
    ['with PNGs named .jpg', `each 5 'cp ${made}/picture.png $n.jpg'`, 'pass', ''],
    [
      'with identical placeholders',
      `each 9 'mkdir $n; touch $n/__init__.py $n/.gitkeep; echo "<html>" > $n/index.html; echo {} > $n/meta.json'`,
      'pass',
      '',
    ],
  ])('%s, streamed and restored', async (_name, script, outcome, text) => {
    make(bench.folder, script);
    for (const streamsFiles of [true, false]) {
      const proof = await proveAs(bench, 'tar', `case${count}/backup.tar`, { streamsFiles });
      expect([proof.outcome, proof.summary]).toEqual([outcome, expect.stringContaining(text)]);
    }
  });
});

describe('a restore into a new folder', () => {
  it('exits with 1 for signs of ransomware', async () => {
    const script = `each 9 'head -c 4000 /dev/urandom > invoice-$n.pdf.locked'; echo pay > HOW_TO_DECRYPT.txt`;
    const { status, stdout } = await place.run(
      'restore',
      join(make(place.folder, script), 'backup.tar'),
      '--to',
      'locked',
    );
    expect([status, stdout]).toEqual([1, expect.stringContaining('ransomware')]);
  });
});

describe('a named file in an unknown format', () => {
  it('is found if it is a disk image that is alone in its folder', async () => {
    const { proof } = await proveIn(place, join(make(place.folder, 'take disk.qcow2; cut disk.qcow2'), 'data'));
    expect([proof.outcome, proof.summary]).toEqual(['fail', expect.stringContaining('truncated')]);
  });

  it.each([
    ['disk.img.gz', 'take disk.img.gz', 'unknown', 'No errors were found in its gzip compression'],
    ['disk.img.gz', 'take disk.img.gz; cut disk.img.gz', 'fail', 'truncated'],
    ['disk.qcow2.gz', 'take disk.qcow2; cut disk.qcow2; gzip -1 disk.qcow2', 'fail', 'truncated'],
    ['top.qcow2', OVERLAY, 'unknown', 'its backing files'],
    ['top.qcow2', `${OVERLAY}; rm disk.qcow2`, 'fail', 'disk.qcow2, which is missing'],
    ['top.qcow2', `${OVERLAY}; cut disk.qcow2`, 'fail', 'disk.qcow2: the file is truncated'],
    [
      'top.vmdk',
      'take disk.vmdk; qemu-img create -q -f vmdk -b disk.vmdk -F vmdk top.vmdk; rm disk.vmdk',
      'fail',
      'which is missing',
    ],
  ])('%s after `%s` is %s', async (name, script, outcome, text) => {
    const { proof } = await proveIn(place, join(make(place.folder, script), 'data', name));
    expect([proof.outcome, proof.summary]).toEqual([outcome, expect.stringContaining(text)]);
  });
});
