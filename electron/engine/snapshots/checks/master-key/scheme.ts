/** How one application or library encrypts values with its master key. To add one, list it in `schemes.ts`. */

export interface Scheme {
  name: string;
  /** True if its values can only be recognised by their column, which an application file must name. */
  needsColumn?: boolean;
  /** True if its column also has values that are not encrypted. */
  sharesColumn?: boolean;
  shape: RegExp;
  /** The first four or more characters of every value, by which all rows of a database are searched. */
  start?: string;
  /**
   * Returns true if the key is used as this scheme describes, so that a value that it does not decrypt proves it wrong.
   */
  isCertain(key: MasterKeyValue): boolean;
  /** Returns a function that tries the key on a value. It returns null if the value cannot tell. */
  prepare(key: MasterKeyValue): (value: string) => boolean | null;
}

export interface MasterKeyValue {
  name: string;
  value: string;
  /** All secrets of the snapshot, for schemes that also need a salt. */
  secrets: Readonly<Record<string, string>>;
}
