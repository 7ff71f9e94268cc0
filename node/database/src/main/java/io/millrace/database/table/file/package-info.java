/**
 * Rows in files: the table functions {@code file} and {@code s3}, and the engine File.
 *
 * <p>{@code FileShape}, {@code DecodedFile} and {@code FileSource} read any {@code DataFile}, and do not know where it is kept.
 * {@code FileFunction} and {@code FileTable} say which files on this node's disk are meant, and {@code FileOutput} writes one.
 * {@code S3Function} and {@code ObjectOutput} do the same in a bucket.
 */
@NullMarked
package io.millrace.database.table.file;

import org.jspecify.annotations.NullMarked;
