/** Where people and programs put files of any kind. */
export const USERS_FOLDERS =
  /(?:^|\/)(?:uploads?|attachments?|filestore|media|documents|downloads|originals?|sends|lfs|wp-content|node_modules|vendor|site-packages|\.git|\.?cache|migrations?|tests?|fixtures|examples?)\//iu;
