/**
 * Whole files under names, outside the node's store: a directory here, a bucket in {@code storage.s3}. The interface promises only what
 * both can guarantee. So nothing is renamed, appended to or changed in place.
 */
@NullMarked
package io.millrace.storage.object;

import org.jspecify.annotations.NullMarked;
