/** Prepares a new MariaDB or MySQL server for its restores. */

/** The temporary server of Bitnami's image listens on the loopback address. */
const OR_BITNAMI = "OR (@@basedir LIKE '%/bitnami/%' AND @@bind_address = '127.0.0.1')";
/** That of LinuxServer.io runs a temporary file of statements. */
const OR_LINUXSERVER = "OR (@@datadir LIKE '/config/%' AND @@init_file LIKE '/tmp/%')";

/**
 * On first start, an image initialises the data folder with a temporary server, and then stops it. That of the official
 * images has no TCP listener. Outside a container, a server on the loopback address is the real one.
 */
export function mysqlStateQuery(isInContainer: boolean): string {
  // Older servers have no variable bind_address, so MySQL and MariaDB each get a versioned comment.
  const more = isInContainer ? ` ${OR_LINUXSERVER} /*!50700 ${OR_BITNAMI} */ /*M!100303 ${OR_BITNAMI} */` : '';
  return `SELECT if(@@skip_networking${more}, 'f', 't')`;
}
