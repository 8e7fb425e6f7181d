/** Groups files by name, so that each group can be sampled and compared separately. */

/** Valid files of these types never start with random bytes. */
const DOCUMENTS = 'pdf jpg jpeg png gif webp docx xlsx pptx odt ods odp txt csv'.split(' ');
const OTHER_TYPES =
  'doc xls ppt rtf tif tiff heic svg psd mp3 mp4 mov wav eml md json xml yml yaml html css js ts php py sql zip'.split(
    ' ',
  );
const TYPES = new Set([...DOCUMENTS, ...OTHER_TYPES]);
const NOTE_TYPES = new Set(['txt', 'html', 'htm', 'hta', 'rtf', '']);

const RANSOM_NOTE =
  /decrypt|ransom|unlock|encrypted|(?:restore|recover|return|back)[^a-z]*(?:my|your|the)?[^a-z]*(?:files|data)|how[^a-z]*to[^a-z]*(?:restore|recover)/iu;
const README = /read[^a-z]*(?:me|it|this)|^[^a-z]*(?:info|help|attention|warning|important|instructions?|recover)/iu;
const RANSOM_SUFFIX =
  /\.(?:locked|lockbit\d?|locky|wn?cry|cerber\d?|ryk|conti|akira|basta|royal|phobos|djvu|deadbolt|ransom(?:ed)?|pay2key)$|\.\[?[\w-]+@[\w.-]+\]\.\w+$/iu;
const CIPHER_SUFFIX = /\.(?:enc|encrypted|crypt|crypted|crypto|aes|gpg|pgp|age)$/iu;

export const RANSOM_NOTES = 'ransom-note';
export const READMES = 'readme';
export const NO_EXTENSION = 'none';
export const OTHER_FILES = 'other';

/** An appended extension does not change the group: `invoice.pdf.locked` is a PDF. */
export function groupOfFile(name: string): string {
  const base = name.slice(name.lastIndexOf('/') + 1);
  const dot = base.lastIndexOf('.');
  const last = dot < 0 ? '' : base.slice(dot + 1).toLowerCase();
  if (NOTE_TYPES.has(last) && RANSOM_NOTE.test(base)) return RANSOM_NOTES;
  if (NOTE_TYPES.has(last) && README.test(base)) return READMES;
  if (dot < 0) return NO_EXTENSION;
  if (TYPES.has(last)) return last;
  const inner = base.toLowerCase().split('.').slice(1, -1);
  return inner.findLast((extension) => TYPES.has(extension)) ?? OTHER_FILES;
}

export const isDocumentName = (name: string): boolean =>
  DOCUMENTS.includes(name.slice(name.lastIndexOf('.') + 1).toLowerCase());
/** Matches extensions that only ransomware uses. */
export const hasRansomSuffix = (name: string): boolean => RANSOM_SUFFIX.test(name);
/** Matches extensions used both by ransomware and for legitimate encryption. */
export const hasCipherSuffix = (name: string): boolean => CIPHER_SUFFIX.test(name);
