/** Masks secrets in byte streams. */

/** Masking state of one stream. To find secrets that span chunks, it may buffer a few bytes until `end`. */
export interface MaskedStream {
  push(bytes: Uint8Array): Uint8Array;
  end(): Uint8Array;
}

export interface Redactor {
  /** Creates a new stream. stdout and stderr each need their own. */
  stream(): MaskedStream;
  /** Masks a complete string, such as an argument or an error message. */
  text(text: string): string;
}
