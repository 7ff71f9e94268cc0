/** Where backups may lie: File, Disk and S3, as statements name them and the configuration allows them. */
@NullMarked
package io.millrace.backup.place;

import org.jspecify.annotations.NullMarked;
