/** Orders package versions as deb-version(7) specifies. */

function weightOf(sign: string | undefined): number {
  if (sign === undefined) return 0;
  if (sign === '~') return -1;
  return sign.charCodeAt(0) + (/[a-z]/iu.test(sign) ? 0 : 256);
}

function compareTexts(a: string, b: string): number {
  for (let index = 0; index < Math.max(a.length, b.length); index += 1) {
    const difference = weightOf(a[index]) - weightOf(b[index]);
    if (difference !== 0) return difference;
  }
  return 0;
}

function compareParts(a: string, b: string): number {
  // Texts and numbers alternate.
  const left = a.split(/(\d+)/u);
  const right = b.split(/(\d+)/u);
  for (let index = 0; index < Math.max(left.length, right.length); index += 1) {
    const one = left[index] ?? '';
    const other = right[index] ?? '';
    const difference = index % 2 === 0 ? compareTexts(one, other) : Number(BigInt(one) - BigInt(other));
    if (difference !== 0) return difference;
  }
  return 0;
}

function parse(version: string) {
  const [, epoch = '', upstream = '', revision = ''] = /^(?:(\d+):)?(.*?)(?:-([^-]*))?$/su.exec(version) ?? [];
  return { epoch, upstream, revision };
}

/** Returns -1, 0 or 1. */
export function compareVersions(one: string, other: string): number {
  const a = parse(one);
  const b = parse(other);
  return Math.sign(
    compareParts(a.epoch, b.epoch) || compareParts(a.upstream, b.upstream) || compareParts(a.revision, b.revision),
  );
}
