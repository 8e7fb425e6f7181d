/** Parses image references as container engines do. */

export interface ImageName {
  /** For example docker.io or registry.example.com:5000. */
  registry: string;
  /** For example library/postgres. */
  path: string;
  /** Null if the name has none. Without a digest, that means `latest`. */
  tag: string | null;
  digest: string | null;
}

const COMPONENT = '[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*';
const REGISTRY = /^(?:[a-z0-9][a-z0-9.-]*|\[[0-9a-f:]+\])(?::\d{1,5})?$/iu;
const REST = new RegExp(
  String.raw`^(${COMPONENT}(?:/${COMPONENT})*)(?::(\w[\w.-]{0,127}))?(?:@(sha256:[0-9a-f]{64}))?$`,
  'u',
);

/** Returns null for an invalid name. A valid one has no character that a shell or an option parser interprets. */
export function parseImageName(name: string): ImageName | null {
  const [first = '', ...others] = name.split('/');
  const hasRegistry = others.length > 0 && (/[.:]/u.test(first) || first === 'localhost');
  const [, path, tag = null, digest = null] =
    (name.length <= 500 && REST.exec(hasRegistry ? others.join('/') : name)) || [];
  if (path === undefined || (hasRegistry && !REGISTRY.test(first))) return null;
  const registry = hasRegistry && first !== 'index.docker.io' ? first : 'docker.io';
  return { registry, path: registry === 'docker.io' && !path.includes('/') ? `library/${path}` : path, tag, digest };
}

/** Without a tag or a digest, any word is a valid image name. */
export function hasVersion(name: string): boolean {
  const parsed = parseImageName(name);
  return parsed !== null && (parsed.tag !== null || parsed.digest !== null);
}

export const formatImageName = ({ registry, path, tag, digest }: ImageName): string =>
  `${registry}/${path}${tag === null ? '' : `:${tag}`}${digest === null ? '' : `@${digest}`}`;

/** containerd only finds an image under its fully qualified name. */
export function qualifyImageName(name: string): string {
  const parsed = parseImageName(name);
  return parsed === null ? name : formatImageName(parsed);
}
